package rollback

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/graph"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/sourceenv"
	"github.com/gitopsctr/gitopsctr/internal/deploy/releaselookup"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// warnOfDownstream logs and returns a warning for each environment that was promoted from this one, and still has a release that a draft
// withdraws. An environment that cannot be read must not stop the rollback, so it gets a warning too.
func (op *Operation) warnOfDownstream(ctx context.Context, d draft, reason string) (warnings []report.Problem) {
	names := promotedFrom(d.after)
	if len(names) == 0 || len(d.change.Units) == 0 {
		return nil
	}
	views, failures := op.Environments.ReadAll(ctx, names)
	for _, name := range names {
		var e *report.Explanation
		err := failures[name]
		if err == nil {
			e, err = op.explainDownstream(ctx, d, views[name], reason)
		}
		if err != nil {
			e = report.Explain("`%s` may still run the withdrawn release; it could not be checked", name).Quoting(err.Error())
		}
		if e != nil {
			warnings = append(warnings, op.Report.Problem(report.Warning, e.Note("WARN")))
		}
	}
	return warnings
}

// promotedFrom returns the environments that may be promoted from that of a view, directly or through others, sorted. It skips invalid
// documents.
func promotedFrom(view *environment.View) []string {
	names, _ := environment.Names(view.Tree, view.Project)
	var targets graph.Graph // its edges lead from a source to its targets
	for _, name := range names {
		if configuration, _, err := environment.Load(view.Tree, view.Project, name); err == nil {
			targets.Add(name)
			for _, source := range configuration.AllowedSources {
				targets.Add(source, name)
			}
		}
	}
	reached, _ := targets.Closure([]string{view.Environment}, graph.All) // an unknown environment has no targets
	return slices.DeleteFunc(reached, func(name string) bool { return name == view.Environment })
}

// explainDownstream returns the warning about one promoted environment, or nil.
func (op *Operation) explainDownstream(ctx context.Context, d draft, promoted *environment.View,
	reason string) (*report.Explanation, error) {
	if promoted.Desired.Revision() == "" {
		return nil, nil
	}
	rolledBack, err := op.rolledBack(ctx, d)
	if err != nil {
		return nil, err
	}
	state, err := rolledBack.Tracer.At(promoted.Environment, promoted.Desired)
	if err != nil {
		return nil, err
	}
	units, err := rolledBack.StillIn(ctx, state)
	if err != nil || len(units) == 0 {
		return nil, err
	}
	e := report.Explain("`%s` still runs the withdrawn release of %s", promoted.Environment, report.Names(units))
	target := op.earlierRelease(ctx, rolledBack, promoted, units)
	if target == "" {
		return e.Advising("roll it back there too, or promote a fix"), nil
	}
	return e.Offering(remedy.Remedy{Operation: remedy.Rollback, Converges: true, Environment: promoted.Environment, Units: units,
		Revision: report.Abbreviate(target), Reason: reason}), nil
}

// rolledBack describes a draft to the search in other environments.
func (op *Operation) rolledBack(ctx context.Context, d draft) (r sourceenv.RolledBack, err error) {
	r = sourceenv.RolledBack{Target: d.restoration.states.target.Revision(), Units: d.change.Units,
		Tracer: sourceenv.Reader{Store: op.Environments.Store, Emit: func(report.Event) {}}.NewTracer()}
	r.Files = op.Apply.Builder.NewComparer()
	r.CounterpartFinder = op.Apply.Builder.Trial().NewCounterpartFinder(ctx, "")
	r.After, err = r.Tracer.At(d.after.Environment, d.after.Desired)
	return r, err
}

// earlierRelease returns the desired commit with the previous release of some promoted Units. It returns "" if that has withdrawn
// changes too, or if a rollback to it would be refused.
func (op *Operation) earlierRelease(ctx context.Context, rolledBack sourceenv.RolledBack, promoted *environment.View,
	units []string) string {
	previous, err := releaselookup.Search{Reader: op.Apply.Builder.Trial(), View: promoted, Names: units}.Previous(ctx)
	if err != nil {
		return ""
	}
	r, _, err := op.rehearse(ctx, promoted, Selection{Units: units, ToDesiredRevision: previous})
	if err != nil {
		return ""
	}
	then, err := rolledBack.Tracer.At(promoted.Environment, r.states.target)
	if err != nil {
		return ""
	}
	withdrawn, err := rolledBack.StillIn(ctx, then)
	if err != nil || slices.ContainsFunc(withdrawn, func(name string) bool { return slices.Contains(units, name) }) {
		return ""
	}
	return previous
}
