package terraform

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	tfjson "github.com/hashicorp/terraform-json"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// plan is what the driver needs of the tool's structured plan. It holds sensitive values: it is never printed.
type plan struct {
	changes driver.Changes
	// listed are the changed resources by action.
	listed map[string][]driver.ResourceChange
	// outputs are the changes of outputs, without the values.
	outputs map[string]*tfjson.Change
	// values are the planned values of outputs, with exact numbers.
	values map[string]*document.Node
	// declared are the root module's outputs in the configuration: whether they are sensitive.
	declared map[string]bool
	// found tells that there are resources already, in the state or to be imported.
	found bool
	// secrets are the values that the tool calls sensitive.
	secrets secrets
	// variables are the values of the root module's variables, until it is known which are sensitive.
	variables map[string]secrets
	// version is that of the tool.
	version string
}

// initAndPlan prepares the working directory, writes the plan file and reads it.
func (s *session) initAndPlan(ctx context.Context, flags ...string) (*plan, error) {
	if err := s.init(ctx); err != nil {
		return nil, err
	}
	if _, err := s.plan(ctx, flags...); err != nil {
		return nil, err
	}
	return s.readPlan(ctx)
}

// readPlan reads the plan file in its structured form.
func (s *session) readPlan(ctx context.Context) (*plan, error) {
	p := newPlan()
	err := s.ask(ctx, step{name: "show", args: []string{"-no-color", "-json", s.planFile}}, p.read)
	s.driver.options.Mask.Add(p.secrets.values...)
	s.held.release()
	if err != nil {
		var failed *driver.Error
		if errors.As(err, &failed) {
			return nil, err
		}
		e := &driver.Error{Op: s.tool.Name + " show", Detail: "the structured plan cannot be read: " + err.Error(), Err: err}
		var large *tooLargeError
		if errors.As(err, &large) {
			e.Fix = "keep values of this size out of Terraform, in a file or an object store; nothing was applied"
		}
		return nil, e
	}
	if p.version != "" && s.unit.Tool != nil {
		s.unit.Tool(s.tool.Name + " " + p.version)
	}
	return p, nil
}

func newPlan() *plan {
	return &plan{
		listed: map[string][]driver.ResourceChange{}, outputs: map[string]*tfjson.Change{}, values: map[string]*document.Node{},
		declared: map[string]bool{}, variables: map[string]secrets{},
	}
}

// read reads the plan member by member.
func (p *plan) read(a *answer) error {
	err := a.object("the plan", func(key string) error {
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
				var r tfjson.ResourceChange
				if err := a.Decode(&r); err != nil {
					return err
				}
				p.add(&r)
				return nil
			})
		case "output_changes":
			return a.object(key, func(name string) error { return p.readOutput(a, name) })
		case "configuration":
			return a.object(key, func(key string) error {
				if key != "root_module" {
					return a.skip(key, nil)
				}
				return p.readConfiguration(a)
			})
		}
		return a.skip(key, nil)
	})
	for _, action := range driver.Actions() {
		p.changes.Resources = append(p.changes.Resources, p.listed[action]...)
	}
	return err
}

func (p *plan) readOutput(a *answer, name string) error {
	var raw json.RawMessage
	if err := a.Decode(&raw); err != nil {
		return err
	}
	change := &tfjson.Change{}
	if err := json.Unmarshal(raw, change); err != nil {
		return fmt.Errorf("the change of the output %q is not what it should be", name)
	}
	if anyTrue(change.AfterSensitive) || anyTrue(change.BeforeSensitive) {
		p.secrets.addValue(change.After)
		p.secrets.addValue(change.Before)
	}
	if !change.Actions.NoOp() {
		p.changes.Outputs++
		if len(p.changes.OutputNames) < maxListed {
			p.changes.OutputNames = append(p.changes.OutputNames, name)
		}
	}
	doc, err := document.DecodeLenient("plan.json", raw)
	if err != nil {
		return fmt.Errorf("the change of the output %q is no JSON object", name) // not wrapped, it may repeat a value
	}
	p.values[name] = doc.Get("after")
	change.Before, change.After = nil, nil
	p.outputs[name] = change
	return nil
}

// readConfiguration learns what the root module declares, and what it gives to variables of other modules that are sensitive there.
func (p *plan) readConfiguration(a *answer) error {
	return p.readModule(a, "configuration.root_module", p.variables, func(output string, sensitive bool) { p.declared[output] = sensitive })
}

