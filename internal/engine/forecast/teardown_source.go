package forecast

import (
	"cmp"
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/finalizer"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// warnOfIgnoredEdits names the files that each teardown would not use. A teardown runs the Unit's pinned source, so a later edit that
// protects a resource, such as a removed block, has no effect on it.
func (p *planning) warnOfIgnoredEdits(ctx context.Context, results []report.UnitResult) {
	files := p.op.Apply.Builder.NewComparer()
	for i := range results {
		r := &results[i]
		u := p.known.next.Unit(r.Unit)
		if !p.destroysWithSource(*r, u) {
			continue
		}
		changed := p.editedSincePin(ctx, files, u)
		if len(changed) == 0 {
			continue
		}
		warning := report.Explain("destroying this Unit ignores the changes to %s", report.Names(changed))
		switch {
		case !slices.Contains(p.view.State.Deleting(), r.Unit):
			warning = warning.Advising("to use them, deploy them before you remove the document")
		case finalizer.CancelRemedy(p.view.State, r.Unit) != nil:
			warning = warning.Advising("to use them, cancel the deletion and deploy them first")
		}
		r.AddWarning(warning)
	}
}

// destroysWithSource reports whether a Unit is marked or has lost its document, and its teardown would destroy something by running its files.
func (p *planning) destroysWithSource(r report.UnitResult, u *observed.Unit) bool {
	leaves := r.Teardown() || (r.DeleteWith != nil && !r.Withdrawn())
	if !leaves || u == nil || u.Source() == nil {
		return false
	}
	drivers := p.op.Runner.Drivers
	return drivers.Destroys(u.Kind, u.Spec) && drivers.Retention(u.Kind, u.Spec) == ""
}

// editedSincePin returns the input files of a Unit that differ in the planned commit or, without one, on the source branch. It returns nil
// if the Unit's source was removed there.
func (p *planning) editedSincePin(ctx context.Context, files *inputs.Comparer, u *observed.Unit) []string {
	revision := p.view.Rules.MainlineHead()
	if documents := p.applier.Documents(); !documents.FromDesiredState {
		revision = cmp.Or(documents.Revision, revision)
	}
	if revision == "" || !files.Exist(ctx, u.Source(), revision) {
		return nil
	}
	changed, _ := files.Changed(ctx, inputs.OfDesired(p.scope.Environment, u.Unit), u.Source().Revision, revision) // the destroy plan reports a lost commit
	return changed
}
