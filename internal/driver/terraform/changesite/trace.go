package changesite

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// A tracer finds the edits that cause the loss of one resource. It follows the deciding arguments back through local values, the outputs
// and calls of local modules, and variables. Its methods return the edits on that way, the nearest first.
type tracer struct {
	*Finder
	unit driver.EditedUnit
	root Root
	// visited has the values that were traced, so that each is traced once.
	visited map[string]bool
}

// maxTracedPath limits the keys of a traced value, which a cycle of references would add without end.
const maxTracedPath = 8

// causes traces the arguments that force a replacement, or those that decide whether a destroyed instance exists. chain is the result of
// follow.
func (t *tracer) causes(chain []declaration, change driver.ResourceChange) (sites []driver.Site) {
	for argument := range strings.FieldsSeq(strings.ReplaceAll(change.ForcedBy, ",", " ")) {
		sites = append(sites, t.value(chain[0], argument)...)
	}
	if change.Action == "destroy" {
		for _, d := range chain {
			sites = slices.Concat(sites, t.value(d, "count"), t.value(d, "for_each"), t.value(d, "lifecycle", "enabled"))
		}
	}
	return sites
}

// value traces the value at a path in a declaration, or all its arguments if the path is empty.
func (t *tracer) value(d declaration, path ...string) (sites []driver.Site) {
	path = path[:min(len(path), maxTracedPath)]
	id := fmt.Sprint(d.name, path)
	for call := d.call; call != nil; call = call.call {
		id += call.name
	}
	block, isSet := t.setting(d, path)
	if !isSet || t.visited[id] {
		return nil
	}
	t.visited[id] = true
	sites = t.editAt(block, path...)
	for _, steps := range block.head.References(path...) {
		sites = append(sites, t.reference(d, steps)...)
	}
	return sites
}

// setting returns the block of a declaration that sets the argument with which a path starts.
func (t *tracer) setting(d declaration, path []string) (blockVersions, bool) {
	for _, block := range t.blocks(d) {
		if len(path) == 0 || block.head.Sets(path[0]) {
			return block, true
		}
	}
	return blockVersions{}, false
}

// reference traces a reference that a declaration uses. It ends at a resource or a data source.
func (t *tracer) reference(d declaration, steps []string) []driver.Site {
	if len(steps) < 2 {
		return nil
	}
	name, keys := steps[1], steps[2:]
	switch {
	case steps[0] == "local":
		return t.value(d.sibling("local."+name), steps[1:]...)
	case steps[0] == "var":
		return t.variable(d.sibling("variable."+name), steps[1:])
	case steps[0] == "module":
		return t.output(d.sibling("module."+name), keys)
	case steps[0] == "each" && name == "value" && d.key != "":
		return t.value(d, slices.Concat([]string{"for_each", d.key}, keys)...)
	case steps[0] == "each" && name == "value":
		return t.value(d, "for_each")
	}
	return nil
}

// variable traces a variable to the place that sets it, or else to its default. keys starts with its name.
func (t *tracer) variable(d declaration, keys []string) []driver.Site {
	if d.call != nil {
		if _, isSet := t.setting(*d.call, keys); isSet {
			return t.value(*d.call, keys...)
		}
	} else if sites, isSet := t.rootVariable(d.dir.path, keys); isSet {
		return sites
	}
	return t.value(d, slices.Concat([]string{"default"}, keys[1:])...)
}

// rootVariable returns the edit of a variable in the Unit's document, or else in the last var file that sets it. It returns false if
// neither does.
func (t *tracer) rootVariable(root string, keys []string) (_ []driver.Site, isSet bool) {
	if t.root.Variables.Has(keys[0]) {
		field, _ := document.ParsePointer(t.unit.Field) // it is valid
		traced := slices.Concat([]string{"terraform", "variables"}, keys)
		if shared := min(len(field), len(traced)); shared > 2 && slices.Equal(field[:shared], traced[:shared]) {
			return []driver.Site{t.unit.Site}, true
		}
		return nil, true
	}
	for _, name := range slices.Backward(slices.Concat(config.AutoVarFiles(t.head, root), t.root.VarFiles)) {
		file := t.readVarFile(path.Join(root, name))
		_, exists := t.head.Real(file.head.File)
		switch {
		case file.head.Sets(keys[0]):
			sites := t.editAt(file, keys...)
			for i := range sites {
				sites[i].Start = sites[i].Edit // each edit of a var file gets an annotation of its own
			}
			return sites, true
		case exists && file.base.Sets(keys[0]): // the assignment is removed, so no line has it
			file.head.Start = 0
			return []driver.Site{t.site(file.head, 0)}, true
		}
	}
	return nil, false
}

// output traces an output of a called module. keys starts with its name.
func (t *tracer) output(call declaration, keys []string) []driver.Site {
	if dir, isLocal := t.called(call); isLocal && len(keys) > 0 {
		if output := (declaration{dir: dir, name: "output." + keys[0], call: &call}); len(t.blocks(output)) > 0 {
			return t.value(output, slices.Concat([]string{"value"}, keys[1:])...)
		}
	}
	return t.soleEdit(call)
}

// soleEdit traces all arguments of a call whose module is not read. It returns an edit only if there is just one, because any of several
// may be harmless.
func (t *tracer) soleEdit(call declaration) []driver.Site {
	if sites := slices.Compact(t.value(call)); len(sites) == 1 {
		return sites
	}
	return nil
}
