package workflow

import (
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// Each member of a stage has its own previous release. If one of them never got the bad release, or has been rolled back already, "previous"
// would take a good release out of it. So route compares the members before it starts a job.

// A stageRollback has the members whose rollbacks could be previewed.
type stageRollback []memberRollback

type memberRollback struct {
	name string
	report.RollbackPreview
}

// step returns the way of a Unit, or false if the member's rollback does not cover it.
func (m memberRollback) step(unit string) (report.ReleaseStep, bool) {
	if i := slices.IndexFunc(m.Releases, func(s report.ReleaseStep) bool { return s.Unit == unit }); i >= 0 {
		return m.Releases[i], true
	}
	return report.ReleaseStep{}, false
}

// withdrawn returns the release that a step takes away, or the zero value.
func withdrawn(s report.ReleaseStep) report.ReleaseName {
	if s.From == s.To {
		return report.ReleaseName{}
	}
	return s.From
}

// uneven returns the Units that the members neither return to one release, nor take one release from, sorted.
func (r stageRollback) uneven() (units []string) {
	results, withdrawals := map[string][]report.ReleaseName{}, map[string][]report.ReleaseName{}
	for _, m := range r {
		for _, s := range m.Releases {
			results[s.Unit] = append(results[s.Unit], s.To)
			withdrawals[s.Unit] = append(withdrawals[s.Unit], withdrawn(s))
		}
	}
	for unit := range results {
		if len(slices.Compact(results[unit])) > 1 && len(slices.Compact(withdrawals[unit])) > 1 {
			units = append(units, unit)
		}
	}
	slices.Sort(units)
	return units
}

// newest returns the members that withdraw the newest releases of some Units. A release that another member returns to, or keeps, is not
// among those.
func (r stageRollback) newest(units []string) stageRollback {
	withdrawals := func(m memberRollback) []report.ReleaseStep {
		return slices.DeleteFunc(slices.Clone(m.Releases), func(s report.ReleaseStep) bool { return s.From == s.To || !slices.Contains(units, s.Unit) })
	}
	isKept := func(s report.ReleaseStep) bool {
		return slices.ContainsFunc(r, func(other memberRollback) bool {
			theirs, covered := other.step(s.Unit)
			return covered && theirs.To == s.From
		})
	}
	ahead := slices.DeleteFunc(slices.Clone(r), func(m memberRollback) bool {
		return len(withdrawals(m)) == 0 || slices.ContainsFunc(withdrawals(m), isKept)
	})
	var latest report.ReleaseStep
	for _, m := range ahead {
		for _, s := range withdrawals(m) {
			if latest.Unit == "" || s.Released.After(latest.Released) {
				latest = s
			}
		}
	}
	return slices.DeleteFunc(ahead, func(m memberRollback) bool {
		s, _ := m.step(latest.Unit)
		return withdrawn(s) != latest.From
	})
}

// explainUnevenRollback refuses the rollback of a stage. It says what each member runs, and offers the rollback of those with the newest
// release.
func explainUnevenRollback(f dispatch.Run, r stageRollback, uneven []string) *report.Explanation {
	const described = 3
	e := report.Explain("nothing was changed, because the environments would return to different releases of %s", report.Names(uneven))
	for _, unit := range uneven[:min(len(uneven), described)] {
		for _, m := range r {
			if s, covered := m.step(unit); covered {
				e = e.Quoting(describeStep(m.name, s))
			}
		}
	}
	for _, m := range r.newest(uneven) {
		e = e.Offering(rollbackOf(f, m.name, m.Target))
	}
	return e.Advising("to give all of them one release, enter its tag or commit in `revision`")
}

func describeStep(member string, s report.ReleaseStep) string {
	from, to := s.From.Shortened(report.LongestSubject), s.To.Shortened(report.LongestSubject)
	switch {
	case s.From == s.To:
		return fmt.Sprintf("%s runs %s %s, and would keep it", member, s.Unit, from)
	case s.Begun:
		return fmt.Sprintf("%s has begun to return from %s %s to %s", member, s.Unit, from, to)
	}
	return fmt.Sprintf("%s runs %s %s, and would return to %s", member, s.Unit, from, to)
}

// explainPartialRollback offers to finish the rollback of a member, at the commit that its preview showed.
func explainPartialRollback(f dispatch.Run, commit string) *report.Explanation {
	return report.Explain("finish the rollback in this environment alone, because `previous` may now mean another release in the others").
		Offering(rollbackOf(f, f.Environment(), commit))
}

// rollbackOf returns the form's rollback for one member and one of its desired commits.
func rollbackOf(f dispatch.Run, member, commit string) remedy.Remedy {
	return remedy.Remedy{Operation: remedy.Rollback, Environment: member, Services: f.Services(), Units: f.Words(dispatch.Unit),
		Revision: commit, Reason: f.Get(dispatch.Reason), Converges: true}
}
