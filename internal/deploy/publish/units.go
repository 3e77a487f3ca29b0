package publish

import (
	"maps"
	"slices"
	"strings"

	"github.com/rogpeppe/go-internal/diff"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// Units returns the Units whose documents the edits change, sorted.
func Units(base *gitstate.Snapshot, edits []gitstate.Edit) []report.ProposedUnit {
	type versions struct{ oldPath, newPath, old, next string }
	all := map[string]*versions{}
	for _, edit := range edits {
		name, ok := resource.QualifiedNameOf(edit.Path, resource.UnitsPath)
		if !ok {
			continue
		}
		v := all[name]
		if v == nil {
			v = &versions{oldPath: "/dev/null", newPath: "/dev/null"}
			all[name] = v
		}
		if data, err := base.ReadFile(edit.Path); err == nil { // it was readable when the state was loaded; new files are not there
			v.oldPath = edit.Path
			v.old = string(data)
		}
		if edit.Delete {
			continue
		}
		v.newPath = edit.Path
		v.next = string(edit.Content)
		if edit.Blob != "" {
			if data, err := base.ReadBlob(edit.Blob); err == nil {
				v.next = string(data)
			}
		}
	}
	out := make([]report.ProposedUnit, 0, len(all))
	for _, name := range slices.Sorted(maps.Keys(all)) {
		v := all[name]
		u := report.ProposedUnit{Unit: name, Change: report.ChangeEdited}
		switch {
		case v.oldPath == "/dev/null":
			u.Change = report.ChangeAdded
		case v.newPath == "/dev/null":
			u.Change = report.ChangeRemoved
		}
		_, u.Diff, _ = strings.Cut(string(diff.Diff(v.oldPath, []byte(v.old), v.newPath, []byte(v.next))),
			"\n") // without diff's own headline
		out = append(out, u)
	}
	return out
}
