package workset

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// ExplainUnreached names the readers that lack the values of some reapplied Units, and that a converge of the view would not simply update:
// held ones, failed ones, and those of other environments. It omits the Units in reported.
func ExplainUnreached(ctx context.Context, environments *environment.Repository, view *environment.View,
	reapplied, reported []string) (warnings []*report.Explanation) {
	if stopped := stoppedReaders(view, reapplied, reported); len(stopped) > 0 {
		warnings = append(warnings, report.Explain("a hold or a failed deployment keeps the present values from %s", report.Names(stopped)).
			Offering(remedy.ShowingStatus(view.Environment)))
	}
	external, err := explainExternalReaders(ctx, environments, view, reapplied)
	if err != nil {
		external = append(external, report.Explain("the other environments could not be checked for readers").Quoting(err.Error()))
	}
	return append(warnings, external...)
}

// stoppedReaders returns the held and the failed Units that lack the values of some producers, sorted.
func stoppedReaders(view *environment.View, producers, except []string) (stopped []string) {
	for _, producer := range producers {
		stopped = lists.AppendNew(stopped, view.State.Consumers(producer)...)
	}
	return slices.DeleteFunc(sorted(stopped), func(name string) bool {
		status, _ := view.State.Status(name) // the Unit's own runs report an unreadable record
		attempt, _ := view.State.Attempt(name)
		hasFailed := status.Condition == observed.Ready && attempt != nil
		isStopped := hasFailed || view.Origins().Hold(name).Frozen()
		return !isStopped || slices.Contains(except, name) || !hasOldValues(view.State, name, producers)
	})
}

// explainExternalReaders names each Unit of another environment that lacks the values of some producers.
func explainExternalReaders(ctx context.Context, environments *environment.Repository, view *environment.View,
	producers []string) (warnings []*report.Explanation, _ error) {
	view, err := view.WithConsumers(ctx)
	if err != nil {
		return nil, err
	}
	var readers, readAs []string
	for _, producer := range producers {
		readers = lists.AppendNew(readers, view.State.ExternalConsumers(producer)...)
		readAs = append(readAs, resource.ExternalName(view.Environment, producer))
	}
	for _, reader := range sorted(readers) {
		owner, name := resource.SplitExternal(reader)
		theirs, err := environments.View(ctx, environment.Target{Environment: owner, Revision: view.Revision})
		if err != nil {
			return warnings, err
		}
		if hasOldValues(theirs.State, name, readAs) {
			warnings = append(warnings, report.Explain("`%s` in `%s` still has the old values", name, owner).
				Offering(remedy.Converging(owner, name).To(remedy.Update)))
		}
	}
	return warnings, nil
}

// hasOldValues reports whether a Unit lacks a present value of one of some producers.
func hasOldValues(state *observed.State, name string, producers []string) bool {
	outdated := state.OutdatedInputs(name, observed.ResolveAgain, observed.ApplyDocuments, observed.Rerun, observed.LiftHold)
	return slices.ContainsFunc(outdated, func(in observed.OutdatedInput) bool { return slices.Contains(producers, in.Producer) })
}
