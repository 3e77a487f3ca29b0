package plans

import (
	"slices"
	"strings"

	tfjson "github.com/hashicorp/terraform-json"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// add counts and lists a resource change.
func (p *Plan) add(r *tfjson.ResourceChange) {
	if r.Change == nil {
		return
	}
	p.marked.addChange(r)
	if r.Mode != tfjson.DataResourceMode {
		inState := r.Change.Before != nil && r.Change.Importing == nil
		p.Found = p.Found || inState
		p.LeavesResources = p.LeavesResources || r.Change.After != nil
	}
	p.addInstance(r)
	action := actionOf(r.Change)
	c := &p.Changes
	switch action {
	case "create":
		c.Create++
		p.addLocalFile(r)
	case "update":
		c.Update++
		if onlyBecomesUnknown(r.Change) {
			p.addUnknownUpdate(r)
		}
	case "replace":
		c.Replace++
		if hasUnknownTrigger(r) {
			p.unknownTriggers++
		}
	case "destroy":
		c.Destroy++
	case "forget":
		c.Forget++
	}
	// Moves and imports are counted in addition, as the tool does.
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
	if action == "" || len(p.Listed[action]) == maxListed {
		return
	}
	address := r.Address
	if r.DeposedKey != "" {
		address += " (deposed " + r.DeposedKey + ")"
	}
	if action == "replace" || action == "destroy" {
		p.removals = append(p.removals, removalOf(r))
	}
	p.Listed[action] = append(p.Listed[action], driver.ResourceChange{Address: address, Action: action, ForcedBy: forcedBy(r.Change)})
}

// forcedBy names the top-level attributes that force a replacement. Deeper steps of a path may be keys of a sensitive map.
func forcedBy(c *tfjson.Change) string {
	var names []string
	for _, path := range c.ReplacePaths {
		if steps, ok := path.([]any); ok && len(steps) > 0 {
			if name, ok := steps[0].(string); ok {
				names = append(names, name)
			}
		}
	}
	slices.Sort(names)
	return strings.Join(slices.Compact(names), ", ")
}

// addOutput counts and lists a changed output. mayStay is set if it has a value, and the next one is unknown.
func (p *Plan) addOutput(name string, mayStay bool) {
	p.Changes.Outputs++
	if len(p.Changes.OutputNames) == maxListed {
		return
	}
	p.Changes.OutputNames = append(p.Changes.OutputNames, name)
	if mayStay {
		p.Changes.UnknownOutputs = append(p.Changes.UnknownOutputs, name)
	}
}

// actionOf returns the action of a change, or "" for a no-op or a read.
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

// Sensitive reports whether the tool treats an output as sensitive, by the configuration or by its planned value.
func (p *Plan) Sensitive(output string) bool {
	o := p.outputs[output]
	return p.Declared[output] || (o != nil && anyTrue(o.AfterSensitive))
}

// Null reports whether an output is known to be null after the apply, which leaves no value of it in the state.
func (p *Plan) Null(output string) bool {
	o := p.outputs[output]
	return o != nil && !anyTrue(o.AfterUnknown) && p.Values[output].IsNull()
}

// anyTrue reports whether a mask of the structured plan (true, or nested lists and objects of it) marks anything.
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
