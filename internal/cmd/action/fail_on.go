package action

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// FailOn selects the outcomes that fail the step although the operation succeeded. The input fail-on describes them.
type FailOn struct {
	Unpublished, Stuck, Stale, Waiting, Drift, Destroy, Unplanned bool
	// Idle fails a manual run that deployed and proposed nothing because Units are waiting.
	Idle bool
	// ExceptLeftOut exempts from Unpublished a run that deployed around held services, and ExceptHeld also one that found only those.
	ExceptLeftOut, ExceptHeld bool
}

// failOn parses the fail-on input.
func (in inputs) failOn() (f FailOn) {
	outcomes := map[string]*bool{"failed": new(bool), "unpublished": &f.Unpublished, "stuck": &f.Stuck, "waiting": &f.Waiting,
		"stale": &f.Stale, "drift": &f.Drift, "destroy": &f.Destroy, "unplanned": &f.Unplanned}
	// A verify that the user did not name follows the step's converge, which is the operation that "destroy" is meant for.
	followsConverge := in.op == params.Verify && in.get("operation") != string(params.Verify)
	checksPlans := params.Named("plan-check").InputOf(in.op)
	for _, name := range in.names("fail-on", cmp.Or(in.text("fail-on"), params.Named("fail-on").Default)) {
		problem := fmt.Sprintf("has the element %q", name)
		unused := fmt.Sprintf("%s, which the operation %s does not use", problem, in.op)
		switch {
		case outcomes[name] == nil:
			in.fail("fail-on", problem, "use failed, unpublished, stuck, stale, waiting, drift, destroy and unplanned, separated by commas")
		case name == "destroy" && !checksPlans && !followsConverge:
			in.fail("fail-on", unused, "it is for plan and the operations that deploy")
		case name == "unplanned" && in.op != params.Plan:
			in.fail("fail-on", unused, "it is for plan")
		default:
			*outcomes[name] = true
		}
	}
	return f
}

// forbidden returns an error-level problem for each outcome of a successful run that fail-on forbids.
func forbidden(done Result, failOn FailOn) []report.Problem {
	run := done.Run
	var out []report.Problem
	add := func(format string, values ...any) {
		out = append(out, report.Problem{Severity: report.Error, Message: fmt.Sprintf(format, values...) + " (see the input fail-on)"})
	}
	if run.Operation == string(params.Plan) {
		if text := planForbidden(run, failOn); text != "" {
			add("%s", text)
		}
		return out
	}
	stuck := unitsThat(run, func(u report.UnitResult) bool { return u.Stuck && u.Outcome == report.Waiting })
	onlyWaited := run.Result == report.RunWaiting && len(run.DriversRan) == 0 && done.Publication.CandidateRef == ""
	switch waiting := report.Named(run, report.Waiting); {
	case failOn.Waiting && run.Result == report.RunWaiting:
		add("units that wait fail this step: %s", strings.Join(waiting, ", "))
	case failOn.Stuck && len(stuck) > 0:
		add("units that need manual recovery fail this step: %s", strings.Join(stuck, ", "))
	case failOn.Idle && onlyWaited:
		out = append(out, report.Problem{Severity: report.Error, Message: "nothing was deployed, because units wait: " + strings.Join(waiting, ", ")})
	}
	if failOn.Drift && run.Result == report.RunDrifted {
		add("units that have drifted fail this step: %s", strings.Join(report.Named(run, report.Drifted), ", "))
	}
	if failOn.Stale && run.Result == report.RunStale {
		add("a newer commit was already applied, which fails this step")
	}
	if failOn.Unpublished {
		deployedOthers := len(run.LeftOut) > 0 && !run.Stopped
		exempt := failOn.ExceptHeld || (failOn.ExceptLeftOut && deployedOthers)
		switch p := done.Publication; {
		case run.Result == report.RunHeld && !exempt:
			add("some changes were not deployed, which fails this step")
		case p.CandidateRef != "" && p.Status == "manual":
			add("no pull request was opened for %s, which fails this step: open it by hand, or grant the permission named in the log", p.CandidateRef)
		}
	}
	return out
}

// planForbidden describes the outcomes of a plan that fail-on forbids, or returns "".
func planForbidden(run report.Run, failOn FailOn) string {
	var parts []string
	if waiting := report.Named(run, report.Waiting); failOn.Waiting && len(waiting) > 0 {
		parts = append(parts, "units wait: "+strings.Join(waiting, ", "))
	}
	destroys := func(u report.UnitResult) bool { return u.Losses() > u.Changes.Superseded || u.Teardown() }
	if units := unitsThat(run, destroys); failOn.Destroy && len(units) > 0 {
		parts = append(parts, "the plan destroys or replaces resources of "+strings.Join(units, ", "))
	}
	if units := unitsThat(run, report.UnitResult.Unplanned); failOn.Unplanned && len(units) > 0 {
		parts = append(parts, "changed units could not be planned: "+strings.Join(units, ", "))
	}
	return strings.Join(parts, "; ")
}

// unitsThat returns the names of the run's Units that match.
func unitsThat(run report.Run, matches func(report.UnitResult) bool) []string {
	var names []string
	for _, u := range run.Units {
		if matches(u) {
			names = append(names, u.Unit)
		}
	}
	return names
}
