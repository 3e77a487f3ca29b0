package desired

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// Proposed describes an existing commit, next, as a Candidate on top of current, so that a proposed change can be planned without
// its documents. The decisions have no declarations. causes returns the Decision.Causes of a changed Unit.
func Proposed(current, next *observed.State, causes func(now, next *resource.Unit, read references.Record) Causes) *Candidate {
	c := &Candidate{Files: map[string]File{}, Blocks: next.Blocks, current: current.Desired.Tree}
	for _, f := range next.Desired.Tree.Files("") {
		c.Files[f.Path] = File{Blob: f.Blob}
	}
	c.compare()
	changed := c.ChangedUnits()
	for _, name := range next.Names() {
		d := Decision{Unit: name, Disposition: Untouched}
		_, d.Changed = slices.BinarySearch(changed, name)
		if d.Changed {
			if now := current.Unit(name); now != nil {
				u := next.Unit(name)
				d.Causes = causes(now.Unit, u.Unit, references.Read(next.Desired.Tree, name, u.Spec))
			} else {
				d.Causes.Add(reason.NewUnit.List())
			}
		}
		c.Decisions = append(c.Decisions, d)
	}
	return c
}
