// Package deletion changes the desired state to delete a resource or to stop managing it, and repairs unreadable Units.
//
// A deletion has three steps. This package publishes a deletion mark in the resource's document. A later converge or
// reconcile tears the Unit down, which destroys its infrastructure. It then finalizes the deletion by replacing the document
// with a tombstone.
package deletion

import (
	"cmp"
	"context"
	"fmt"
	"path"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/ownership"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/finalizer"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/unitresult"
)

// An Operation marks resources for deletion.
type Operation struct {
	Environments *environment.Repository
	Apply        *apply.Operation
	Runner       *runner.Executor
	Analyzer     *ownership.Analyzer
	Confirm      operation.Confirmer
	Report       operation.Reporter
}

// A Request asks to delete one root resource.
type Request struct {
	environment.Target
	// Kind is "Unit", "Stack" or "StackTemplate"; "" is a Unit.
	Kind string
	// Name and UID identify the resource. An empty UID selects the current one.
	Name, UID string
	Dry       bool
	// TornDownByHand finalizes a marked Unit whose resources an operator removed. No driver runs.
	TornDownByHand bool
	// KeepResources stops managing the Unit without destroying anything.
	KeepResources bool
	// Cancel removes the deletion mark instead of setting it.
	Cancel bool
	// Removed selects every Unit and Stack whose document was removed, in place of Kind, Name and UID.
	Removed bool
}

// identity names the resource in the ID of a candidate.
func (r Request) identity() *document.Node {
	return document.NewMap(document.NewField("kind", document.NewString(cmp.Or(r.Kind, "Unit"))),
		document.NewField("name", document.NewString(r.Name)), document.NewField("uid", document.NewString(r.UID)))
}

// Delete marks a resource and the Units that it owns for deletion. Converge and reconcile tear them down once they have no
// consumers.
func (op *Operation) Delete(ctx context.Context, r Request) (operation.Outcome, error) {
	start := op.Report.Now()
	view, err := op.Report.StartChange(ctx, op.Environments,
		operation.Change{Target: r.Target, Operation: report.OpDelete, Unit: r.Name, Candidate: "delete", Dry: r.Dry})
	if err != nil {
		return operation.Outcome{}, err
	}
	if r.UID == "" {
		if r.UID, err = presentUID(view, r); err != nil {
			return operation.Outcome{}, err
		}
	}
	run := operation.NewRun(report.OpDelete, view)
	done := publish.Result{View: view}
	change := &publish.Change{} // that of a dry run
	switch {
	case r.Removed:
		done, change, err = op.deleteRemoved(ctx, view, r.Dry)
	case r.Cancel:
		done, change, err = op.cancelDeletion(ctx, view, r)
	case r.TornDownByHand:
		change.Units = []string{r.Name}
		done.View, err = op.deleteByHand(ctx, view, r)
	case r.KeepResources:
		done, change, err = op.deleteKeepingResources(ctx, view, r)
	default:
		run.Problems = append(run.Problems, op.warnOfDocument(ctx, view, r)...)
		done, change, err = op.checkAndMark(ctx, view, r)
	}
	if err != nil {
		return operation.Outcome{Run: op.Report.Fail(run, start)}, err
	}
	view, publication := done.View, done.Publication
	outcome := operation.Outcome{Publication: publication}
	if r.Dry {
		if outcome.Effects, outcome.Draft, err = op.preview(ctx, view, r, change); err != nil {
			return operation.Outcome{Run: op.Report.Fail(run, start)}, err
		}
		outcome.EffectIDs = operation.DesiredIDs(view, outcome.Effects)
	} else {
		op.Apply.Tidy(ctx, view)
		run.NextDestroys = op.destroyedNext(ctx, view, r, publication.Units)
	}
	run.Result = report.RunUnchanged
	run.DesiredRevision = view.Desired.Revision()
	if publication.Revision != "" {
		run.Result = publication.Result()
	} else if r.TornDownByHand && !r.Dry { // the runner has published the tombstone
		run.Result = report.RunPublished
	}
	if view.State.Unit(r.Name) != nil {
		if run.Units, err = unitresult.Of(view.State, []string{r.Name}); err != nil {
			return operation.Outcome{}, err
		}
	}
	op.Report.Finish(&run, start)
	outcome.Run = run
	return outcome, nil
}

