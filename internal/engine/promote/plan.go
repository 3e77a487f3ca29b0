package promote

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// plan previews the resource changes of a promotion and of the converge that deploys it. A successful plan's record
// names the promotion's commits, so that a later run can publish exactly the reviewed promotion.
func (t *target) plan(ctx context.Context, r Request, run report.Run, a *apply.Applier, view *environment.View) (operation.Outcome, error) {
	op := t.op
	start := t.op.Report.Now()
	candidate, err := a.Check(ctx, view, view)
	if err != nil {
		return op.abort(run, start, view, err)
	}
	if err := t.checkProven(ctx, r, candidate); err != nil {
		return op.Apply.Abort(run, start, err)
	}
	run.Operation = report.OpPlan
	a.ReportLeftOut(&run)
	run.Emptied = emptiedBy(a.LeftOut(), view, candidate)
	run.Problems = slices.Concat(run.Problems, t.reportUntested(), a.Findings())
	if err := apply.FailUnrenderable(&run, candidate); err != nil {
		a.ReportWaits(candidate)
		for _, name := range candidate.Failed() {
			d, _ := candidate.Decision(name)
			run.Problems = append(run.Problems, report.Problems(d.Err)...)
		}
		return op.Apply.Abort(run, start, err)
	}
	after, err := t.after(ctx, a, view, candidate)
	if err != nil {
		return operation.Outcome{}, err
	}
	idle, err := t.isIdle(ctx, r, a, view, after, candidate)
	if err != nil {
		return operation.Outcome{}, err
	}
	leftOut := a.LeftOut()
	lifted := view.Holds.ChangedBy(a.HoldLift(view))
	request := apply.Request{Target: t.scope.Target, Dry: true, Deploys: true}
	// Switch to the Applier that the converge after the promotion will use.
	if t.policy.ByPromotion() {
		a, err = op.Apply.WithoutDocuments(ctx, t.scope, after, request)
	} else { // the converge applies the same documents
		request.SourceRevision = t.revision
		request.LeaveOut = leftOut
		a = op.Apply.New(t.scope, request, a.Documents(), apply.Purpose{})
	}
	if err != nil {
		return operation.Outcome{}, err
	}
	outcome, err := op.Plan(ctx, run, view, after, a, t.affected(r, after, candidate), r.Shown)
	outcome.Promotion = t.preview()
	outcome.Idle = idle
	if err != nil || outcome.Record == nil {
		return outcome, err
	}
	outcome.Record.Holds = view.Holds.IDs() // the planned view lacks the lifted ones
	outcome.Record.Immediate = r.BeforePublication
	outcome.Record.Promotion = t.planned(r, view, lifted.IDs())
	outcome.Record.Promotion.LeftOut = leftOut.Units()
	outcome.Record.Promotion.LeftOutReasons = t.recordedReasons(leftOut)
	outcome.LeftOut = leftOut.With(a.LeftOut()) // planned values may have reached further held services
	return outcome, nil
}

// planned returns the description of the promotion that a plan record stores. liftsHolds are the IDs of the holds that it lifts.
func (t *target) planned(r Request, view *environment.View, liftsHolds []string) *changeset.Promotion {
	planned := &changeset.Promotion{
		Source:                r.From,
		DesiredRevision:       t.source.Desired.Revision(),
		ObservedRevision:      t.source.Observed.Revision(),
		SpecificationRevision: t.revision,
		Base:                  view.Desired.Revision(),
		Selection:             t.op.selection(r),
		LiftsHolds:            liftsHolds,
		ServiceUnits:          view.ServiceUnits(),
		Proven:                t.policy.Proven(),
		Content:               t.content(),
	}
	if t.source.Head != t.source.Desired.Revision() {
		planned.SourceHead = t.source.Head
	}
	if t.release != nil {
		planned.Fork = t.release.Fork
	}
	return planned
}

// commit writes a candidate as a local commit on top of the desired branch. The commit is never pushed.
func (t *target) commit(ctx context.Context, view *environment.View, c *desired.Candidate) (*gitstate.Snapshot, error) {
	committer := t.op.Environments.Store.Committer
	tree, err := committer.BuildTree(view.Desired, c.Edits())
	if err != nil {
		return nil, err
	}
	var parents []string
	if base := view.Desired.Revision(); base != "" {
		parents = []string{base}
	}
	return committer.Commit(ctx, tree, parents, "Plan a promotion")
}

// after returns the environment as it would be with a candidate published.
func (t *target) after(ctx context.Context, a *apply.Applier, view *environment.View, c *desired.Candidate) (*environment.View, error) {
	commit, err := t.commit(ctx, view, c)
	if err != nil {
		return nil, err
	}
	return view.WithExternal(c.External).WithHolds(view.Holds.After(a.HoldLift(view))).AfterPublishing(ctx, commit)
}

// deployment describes the converge that deploys a published promotion. It is the converge that plan previews.
func (t *target) deployment(r Request, published *environment.View, c *desired.Candidate) *operation.Deployment {
	d := &operation.Deployment{Request: apply.Request{Target: environment.Target{Environment: r.To}}, Units: t.affected(r, published, c)}
	if !t.policy.ByPromotion() { // it applies the same documents
		d.Request.AfterPromotion = true
		d.Request.Files = r.Files
		d.Request.Authored = r.Authored
		d.Request.Partition = r.Partition
		d.Request.SourceRevision = t.revision
		d.Request.AllowOlderSource = r.AllowOlderSource
		d.Request.AllowEmpty = r.AllowEmpty
		d.Request.AllowUnpushed = r.AllowUnpushed
	}
	return d
}
