package apply

import (
	"context"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/sourceenv"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
)

// A LiftedUnits has the Units that a lift frees, and their recent rollbacks.
type LiftedUnits struct {
	units     []string
	rollbacks []holds.Rollback
}

// Lifted returns the effect of a lift on the rollbacks of a view, which must still have the holds. It returns nil if the lift frees no Unit
// that was rolled back. The hold need not be that of the rollback: a manual one may have replaced it.
func (op *Operation) Lifted(ctx context.Context, view *environment.View, lift holds.Lift) (*LiftedUnits, error) {
	after := view.WithHolds(view.Holds.After(lift)).Origins()
	freed := slices.DeleteFunc(view.Holds.ChangedBy(lift).Units(), func(unit string) bool { return after.Hold(unit).Frozen() })
	if len(freed) == 0 {
		return nil, nil
	}
	rollbacks, err := history.RecentRollbacks(ctx, op.Environments.Store, view.Desired)
	l := &LiftedUnits{units: freed}
	l.rollbacks = slices.DeleteFunc(rollbacks, func(r holds.Rollback) bool { return !slices.ContainsFunc(r.Units, l.frees) })
	if err != nil || len(l.rollbacks) == 0 {
		return nil, err
	}
	return l, nil
}

func (l *LiftedUnits) frees(unit string) bool { return slices.Contains(l.units, unit) }

// ReintroductionsAfter returns the rolled-back releases that a candidate gives to the Units of a lift.
func (op *Operation) ReintroductionsAfter(ctx context.Context, view *environment.View, l *LiftedUnits,
	c *desired.Candidate) ([]Reintroduction, error) {
	files := op.Builder.NewComparer()
	past := history.New(op.Environments.Store, view.State, view.Cache)
	tracer := sourceenv.Reader{Store: op.Environments.Store}.NewTracer()
	rebuilds := func(unit string, rollback holds.Rollback) (bool, error) {
		next := c.Unit(unit)
		if next.Source() == nil {
			return false, nil
		}
		recall := sourceenv.Recall{Tracer: tracer, Files: files, View: view, Rollback: rollback, Unit: unit}
		return recall.Rebuilds(ctx, []sourceenv.Files{{Name: unit, Inputs: inputs.OfDesired(view.Environment, next)}})
	}
	returns, err := past.Returning(ctx, l.rollbacks, history.PendingChange{Candidate: c, Includes: l.frees,
		Files: files, Rebuilds: rebuilds,
		Settings: func(_ string, u inputs.Unit) inputs.Settings { return files.OwnSettings(ctx, u) }})
	return Reintroductions(view.Environment, returns), err
}

// Unchecked returns the warning for a failed search for rolled-back releases, which must not prevent a lift.
func (op *Operation) Unchecked(err error) report.Problem {
	return report.Explain("it is unknown whether lifting the hold lets a rolled-back release return").
		Quoting(op.Runner.Masker.String(err.Error())).Problem(report.Warning)
}

// liftWarnings returns a warning for each rolled-back Artifact or release that --lift-hold lets a candidate bring back. A promotion has its
// own warning about releases.
func (a *Applier) liftWarnings(ctx context.Context, view *environment.View, c *desired.Candidate) []report.Problem {
	if c == nil || !a.Builder.Request.LiftHold {
		return nil
	}
	warnings := artifactWarnings(ReturningArtifacts(ctx, view, a.HoldLift(view)), c)
	if a.Builder.Promoting != nil {
		return warnings
	}
	reintroductions, err := a.findReintroductions(ctx, view, c)
	if err != nil {
		warnings = append(warnings, a.op.Unchecked(err))
	}
	for _, reintroduction := range reintroductions {
		warnings = append(warnings, reintroduction.Explain(report.Textf("this")).Problem(report.Warning))
	}
	return warnings
}

func (a *Applier) findReintroductions(ctx context.Context, view *environment.View, c *desired.Candidate) (_ []Reintroduction, err error) {
	if a.freed == nil { // it is kept for the later levels of a converge, which find no holds
		if a.freed, err = a.op.Lifted(ctx, view, a.HoldLift(view)); a.freed == nil {
			return nil, err
		}
	}
	return a.op.ReintroductionsAfter(ctx, view, a.freed, c)
}

