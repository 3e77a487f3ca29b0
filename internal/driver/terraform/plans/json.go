package plans

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	tfjson "github.com/hashicorp/terraform-json"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/jsonstream"
)

// Read decodes the plan field by field.
func (p *Plan) Read(a *jsonstream.Reader, mask *driver.Masker) error {
	return a.Object("the plan", func(key string) error {
		switch key {
		case "terraform_version": // OpenTofu has kept the name
			return a.Decode(&p.Version)
		case "variables":
			return a.Object(key, func(name string) error {
				var values Secrets
				err := a.Skip("variables."+name, values.Add)
				p.variables[name] = values
				return err
			})
		case "resource_changes":
			return a.Array(key, func() error {
				a.Allow("the change of a resource")
				return p.readChange(a, mask)
			})
		case "action_invocations":
			return a.Array(key, func() error { return p.readAction(a) })
		case "resource_drift":
			return a.Array(key, func() error { return p.readDrift(a) })
		case "planned_values":
			return p.readOutputTypes(a)
		case "output_changes":
			return a.Object(key, func(name string) error { return p.readOutput(a, name, mask) })
		case "configuration":
			return a.Object(key, func(key string) error {
				if key != "root_module" {
					return a.Skip(key, nil)
				}
				return p.readModule(a, "configuration.root_module", p.variables, func(name string, sensitive bool) { p.Declared[name] = sensitive })
			})
		}
		return a.Skip(key, nil)
	})
}

// readChange reads one planned change. Its errors are not wrapped, because they may quote a value.
func (p *Plan) readChange(a *jsonstream.Reader, mask *driver.Masker) error {
	var raw json.RawMessage
	if err := a.Decode(&raw); err != nil {
		return err
	}
	var r tfjson.ResourceChange
	if err := json.Unmarshal(raw, &r); err != nil {
		return errors.New("resource_changes has an invalid entry")
	}
	p.add(&r)
	if r.Change == nil || !p.Detailed && (r.Change.Actions.NoOp() || r.Change.Before == nil) {
		return nil
	}
	doc, err := document.DecodeLenient("plan.json", raw)
	if !r.Change.Actions.NoOp() {
		maskRotated(mask, doc.Path("change", "before"), doc.Path("change", "after"))
	}
	if !p.Detailed {
		return nil
	}
	if err != nil {
		return fmt.Errorf("the change of %s is too large or too deeply nested to review", r.Address)
	}
	p.Resources = append(p.Resources, resourcesOf(&r, doc)...)
	return nil
}

// readAction reads one invocation of an action block.
func (p *Plan) readAction(a *jsonstream.Reader) error {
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
	p.Secrets.addSensitive(config.Values, config.Sensitive)
	p.Resources = append(p.Resources, invocationOf(doc))
	return nil
}

// readDrift reads one change that the refresh detected.
func (p *Plan) readDrift(a *jsonstream.Reader) error {
	var raw json.RawMessage
	if err := a.Decode(&raw); err != nil {
		return err
	}
	var r tfjson.ResourceChange
	if err := json.Unmarshal(raw, &r); err != nil || r.Change == nil {
		return errors.New("resource_drift has an invalid entry") // not wrapped: it may quote a value
	}
	p.Found = true
	p.Secrets.addSensitive(r.Change.Before, r.Change.BeforeSensitive)
	p.Secrets.addSensitive(r.Change.After, r.Change.AfterSensitive)
	doc, err := document.DecodeLenient("plan.json", raw)
	if action := actionOf(r.Change); action != "" && (err != nil || !equivalent(doc.Path("change", "before"), doc.Path("change", "after"))) {
		p.addExternal(r.Address, action)
	}
	return nil
}

func (p *Plan) readOutput(a *jsonstream.Reader, name string, mask *driver.Masker) error {
	var raw json.RawMessage
	if err := a.Decode(&raw); err != nil {
		return err
	}
	change := &tfjson.Change{}
	if err := json.Unmarshal(raw, change); err != nil {
		return fmt.Errorf("the change of the output %q has an unexpected type", name)
	}
	if anyTrue(change.AfterSensitive) || anyTrue(change.BeforeSensitive) {
		p.Secrets.addValue(change.After)
		p.Secrets.addValue(change.Before)
	}
	if !change.Actions.NoOp() {
		p.addOutput(name)
	}
	doc, err := document.DecodeLenient("plan.json", raw)
	if err != nil {
		return fmt.Errorf("the change of the output %q is not a JSON object", name) // not wrapped, it may repeat a value
	}
	p.previous[name], p.Values[name] = doc.Get("before"), doc.Get("after")
	maskRotated(mask, p.previous[name], p.Values[name])
	change.Before, change.After = nil, nil
	p.outputs[name] = change
	if p.Detailed {
		p.outputChanges[name] = doc
	}
	return nil
}

// readModule reads a module's configuration and collects the values of its sensitive variables from given. It calls output for
// each declared output.
func (p *Plan) readModule(a *jsonstream.Reader, label string, given map[string]Secrets, output func(name string, sensitive bool)) error {
	sensitive := func(a *jsonstream.Reader, label string) (bool, error) {
		found := false
		err := a.Object(label, func(key string) error {
			if key == "sensitive" {
				return a.Decode(&found)
			}
			return a.Skip(label, nil)
		})
		return found, err
	}
	return a.Object(label, func(key string) error {
		switch key {
		case "outputs":
			return a.Object(key, func(name string) error {
				hidden, err := sensitive(a, "outputs."+name)
				output(name, hidden)
				return err
			})
		case "variables":
			return a.Object(key, func(name string) error {
				hidden, err := sensitive(a, "variables."+name)
				if hidden {
					p.Secrets.Values = append(p.Secrets.Values, given[name].Values...)
				}
				return err
			})
		case "module_calls":
			return a.Object(key, func(name string) error { return p.readCall(a, "module "+name, given) })
		}
		return a.Skip(key, nil)
	})
}

// readCall reads a module call. Its arguments precede its declarations.
func (p *Plan) readCall(a *jsonstream.Reader, label string, from map[string]Secrets) error {
	given := map[string]Secrets{}
	return a.Object(label, func(key string) error {
		switch key {
		case "expressions":
			return a.Object(key, func(variable string) error {
				values, err := readExpression(a, from)
				given[variable] = values
				return err
			})
		case "module":
			return p.readModule(a, label, given, func(string, bool) {})
		}
		return a.Skip(key, nil)
	})
}

// readExpression returns the strings in a constant and in the variables that an expression reads.
func readExpression(a *jsonstream.Reader, from map[string]Secrets) (Secrets, error) {
	var values Secrets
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
			values.Values = append(values.Values, from[name].Values...)
		}
	}
	return values, nil
}

// readOutputTypes reads the types in planned_values.
func (p *Plan) readOutputTypes(a *jsonstream.Reader) error {
	return a.Object("planned_values", func(key string) error {
		if key != "outputs" {
			return a.Skip(key, nil)
		}
		return a.Object(key, func(name string) error {
			return a.Object("outputs."+name, func(key string) error {
				if key != "type" {
					return a.Skip("outputs."+name, nil)
				}
				raw := p.types[name]
				err := a.Decode(&raw)
				p.types[name] = raw
				return err
			})
		})
	})
}
