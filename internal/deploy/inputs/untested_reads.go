package inputs

import (
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Unit that has not run since an upgrade has no recorded reads, and does not notice an edit of a file that it reads. If its counterpart in
// a promoted environment did, that file would seem to be the counterpart's own, and would be deployed there without a test.

// WithoutUntestedReads returns a Comparer for which the reads of a Unit of the own Side do not count while its counterpart in source
// has no record of reads. If source is nil, all reads count.
func (c *Comparer) WithoutUntestedReads(source *observed.State) *Comparer {
	with := *c
	with.testedBy = source
	return &with
}

// HasReads reports whether a run of some Unit of a state has read a file outside its inputs.
func HasReads(state *observed.State) bool {
	for _, name := range state.Names() {
		if len(recordedReads(state, name)) > 0 {
			return true
		}
	}
	return false
}

// countedReads is recordedReads without the reads that do not count.
func (c *Comparer) countedReads(state *observed.State, name string) records.Reads {
	reads := recordedReads(state, name)
	if len(reads) == 0 || state != c.own.State || c.testedBy == nil {
		return reads
	}
	u := state.Unit(name)
	theirs := observed.CounterpartFinder{}.Counterpart(c.testedBy, observed.CounterpartKeyOf(name, u.Kind, u.Spec))
	canRecord := theirs != nil && theirs.Kind == u.Kind && theirs.Source() != nil && !theirs.Source().SelectsNoFiles()
	if canRecord && recordedReads(c.testedBy, theirs.Name) == nil {
		return nil
	}
	return reads
}
