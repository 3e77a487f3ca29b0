package apply

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/schedule"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Behind a change gate, a change that spans several dependency levels normally needs one pull request per level. If app
// reads an output of db and both change, db is level 1. The new document of app, level 2, can be built only after db is
// deployed.
//
// With `gate-covers: chain`, the first merge approves all levels. The first candidate includes an approval record
// (records.Approval), which names the commits of its documents and Receipts. Later runs build the other levels from those
// documents and publish them without review. The record itself is untrusted: package changegate replays the merged candidate to
// verify it, and CheckCovered verifies that no Unit has changed since.

// The values of Request.GateCovers.
const (
	CoversStep  = "step"
	CoversChain = "chain"
)

// GateCoverings returns the valid values of Request.GateCovers.
func GateCoverings() []string { return []string{CoversStep, CoversChain} }

// A Chain is a change in progress that one merge approved as a whole.
type Chain struct {
	Approval *records.Approval
	// Blob is the ID of the approval record.
	Blob string
	// Merge is the commit that added the record to the desired branch. Before is its parent, or nil.
	Merge, Before *gitstate.Snapshot
	// PushRejected is set if the desired branch rejects direct pushes. Each run then opens a pull request for one level,
	// with proof of the approval.
	PushRejected bool
	// Over is set when all levels are published, or the rest needs its own approval.
	Over bool
}

// An UncoveredError reports a candidate that the approval does not cover.
type UncoveredError struct{ why string }

func (e *UncoveredError) Error() string { return e.why }

// Uncovered formats an UncoveredError.
func Uncovered(format string, arguments ...any) error {
	return &UncoveredError{fmt.Sprintf(format, arguments...)}
}

// recordApproval maintains the approval record in a candidate. While Units wait, it keeps the record of the current chain,
// or writes one if the candidate may start a chain. Otherwise a run with documents removes the old record.
func (a *Applier) recordApproval(view *environment.View, c *desired.Candidate) error {
	current := view.Desired.BlobID(resource.ApprovalPath)
	waits := slices.ContainsFunc(c.Decisions, leavesWaiting)
	switch {
	case waits && a.chain != nil:
		return nil // the record is kept
	case waits && a.mayStartChain(view):
		approval := &records.Approval{SourceRevision: a.Documents().Revision, ObservedRevision: view.Observed.Revision(),
			Partition: a.Builder.Request.Partition, Levels: levelsOf(a.Documents(), c)}
		if len(a.Builder.Request.Files) > 0 {
			approval.Files = approvedPaths(a.Documents())
		}
		data, err := approval.Encode()
		if err != nil {
			return err
		}
		c.Put(resource.ApprovalPath, desired.File{Blob: document.BlobID(data), Content: data})
	case current != "" && !a.Documents().FromDesiredState:
		c.Remove(resource.ApprovalPath)
	}
	return nil
}

// approvedPaths returns the sorted paths that select the documents again. Only their directory selects listed Stacks.
func approvedPaths(in *builder.Documents) []string {
	paths := in.Files()
	for _, s := range in.Stacks {
		if i := slices.Index(paths, s.File); s.IsListed() && i >= 0 {
			paths[i] = authored.StacksBeside(s.File)
		}
	}
	slices.Sort(paths)
	return paths
}

// mayStartChain reports whether one merge may approve all levels of the change. The documents must come from a commit, and must
// not be limited to selected Units.
func (a *Applier) mayStartChain(view *environment.View) bool {
	coversChain := view.Gated() && a.Builder.Request.GateCovers == CoversChain
	return coversChain && a.Documents().Revision != "" && a.selected == nil
}

// leavesWaiting reports whether the candidate makes a Unit wait. An Untouched Unit is outside the run, so its reason does
// not count.
func leavesWaiting(d desired.Decision) bool {
	return d.Reason != "" && d.Disposition != desired.Untouched
}

// levelsOf groups the Units of a change by the order in which they get their new documents. Level 1 has the Units that the
// candidate itself changes. A waiting Unit, or a consumer of a Unit in the change, comes one level after its last producer.
func levelsOf(documents *builder.Documents, c *desired.Candidate) [][]string {
	depth := map[string]int{} // each Unit's level; 0 for Units outside the change
	for _, name := range c.ChangedUnits() {
		depth[name] = 1
	}
	for _, d := range c.Decisions {
		if leavesWaiting(d) {
			depth[d.Unit] = 2
		}
	}
	var levels [][]string
	for _, name := range schedule.New(documents.Producers).Order() {
		for _, producer := range documents.Producers[name] {
			if above := depth[producer]; above > 0 && depth[name] != 1 {
				depth[name] = max(depth[name], above+1)
			}
		}
		if depth[name] == 0 {
			continue
		}
		for len(levels) < depth[name] {
			levels = append(levels, nil)
		}
		levels[depth[name]-1] = append(levels[depth[name]-1], name)
	}
	for _, name := range c.ChangedUnits() { // a Unit that is being deleted has no document, so the loop above missed it
		if !documents.Given[name] {
			if len(levels) == 0 {
				levels = append(levels, nil)
			}
			levels[0] = append(levels[0], name)
		}
	}
	for _, level := range levels {
		slices.Sort(level)
	}
	return slices.DeleteFunc(levels, func(level []string) bool { return len(level) == 0 })
}

