package markdown

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
)

// The page of a promotion that promotes nothing has a table of the held services, in place of their warnings.

// heldServices returns that table, which has no rows on any other page.
func (l layout) heldServices() section {
	t := newTable("Service", "On hold because")
	if !phrase.PromotesNothing(l.run) {
		return t
	}
	for _, s := range l.run.Emptied.Held {
		t.addRow(rankProblem, cellCode(shorten(s.Service, 300)), l.withActors(cell).Holds(s.Holds))
	}
	return t
}

// warnsOfHeldService reports whether a problem is about a row of that table.
func (l layout) warnsOfHeldService(p report.Problem) bool {
	if l.run.Emptied == nil || p.Explanation == nil || len(l.run.Emptied.Held) == 0 {
		return false
	}
	if l.run.Stopped {
		return slices.ContainsFunc(p.Explanation.Remedies, isLift)
	}
	return slices.ContainsFunc(l.run.LeftOut, func(s report.LeftOut) bool { return l.run.Emptied.Holds(s.Service) && p.SameAs(s.Problem()) })
}

// isLift reports whether a remedy lifts a hold in order to release its Units.
func isLift(r remedy.Remedy) bool { return r.Operation == remedy.LiftHold && !r.GivesNewValues() }

// releaseSteps says how to release the held services. It ends with the other remedies of the warnings that the table replaces.
func (l layout) releaseSteps() (steps []string) {
	var distinct []report.HeldService // one for the services that have the same holds
	var services [][]string
	for _, s := range l.run.Emptied.Held {
		i := slices.IndexFunc(distinct, func(other report.HeldService) bool { return slices.Equal(other.Lift.Holds, s.Lift.Holds) })
		if i < 0 {
			distinct, services = append(distinct, s), append(services, []string{s.Service})
			continue
		}
		lift := &distinct[i].Lift
		lift.Services, lift.Units = slices.Concat(lift.Services, s.Lift.Services), slices.Concat(lift.Units, s.Lift.Units)
		lift.Covered = slices.Concat(lift.Covered, s.Lift.Covered)
		services[i] = append(services[i], s.Service)
	}
	for i, s := range distinct {
		purpose := "To release "
		if slices.ContainsFunc(s.Holds, func(h report.HoldEvent) bool { return h.Rollback }) { // a lift does not bring back a withdrawn release
			purpose = "To release a fix of "
		}
		steps = append(steps, purpose+prose.Names(services[i], 5)+", "+l.advising(prose).RunDespiteRisk(s.Lift)+
			", and then "+l.repetition()+".")
	}
	for _, p := range l.run.Problems {
		if !l.warnsOfHeldService(p) {
			continue
		}
		for _, r := range slices.DeleteFunc(slices.Clone(p.Explanation.Remedies), isLift) {
			steps = append(steps, l.remedyStep(r))
		}
		for _, advice := range p.Explanation.Advice {
			steps = append(steps, wording.Capitalize(l.withActors(prose).Clause(advice))+".")
		}
		if details := p.Explanation.Details; len(details) > 0 {
			steps = append(steps, foldedDetails(details))
		}
	}
	return steps
}
