package report

import "slices"

// In a trial, gitopsctr only plans, beside another program that deploys. Reports therefore say nothing about the consequences of a merge.

// Shown returns a run as pages and headlines show it. A trial has no next promotion, so those changes are its plan.
func Shown(run Run) Run {
	if run.Trial {
		run.Units, run.NextPromotion = slices.Concat(run.Units, run.NextPromotion), nil
	}
	return run
}

// NextChanges returns the name that logs give the changes in Run.NextPromotion.
func NextChanges(trial bool) string {
	if trial {
		return "the edits"
	}
	return "the next promotion"
}
