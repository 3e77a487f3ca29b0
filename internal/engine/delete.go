package engine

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
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/inspect"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/deletion"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A DeleteRequest asks to delete one root resource (chapter D, 7.1).
type DeleteRequest struct {
	Target
	// Kind is "Unit", "Stack" or "StackTemplate"; "" is a Unit.
	Kind string
	// Name is the resource's name, UID the incarnation that is meant.
	// An empty UID is that of the one there is.
	Name, UID string
	Dry       bool
	// TornDownByHand tells that people removed what the Unit made: it is recorded as torn down, no driver runs. The Unit
	// must be marked already.
	TornDownByHand bool
	// KeepResources takes the Unit from the desired ref at once, marked or not, and leaves what it made: no driver runs.
	KeepResources bool
}

// Delete marks a resource and what it owns for deletion; converge and reconcile then tear the Units down and finalize all of
// it. Units that read from them are not looked at here: the teardown waits for them.
func (e *Engine) Delete(ctx context.Context, r DeleteRequest) (Outcome, error) {
	start := e.Now()
	s, err := e.environments.Open(ctx, r.Target)
	if err != nil {
		return Outcome{}, err
	}
	if err := s.CheckGate("delete"); err != nil {
		return Outcome{}, err
	}
	e.emit(report.RunStarted{Operation: "delete", Environment: r.Environment, Unit: r.Name})
	p, err := e.environments.Read(ctx, s)
	if err != nil {
		return Outcome{}, err
	}
	if err := p.RequireDesired(); err != nil {
		return Outcome{}, err
	}
	if r.UID == "" {
		if r.UID, err = presentUID(p, r); err != nil {
			return Outcome{}, err
		}
	}
	run := e.newRun("delete", p)
	var publication Publication
	switch {
	case r.TornDownByHand:
		err = e.deleteByHand(ctx, p, r)
	case r.KeepResources:
		publication, err = e.deleteKeepingResources(ctx, p, r)
	default:
		if r.Kind == "" || r.Kind == "Unit" {
			err = e.checkMark(ctx, p, r)
		}
		if err == nil {
			publication, err = e.markForDeletion(ctx, p, r)
		}
	}
	if err != nil {
		return Outcome{Run: e.failedRun(run, start)}, err
	}
	if !r.Dry {
		e.tidyPins(ctx, p)
	}
	run.Result, run.DesiredRevision = report.RunUnchanged, p.Desired.Revision()
	if publication.Revision != "" {
		run.Result = publication.Result()
	}
	if p.State.Unit(r.Name) != nil {
		if run.Units, err = inspect.Results(p.State, []string{r.Name}); err != nil {
			return Outcome{}, err
		}
	}
	run.Duration = e.Now().Sub(start)
	e.emit(report.RunFinished{Run: run})
	return Outcome{Run: run, Publication: publication}, nil
}

// presentUID is the UID of the resource that has the name now, "" when there is none.
func presentUID(view *environment.View, r DeleteRequest) (string, error) {
	if r.Kind == "" || r.Kind == "Unit" {
		if u := view.State.Unit(r.Name); u != nil {
			return u.Metadata.UID, nil
		}
		return "", nil
	}
	roots, err := view.State.Roots()
	if root := roots[r.Kind+" "+r.Name]; err == nil && root != nil {
		return root.Metadata.UID, nil
	}
	return "", err
}

// deletable finds the Unit that a request means.
func deletable(view *environment.View, r DeleteRequest) (*observed.Unit, error) {
	u := view.State.Unit(r.Name)
	switch {
	case u == nil:
		return nil, view.UnknownUnit(r.Name, view.State.Names())
	case u.Metadata.UID != r.UID:
		return nil, fmt.Errorf("Unit %s on %s has the UID %s, not %s: it is another Unit of that name; look at it, then name its UID", r.Name, view.Refs.Desired, u.Metadata.UID, r.UID)
	case u.Metadata.Owner != nil:
		return nil, fmt.Errorf("Unit %s belongs to the %s %s; delete that, or take the Unit out of it", r.Name,
			u.Metadata.Owner.Kind, u.Metadata.Owner.Name)
	}
	return u, u.CheckMark()
}

// markForDeletion publishes the deletion mark, or proposes it behind a change gate. A Unit that has one is left alone.
func (e *Engine) markForDeletion(ctx context.Context, view *environment.View, r DeleteRequest) (Publication, error) {
	kind := cmp.Or(r.Kind, "Unit")
	build := func() (*publish.Change, error) {
		edits, units, err := markEdits(view, r)
		if err != nil || len(edits) == 0 {
			return &publish.Change{}, err
		}
		return &publish.Change{
			Operation: "delete",
			Context: document.NewMap(
				document.NewField("kind", document.NewString(kind)), document.NewField("name", document.NewString(r.Name)),
				document.NewField("uid", document.NewString(r.UID))),
			Message: "Mark " + kind + " " + r.Name + " for deletion", Edits: edits, Units: units,
		}, nil
	}
	if !r.Dry {
		return e.publishChange(ctx, view, build)
	}
	c, err := build()
	if err != nil {
		return Publication{}, err
	}
	text := fmt.Sprintf("%s is marked for deletion already", r.Name)
	if len(c.Edits) > 0 {
		text = fmt.Sprintf("%s would be marked for deletion on %s", r.Name, view.Refs.Desired)
		if blockers := deletion.Blockers(view.State, r.Name); len(blockers) > 0 {
			text += "; its teardown would wait for " + wording.List(blockers)
		}
	}
	e.emit(report.Note{Word: "DRY", Text: text})
	return Publication{}, nil
}

