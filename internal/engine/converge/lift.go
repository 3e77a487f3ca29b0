package converge

import "github.com/gitopsctr/gitopsctr/internal/report"

// noteIgnoredLift warns that the holds of the selected Units remain, although the request has --lift-hold. That flag lifts holds when a
// run applies documents. In an environment that changes by promotion, only a promotion does so.
func (s *source) noteIgnoredLift() {
	if !s.ignoresLift {
		return
	}
	remaining := s.view.Holds
	var selected []string
	if s.selection.ByName() || s.selection.Partition != "" {
		selected = s.units(s.view.State).Targets()
		remaining = s.view.Origins().Freezing(selected)
	}
	if len(remaining) == 0 {
		return
	}
	e := report.Explain("no documents are applied, so this run lifts no hold")
	if s.policy.ByPromotion() {
		e = report.Explain("`%s` changes by promotion, so this run lifts no hold", s.view.Environment).
			Hinting("to lift it with a release, pass --lift-hold to promote")
	}
	lift := remaining.Remedy()
	lift.Units = selected
	s.note(report.Warning, e.Offering(lift).Note("HELD"))
}
