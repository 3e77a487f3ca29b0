package params

import (
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// FailOn selects the outcomes that fail a step or a command although its operation succeeded. The option fail-on describes them.
type FailOn struct {
	Unpublished, Stuck, Stale, Waiting, Drift, Destroy, Unplanned bool
	// Idle fails a manual run that deployed and proposed nothing because Units are waiting.
	Idle bool
	// OutdatedTemplate fails a scheduled run in which a template could not follow its repository.
	OutdatedTemplate bool
	// ExceptLeftOut exempts from Unpublished a run that deployed around held services, and ExceptHeld also one that found only those.
	ExceptLeftOut, ExceptHeld bool
}

// ParseFailOn parses the elements of fail-on for an operation. checksPlans reports whether the step or command plans or deploys Units,
// without which destroy would have no effect.
func ParseFailOn(op Operation, names []string, checksPlans bool) (FailOn, *Error) {
	var f FailOn
	outcomes := map[string]*bool{"failed": new(bool), "unpublished": &f.Unpublished, "stuck": &f.Stuck, "waiting": &f.Waiting,
		"stale": &f.Stale, "drift": &f.Drift, "destroy": &f.Destroy, "unplanned": &f.Unplanned}
	for _, name := range names {
		problem := fmt.Sprintf("has the element %q", name)
		unused := fmt.Sprintf("%s, which the operation %s does not use", problem, op)
		switch {
		case outcomes[name] == nil:
			return FailOn{}, &Error{Invalid, "fail-on",
				problem + "; use failed, unpublished, stuck, stale, waiting, drift, destroy and unplanned, separated by commas"}
		case name == "destroy" && !checksPlans:
			return FailOn{}, &Error{Invalid, "fail-on", unused + "; it is for plan and the operations that deploy"}
		case name == "unplanned" && op != Plan:
			return FailOn{}, &Error{Invalid, "fail-on", unused + "; it is for plan"}
		}
		*outcomes[name] = true
	}
	return f, nil
}

// StepProblems returns an error-level problem for each forbidden outcome of an Action step whose operation has succeeded.
func (f FailOn) StepProblems(done operation.Outcome) []report.Problem {
	return f.problems(done, "this step", report.Textf("`fail-on`"))
}

// CommandProblems is like StepProblems, for a command of the CLI.
func (f FailOn) CommandProblems(done operation.Outcome) []report.Problem {
	return f.problems(done, "this command", report.Option("fail-on"))
}

// problems lists the forbidden outcomes. Their messages say that the option fails subject.
func (f FailOn) problems(done operation.Outcome, subject string, option report.Text) []report.Problem {
	run := done.Run
	var out []report.Problem
	add := func(e *report.Explanation) { out = append(out, e.Problem(report.Error)) }
	because := func(format string, arguments ...any) *report.Explanation {
		return report.Explain("%s fails %s, because %s", option, subject, report.Textf(format, arguments...))
	}
	if run.Operation == report.OpPlan {
		if text := f.inPlan(run); text != "" {
			add(report.Explain("%s forbids this plan", option).Quoting(text))
		}
		return out
	}
	stuck := report.Matching(run, report.UnitResult.NeedsRecovery)
	onlyWaited := run.Result == report.RunWaiting && len(run.DriversRan) == 0 && done.Publication.CandidateRef == ""
	switch waiting := report.Matching(run, report.UnitResult.Waits); {
	case f.Waiting && run.Result == report.RunWaiting:
		add(because("Units wait: %s", report.AllNames(waiting)))
	case f.Stuck && len(stuck) > 0:
		add(because("Units need recovery by hand: %s", report.AllNames(stuck)).OmittedFromAnnotations())
	case f.Idle && onlyWaited && run.Operation == report.OpRecover:
		add(report.Explain("Units are still locked: %s", report.AllNames(waiting)))
	case f.Idle && onlyWaited:
		add(report.Explain("nothing was deployed, because Units wait: %s", report.AllNames(waiting)))
	}
	if f.Drift && run.Result == report.RunDrifted {
		add(because("Units have drifted: %s", report.AllNames(report.Named(run, report.Drifted))).OmittedFromPages().OmittedFromAnnotations())
	}
	if f.OutdatedTemplate {
		out = append(out, report.OutdatedTemplates(run.Problems)...)
	}
	if f.Stale && run.Result == report.RunStale {
		add(because("a newer commit was already deployed"))
	}
	if f.Unpublished {
		deployedOthers := len(run.LeftOut) > 0 && !run.Stopped
		exempt := f.ExceptHeld || (f.ExceptLeftOut && deployedOthers)
		switch p := done.Publication; {
		case run.Result == report.RunHeld && !exempt:
			add(because("some changes were not deployed").OmittedFromAnnotations())
		case p.CandidateRef != "" && p.Status == "manual":
			add(because("no pull request was opened for `%s`", p.CandidateRef).Advising("open it by hand, or grant the permission named in the log"))
		}
	}
	return out
}

// inPlan describes the forbidden outcomes of a plan, or returns "".
func (f FailOn) inPlan(run report.Run) string {
	var parts []string
	if waiting := report.Named(run, report.Waiting); f.Waiting && len(waiting) > 0 {
		parts = append(parts, "units wait: "+strings.Join(waiting, ", "))
	}
	destroys := func(u report.UnitResult) bool { return u.Losses() > u.Changes.Superseded || u.Teardown() }
	if units := report.Matching(run, destroys); f.Destroy && len(units) > 0 {
		parts = append(parts, "the plan destroys or replaces resources of "+strings.Join(units, ", "))
	}
	if units := report.Matching(run, report.UnitResult.Unplanned); f.Unplanned && len(units) > 0 {
		parts = append(parts, "changed units could not be planned: "+strings.Join(units, ", "))
	}
	return strings.Join(parts, "; ")
}
