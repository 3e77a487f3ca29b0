package desired

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/difference"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Proposed describes an existing commit, next, as a Candidate on top of current, so that a proposed change can be planned without
// its documents. The decisions have no declarations.
func Proposed(current, next *observed.State) *Candidate {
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
			d.Causes = difference.Causes(proposedCauses(current, next, name))
		}
		c.Decisions = append(c.Decisions, d)
	}
	return c
}

// proposedCauses says why the document of a Unit differs between two states. A renamed Unit is compared with its former self.
func proposedCauses(current, next *observed.State, name string) reason.List {
	causesSince := func(earlier *observed.Unit) reason.List {
		return difference.Between(difference.Stored(current, earlier), difference.Stored(next, next.Unit(name))).Causes()
	}
	if now := current.Unit(name); now != nil {
		return causesSince(now).Or(reason.ContentChanged.List())
	}
	for _, former := range next.FormerNames(name) {
		if now := current.Unit(former); now != nil {
			return reason.Moved.About(former).And(causesSince(now))
		}
	}
	return reason.NewUnit.List()
}
