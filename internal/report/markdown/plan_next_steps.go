package markdown

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// nextSteps lists the actions that the reader should take.
func (p planPage) nextSteps() section {
	run := report.OwnChanges(p.run)
	s := section{name: "next step", open: "\n#### Next steps\n\n"}
	add := func(text string) { s.parts = append(s.parts, part{"- " + text + "\n", rankAttention}) }
	count := report.CountPlan(run)
	fix := "Fix the errors and push again before you merge."
	teardownNote := " Existing marks take effect even without this merge."
	if p.withoutMerge {
		fix = "Fix the errors and plan again."
		teardownNote = ""
	}
	failed := count.Failed > 0 || run.Result == report.RunFailed
	if failed {
		add(fix)
	}
	if count.Unplanned > 0 {
		add("Review the units that are not planned with care: their changes are unknown and may be destructive.")
	}
	if slices.ContainsFunc(run.Units, usesLastValues) {
		add("Approximate plans use the last known values. The new values may change or replace more resources.")
	}
	if count.Teardown > count.Retaining {
		add("The next converge destroys units that are marked for deletion." + teardownNote)
	}
	blocked := slices.ContainsFunc(run.Problems, report.Problem.IsUnreviewed)
	mergeDeploys := !failed && !blocked && !p.withoutMerge && !run.Stopped
	free := report.CountPlan(report.Run{Units: slices.DeleteFunc(slices.Clone(run.Units), report.UnitResult.Held)})
	toDeploy := free.Change - free.Teardown + free.May + free.Run + free.Unplanned
	if toDeploy > 0 && mergeDeploys {
		add("Merge to deploy " + wording.Count(toDeploy, "unit") + ".")
	}
	if run.Stopped {
		add("A hold stops these changes. They are deployed only after it is lifted; the warning above has the command.")
	} else if len(run.LeftOut) > 0 {
		add("The deployment leaves out " + codeSpan(shorten(report.ServicesLeftOut(run.LeftOut), 300)) + "; the warnings above say why.")
	}
	return s
}

// usesLastValues reports whether the Unit was planned with a producer's last known value in place of a future one.
func usesLastValues(u report.UnitResult) bool {
	return u.Approximate() && slices.ContainsFunc(u.Forecast.Awaited, func(a report.Awaited) bool { return !a.Unknown })
}
