package apply

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// An Editor makes a change that is not built from documents, such as a deletion mark or a rollback.
type Editor struct {
	// Build returns the change for a view. It writes nothing, and is called again if another run has moved a branch.
	Build func(*environment.View) (*publish.Change, error)
	// Plan, if set, returns the plans that the question about the last built change shows at a terminal.
	Plan func(*environment.View) ([]report.UnitResult, error)
	// BeforePush, if set, runs after the confirmation, for example to place a rollback's hold.
	BeforePush func(*environment.View, *publish.Change) error
}

// PublishChange is Edit for an Editor that only builds.
func (op *Operation) PublishChange(ctx context.Context, view *environment.View,
	build func(*environment.View) (*publish.Change, error)) (publish.Result, error) {
	return op.Edit(ctx, view, Editor{Build: build})
}

// Edit builds a change, asks the user to confirm it and publishes it. It fails if a lease locks an edited Unit.
func (op *Operation) Edit(ctx context.Context, view *environment.View, e Editor) (publish.Result, error) {
	confirmation := op.Confirm.Begin("", view.Environment)
	var refused error // the user's refusal, kept so that a retry does not ask again
	confirmed := func(view *environment.View) (*publish.Change, error) {
		if refused != nil {
			return nil, refused
		}
		c, err := e.Build(view)
		if err != nil {
			return nil, err
		}
		if c.Edits, err = view.RecordServices(c.Edits, nil); err != nil || len(c.Edits) == 0 {
			return c, err
		}
		refused = op.askAbout(ctx, confirmation, view, c, e)
		return c, refused
	}
	view, err := askBeforeWriting(ctx, confirmation, view, func(view *environment.View) error {
		_, err := confirmed(view)
		return err
	})
	if err != nil {
		return publish.Result{View: view}, err
	}
	return op.Publisher.Publish(ctx, view, publish.ChangeBuilder{
		Make: func(view *environment.View) (*publish.Change, error) {
			c, err := confirmed(view)
			if err != nil || len(c.Edits) == 0 || e.BeforePush == nil {
				return c, err
			}
			return c, e.BeforePush(view, c)
		},
		Admit: func(view *environment.View, pinned map[string]*gitstate.Snapshot, c *publish.Change) ([]gitstate.Edit, error) {
			return c.Edits, op.refuseLeased(ctx, view, pinned, c.Edits)
		},
	})
}

// askBeforeWriting settles the question of a user at a terminal, and returns the view to publish on. Other runs do not wait for an answer,
// so they save that build and confirm as they publish.
func askBeforeWriting(ctx context.Context, c *operation.Confirmation, view *environment.View,
	ask func(*environment.View) error) (*environment.View, error) {
	if !c.Interactive() || !c.AsksAboutPlans() {
		return view, nil
	}
	if err := view.Rules.CheckWritable(); err != nil {
		return view, err
	}
	return c.Settle(ctx, view, ask)
}

// askAbout asks the user to confirm an Editor's change, as far as no earlier answer covers it.
func (op *Operation) askAbout(ctx context.Context, confirmation *operation.Confirmation, view *environment.View,
	c *publish.Change, e Editor) error {
	confirmation.Operation = report.Operation(c.Operation.Command())
	act := report.PlannedAction{Verb: report.WillPublish, On: view.Refs.Desired, Reason: reason.Text(wording.FirstLine(c.Message))}
	if view.Gated() {
		act.Verb = report.WillPropose
	}
	acts := slices.Concat([]report.PlannedAction{act}, c.Actions, op.editedActs(view, c))
	answered := confirmation.Stands(view, append(editedUnits(c.Edits), report.DriverUnits(acts)...))
	if answered || e.Plan == nil || !confirmation.AsksAboutPlans() {
		return confirmation.Ask(ctx, acts...)
	}
	plans, err := e.Plan(view)
	if err != nil {
		return err
	}
	return confirmation.AskAboutPlans(ctx, plans, acts...)
}

