package apply

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// PublishChange publishes a change that is not built from documents, such as a deletion mark or a rollback. It calls build,
// asks the user to confirm, and calls steps, for example to place a rollback's hold. It fails if a lease locks an edited
// Unit. If another run pushes first, it starts again with build.
func (svc *Service) PublishChange(ctx context.Context, view *environment.View, build func(*environment.View) (*publish.Change, error),
	steps ...func(*environment.View, *publish.Change) error) (publish.Outcome, error) {
	var confirmation *operation.Confirmation
	var refused error // the user's refusal, kept so that a retry does not ask again
	return svc.Publisher.Publish(ctx, view, publish.Maker{
		Make: func(view *environment.View) (*publish.Change, error) {
			if refused != nil {
				return nil, refused
			}
			c, err := build(view)
			if err != nil {
				return nil, err
			}
			if c.Edits, err = view.RecordServices(c.Edits, nil); err != nil || len(c.Edits) == 0 {
				return c, err
			}
			if confirmation == nil {
				confirmation = svc.Confirm.Begin(c.Operation.Command(), view.Environment)
			}
			act := report.PlannedAction{Verb: report.WillPublish, On: view.Refs.Desired, Reason: publish.FirstLine(c.Message)}
			if view.Gated() {
				act.Verb = report.WillPropose
			}
			if refused = confirmation.Ask(ctx, slices.Concat([]report.PlannedAction{act}, c.Actions, svc.editedActs(view.Desired, c))...); refused != nil {
				return nil, refused
			}
			for _, step := range steps {
				if err := step(view, c); err != nil {
					return nil, err
				}
			}
			return c, nil
		},
		Admit: func(view *environment.View, pinned map[string]*gitstate.Snapshot, c *publish.Change) ([]gitstate.Edit, error) {
			return c.Edits, svc.refuseLeased(ctx, view, pinned, c.Edits)
		},
	})
}

// editedActs returns an action for each Unit that a change marks for deletion.
func (svc *Service) editedActs(base *gitstate.Snapshot, c *publish.Change) []report.PlannedAction {
	var acts []report.PlannedAction
	for _, edit := range c.Edits {
		name, ok := resource.QualifiedNameOf(edit.Path, resource.UnitsPath)
		if !ok || edit.Delete || edit.Content == nil {
			continue
		}
		u, err := resource.DecodeUnit(edit.Path, edit.Content)
		if err != nil || u.Metadata.Deletion == nil {
			continue
		}
		if markedAtPath(base, edit.Path) {
			continue
		}
		reason := cmp.Or(svc.Runner.Drivers.Retention(u.Kind, u.Spec), "the next converge destroys its resources")
		acts = append(acts, report.PlannedAction{Verb: report.WillMark, On: name, Kind: u.Kind, Reason: reason})
	}
	return acts
}

// markedAtPath reports whether a commit has a Unit at path that is marked for deletion. A missing or unreadable one is not marked.
func markedAtPath(commit *gitstate.Snapshot, path string) bool {
	data, err := commit.ReadFile(path)
	if err != nil {
		return false
	}
	u, err := resource.DecodeUnit(path, data)
	if err != nil {
		return false
	}
	return u.Metadata.Deletion != nil
}

// ConfirmAll returns a guard that asks the user to confirm each publication.
func (a *Applier) ConfirmAll(operation string) Guard {
	asked := a.svc.Confirm.Begin(operation, a.Scope.Environment)
	return func(ctx context.Context, view *environment.View, c *desired.Candidate) error {
		a.AnnounceSeparations()
		acts := append(a.PublicationActs(view, c), a.MarkActs(report.WillMark, view, c)...)
		return asked.Ask(ctx, acts...)
	}
}

// PublicationActs returns the action that the confirmation shows for publishing or proposing a candidate. Pass nil for a
// later candidate that cannot be built before the drivers have run.
func (a *Applier) PublicationActs(view *environment.View, c *desired.Candidate) []report.PlannedAction {
	ref := a.Scope.Refs.Desired
	if a.Proposes(view) {
		return []report.PlannedAction{{Verb: report.WillPropose, On: ref, Reason: summarize(c) + ", to be reviewed and merged"}}
	}
	return []report.PlannedAction{{Verb: report.WillPublish, On: ref, Reason: summarize(c)}}
}

// summarize counts the changed and waiting Units of a candidate.
func summarize(c *desired.Candidate) string {
	if c == nil {
		return "values that are known after apply"
	}
	text := "records beside the Units"
	switch n := len(c.ChangedUnits()); n {
	case 0:
	case 1:
		text = "1 Unit document changes"
	default:
		text = fmt.Sprintf("%d Unit documents change", n)
	}
	waiting := 0
	for _, d := range c.Decisions {
		if leavesWaiting(d) && d.Disposition != desired.Marked {
			waiting++
		}
	}
	if waiting > 0 {
		text += fmt.Sprintf(", %d wait", waiting)
	}
	return text
}

// MarkActs returns an action with the given verb for each Unit that a candidate marks for deletion. A Unit whose deletion waits for
// an operator is only marked, whatever the verb.
func (a *Applier) MarkActs(verb report.Verb, view *environment.View, c *desired.Candidate) []report.PlannedAction {
	var acts []report.PlannedAction
	for _, d := range c.Decisions {
		if d.Disposition != desired.Marked {
			continue
		}
		act := report.PlannedAction{Verb: verb, On: d.Unit, Reason: d.Gone}
		if u := view.State.Unit(d.Unit); u != nil {
			act.Kind = u.Kind
			act.Reason = report.WithRetention(MarkReason(u, d), a.Retention(u))
			if !a.svc.Runner.Drivers.Destroys(u.Kind, u.Spec) {
				act.Verb = report.WillMark
			}
		}
		acts = append(acts, act)
	}
	return acts
}

// Retention says why deleting a Unit leaves its resources in place, or returns "" if it destroys them.
func (a *Applier) Retention(u *observed.Unit) string {
	return a.svc.Runner.Drivers.Retention(u.Kind, u.Spec)
}

// MarkReason says why a candidate marks a Unit for deletion.
func MarkReason(u *observed.Unit, d desired.Decision) string {
	if d.Declaration != nil {
		return fmt.Sprintf("its kind changes from %s to %s", u.Kind, d.Declaration.Kind())
	}
	return d.Gone
}
