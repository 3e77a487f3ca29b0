package engine

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// Operations that publish and run nothing tell what they publish by the same rule as those that do. Their arguments name it
// already, so that they ask people on a terminal only: the face decides that by the Consent which it gives.

// approved is build with the question for what it makes. What was approved once covers the builds on newer heads.
func (e *Engine) approved(ctx context.Context, view *environment.View,
	build func() (*publish.Change, error)) func() (*publish.Change, error) {
	var asked consent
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
		refused = e.ask(ctx, &asked, report.Intent{Operation: operationName(c.Operation), Environment: view.Environment, Acts: acts})
		return c, refused
	}
}

// publishChange publishes what an operation without drivers changes, once it is approved; leased Units are refused.
func (e *Engine) publishChange(ctx context.Context, view *environment.View, build func() (*publish.Change, error)) (Publication, error) {
	return e.changes.Publish(ctx, view, publish.Maker{
		Make: e.approved(ctx, view, build),
		Admit: func(ctx context.Context, pinned map[string]*gitstate.Snapshot, c *publish.Change) ([]gitstate.Edit, error) {
			return c.Edits, e.refuseLeased(ctx, view, pinned, c.Edits)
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
func (a *applier) approveMarks(ctx context.Context, p *environment.View, c *desired.Candidate) error {
	if len(markActs(report.WillMark, p, c)) == 0 {
		return nil
	}
	return a.approveAll("apply")(ctx, p, c)
}

// approveAll asks for everything that a candidate publishes.
func (a *applier) approveAll(operation string) func(context.Context, *environment.View, *desired.Candidate) error {
	var asked consent
	return func(ctx context.Context, p *environment.View, c *desired.Candidate) error {
		acts := append(a.publicationActs(c), markActs(report.WillMark, p, c)...)
		return a.engine.ask(ctx, &asked, report.Intent{Operation: operation, Environment: a.Scope.Environment, Acts: acts})
	}
}
