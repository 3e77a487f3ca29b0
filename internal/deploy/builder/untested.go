package builder

import (
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/sourceenv"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A converge applies the documents of its commit, also in an environment that was promoted to. It can therefore bring files that the
// source of the last promotion has not run. A promotion has its own check.

// RefusesUntested reports whether such files refuse the request. Otherwise the build warns of them.
func (e Expansion) RefusesUntested(view *environment.View) bool {
	policy, err := view.Rules.Policy()
	return err == nil && policy.RefusesUntested() && !e.builder.Request.Dry
}

// untestedWarnings returns a warning for each Unit with such files, unless a guard refuses them.
func (e Expansion) untestedWarnings(ctx context.Context, view *environment.View, c *desired.Candidate) (warnings []report.Problem) {
	policy, err := view.Rules.Policy()
	if err != nil || policy.Proven() || e.RefusesUntested(view) {
		return nil // the guard Promoted reports the error, and under promote: proven it refuses unpromoted documents
	}
	source, units, err := e.Untested(ctx, view, c)
	for _, name := range units {
		fact := report.Explain("these documents give this Unit files that `%s` has not run", source)
		if policy.RefusesUntested() {
			fact = fact.Advising("deploy them to `%s` first, because `%s` refuses them until then", source, view.Environment)
		} else {
			fact = fact.Advising("to refuse such files, remove `spec.policy.promote`")
		}
		warning := fact.UnitProblem(report.Warning, name)
		if d, _ := c.Decision(name); d.Declaration != nil && d.Declaration.Unit != nil {
			line, column := d.Declaration.Unit.Spec.Locate("/source")
			warning.Position = report.Position{File: d.Declaration.File, Line: int(line), Column: int(column)}
		}
		warnings = append(warnings, warning)
	}
	return append(warnings, report.Problems(err)...)
}

// Untested returns the source of the last promotion, and the Units to which a candidate brings files that it has not run.
func (e Expansion) Untested(ctx context.Context, view *environment.View, c *desired.Candidate) (source string, units []string, err error) {
	if e.builder.Promoting != nil || e.Documents.FromDesiredState {
		return "", nil, nil
	}
	last, err := lastAllowedPromotion(view)
	if last == nil {
		return "", nil, err
	}
	change := sourceenv.Change{Target: view, Candidate: c, Specification: e.Documents.Revision,
		Source: last.Environment, Refs: resource.Refs{Desired: last.DesiredRef, Observed: last.ObservedRef}}
	units, err = e.builder.reader.promotions().Untested(ctx, e.builder.files, change)
	if err != nil {
		return "", nil, fmt.Errorf("cannot check whether %s has run the new files: %w", last.Environment, err)
	}
	return last.Environment, slices.DeleteFunc(units, func(name string) bool { return e.FinishesPromotion(view, name) }), nil
}

// FinishesPromotion reports whether a Unit still waits for the documents of the last promotion, and the request has those. Its change
// has then passed the checks of that promotion, or is part of a hotfix.
func (e Expansion) FinishesPromotion(view *environment.View, unit string) bool {
	last, _ := view.Promotions().Last() // the build reports an invalid record
	return last != nil && last.SpecificationRevision == e.Documents.Revision && view.State.Blocks[unit] != ""
}

// lastAllowedPromotion returns the last promotion to an environment, or nil if there is none or its source is no longer allowed.
func lastAllowedPromotion(view *environment.View) (*resource.Promotion, error) {
	last, err := view.Promotions().Last()
	if err != nil || last == nil || !slices.Contains(view.Rules.AllowedSources(), last.Environment) {
		return nil, err
	}
	return last, nil
}
