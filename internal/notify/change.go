package notify

import (
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// One run deploys all that is pending, so its result may be about several pull requests. This file finds the part that belongs to one.

// plannedUnits returns the Units that the merge of a planned pull request deploys, at once or after a hold. The result is never nil.
func plannedUnits(plan report.Run) []string {
	plan.Units = slices.Concat(plan.Units, plan.AfterLift)
	if !plan.StartsFirstDeployment() {
		plan = report.OwnChanges(plan)
	}
	names := report.Matching(plan, func(u report.UnitResult) bool {
		return u.Outcome != report.Unchanged || u.Teardown() || u.DeleteWith != nil
	})
	slices.Sort(names)
	return slices.Compact(names)
}

// A change is the work of one pull request, as one converge has found it.
type change struct {
	whole report.Run
	// units are the Units of the pull request, their consumers, and the producers that they wait for.
	units map[string]bool
	// absent are those that the run does not cover.
	absent []string
}

// changeOf returns the part of a converge that concerns some Units.
func changeOf(run report.Run, units []string) change {
	c := change{whole: run, units: map[string]bool{}}
	consumers, stoppedProducers := map[string][]string{}, map[string][]string{}
	results := map[string]report.UnitResult{}
	for _, u := range run.Units {
		results[u.Unit] = u
	}
	for _, u := range run.Units {
		for _, producer := range u.Producers {
			consumers[producer] = append(consumers[producer], u.Unit)
			if hasWorkLeft(u) && hasWorkLeft(results[producer]) {
				stoppedProducers[u.Unit] = append(stoppedProducers[u.Unit], producer)
			}
		}
	}
	for _, name := range reachable(reachable(units, consumers), stoppedProducers) {
		c.units[name] = true
		if _, covered := results[name]; !covered {
			c.absent = append(c.absent, name)
		}
	}
	return c
}

// reachable returns some Units and all that the edges lead to from them.
func reachable(units []string, edges map[string][]string) []string {
	found := slices.Clone(units)
	for i := 0; i < len(found); i++ {
		found = lists.AppendNew(found, edges[found[i]]...)
	}
	return found
}

// isCovered reports whether the run has anything to say about the change.
func (c change) isCovered() bool {
	return len(c.units) == 0 || len(c.absent) < len(c.units) || endedEarly(c.whole)
}

// wasTried reports whether the run has worked on the change. A held Unit runs other documents.
func (c change) wasTried() bool {
	return slices.ContainsFunc(c.whole.Units, func(u report.UnitResult) bool {
		return c.units[u.Unit] && !isWithheld(c.whole, u.Unit) && wasWorkedOn(c.whole, u)
	})
}

// pending returns the Units that have yet to run the change, sorted. The result is never nil.
func (c change) pending() []string {
	early := endedEarly(c.whole) // a Unit may then be clean only because its new document was never published
	names := report.Matching(c.whole, func(u report.UnitResult) bool {
		notReached := early && !wasWorkedOn(c.whole, u)
		unfinished := hasWorkLeft(u) || isWithheld(c.whole, u.Unit) || notReached
		return c.units[u.Unit] && unfinished
	})
	names = append(names, c.absent...)
	slices.Sort(names)
	return names
}

// run returns the converge without the work of other changes. A warning names their failures, because those have failed the job.
func (c change) run() report.Run {
	run := c.whole
	isOther := func(unit string) bool { return unit != "" && !c.units[unit] }
	run.Units = slices.DeleteFunc(slices.Clone(run.Units), func(u report.UnitResult) bool {
		ran := !u.Is(report.Unchanged) || u.WasDeleted()
		unfinished := hasWorkLeft(u) || isLeftOut(c.whole, u.Unit) || u.DeleteWith != nil
		return isOther(u.Unit) && (ran || unfinished)
	})
	run.Problems = slices.DeleteFunc(slices.Clone(run.Problems), func(p report.Problem) bool { return isOther(p.Unit) })
	run.Focus = slices.AppendSeq([]string{}, maps.Keys(c.units))
	run.LeftOut, run.LeavesWork = nil, false // the change's own pending Units are added below
	for _, service := range c.whole.LeftOut {
		if slices.ContainsFunc(service.Units, func(unit string) bool { return c.units[unit] }) {
			run.LeftOut = append(run.LeftOut, service)
		} else {
			run.Problems = slices.DeleteFunc(run.Problems, service.Problem().SameAs)
		}
	}
	if failed := slices.DeleteFunc(report.Named(c.whole, report.Failed), func(unit string) bool { return c.units[unit] }); len(failed) > 0 {
		e := report.Explain("the job also failed for %s, which this pull request does not change", report.Names(failed)).Advising("see its log")
		run.Problems = append(run.Problems, e.Problem(report.Warning))
	}
	if endedEarly(c.whole) || c.whole.Result == report.RunStale {
		return run
	}
	for _, name := range c.absent {
		if !isLeftOut(c.whole, name) {
			run.Units = append(run.Units, report.UnitResult{Unit: name, Outcome: report.Unchanged, State: report.Ready})
		}
	}
	run.Result = report.ResultOf(report.OpConverge, run.Units)
	run.MarkHeld()
	switch {
	case len(c.pending()) == 0:
		run.Stopped, run.Proposed = false, false
	case run.Result == report.RunFailed:
	case isStopped(c.whole):
		run.Result = report.RunHeld
	case c.whole.Result == report.RunProposed:
		run.Result = report.RunProposed
	}
	return run
}

func hasWorkLeft(u report.UnitResult) bool {
	if u.AwaitsDeletion() {
		return false
	}
	return u.Is(report.Failed, report.Skipped, report.Waiting) || slices.Contains([]report.State{report.Ready, report.Wait, report.Invalid}, u.State)
}

// wasWorkedOn reports whether a run has deployed a Unit, or tried to. A materialized Unit is deployed by its publication.
func wasWorkedOn(run report.Run, u report.UnitResult) bool {
	if u.FailedEarlier() {
		return false
	}
	published := u.State == report.Materialized && run.DesiredRevision != run.DesiredBefore
	return published || u.Action != "" || u.Is(report.Applied, report.Destroyed, report.Restamped, report.Failed)
}

// isWithheld reports whether a run has not taken the documents of a Unit.
func isWithheld(run report.Run, unit string) bool {
	return run.Result == report.RunStale || isStopped(run) || isLeftOut(run, unit)
}

func isStopped(run report.Run) bool {
	return run.Stopped || (run.Result == report.RunHeld && len(run.LeftOut) == 0)
}

func isLeftOut(run report.Run, unit string) bool {
	return slices.ContainsFunc(run.LeftOut, func(service report.LeftOut) bool { return slices.Contains(service.Units, unit) })
}

// endedEarly reports whether a run has failed as a whole, and not only because of some Units.
func endedEarly(run report.Run) bool {
	hasOwnError := slices.ContainsFunc(run.Problems, func(p report.Problem) bool { return p.Severity == report.Error && p.Unit == "" })
	return run.Result == report.RunFailed && (hasOwnError || len(report.Named(run, report.Failed)) == 0)
}
