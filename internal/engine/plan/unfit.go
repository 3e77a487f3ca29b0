package plan

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/edits"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A plan of documents that wait for a proven promotion reads the values of the last promotion. A document that is written for a later one
// has errors then. The plan leaves out such an unfit service, so that it still shows the changes of the others.

// withoutUnfit returns an Applier for the documents of a that leaves out the unfit services. It returns a itself if there are none, or if
// an error stands: the request names or edits its service, no other service remains, or the next promotion would fail too.
func (op *Operation) withoutUnfit(ctx context.Context, r Request, view *environment.View, a *apply.Applier) (*apply.Applier, error) {
	policy, err := view.Rules.Policy()
	if err != nil || !policy.Proven() || !a.Builder.Request.Authored || a.Documents().FromDesiredState {
		return a, err
	}
	last, _ := view.Promotions().Last() // the build reports an invalid record
	if last == nil {
		return a, nil
	}
	unfit, remains := op.invalidServices(ctx, view.WithHolds(nil), a)
	units := unfit.Units()
	if isNamed := len(selection.Named(units, r.Units, r.Stacks)) > 0; len(unfit) == 0 || !remains || isNamed {
		return a, nil
	}
	if edited, err := op.editsAny(ctx, r, view, units); edited || err != nil {
		return a, gitstate.UnlessLost(ctx, err)
	}
	source, err := op.Environments.View(ctx, environment.Target{Environment: last.Environment, Revision: view.Revision})
	if err != nil {
		return a, gitstate.UnlessLost(ctx, err)
	}
	if preview, _ := op.Promote.Preview(ctx, view.WithHolds(nil), source, a.Documents().Revision); preview.Candidate == nil {
		return a, ctx.Err() // the plan's own build reports the error
	}
	for i, service := range unfit {
		unfit[i].Because = report.Explain("its documents can be planned only with a later promotion from `%s`", last.Environment).
			Quoting(service.Reason())
	}
	return leavingOut(op.Apply, a, unfit), nil
}

// invalidServices returns the services whose documents have errors, and reports whether the documents have another service. A build stops
// at the first step that fails, so it is repeated without the services that it has found.
func (op *Operation) invalidServices(ctx context.Context, view *environment.View, a *apply.Applier) (invalid selection.Exclusions, remains bool) {
	for {
		built, _ := leavingOut(op.Apply.Trial(), a, invalid).Build(ctx, view, builder.Predictions{}) // the plan's own build reports the errors
		all := invalid.With(built.InvalidServices(view))
		if len(all) == len(invalid) {
			return invalid, slices.ContainsFunc(built.KnownUnits(view), func(name string) bool { return !invalid.Has(name) })
		}
		invalid = all
	}
}

// editsAny reports whether the commit of a request edits one of some Units. A merged commit edits none.
func (op *Operation) editsAny(ctx context.Context, r Request, view *environment.View, units []string) (bool, error) {
	reader := edits.Reader{Apply: op.Apply.Quiet(), View: view, Request: r.ApplyRequest, Branch: r.Base, Unmerged: r.Unmerged}
	head, err := reader.Head(ctx)
	if err != nil {
		return false, err
	}
	commit, err := reader.Of(ctx, head, units)
	own, isMerged := commit.Own(), commit.Fork.Point == head.Documents().Revision
	return !isMerged && slices.ContainsFunc(units, func(name string) bool { return own[name] }), err
}

// leavingOut returns an Applier of op for the request and the documents of a, without some services.
func leavingOut(op *apply.Operation, a *apply.Applier, services selection.Exclusions) *apply.Applier {
	request, documents := a.Builder.Request, a.Documents()
	request.LeaveOut = request.LeaveOut.With(services)
	return op.New(a.Scope, request, documents, apply.DocumentsPurpose(a.Scope.Environment, documents, request.Partition))
}