// checkAndMark marks a resource for deletion. For a Unit it first checks that its teardown would be allowed.
func (op *Operation) checkAndMark(ctx context.Context, view *environment.View, r Request) (publish.Result, *publish.Change, error) {
	if r.Kind == "" || r.Kind == "Unit" {
		if err := op.checkMark(ctx, view, r); err != nil {
			return publish.Result{}, nil, err
		}
	}
	return op.markForDeletion(ctx, view, r)
}

// presentUID returns the UID of the resource that has the name now, "" when there is none.
func presentUID(view *environment.View, r Request) (string, error) {
	if r.Kind == "" || r.Kind == "Unit" {
		if u := view.State.Unit(r.Name); u != nil {
			return u.Metadata.UID, nil
		}
		return "", nil
	}
	roots, err := view.State.Roots.All()
	if err != nil {
		return "", err
	}
	if root := roots.Get(r.Kind, r.Name); root != nil {
		return root.Metadata.UID, nil
	}
	return "", nil
}

// deletable returns the requested Unit if it may be deleted directly.
func deletable(view *environment.View, r Request) (*observed.Unit, error) {
	u := view.State.Unit(r.Name)
	switch {
	case u == nil:
		return nil, view.UnknownUnit(r.Name, view.State.Names())
	case u.Metadata.UID != r.UID:
		return nil, fmt.Errorf("Unit %s on %s has the UID %s, not %s: it is another Unit of that name; inspect it, then pass its UID", r.Name, view.Refs.Desired, u.Metadata.UID, r.UID)
	case u.Metadata.Owner != nil:
		return nil, fmt.Errorf("Unit %s belongs to the %s %s; delete that, or take the Unit out of it", r.Name,
			u.Metadata.Owner.Kind, u.Metadata.Owner.Name)
	}
	return u, u.CheckMark()
}

// markable is deletable for a deletion mark. One Unit of a Stack can have a mark too if another controller delivers it; see published.go.
func markable(view *environment.View, r Request) (*observed.Unit, error) {
	if u := view.State.Unit(r.Name); u != nil && u.Metadata.UID == r.UID && u.DeliveredExternally() {
		return u, u.CheckMark()
	}
	return deletable(view, r)
}

// markForDeletion publishes the deletion mark, or proposes it behind a change gate. A Unit that has one is left alone. A dry
// run returns the change instead.
func (op *Operation) markForDeletion(ctx context.Context, view *environment.View, r Request) (publish.Result, *publish.Change, error) {
	kind := cmp.Or(r.Kind, "Unit")
	build := func(view *environment.View) (*publish.Change, error) {
		edits, units, err := MarkEdits(view, r)
		if err != nil || len(edits) == 0 {
			return &publish.Change{}, err
		}
		if err := op.checkNotMoving(view, r); err != nil {
			return nil, err
		}
		return &publish.Change{
			Operation: publish.Delete, Context: r.identity(),
			Message: publish.Mark(kind + " " + r.Name), Edits: edits, Units: units,
		}, nil
	}
	if !r.Dry {
		done, err := op.Apply.PublishChange(ctx, view, build)
		return done, nil, err
	}
	c, err := build(view)
	if err != nil {
		return publish.Result{}, nil, err
	}
	if view, err = view.WithConsumers(ctx); err != nil {
		return publish.Result{}, nil, err
	}
	if len(c.Edits) == 0 {
		op.Report.Emit(report.Notef("DRY", "%s is marked for deletion already", r.Name))
	} else {
		op.Report.Emit(wouldMark(r.Name, view.Refs.Desired, finalizer.Blockers(view.State, r.Name)))
		op.noteRetentions(view.State, c.Units)
	}
	return publish.Result{View: view}, c, nil
}

// wouldMark describes a dry run of delete.
func wouldMark(name, ref string, dependents []string) report.Note {
	note := report.Notef("DRY", "%s would be marked for deletion on %s", name, ref)
	if len(dependents) > 0 {
		note.Text += "; its teardown would wait for " + wording.List(dependents)
	}
	return note
}

