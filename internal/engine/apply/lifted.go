package apply

import (
	"context"
	"slices"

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
func (op *Operation) ReintroductionsAfter(ctx context.Context, view *environment.View, l *LiftedUnits, c *desired.Candidate) ([]Reintroduction, error) {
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
	returns, err := past.Returning(ctx, l.rollbacks, history.PendingChange{Candidate: c, Includes: l.frees, Files: files, Rebuilds: rebuilds,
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
