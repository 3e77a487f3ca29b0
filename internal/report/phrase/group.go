package phrase

import (
	"slices"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A Group is the one outcome under which a page shows a Unit. The tables and lists of a page, and the counts of its headline, all
// follow from it.
type Group int

// The groups of plans and deployments.
const (
	// Unknown is an outcome that the subject does not have. It gets a row, so that no list makes a claim about it.
	Unknown Group = iota
	Failing
	Blocked
	Skipped
	Waits
	Deleted
	Removed   // its document is gone, but it stays deployed
	Idle      // its tool runs, and changes nothing
	Unchanged // it does not run, and has no work left
	Postponed // it does not run, because its changes wait for the end of a hold or for a promotion

	// Only plans have these.
	Changing
	MayChange
	RunsScript
	Unplanned

	// Only deployments have these.
	Applied
	AppliedEarlier // it does not run, but another run may have changed it since the merge
	Published      // another controller deploys its new manifests
	Unobserved     // like Published, but its observer has yet to run
	Recreated
	NotDeployed
	FailedEarlier // in a status, its last run has failed
	NeedsRecovery
	Unlocked

	// Drift checks have only these.
	Drifted
	Matching
	Unchecked
)

// A Grouping assigns the Units of one run to their groups.
type Grouping struct {
	Subject Subject
	// Merge is set for the outcome in a pull request, which stands for all runs since that time. It is the zero time if that is unknown.
	Merge *time.Time

	recovery      bool
	postponed     map[string]bool
	failedEarlier map[string]bool
}

// GroupingOf returns the Grouping of a run.
func GroupingOf(run report.Run) Grouping {
	g := Grouping{Subject: SubjectOf(run), recovery: run.Operation == report.OpRecover, postponed: map[string]bool{}, failedEarlier: map[string]bool{}}
	if run.Status != nil {
		for _, u := range run.Status.Units {
			g.failedEarlier[u.Unit] = u.Has(report.FlagFailed)
		}
	}
	for _, service := range run.LeftOut {
		for _, name := range service.Units {
			g.postponed[name] = true
		}
	}
	for _, u := range slices.Concat(run.AfterLift, run.NextPromotion) {
		g.postponed[u.Unit] = true
	}
	return g
}

// outcomeGroups has the group of each outcome, by Subject. Of refines it by the other facts of a Unit.
//
//exhaustive:enforce
var outcomeGroups = map[report.Outcome]struct{ deployment, plan, check Group }{
	report.Unchanged:        {Unchanged, Unchanged, Unchecked},
	report.Restamped:        {Unchanged, Unchanged, Unchecked},
	report.Applied:          {Applied, Unknown, Unchecked},
	report.PartlyApplied:    {Applied, Unknown, Unchecked},
	report.Planned:          {Unknown, Changing, Unchecked},
	report.Verified:         {Unknown, Unknown, Matching},
	report.Drifted:          {Unknown, Unknown, Drifted},
	report.Destroyed:        {Deleted, Deleted, Unchecked},
	report.Waiting:          {Waits, Waits, Unchecked},
	report.Locked:           {Waits, Waits, Unchecked},
	report.Abandoned:        {NeedsRecovery, Waits, Unchecked},
	report.Stuck:            {NeedsRecovery, Waits, Unchecked},
	report.Unconfirmed:      {Waits, Waits, Unchecked},
	report.Failed:           {Failing, Failing, Unchecked},
	report.Blocked:          {Blocked, Blocked, Unchecked},
	report.Skipped:          {Skipped, Skipped, Unchecked},
	report.BlockedUnrelated: {Skipped, Skipped, Unchecked},
}

// Of returns the group of a Unit.
func (g Grouping) Of(u report.UnitResult) Group {
	groups := outcomeGroups[u.Outcome]
	group := groups.deployment
	if g.Subject == Plan {
		group = groups.plan
	}
	switch {
	case g.Subject == DriftCheck:
		return groups.check
	case g.Subject == Plan && u.MayPublish():
		return MayChange
	case u.OnlyPublished() && u.State == report.Ready:
		return Unobserved
	case u.OnlyPublished() && !isRecreated(u):
		return Published
	case group == Failing, group == Blocked, group == Skipped, group == Deleted:
		return group
	case u.Teardown():
		return Deleted
	case isRecreated(u):
		return Recreated
	case group == Unchanged:
		return g.restingGroup(u)
	case IsIdle(u):
		return Idle
	case g.Subject == Plan && u.Unplanned():
		return Unplanned
	case group == Changing:
		return changingGroup(u)
	}
	return group
}

// restingGroup returns the group of a Unit whose driver does not run.
func (g Grouping) restingGroup(u report.UnitResult) Group {
	switch {
	case g.recovery:
		return Unlocked
	case g.failedEarlier[u.Unit]:
		return FailedEarlier
	case IsRemoved(u):
		return Removed
	case g.Subject == Deployment && u.State == report.Ready:
		return NotDeployed
	case g.Subject == Deployment && u.State == report.Wait:
		return Waits
	case g.postponed[u.Unit]:
		return Postponed
	case u.Is(report.Restamped): // this run has found that its last result stands
		return Unchanged
	case g.Merge != nil && (u.LastSuccess.IsZero() || !u.LastSuccess.Before(*g.Merge)):
		return AppliedEarlier
	}
	return Unchanged
}

// changingGroup returns the group of a Unit whose plan has work.
func changingGroup(u report.UnitResult) Group {
	switch {
	case IsScript(u):
		return RunsScript
	case IsUncertain(u), u.Changes.Unrefreshed && !u.Changes.Any():
		return MayChange
	}
	return Changing
}

// In returns the Units that are in one of the groups.
func (g Grouping) In(units []report.UnitResult, groups ...Group) []report.UnitResult {
	return slices.DeleteFunc(slices.Clone(units), func(u report.UnitResult) bool { return !slices.Contains(groups, g.Of(u)) })
}

// A census counts Units by group.
type census map[Group]int

func (g Grouping) census(units []report.UnitResult) census {
	n := census{}
	for _, u := range units {
		n[g.Of(u)]++
	}
	return n
}