// MarkEdits returns the edits that mark a resource and its Units for deletion, and the names of those Units. It
// returns no edits if the resource is already marked.
func MarkEdits(view *environment.View, r Request) (edits []gitstate.Edit, units []string, err error) {
	if r.Kind != "" && r.Kind != "Unit" {
		return markRoot(view, r)
	}
	if view.State.Unit(r.Name) == nil && view.State.OpaqueRoot(r.Name) {
		return MarkOpaque(view, r)
	}
	u, err := markable(view, r)
	if err != nil || u.Metadata.Deletion != nil {
		return nil, nil, err
	}
	edit, err := markUnit(u)
	return []gitstate.Edit{edit}, []string{u.Name}, err
}

func markUnit(u *observed.Unit) (gitstate.Edit, error) {
	data, err := u.Marked().Encode(document.FormatOf(u.Path))
	if err != nil {
		err = fmt.Errorf("mark Unit %s for deletion: %w", u.Name, err)
	}
	return gitstate.Edit{Path: u.Path, Content: data}, err
}

// confirmable is markable for the confirmation of a teardown, which may also concern one Unit of a Stack.
func confirmable(view *environment.View, r Request) (*observed.Unit, error) {
	if !LeavesStack(view.State, r) {
		return markable(view, r)
	}
	u := view.State.Unit(r.Name)
	return u, u.CheckMark()
}

// deleteByHand finalizes a marked Unit that an operator tore down manually, and returns the view after that.
func (op *Operation) deleteByHand(ctx context.Context, view *environment.View, r Request) (*environment.View, error) {
	u, err := confirmable(view, r)
	if err != nil {
		return nil, err
	}
	if err := view.RequireLiveDesired(); err != nil {
		return nil, err
	}
	if u.Metadata.Deletion == nil {
		remedies := []remedy.Remedy{remedy.Remedy{Operation: remedy.StopManaging}.About(view.Environment, u.Name, u.Metadata.UID)}
		if u.DeliveredExternally() {
			remedies = manualTeardown(view, u)
		}
		return nil, report.Explain("Unit `%s` is not marked for deletion", r.Name).Offering(remedies...).Err()
	}
	if blockers := manualTeardownBlockers(view.State, u); len(blockers) > 0 {
		return nil, fmt.Errorf("Unit %s is still needed by %s; delete that first, or remove its reference", r.Name, wording.List(blockers))
	}
	t, err := op.Runner.NewTask(ctx, view, runner.Finalize, u.Name)
	if err != nil {
		return nil, err
	}
	if r.Dry {
		op.Report.Emit(report.Notef("DRY", "%s would be recorded as torn down and be finalized", r.Name))
		return view, nil
	}
	act := report.PlannedAction{Verb: report.WillFinalize, On: u.Name, Kind: u.Kind, Reason: reason.RemovedByHand.List()}
	if err := op.Confirm.Begin(report.OpDelete, view.Environment).Ask(ctx, act); err != nil {
		return nil, err
	}
	if err := op.Runner.FinalizeByHand(ctx, t); err != nil {
		return nil, err
	}
	op.Report.Emit(report.Notef(string(report.WillFinalize), "%s is recorded as torn down, and its deletion is finished", r.Name))
	heads, err := op.Environments.Store.Remote.Fetch(ctx, view.Refs.Desired)
	if err != nil {
		return nil, err
	}
	if head := heads[view.Refs.Desired]; head != nil {
		return view.Refresh(ctx, head)
	}
	return view, nil
}

// checkMark runs the ownership check of a teardown before the Unit is marked, so that the user does not publish a deletion
// that a converge would refuse. The check concerns the Unit's claim: the state or bucket that it manages, which another Unit
// may use too.
func (op *Operation) checkMark(ctx context.Context, view *environment.View, r Request) error {
	u := view.State.Unit(r.Name)
	if u == nil || u.Metadata.Deletion != nil {
		return nil
	}
	if err := op.checkNotMoving(view, r); err != nil { // first, because the renamed Unit has the same claim
		return err
	}
	analysis, err := op.Analyzer.AnalyzeDesired(ctx, view.Environment, view.Environment, u.Unit)
	if err != nil || analysis.Claim == nil {
		return nil //nolint:nilerr // if the source cannot be analyzed, the teardown reports that
	}
	present, err := op.Analyzer.Index(ctx, u.Source().Revision)
	if err != nil {
		return err
	}
	return ownership.NewGuard(op.Analyzer, view.Scope).Check(ctx, r.Name, report.Destroy, *analysis.Claim, present.FileSystem(),
		path.Clean(u.Source().Path), nil, view.State)
}
