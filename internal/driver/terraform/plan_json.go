package terraform

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	tfjson "github.com/hashicorp/terraform-json"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// readPlan decodes the saved plan's JSON, and copies it to w.
func (pl *planner) readPlan(ctx context.Context, w io.Writer) (*plan, error) {
	p := newPlan()
	p.detailed = pl.unit.Reviewer != nil
	show := pl.cli.jsonStep("show", pl.planFile)
	show.stdout = w
	err := pl.cli.runJSON(ctx, show, func(a *jsonReader) error { return p.read(a, pl.options.Mask) })
	pl.options.Mask.Add(p.secrets.values...)
	if err != nil {
		var failed *driver.Error
		if errors.As(err, &failed) {
			return nil, err
		}
		e := &driver.Error{Op: pl.cli.tool.Name + " show", Detail: "the structured plan cannot be read: " + err.Error(), Err: err}
		var large *tooLargeError
		if errors.As(err, &large) {
			e.Fix = "keep values of this size out of Terraform, in a file or an object store; nothing was applied"
		}
		return nil, e
	}
	return p, nil
}

func newPlan() *plan {
	return &plan{
		listed: map[string][]driver.ResourceChange{}, outputs: map[string]*tfjson.Change{}, values: map[string]*document.Node{},
		declared: map[string]bool{}, variables: map[string]secrets{}, outputChanges: map[string]*document.Node{},
		previous: map[string]*document.Node{}, types: map[string]json.RawMessage{},
	}
}

// read decodes the plan field by field.
func (p *plan) read(a *jsonReader, mask *driver.Masker) error {
	return a.object("the plan", func(key string) error {
		switch key {
		case "terraform_version": // OpenTofu has kept the name
			return a.Decode(&p.version)
		case "variables":
			return a.object(key, func(name string) error {
				var values secrets
				err := a.skip("variables."+name, values.add)
				p.variables[name] = values
				return err
			})
		case "resource_changes":
			return a.array(key, func() error {
				a.allow("the change of a resource")
				return p.readChange(a, mask)
			})
		case "action_invocations":
			return a.array(key, func() error { return p.readAction(a) })
		case "resource_drift":
			return a.array(key, func() error { return p.readDrift(a) })
		case "planned_values":
			return p.readOutputTypes(a)
		case "output_changes":
			return a.object(key, func(name string) error { return p.readOutput(a, name, mask) })
		case "configuration":
			return a.object(key, func(key string) error {
				if key != "root_module" {
					return a.skip(key, nil)
				}
				return p.readModule(a, "configuration.root_module", p.variables, func(name string, sensitive bool) { p.declared[name] = sensitive })
			})
		}
		return a.skip(key, nil)
	})
}

// readChange reads one planned change. Its errors are not wrapped, because they may quote a value.
func (p *plan) readChange(a *jsonReader, mask *driver.Masker) error {
	var raw json.RawMessage
	if err := a.Decode(&raw); err != nil {
		return err
	}
	var r tfjson.ResourceChange
	if err := json.Unmarshal(raw, &r); err != nil {
		return errors.New("resource_changes has an invalid entry")
	}
	p.add(&r)
	if r.Change == nil || !p.detailed && (r.Change.Actions.NoOp() || r.Change.Before == nil) {
		return nil
	}
	doc, err := document.DecodeLenient("plan.json", raw)
	if !r.Change.Actions.NoOp() {
		maskRotated(mask, doc.Path("change", "before"), doc.Path("change", "after"))
	}
	if !p.detailed {
		return nil
	}
	if err != nil {
		return fmt.Errorf("the change of %s is too large or too deeply nested to review", r.Address)
	}
	p.resources = append(p.resources, resourcesOf(&r, doc)...)
	return nil
}

// readAction reads one invocation of an action block.
func (p *plan) readAction(a *jsonReader) error {
	var raw json.RawMessage
	if err := a.Decode(&raw); err != nil {
		return err
	}
	var config struct {
		Values    any `json:"config_values"`
		Sensitive any `json:"config_sensitive"`
	}
	doc, err := document.DecodeLenient("plan.json", raw)
	if err != nil || json.Unmarshal(raw, &config) != nil {
		return errors.New("action_invocations has an invalid entry") // not wrapped: it may quote a value
	}
	p.secrets.addSensitive(config.Values, config.Sensitive)
	p.resources = append(p.resources, invocationOf(doc))
	return nil
}