// readModule reads a module's configuration. given are the texts in the values of its variables; output gets to know its outputs.
func (p *plan) readModule(a *answer, what string, given map[string]secrets, output func(name string, sensitive bool)) error {
	sensitive := func(a *answer, what string) (bool, error) {
		found := false
		err := a.object(what, func(key string) error {
			if key == "sensitive" {
				return a.Decode(&found)
			}
			return a.skip(what, nil)
		})
		return found, err
	}
	return a.object(what, func(key string) error {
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

// readCall reads the call of a module: its arguments come before what it declares.
func (p *plan) readCall(a *answer, what string, from map[string]secrets) error {
	given := map[string]secrets{}
	return a.object(what, func(key string) error {
		switch key {
		case "expressions":
			return a.object(key, func(variable string) error {
				values, err := readExpression(a, from)
				given[variable] = values
				return err
			})
		case "module":
			return p.readModule(a, what, given, func(string, bool) {})
		}
		return a.skip(key, nil)
	})
}

// readExpression returns the texts in a constant, and those of the variables that an expression reads.
func readExpression(a *answer, from map[string]secrets) (secrets, error) {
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

// add counts and lists what happens to a resource.
func (p *plan) add(r *tfjson.ResourceChange) {
	if r.Change == nil {
		return
	}
	p.secrets.addSensitive(r.Change.Before, r.Change.BeforeSensitive)
	p.secrets.addSensitive(r.Change.After, r.Change.AfterSensitive)
	p.found = p.found || r.Mode != tfjson.DataResourceMode && (r.Change.Before != nil || r.Change.Importing != nil)
	action := actionOf(r.Change)
	c := &p.changes
	switch action {
	case "create":
		c.Create++
	case "update":
		c.Update++
	case "replace":
		c.Replace++
	case "destroy":
		c.Destroy++
	case "forget":
		c.Forget++
	}
	// What else happens to it is counted beside that, as the tool does.
	if r.PreviousAddress != "" && r.PreviousAddress != r.Address {
		c.Move++
		if action == "" {
			action = "move"
		}
	}
	if r.Change.Importing != nil {
		c.Import++
		if action == "" {
			action = "import"
		}
	}
	if action == "" || len(p.listed[action]) == maxListed {
		return
	}
	address := r.Address
	if r.DeposedKey != "" {
		address += " (deposed " + r.DeposedKey + ")"
	}
	p.listed[action] = append(p.listed[action], driver.ResourceChange{Address: address, Action: action})
}

// actionOf names what happens to a resource itself, "" for nothing. Data that is only read is nothing.
func actionOf(c *tfjson.Change) string {
	switch a := c.Actions; {
	case a.Replace(), len(a) == 2 && slices.Contains(a, tfjson.ActionCreate):
		return "replace" // OpenTofu can forget the old one and create another
	case a.Create():
		return "create"
	case a.Delete():
		return "destroy"
	case a.Update():
		return "update"
	case a.Forget():
		return "forget"
	}
	return ""
}

// drifted tells whether anything differs from what the last apply left. What a plan merely reads, and outputs of which it can
// only say that they follow from that, is no difference.
func (p *plan) drifted() bool {
	c := p.changes
	if c.Outputs = 0; c.Any() {
		return true
	}
	for _, o := range p.outputs {
		if !o.Actions.NoOp() && !anyTrue(o.AfterUnknown) {
			return true
		}
	}
	return false
}

// sensitive tells whether the tool treats an output as sensitive, by the configuration or by its planned value.
func (p *plan) sensitive(output string) bool {
	o := p.outputs[output]
	return p.declared[output] || o != nil && anyTrue(o.AfterSensitive)
}

// null tells whether an output is known to be null after the apply, which leaves no value of it in the state.
func (p *plan) null(output string) bool {
	o := p.outputs[output]
	return o != nil && !anyTrue(o.AfterUnknown) && p.values[output].IsNull()
}

// knownOutputs returns the values that the named outputs will have as far as the plan knows them wholly and may show them.
func (p *plan) knownOutputs(names []string) *document.Node {
	known := document.NewMap()
	for _, name := range names {
		o := p.outputs[name]
		if o == nil || p.sensitive(name) || anyTrue(o.AfterUnknown) {
			continue
		}
		if value := p.values[name]; !value.IsNull() {
			known.Add(document.NewField(name, value))
		}
	}
	return known
}

// warnOfSecrets warns of the outputs that the plan would record and that hold a secret of this run.
func (s *session) warnOfSecrets(known *document.Node) *document.Node {
	for _, f := range known.Fields() {
		s.warnOfSecret(f.Key, f.Value)
	}
	return known
}

// anyTrue tells whether a mask of the structured plan (true, or nested lists and objects of it) marks anything.
func anyTrue(mask any) bool {
	switch m := mask.(type) {
	case bool:
		return m
	case []any:
		return slices.ContainsFunc(m, anyTrue)
	case map[string]any:
		for _, v := range m {
			if anyTrue(v) {
				return true
			}
		}
	}
	return false
}
