package apply

import (
	"slices"
	"strings"

	"github.com/rogpeppe/go-internal/diff"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// ProposedUnits returns the Units that a candidate changes or leaves waiting.
func ProposedUnits(base *gitstate.Snapshot, c *desired.Candidate) []report.ProposedUnit {
	units := publish.Units(base, c.Edits())
	at := map[string]int{}
	for i, u := range units {
		at[u.Unit] = i
	}
	for _, d := range c.Decisions {
		i, changed := at[d.Unit]
		waits := leavesWaiting(d)
		switch {
		case !changed && !waits:
			continue
		case !changed:
			units = append(units, report.ProposedUnit{Unit: d.Unit, Change: report.ChangeWaits, Reason: waitReason(d)})
		case waits:
			units[i].Reason = waitReason(d)
		default:
			units[i].Reason = d.Causes.Reason()
		}
		if changed && d.Disposition == desired.Marked {
			units[i].Change = report.ChangeMarked
		}
	}
	slices.SortFunc(units, func(a, b report.ProposedUnit) int { return strings.Compare(a.Unit, b.Unit) })
	return units
}

// DraftDiff shows how a waiting Unit will change. It compares the desired document with the Unit's draft, which is its new
// spec with placeholders for the missing values. Fields that gitopsctr adds are left out on both sides.
func (a *Applier) DraftDiff(view *environment.View, d *desired.Decision) (text string, changed bool) {
	current := view.State.Unit(d.Unit)
	encode := func(u *resource.Unit, spec *document.Node) []byte {
		plain := *u
		plain.Spec = strippedSpec(spec)
		data, err := plain.Encode(a.Scope.Project.WriteFormat)
		if err != nil {
			return nil
		}
		return data
	}
	path := resource.UnitPath(d.Unit, a.Scope.Project.WriteFormat)
	from := "/dev/null"
	var old []byte
	like := &resource.Unit{}
	if current != nil {
		like = current.Unit
		from = current.Path
		old = encode(current.Unit, current.Spec)
	} else if d.Declaration != nil {
		like.Kind = d.Declaration.Kind()
		like.Metadata.Name = d.Declaration.LocalName()
	}
	return DocumentDiff(from, old, path, encode(like, d.Draft))
}

// strippedSpec returns a spec without the fields that gitopsctr adds.
func strippedSpec(spec *document.Node) *document.Node {
	spec = resource.SpecDefinition(spec)
	if source := spec.Get("source"); !source.IsNull() {
		spec = spec.With("source", source.Without("revision").Without("inputHash").Without("driverVersion"))
	}
	return spec
}

// DocumentDiff compares two documents; changed is false when they are the same.
func DocumentDiff(oldName string, old []byte, newName string, next []byte) (text string, changed bool) {
	out := diff.Diff(oldName, old, newName, next)
	if len(out) == 0 {
		return "", false
	}
	_, body, _ := strings.Cut(string(out), "\n") // the first line repeats the two names as a command
	const unknown = "(known after apply)"
	body = strings.NewReplacer("'"+builder.PlannedBlob+"'", unknown, `"`+builder.PlannedBlob+`"`, unknown, builder.PlannedBlob, unknown).
		Replace(body)
	return body, true
}
