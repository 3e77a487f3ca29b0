package markdown

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/form"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
)

// A Member is one environment of a stage.
type Member struct {
	// Environment is its name, and Stage the form's name for the stage.
	Environment, Stage string
	// HoldsOn returns the IDs of the holds that freeze some Units in any member.
	HoldsOn func(units []string) []string
}

// runOf returns the entries of a remedy. An operation knows only its own environment, so this function gives a remedy the stage of the
// page's run, if it continues that run. Otherwise the advice would fix one region, and leave the others behind.
func (w Workflow) runOf(r remedy.Remedy) form.Run {
	m := w.Member
	liftsSelection := r.Operation == remedy.LiftHold && len(r.Covered) > 0
	deploys := r.Operation == remedy.Promote || (r.Operation == remedy.Converge && !r.Resumes)
	switch {
	case m.Stage == "", r.Environment != m.Environment, r.Approval != "": // a code approves the plan of one environment
		return r.Form()
	case liftsSelection:
		r.Holds = slices.Compact(slices.Sorted(slices.Values(slices.Concat(r.Holds, m.HoldsOn(r.Covered)))))
	case !deploys:
		return r.Form()
	}
	r.Environment, r.Entire = m.Stage, false
	return r.Form()
}
