package plans

import (
	"path/filepath"
	"slices"
	"strings"

	tfjson "github.com/hashicorp/terraform-json"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Drifted reports whether a resource or a known output would change. Reading a data source again is not drift, and neither is writing a
// temporary file again, or a trigger or an attribute that only becomes unknown.
func (p *Plan) Drifted() bool {
	if lasting := p.LastingChanges(); lasting.ChangesResources() || (p.Origin == FromText && lasting.Any()) {
		return true
	}
	for _, o := range p.outputs {
		if !o.Actions.NoOp() && !anyTrue(o.AfterUnknown) {
			return true
		}
	}
	return false
}

// LastingChanges returns Changes with counts that leave out what every plan has: the files of MarkTemporaryFiles, unknown triggers, and
// updates that change no known value. Those count if the refresh has found a notable change, which an unknown value may overwrite.
func (p *Plan) LastingChanges() driver.Changes {
	lasting := p.Changes
	lasting.Create -= p.temporaryFiles
	lasting.Replace -= p.unknownTriggers
	if len(p.Changes.NotableExternal()) == 0 {
		lasting.Update -= p.unknownUpdates
	}
	return lasting
}

// addLocalFile notes the name of a created resource that is a file on this machine.
func (p *Plan) addLocalFile(r *tfjson.ResourceChange) {
	if r.Type != "local_file" && r.Type != "local_sensitive_file" {
		return
	}
	if name := objectOf(r.Change.After, nil).text("filename"); name != "" {
		p.localFiles[r.Address] = name
	}
}

// MarkTemporaryFiles finds the files that the plan creates in the private checkout. Each run has a new checkout, so every plan finds them
// deleted. dir is the tool's working directory.
func (p *Plan) MarkTemporaryFiles(dir, checkout string) {
	temporary := map[string]bool{}
	resolved, err := filepath.EvalSymlinks(checkout) // the tools may report either path
	if err != nil {
		resolved = checkout
	}
	for address, name := range p.localFiles {
		if file := platform.Absolute(dir, name); isInside(file, checkout) || isInside(file, resolved) {
			temporary[address] = true
		}
	}
	p.temporaryFiles = len(temporary)
	for i, r := range p.Changes.External {
		p.Changes.External[i].Incidental = r.Incidental || temporary[r.Address]
	}
}

func isInside(file, dir string) bool {
	relative, err := filepath.Rel(dir, file)
	return err == nil && filepath.IsLocal(relative)
}

// addExternal lists a resource that was changed outside Git.
func (p *Plan) addExternal(address, action string) {
	if len(p.Changes.External) < maxListed {
		p.Changes.External = append(p.Changes.External, driver.ResourceChange{Address: address, Action: action})
	}
}

// markIncidental marks the externally updated resources of which the plan changes no drifted attribute. A refresh finds many of those,
// because applying one resource changes the computed attributes of others. An update that only recomputes attributes counts as
// changing the drifted ones.
func (p *Plan) markIncidental() {
	for i, r := range p.Changes.External {
		isEdited := func(drifted string) bool {
			return slices.ContainsFunc(p.edited[r.Address], func(edited string) bool { return overlap(drifted, edited) })
		}
		isUndone := slices.ContainsFunc(p.drifted[r.Address], isEdited) || p.onlyRecomputes(r.Address)
		p.Changes.External[i].Incidental = r.Action == "update" && !isUndone
	}
}

// overlap reports whether two JSON Pointers are equal, or one points inside the other.
func overlap(a, b string) bool {
	return strings.HasPrefix(a+"/", b+"/") || strings.HasPrefix(b+"/", a+"/")
}

// changedAttributes returns the JSON Pointers of the attributes that differ in a change. It looks inside maps and single nested blocks.
// Those that become unknown count only withUnknown, because a replacement makes every computed attribute unknown.
func changedAttributes(change *document.Node, withUnknown bool) (pointers []string) {
	if change == nil {
		return []string{""}
	}
	var compare func(pointer string, before, after, unknown *document.Node)
	compare = func(pointer string, before, after, unknown *document.Node) {
		isSkipped := !withUnknown && document.Equal(unknown, document.NewBool(true))
		switch {
		case isSkipped, equivalent(before, after):
		case len(before.Items()) == 1 && len(after.Items()) == 1:
			inBlock, _ := unknown.At("/0") // nil if the block is known
			compare(pointer, before.Items()[0], after.Items()[0], inBlock)
		case len(before.Fields())+len(after.Fields()) > 0:
			added := slices.DeleteFunc(slices.Clone(after.Fields()), func(f document.Field) bool { return before.Has(f.Key) })
			for _, f := range slices.Concat(before.Fields(), added) {
				compare(pointer+"/"+document.PointerToken(f.Key), before.Get(f.Key), after.Get(f.Key), unknown.Get(f.Key))
			}
		default:
			pointers = append(pointers, pointer)
		}
	}
	compare("", change.Get("before"), change.Get("after"), change.Get("after_unknown"))
	return pointers
}