// CheckCovered is the guard for the later levels of a chain. It returns an *UncoveredError if another change has reached the
// desired branch since the approving merge and the candidate would overwrite it. A Unit that has changed since the merge may
// only get new values for its references.
func (a *Applier) CheckCovered(_ context.Context, view *environment.View, c *desired.Candidate) error {
	if a.chain == nil || c == nil {
		return nil
	}
	if view.Desired.BlobID(resource.ApprovalPath) != a.chain.Blob {
		return Uncovered("another change was merged meanwhile")
	}
	merge := a.chain.Merge
	if !view.Promotions().SameLast(merge) {
		return Uncovered("another promotion was recorded meanwhile")
	}
	for _, name := range c.ChangedUnits() {
		if !unchangedSince(merge, view, name) && !onlyReferencesChange(view, c, name) {
			return Uncovered("%s was changed since the merge of %s", name, report.Abbreviate(merge.Revision()))
		}
	}
	return checkApprovedProducers(c, merge)
}

// covered is CheckCovered for the list of guards.
func (a *Applier) covered(ctx context.Context, view *environment.View, built builder.Result) error {
	return a.CheckCovered(ctx, view, built.Candidate)
}

// unchangedSince reports whether a Unit's desired document is the same as at a merge. Finishing a deletion that the merge had
// marked does not count as a change.
func unchangedSince(merge *gitstate.Snapshot, view *environment.View, name string) bool {
	var mergedBlob string
	for _, path := range resource.Representations(resource.UnitsPath + "/" + name) {
		mergedBlob += merge.BlobID(path)
	}
	if current := view.State.Unit(name); current != nil {
		return current.Blob == mergedBlob
	}
	return mergedBlob == "" || wasMarked(merge, name)
}

// LevelText returns the level of some Units, such as "level 2 of 5".
func (c *Chain) LevelText(units []string) string {
	return fmt.Sprintf("level %d of %d", max(c.Approval.LevelOf(units), 1), len(c.Approval.Levels))
}

// Status returns a note that says how many levels are published. blocks lists the Units that still wait; the lowest level
// among them is the first unfinished one.
func (c *Chain) Status(blocks records.TransitionBlocks) report.Note {
	levels := len(c.Approval.Levels)
	done := levels
	var waiting []string
	for _, name := range blocks.Units() {
		if level := c.Approval.LevelOf([]string{name}); level > 0 {
			done = min(done, level-1)
			waiting = append(waiting, name)
		}
	}
	follow := "without another review"
	if c.PushRejected {
		follow = "as pull requests with the proof of their approval"
	}
	return report.Explain("the change merged with `%s` is at step %d of %d: %s will follow %s",
		report.Abbreviate(c.Merge.Revision()), done, levels, report.AllNames(waiting), follow).Note("CHAIN")
}

// advanceChain records the result of pushing a level directly. If the branch is protected, the rest is proposed instead.
func (p *publication) advanceChain(done publish.Result, err error) error {
	chain, view := p.applier.chain, done.View
	switch {
	case protected(err):
		chain.PushRejected = true
		p.op.Report.Emit(report.Notef("PROTECTED", "%s rejects direct pushes (%s), "+
			"so %s of the approved change will be proposed with the proof of its approval",
			view.Refs.Desired, err, chain.LevelText(p.candidate.ChangedUnits())))
		return nil
	case done.Revision != "":
		chain.Over = view.Desired.BlobID(resource.ApprovalPath) == ""
		p.op.Report.Emit(report.Notef("APPROVED", "%s, by the merge of %s: %s",
			chain.LevelText(done.Units), report.Abbreviate(chain.Merge.Revision()), wording.List(done.Units)))
	}
	return err
}

// protected reports whether a direct push was refused by the branch's protection.
func protected(err error) bool {
	push, ok := errors.AsType[*transport.PushError](err)
	if !ok {
		return false
	}
	return push.Kind == transport.Protected || push.Kind == transport.HookDeclined || push.Kind == transport.Denied
}

// wasMarked reports whether a Unit was marked for deletion at a commit.
func wasMarked(at *gitstate.Snapshot, name string) bool {
	u := observed.UnitIn(at, name)
	return u != nil && u.Metadata.Deletion != nil
}
