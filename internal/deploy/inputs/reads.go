package inputs

import (
	"maps"
	"path"
	"slices"
	"strconv"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// The files that a Unit's runs have read are inputs too, although no document lists them. Its deployment record has them. A Comparer takes
// that record from the state that the run has last read for the Unit's environment, unless the caller gives it another.

// A Side is an environment, and the state that has the recorded reads of its Units. The zero value stands for no environment.
type Side struct {
	Environment string
	State       *observed.State
}

// is reports whether the Side is that of an environment.
func (s Side) is(environment string) bool { return s.Environment != "" && s.Environment == environment }

// WithReads returns a Comparer that takes the reads of two environments from their Sides. It is for a result that must depend only on its
// view, such as a candidate that a change gate replays.
//
// upstream is the source of a promotion, and zero outside of one. A Unit without recorded reads gets those of its counterpart there.
func (c *Comparer) WithReads(own, upstream Side) *Comparer {
	with := *c
	with.own, with.upstream = own, upstream
	return &with
}

// stateOf returns the state that has the reads of an environment's Units, or nil.
func (c *Comparer) stateOf(environment string) *observed.State {
	switch {
	case c.upstream.is(environment):
		return c.upstream.State
	case c.own.is(environment):
		return c.own.State
	}
	return c.environments.Current(environment)
}

// readsOf returns the recorded reads of a Unit. A spec that names no single Unit, such as that of a template, gets the reads of all Units
// that it may stand for.
func (c *Comparer) readsOf(u Unit) records.Reads {
	if u.Source.SelectsNoFiles() {
		return nil
	}
	state, upstream := c.stateOf(u.Environment), c.upstream.State
	if state == nil || !u.describes(state.Unit(u.Name)) {
		return c.similarReads(u, state, upstream)
	}
	if reads := c.countedReads(state, u.Name); reads != nil || upstream == nil {
		return reads
	}
	counterpart := observed.CounterpartFinder{}.Counterpart(upstream, observed.CounterpartKeyOf(u.Name, u.Kind, u.Spec))
	if counterpart == nil {
		return nil
	}
	return recordedReads(upstream, counterpart.Name)
}

// similarReads joins the reads of the Units that have the kind and directory of u, and its local name if it has one. A state may be nil.
func (c *Comparer) similarReads(u Unit, states ...*observed.State) records.Reads {
	all := records.Reads{}
	for _, state := range states {
		if state == nil {
			continue
		}
		for _, name := range state.Names() {
			if u.Name != "" && path.Base(name) != path.Base(u.Name) {
				continue
			}
			if reads := c.countedReads(state, name); len(reads) > 0 && u.describes(state.Unit(name)) {
				maps.Copy(all, reads)
			}
		}
	}
	return all
}

// describes reports whether a desired Unit, which may be nil, has the kind and source directory of u.
func (u Unit) describes(other *observed.Unit) bool {
	return other != nil && other.SourceKey() == resource.SourceKeyOf(u.Kind, u.Source)
}

// recordedReads returns the reads of a desired Unit, or nil if no run has recorded any.
func recordedReads(state *observed.State, name string) records.Reads {
	receipt, _ := state.LastReceipt(name) // the Unit's status reports an invalid one
	if receipt == nil {
		return nil
	}
	return receipt.Deployment.Reads
}

// enumeratedParts returns a part for each file that the globs of a record match, of which only its existence counts. It leaves out the
// files of the sorted list read, whose content counts too.
func enumeratedParts(reads records.Reads, read []string, tree *source.Index) (parts []driver.Part) {
	var matches []string
	for _, glob := range source.GlobsRead(reads) {
		matches = append(matches, driver.FileRead{Pattern: glob}.Matches(tree.FileSystem())...)
	}
	slices.Sort(matches)
	for _, file := range slices.Compact(matches) {
		if _, wasRead := slices.BinarySearch(read, file); wasRead {
			continue
		}
		parts = append(parts, driver.Part{Path: file, Untagged: true, Relevant: func(tree driver.Tree) string {
			_, exists := tree.Real(file)
			return strconv.FormatBool(exists)
		}})
	}
	return parts
}

// soughtReads is driver.Analysis.SoughtInputs for a record, which does not name the files of its globs and of a whole directory.
func soughtReads(reads records.Reads) []string {
	if source.WholeRead(reads) != "" {
		return []string{"."}
	}
	return source.GlobsRead(reads)
}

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
