package deletion

import (
	"cmp"
	"context"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/finalizer"
)

// cancelDeletion removes deletion marks. This is safe even after a partial teardown: its attempt record keeps the Unit from
// being clean, so the next converge recreates whatever is missing. A dry run returns the change instead.
func (op *Operation) cancelDeletion(ctx context.Context, view *environment.View, r Request) (publish.Result, *publish.Change, error) {
	c, err := CancelChange(view, r)
	if err != nil {
		return publish.Result{}, nil, err
	}
	for _, name := range c.Units {
		attempt, err := view.State.Attempt(name)
		if err != nil {
			return publish.Result{}, nil, err
		}
		if attempt.Invalidates() && attempt.Operation == records.AttemptTeardown {
			op.Report.Emit(report.Explain("some resources of this Unit may be destroyed already").Quoting("changed: "+report.FailedAttemptOf(attempt).Impact()).
				Advising("the next deployment creates them again").Hinting("to list them, run `gitopsctr plan -e %s`", view.Environment).
				UnitProblem(report.Warning, name))
		}
	}
	switch {
	case len(c.Edits) == 0:
		op.Report.Emit(report.Notef("KEEP", "%s is not marked for deletion", r.Name))
	case r.Dry:
		op.Report.Emit(report.Notef("DRY", "the deletion of %s would be cancelled", r.Name))
	default:
		done, err := op.Apply.PublishChange(ctx, view, func(view *environment.View) (*publish.Change, error) { return CancelChange(view, r) })
		return done, nil, err
	}
	return publish.Result{View: view}, c, nil
}

// CancelChange returns the change that cancels the deletion of the requested resource.
func CancelChange(view *environment.View, r Request) (*publish.Change, error) {
	kind := cmp.Or(r.Kind, "Unit")
	switch uid, err := presentUID(view, r); {
	case err != nil:
		return nil, err
	case uid == "":
		return nil, fmt.Errorf("environment %s has no %s %q; if its deletion has finished, apply its document to create a new one",
			view.Environment, kind, r.Name)
	case uid != r.UID:
		return nil, fmt.Errorf("%s %s has the UID %s, not %s", kind, r.Name, uid, r.UID)
	}
	roots, err := view.State.Roots.All()
	if err != nil {
		return nil, err
	}
	if owner := roots.Stack(resource.StackOf(r.Name)); kind == "Unit" && owner != nil && owner.Metadata.Deletion != nil {
		if whole := finalizer.CancelStackRemedy(view.State, owner.Metadata); whole != nil {
			return nil, report.Explain("`%s` is being deleted with its `Stack`", r.Name).Offering(whole...).Err()
		}
		_, tooLate := finalizer.Cancel(view.State, "Stack", owner.Name)
		return nil, tooLate
	}
	c, err := finalizer.Cancel(view.State, kind, r.Name)
	if err != nil {
		return nil, err
	}
	return &publish.Change{Operation: publish.CancelDeletion, Edits: c.Edits, Units: c.Units,
		Context: r.identity().With("cancel", document.NewBool(true)), Message: "Cancel deletion of " + kind + " " + r.Name}, nil
}