// editedActs returns an action for each Unit that a change marks for deletion.
func (op *Operation) editedActs(view *environment.View, c *publish.Change) []report.PlannedAction {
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
		if markedAtPath(view.Desired, edit.Path) {
			continue
		}
		why := op.TeardownObstacles(view, name, c.Units).Or(op.nextTeardown(view, u.Kind))
		acts = append(acts, report.PlannedAction{Verb: report.WillMark, On: name, Kind: u.Kind, Reason: why})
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

// A Question asks the user about the publications of an Applier.
type Question struct {
	applier      *Applier
	confirmation *operation.Confirmation
}

// NewQuestion returns the Question of an operation.
func (a *Applier) NewQuestion(operation report.Operation) Question {
	return Question{a, a.op.Confirm.Begin(operation, a.Scope.Environment)}
}

// Ask is the guard that asks the user to confirm a candidate, as far as no earlier answer covers it.
func (q Question) Ask(ctx context.Context, view *environment.View, c *desired.Candidate) error {
	a := q.applier
	units := c.ChangedUnits()
	for _, d := range c.Waiting() {
		units = append(units, d.Unit)
	}
	q.confirmation.Stands(view, units) // if it does not, all actions are asked about again
	return q.confirmation.Ask(ctx, append(a.PublicationActs(view, c), a.MarkActs(report.WillMark, view, c)...)...)
}

// Apply is Applier.Apply for a guard that calls Ask. It lifts no hold before the answer is known to be current.
func (q Question) Apply(ctx context.Context, view *environment.View, confirm Guard) (Applied, error) {
	a := q.applier
	if a.Builder.Request.Dry {
		return a.Apply(ctx, view, confirm)
	}
	view, err := askBeforeWriting(ctx, q.confirmation, view, func(view *environment.View) error {
		c, err := a.Check(ctx, view, view)
		if err != nil || len(c.Edits()) == 0 {
			return err
		}
		return confirm(ctx, view.WithExternal(c.External), c)
	})
	if err != nil {
		return Applied{Result: publish.Result{View: view}}, err
	}
	return a.Apply(ctx, view, confirm)
}

// PublicationActs returns the action that the confirmation shows for publishing or proposing a candidate. Pass nil for a
// later candidate that cannot be built before the drivers have run.
func (a *Applier) PublicationActs(view *environment.View, c *desired.Candidate) []report.PlannedAction {
	ref := a.Scope.Refs.Desired
	if a.Proposes(view) {
		return []report.PlannedAction{{Verb: report.WillPropose, On: ref, Reason: reason.Text("after review and merge, " + summarize(c))}}
	}
	return []report.PlannedAction{{Verb: report.WillPublish, On: ref, Reason: reason.Text(summarize(c))}}
}

// summarize counts the changed and waiting Units of a candidate.
func summarize(c *desired.Candidate) string {
	if c == nil {
		return "values that are known after apply"
	}
	text := "only records change"
	if n := len(c.ChangedUnits()); n > 0 {
		text = wording.Plural(n, "Unit document changes", "Unit documents change")
	}
	waiting := 0
	for _, d := range c.Decisions {
		if leavesWaiting(d) && d.Disposition != desired.Marked {
			waiting++
		}
	}
	if waiting == 0 {
		return text
	}
	return text + ", and " + wording.Plural(waiting, "Unit has to wait", "Units have to wait")
}

// MarkActs returns an action with the given verb for each Unit that a candidate marks for deletion. A Unit whose deletion waits for
// an operator is only marked, whatever the verb.
func (a *Applier) MarkActs(verb report.Verb, view *environment.View, c *desired.Candidate) []report.PlannedAction {
	var acts []report.PlannedAction
	for _, d := range c.Decisions {
		if d.Disposition != desired.Marked {
			continue
		}
		act := report.PlannedAction{Verb: verb, On: d.Unit, Reason: reason.Text(d.Gone)}
		if u := view.State.Unit(d.Unit); u != nil {
			act.Kind = u.Kind
			act.Reason = MarkReason(u, d).And(reason.Text(a.op.Runner.Drivers.Retention(u.Kind, u.Spec)))
			if !a.op.Runner.Drivers.Destroys(u.Kind, u.Spec) {
				act.Verb = report.WillMark
			}
		}
		acts = append(acts, act)
	}
	return acts
}

// MarkReason says why a candidate marks a Unit for deletion.
func MarkReason(u *observed.Unit, d desired.Decision) reason.List {
	if d.Declaration != nil {
		return reason.List{{Kind: reason.KindChanges, From: u.Kind, To: d.Declaration.Kind()}}
	}
	return reason.Text(d.Gone)
}