// A Reintroduction is a part of a rolled-back release that some Units get again.
type Reintroduction struct {
	Units []string
	// subject names the part, and reason is that of its rollback.
	subject report.Text
	reason  string
}

// Reintroductions groups the returns of an environment for messages. Each Unit is listed once, with its first return.
func Reintroductions(environment string, returns []history.ReintroducedChange) (reintroductions []Reintroduction) {
	listed := map[string]bool{}
	for _, r := range returns {
		if listed[r.Unit] {
			continue
		}
		listed[r.Unit] = true
		subject := DescribeRelease(environment, r.Rollback)
		if !r.Content {
			subject = report.Textf("%s of %s", describeSettings(r.Settings), subject)
		}
		isSame := func(c Reintroduction) bool {
			return c.subject.String() == subject.String() && c.reason == r.Rollback.Reason
		}
		if i := slices.IndexFunc(reintroductions, isSame); i >= 0 {
			reintroductions[i].Units = append(reintroductions[i].Units, r.Unit)
		} else {
			reintroductions = append(reintroductions, Reintroduction{Units: []string{r.Unit}, subject: subject, reason: r.Rollback.Reason})
		}
	}
	return reintroductions
}

// Explain says that a cause, such as "this", brings the release back.
func (c Reintroduction) Explain(cause report.Text) *report.Explanation {
	return report.Explain("for %s, %s brings back %s", report.Names(c.Units), cause, c.subject).Quoting(c.reason)
}

// DescribeRelease names the release that a rollback withdrew, for use in a sentence.
func DescribeRelease(environment string, r holds.Rollback) report.Text {
	return report.Textf("the release that `%s` rolled back on %s", environment, report.Day(r.Commit.Time()))
}

func describeSettings(pointers []string) report.Text {
	var names []string
	for _, pointer := range pointers {
		tokens, _ := document.ParsePointer(pointer) // they are the pointers of a spec's fields
		names = append(names, strings.Join(tokens, "."))
	}
	if len(names) == 1 {
		return report.Textf("the setting `%s`", names[0])
	}
	return report.Textf("the settings %s", report.Names(names))
}

// A ReturningArtifact is an Artifact that a rollback took from a Unit, and that the Unit takes again after a lift.
type ReturningArtifact struct{ Unit, Producer string }

// Explain returns the warning about it, without a remedy.
func (r ReturningArtifact) Explain() *report.Explanation {
	return report.Explain("`%s` still has the build that was rolled back, and without the hold this Unit gets it again", r.Producer)
}

// ReturningArtifacts returns the rolled-back Artifacts that a lift lets return. The view must still have the holds.
func ReturningArtifacts(ctx context.Context, view *environment.View, lift holds.Lift) (returning []ReturningArtifact) {
	after := view.WithHolds(view.Holds.After(lift)).Origins()
	for _, unit := range view.Holds.ChangedBy(lift).Units() {
		if after.Hold(unit).Frozen() {
			continue
		}
		for _, producer := range view.Origins().WithdrawnArtifacts(ctx, unit) {
			returning = append(returning, ReturningArtifact{Unit: unit, Producer: producer})
		}
	}
	return returning
}

// artifactWarnings returns a warning for each returning Artifact that a candidate does not replace.
func artifactWarnings(returning []ReturningArtifact, c *desired.Candidate) (warnings []report.Problem) {
	for _, r := range returning {
		if !r.isReplacedBy(c) {
			e := r.Explain().Advising("release a fix of `%s` in the same run, or roll it back too", r.Producer)
			warnings = append(warnings, e.UnitProblem(report.Warning, r.Unit))
		}
	}
	return warnings
}

// isReplacedBy reports whether a candidate changes the producer, or lets it wait for a change.
func (r ReturningArtifact) isReplacedBy(c *desired.Candidate) bool {
	d, _ := c.Decision(r.Producer)
	return d.Changed || len(d.Waits) > 0
}