// readDrift reads one change that the refresh detected.
func (p *plan) readDrift(a *jsonReader) error {
	var raw json.RawMessage
	if err := a.Decode(&raw); err != nil {
		return err
	}
	var r tfjson.ResourceChange
	if err := json.Unmarshal(raw, &r); err != nil || r.Change == nil {
		return errors.New("resource_drift has an invalid entry") // not wrapped: it may quote a value
	}
	p.found = true
	p.secrets.addSensitive(r.Change.Before, r.Change.BeforeSensitive)
	p.secrets.addSensitive(r.Change.After, r.Change.AfterSensitive)
	doc, err := document.DecodeLenient("plan.json", raw)
	if action := actionOf(r.Change); action != "" && (err != nil || !equivalent(doc.Path("change", "before"), doc.Path("change", "after"))) {
		p.addExternal(r.Address, action)
	}
	return nil
}

func (p *plan) readOutput(a *jsonReader, name string, mask *driver.Masker) error {
	var raw json.RawMessage
	if err := a.Decode(&raw); err != nil {
		return err
	}
	change := &tfjson.Change{}
	if err := json.Unmarshal(raw, change); err != nil {
		return fmt.Errorf("the change of the output %q has an unexpected type", name)
	}
	if anyTrue(change.AfterSensitive) || anyTrue(change.BeforeSensitive) {
		p.secrets.addValue(change.After)
		p.secrets.addValue(change.Before)
	}
	if !change.Actions.NoOp() {
		p.addOutput(name)
	}
	doc, err := document.DecodeLenient("plan.json", raw)
	if err != nil {
		return fmt.Errorf("the change of the output %q is not a JSON object", name) // not wrapped, it may repeat a value
	}
	p.previous[name], p.values[name] = doc.Get("before"), doc.Get("after")
	maskRotated(mask, p.previous[name], p.values[name])
	change.Before, change.After = nil, nil
	p.outputs[name] = change
	if p.detailed {
		p.outputChanges[name] = doc
	}
	return nil
}

// readModule reads a module's configuration and collects the values of its sensitive variables from given. It calls output for
// each declared output.
func (p *plan) readModule(a *jsonReader, label string, given map[string]secrets, output func(name string, sensitive bool)) error {
	sensitive := func(a *jsonReader, label string) (bool, error) {
		found := false
		err := a.object(label, func(key string) error {
			if key == "sensitive" {
				return a.Decode(&found)
			}
			return a.skip(label, nil)
		})
		return found, err
	}
	return a.object(label, func(key string) error {
		switch key {
		case "outputs":
			return a.object(key, func(name string) error {
				hidden, err := sensitive(a, "outputs."+name)
				output(name, hidden)
				return err
			})
		case "variables":
			return a.object(key, func(name string) error {
				hidden, err := sensitive(a, "variables."+name)
				if hidden {
					p.secrets.values = append(p.secrets.values, given[name].values...)
				}
				return err
			})
		case "module_calls":
			return a.object(key, func(name string) error { return p.readCall(a, "module "+name, given) })
		}
		return a.skip(key, nil)
	})
}

// readCall reads a module call. Its arguments precede its declarations.
func (p *plan) readCall(a *jsonReader, label string, from map[string]secrets) error {
	given := map[string]secrets{}
	return a.object(label, func(key string) error {
		switch key {
		case "expressions":
			return a.object(key, func(variable string) error {
				values, err := readExpression(a, from)
				given[variable] = values
				return err
			})
		case "module":
			return p.readModule(a, label, given, func(string, bool) {})
		}
		return a.skip(key, nil)
	})
}

// readExpression returns the strings in a constant and in the variables that an expression reads.
func readExpression(a *jsonReader, from map[string]secrets) (secrets, error) {
	var values secrets
	var raw any
	if err := a.Decode(&raw); err != nil {
		return values, err
	}
	expression, _ := raw.(map[string]any)
	values.addValue(expression["constant_value"])
	references, _ := expression["references"].([]any)
	for _, reference := range references {
		text, _ := reference.(string)
		name, isVariable := strings.CutPrefix(text, "var.")
		if end := strings.IndexAny(name, ".["); end >= 0 {
			name = name[:end]
		}
		if isVariable {
			values.values = append(values.values, from[name].values...)
		}
	}
	return values, nil
}