// markEdits are the marks of the resource and of what it owns, none when it has one already; units are those marked.
func markEdits(view *environment.View, r DeleteRequest) (edits []gitstate.Edit, units []string, err error) {
	if r.Kind != "" && r.Kind != "Unit" {
		return markRoot(view, r)
	}
	if view.State.Unit(r.Name) == nil && view.State.OpaqueRoot(r.Name) {
		return markOpaque(view, r)
	}
	u, err := deletable(view, r)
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

// refuseLeased refuses edits of Units that somebody holds.
func (e *Engine) refuseLeased(ctx context.Context, view *environment.View, heads map[string]*gitstate.Snapshot,
	edits []gitstate.Edit) error {
	leases, err := e.effects.LeasesOver(ctx, view.Scope, heads, view.Desired, view.Observed, editedUnits(edits))
	if err != nil || len(leases) == 0 {
		return err
	}
	refusal := &runner.LeasedError{Ref: view.Refs.Desired, Reasons: map[string]string{}}
	for name, l := range leases {
		refusal.Reasons[name] = e.effects.HeldReason(ctx, view.Scope, l, "")
	}
	return refusal
}

// deleteByHand finishes the deletion of a marked Unit that people tore down: the evidence says so.
func (e *Engine) deleteByHand(ctx context.Context, view *environment.View, r DeleteRequest) error {
	u, err := deletable(view, r)
	if err != nil {
		return err
	}
	if err := view.RequireLiveDesired(); err != nil {
		return err
	}
	if u.Metadata.Deletion == nil {
		return fmt.Errorf("Unit %s is not marked for deletion; run gitopsctr delete unit without --torn-down-by-hand first", r.Name)
	}
	if blockers := deletion.Blockers(view.State, r.Name); len(blockers) > 0 {
		return fmt.Errorf("Unit %s is still needed by %s; delete that first, or change what it reads", r.Name, wording.List(blockers))
	}
	evidence, err := deletion.Evidence(view.Observed, u)
	if err != nil {
		return fmt.Errorf("read %s: %w", view.Refs.Observed, err)
	}
	if r.Dry {
		e.emit(report.Note{Word: "DRY", Text: fmt.Sprintf("%s would be recorded as torn down and be finalized", r.Name)})
		return nil
	}
	act := report.Act{Verb: report.WillFinalize, On: u.Name, Kind: u.Kind, Reason: "people removed what it made; no driver runs"}
	if err := e.ask(ctx, &consent{}, report.Intent{Operation: "delete", Environment: view.Environment,
		Acts: []report.Act{act}}); err != nil {
		return err
	}
	t := runner.Task{Unit: u, DesiredRevision: view.Desired.Revision(), Evidence: evidence}
	held, refused, ok := e.effects.Lock(ctx, view.Scope, &t, true)
	if !ok {
		return fmt.Errorf("Unit %s: %s%s", r.Name, refused.Reason, refused.Err)
	}
	defer e.effects.Unlock(ctx, view.Scope, held)
	if err := e.effects.FinishTeardown(ctx, view.Scope, t,
		document.NewMap(document.NewField("tornDownByHand", document.NewBool(true)))); err != nil {
		return err
	}
	heads, err := e.store.Fetch(ctx, view.Refs.Desired)
	if head := heads[view.Refs.Desired]; err == nil && head != nil {
		err = view.MoveOn(ctx, head)
	}
	return err
}

// checkMark refuses to mark a Unit for deletion whose teardown would be refused, since a mark is never taken back.
func (e *Engine) checkMark(ctx context.Context, view *environment.View, r DeleteRequest) error {
	u := view.State.Unit(r.Name)
	if u == nil || u.Metadata.Deletion != nil {
		return nil
	}
	survey, err := e.surveys.SurveyDesired(ctx, view.Environment, view.Environment, u.Unit)
	if err != nil || survey.Claim == nil {
		return nil //nolint:nilerr // without its source it cannot be torn down either
	}
	present, err := e.surveys.Index(ctx, u.Source().Revision)
	if err == nil {
		err = ownership.NewGuard(e.surveys, view.Scope).Check(ctx, r.Name, report.Destroy, *survey.Claim, present.FileSystem(),
			path.Clean(u.Source().Path))
	}
	return err
}
