package workset

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A ResumeScope says which unfinished promotions a run may finish. Whether a failed or cancelled promotion goes on is its owner's decision, so
// a run skips the others. The zero value finishes all that the run selects, as a converge does that a user has asked for.
type ResumeScope struct {
	// Limited is set if it finishes only the Units, and the whole promotions of the Approved ones.
	Limited         bool
	Units, Approved []string
}

// Finishing returns the ResumeScope for some Units, such as those that a promotion releases. Without Units it finishes nothing.
func Finishing(units ...string) ResumeScope { return ResumeScope{Limited: true, Units: units} }

// Approving returns the ResumeScope with some Units whose approval codes the run has. A code continues the promotion that was blocked.
func (m ResumeScope) Approving(units []string) ResumeScope {
	m.Approved = slices.Concat(m.Approved, units)
	return m
}

// Skip applies the ResumeScope to the unfinished Units of a view. Call it once, at the start of a run.
func (m ResumeScope) Skip(view *environment.View, unfinished []history.UnfinishedUnit) Skip {
	s := Skip{exempt: slices.Concat(m.Units, m.Approved)}
	s.isReported = len(s.exempt) > 0
	for _, u := range unfinished {
		if m.finishes(u, unfinished) {
			s.exempt = append(s.exempt, u.Unit)
		} else {
			s.unfinished = append(s.unfinished, u.Unit)
		}
	}
	origins := view.Origins()
	s.exempt = sorted(append(s.exempt, slices.DeleteFunc(origins.Frozen(), func(name string) bool { return !origins.Hold(name).RolledBack })...))
	return s
}

func (m ResumeScope) finishes(u history.UnfinishedUnit, all []history.UnfinishedUnit) bool {
	isApprovedWith := func(other history.UnfinishedUnit) bool {
		return slices.Contains(m.Approved, other.Unit) && other.Promotion.Commit.Revision() == u.Promotion.Commit.Revision() && !u.IsBystander()
	}
	return !m.Limited || slices.Contains(m.Units, u.Unit) || slices.Contains(m.Units, u.Promoted) || slices.ContainsFunc(all, isApprovedWith)
}

// A Skip has the unfinished Units that a run leaves alone. The zero value skips nothing.
type Skip struct {
	unfinished []string
	// exempt are the Units that the run finishes, and the rolled-back ones, sorted.
	exempt []string
	// isReported is set if the request is about some Units. A push or a deletion promises nothing about the skipped ones.
	isReported bool
}

// skipped returns those of some Units that the run must not start, sorted: the unfinished Units with their services, and the consumers of
// those, which would otherwise run before them. A rollback and a deletion always go on.
func (s Set) skipped(units []string) []string {
	if len(s.Skip.unfinished) == 0 {
		return nil
	}
	graph := s.Graph()
	return slices.DeleteFunc(graph.Deployment(graph.WholeServices(s.Skip.unfinished)), func(name string) bool {
		u := s.State.Unit(name)
		isDeleted := u != nil && u.Metadata.Deletion != nil
		return isDeleted || hasSorted(s.Skip.exempt, name) || !hasSorted(units, name)
	})
}

// withoutSkipped returns a result without the skipped Units.
func (s Set) withoutSkipped(r selection.Result) selection.Result {
	skipped := s.skipped(r.Units)
	r.Units = slices.DeleteFunc(r.Units, func(name string) bool { return hasSorted(skipped, name) })
	r.Added = slices.DeleteFunc(r.Added, func(a selection.Addition) bool { return hasSorted(skipped, a.Unit) })
	return r
}

// ExplainSkipped returns the warning about the Units that a run would have covered but for an unfinished promotion, or nil.
func (s Set) ExplainSkipped() *report.Explanation {
	skipped := s.skipped(s.requested().Units)
	if len(skipped) == 0 || !s.Skip.isReported {
		return nil
	}
	graph := s.Graph()
	causes := slices.DeleteFunc(slices.Clone(s.Skip.unfinished), func(name string) bool {
		return !slices.ContainsFunc(graph.Deployment(graph.WholeServices([]string{name})), func(reached string) bool { return hasSorted(skipped, reached) })
	})
	return report.Explain("this run skips %s, because an earlier promotion of %s is unfinished", report.Names(skipped), report.Names(graph.ServiceNames(causes))).
		Advising("it is up to the owners of that promotion to finish it or roll it back")
}

func hasSorted(names []string, name string) bool {
	_, found := slices.BinarySearch(names, name)
	return found
}
