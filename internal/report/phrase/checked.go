package phrase

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// A CheckedDeployment is a deployment and the drift check that followed it. Each Unit is in only one of the two runs.
type CheckedDeployment struct {
	Deployment, Check report.Run
	repair            bool
	// covered counts the Units of the whole check.
	covered int
}

// NewCheckedDeployment gives each Unit to the run that has the more urgent outcome for it. repair reports that the deployment repaired
// drift.
func NewCheckedDeployment(deployment, check report.Run, repair bool) CheckedDeployment {
	grouping := GroupingOf(deployment)
	deployed := map[string]Group{}
	for _, u := range deployment.Units {
		deployed[u.Unit] = grouping.Of(u)
	}
	checked := map[string]bool{}
	var findings []report.UnitResult
	for _, u := range check.Units {
		group, known := deployed[u.Unit]
		if known && !outranks(u, group) {
			continue
		}
		if group == Applied || group == Recreated {
			u.Reason = reason.AppliedBeforeCheck.List().And(u.Reason)
		}
		checked[u.Unit] = true
		findings = append(findings, u)
	}
	covered := len(check.Units)
	check.Units = findings
	deployment.Units = slices.DeleteFunc(slices.Clone(deployment.Units), func(u report.UnitResult) bool { return checked[u.Unit] })
	return CheckedDeployment{deployment, check, repair, covered}
}

// outranks reports whether the result of a Unit's check says more than its group in the deployment.
func outranks(checked report.UnitResult, deployed Group) bool {
	switch deployed {
	case Failing, Blocked, NeedsRecovery:
		return false
	case Unchanged, Postponed:
		return true
	}
	return checked.Is(report.Drifted, report.Failed)
}

// CheckedHeadline returns the more urgent of the two outcomes, followed by the counts of the other.
func (s Style) CheckedHeadline(c CheckedDeployment) Headline {
	deployed, checked := s.deploymentHeadline(c.Deployment), s.driftHeadline(c.Check, c.covered)
	done := accomplished(c.Deployment)
	work := slices.Concat(done, remaining(c.Deployment))
	quiet := deployed.Mark == Settled && len(work) == 0
	if quiet || checked.Mark.Outranks(deployed.Mark) {
		return checked.followedBy(work)
	}
	if c.repair && deployed.Mark == Settled {
		deployed.Text = detailed("Drift in "+s.name(c.Check.Environment)+" was repaired", done.String())
	}
	n := GroupingOf(c.Check).census(c.Check.Units)
	var found clauses
	found.count(n[Drifted], "Unit differs from Git", "Units differ from Git")
	found.count(n[Unchecked], "Unit was not checked", "Units were not checked")
	return deployed.followedBy(found)
}

func (h Headline) followedBy(more clauses) Headline {
	if len(more) > 0 {
		h.Text += "; " + more.String()
	}
	return h
}
