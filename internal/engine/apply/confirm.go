package apply

import (
	"context"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Operations that publish and run nothing tell what they publish by the same rule as those that do. Their arguments name it
// already, so that they ask people on a terminal only: the face decides that by the Consent which it gives.

// Confirmed is build with the question for what it makes. What was approved once covers the builds on newer heads.
func (svc *Service) Confirmed(ctx context.Context, view *environment.View,
	build func() (*publish.Change, error)) func() (*publish.Change, error) {
	var asked *operation.Confirmation
	var refused error // a no is not asked again when the publication is tried anew
	return func() (*publish.Change, error) {
		if refused != nil {
			return nil, refused
		}
		c, err := build()
		if err != nil || len(c.Edits) == 0 {
			return c, err
		}
		publish := report.Act{Verb: report.WillPublish, On: view.Refs.Desired, Reason: publish.FirstLine(c.Message)}
		if view.Configuration.ChangeGate == resource.PullRequestGate {
			publish.Verb = report.WillPropose
		}
		acts := append([]report.Act{publish}, editedActs(view.Desired, c)...)
		if asked == nil {
			asked = svc.Confirm.Begin(operationName(c.Operation), view.Environment)
		}
		refused = asked.Ask(ctx, acts...)
		return c, refused
	}
}

// PublishChange publishes what an operation without drivers changes, once it is approved; leased Units are refused.
func (svc *Service) PublishChange(ctx context.Context, view *environment.View, build func() (*publish.Change, error)) (publish.Publication, error) {
	return svc.Publisher.Publish(ctx, view, publish.Maker{
		Make: svc.Confirmed(ctx, view, build),
		Admit: func(ctx context.Context, pinned map[string]*gitstate.Snapshot, c *publish.Change) ([]gitstate.Edit, error) {
			return c.Edits, svc.RefuseLeased(ctx, view, pinned, c.Edits)
		},
	})
}

// operationName is the command that a change's operation is known by.
func operationName(operation string) string {
	if operation == "deletion-progression" {
		return "recovery"
	}
	return operation
}

// editedActs are the Units that a change marks for deletion, or takes away.
func editedActs(base *gitstate.Snapshot, c *publish.Change) []report.Act {
	var acts []report.Act
	for _, edit := range c.Edits {
		name, ok := resource.QualifiedNameOf(edit.Path, resource.UnitsPath)
		if !ok || edit.Delete || edit.Content == nil {
			continue
		}
		u, err := resource.DecodeUnit(edit.Path, edit.Content)
		if err != nil || u.Metadata.Deletion == nil { // what we write ourselves can be read
			continue
		}
		if data, err := base.ReadFile(edit.Path); err == nil {
			if before, err := resource.DecodeUnit(edit.Path, data); err == nil && before.Metadata.Deletion != nil {
				continue
			}
		}
		acts = append(acts, report.Act{Verb: report.WillMark, On: name, Kind: u.Kind, Reason: "the next converge destroys what it made"})
	}
	return acts
}

// approveMarks asks for an apply that marks Units for deletion; what else an apply publishes, its documents say.
func (a *Applier) approveMarks(ctx context.Context, view *environment.View, c *desired.Candidate) error {
	if len(MarkActs(report.WillMark, view, c)) == 0 {
		return nil
	}
	return a.ApproveAll("apply")(ctx, view, c)
}

// ApproveAll asks for everything that a candidate publishes.
func (a *Applier) ApproveAll(operation string) func(context.Context, *environment.View, *desired.Candidate) error {
	asked := a.svc.Confirm.Begin(operation, a.Scope.Environment)
	return func(ctx context.Context, view *environment.View, c *desired.Candidate) error {
		acts := append(a.PublicationActs(c), MarkActs(report.WillMark, view, c)...)
		return asked.Ask(ctx, acts...)
	}
}

// PublicationActs are what publishing a candidate does: the commit, or the proposal. A nil candidate is one that comes later.
func (a *Applier) PublicationActs(c *desired.Candidate) []report.Act {
	ref := a.Scope.Refs.Desired
	if a.Scope.Gated() && !a.PassesGate() {
		return []report.Act{{Verb: report.WillPropose, On: ref, Reason: editsInWords(c) + ", to be reviewed and merged"}}
	}
	return []report.Act{{Verb: report.WillPublish, On: ref, Reason: editsInWords(c)}}
}

// editsInWords counts what a candidate changes.
func editsInWords(c *desired.Candidate) string {
	if c == nil {
		return "what becomes known as Units are applied"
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
		if d.Reason != "" && d.Disposition != desired.Untouched && d.Disposition != desired.Marked {
			waiting++
		}
	}
	if waiting > 0 {
		text += fmt.Sprintf(", %d wait", waiting)
	}
	return text
}

// MarkActs are the Units that a candidate marks for deletion.
func MarkActs(verb report.Verb, view *environment.View, c *desired.Candidate) []report.Act {
	var acts []report.Act
	for _, d := range c.Decisions {
		if d.Disposition != desired.Marked {
			continue
		}
		a := report.Act{Verb: verb, On: d.Unit, Reason: d.Gone}
		if u := view.State.Unit(d.Unit); u != nil {
			a.Kind, a.Reason = u.Kind, MarkReason(u, d)
		}
		acts = append(acts, a)
	}
	return acts
}

// MarkReason says why a candidate marks a Unit for deletion.
func MarkReason(u *observed.Unit, d desired.Decision) string {
	if d.Declaration != nil {
		return fmt.Sprintf("its kind changes from %s to %s", u.Kind, d.Declaration.Kind())
	}
	return d.Gone
}
