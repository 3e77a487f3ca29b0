package report

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Masked redacts an event with hide. Names of refs, files and commits are kept.
func Masked(e Event, hide func(string) string) Event {
	switch e := e.(type) {
	case RunStarted:
		e.Commit = e.Commit.Masked(hide)
		return e
	case RefRead:
		e.Subject = hide(e.Subject)
		return e
	case Preview:
		e.Actions = slices.Clone(e.Actions)
		for i := range e.Actions {
			e.Actions[i].Reason = e.Actions[i].Reason.Masked(hide)
			e.Actions[i].Brief = hide(e.Actions[i].Brief)
		}
		e.Plans = masked(e.Plans, hide, MaskedResult)
		return e
	case UnitState:
		e.Reason = e.Reason.Masked(hide)
		e.Details = masked(e.Details, hide, maskedNote)
		return e
	case StatusTable:
		return StatusTable{maskedStatus(e.EnvironmentStatus, hide)}
	case RefUpdated:
		e.Message = hide(e.Message)
		return e
	case UnitStarted:
		e.Reason = e.Reason.Masked(hide)
		return e
	case UnitOutput:
		e.Line = hide(e.Line)
		return e
	case UnitRunning:
		e.LastLine = hide(e.LastLine)
		return e
	case UnitFinished:
		e.Result = MaskedResult(e.Result, hide)
		return e
	case Problem:
		return maskedProblem(e, hide)
	case Note:
		return maskedNote(e, hide)
	case RunFinished:
		e.Run = MaskedRun(e.Run, hide)
		return e
	}
	return e
}

// MaskedRun redacts a run with hide.
func MaskedRun(run Run, hide func(string) string) Run {
	run.Units = masked(run.Units, hide, MaskedResult)
	run.LeftOut = masked(run.LeftOut, hide, func(l LeftOut, hide func(string) string) LeftOut {
		l.Reason = hide(l.Reason)
		l.Because = l.Because.masked(hide)
		return l
	})
	if run.Emptied != nil {
		run.Emptied = new(run.Emptied.masked(hide))
	}
	run.Approvals = masked(run.Approvals, hide, func(a ApprovalCode, hide func(string) string) ApprovalCode {
		a.Changes = masked(a.Changes, hide, maskedChange)
		a.RunURL = hide(a.RunURL)
		return a
	})
	run.AfterLift = masked(run.AfterLift, hide, MaskedResult)
	run.NextPromotion = masked(run.NextPromotion, hide, MaskedResult)
	run.Problems = masked(run.Problems, hide, maskedProblem)
	run.Leases = slices.Clone(run.Leases)
	for i := range run.Leases {
		run.Leases[i].Owner = hide(run.Leases[i].Owner)
	}
	if run.Status != nil {
		run.Status = new(maskedStatus(*run.Status, hide))
	}
	return run
}

// masked returns a copy of a list with every element redacted.
func masked[E any](list []E, hide func(string) string, mask func(E, func(string) string) E) []E {
	list = slices.Clone(list)
	for i := range list {
		list[i] = mask(list[i], hide)
	}
	return list
}

func maskedText(text string, hide func(string) string) string { return hide(text) }

func maskedChange(r driver.ResourceChange, hide func(string) string) driver.ResourceChange {
	r.Address = hide(r.Address)
	r.ForcedBy = hide(r.ForcedBy)
	r.Contents = masked(r.Contents, hide, maskedText)
	return r
}

func maskedChanges(c driver.Changes, hide func(string) string) driver.Changes {
	c.Unplanned = hide(c.Unplanned)
	c.OutputNames = masked(c.OutputNames, hide, maskedText)
	c.UnknownOutputs = masked(c.UnknownOutputs, hide, maskedText)
	c.Resources = masked(c.Resources, hide, maskedChange)
	c.External = masked(c.External, hide, maskedChange)
	return c
}

// MaskedResult redacts a Unit's result, including resource addresses, which contain for_each keys.
func MaskedResult(u UnitResult, hide func(string) string) UnitResult {
	u.Reason = u.Reason.Masked(hide)
	u.PlanText = hide(u.PlanText)
	u.Err = hide(u.Err)
	u.StateRecovery = hide(u.StateRecovery)
	u.Details = masked(u.Details, hide, maskedNote)
	u.CheckOutput = hide(u.CheckOutput)
	u.Release = u.Release.Masked(hide)
	u.Tool = hide(u.Tool)
	u.LastFailure = u.LastFailure.Masked(hide)
	u.GivenApproval = hide(u.GivenApproval)
	u.Approver = hide(u.Approver)
	u.NeededApproval = hide(u.NeededApproval)
	u.GuardedData = masked(u.GuardedData, hide, maskedText)
	u.Stranded = masked(u.Stranded, hide, maskedChange)
	u.Changes = maskedChanges(u.Changes, hide)
	u.Earlier.Destroyed = maskedChanges(u.Earlier.Destroyed, hide)
	if u.Earlier.Applied != nil {
		u.Earlier.Applied = new(maskedChanges(*u.Earlier.Applied, hide))
	}
	u.Warnings = masked(u.Warnings, hide, (*Explanation).masked)
	if w := u.Adoption; w != nil {
		u.Adoption = &AdoptionWarning{Warning: w.Warning.masked(hide), OnMerge: w.OnMerge.masked(hide), EmptyState: w.EmptyState}
	}
	if u.Forecast != nil {
		f := *u.Forecast
		f.Diff = hide(f.Diff)
		f.Retention = hide(f.Retention)
		f.Awaited = slices.Clone(f.Awaited)
		for i := range f.Awaited {
			f.Awaited[i].Value = hide(f.Awaited[i].Value)
			f.Awaited[i].Cause = f.Awaited[i].Cause.Masked(hide)
		}
		f.Fallbacks = slices.Clone(f.Fallbacks)
		for i := range f.Fallbacks {
			f.Fallbacks[i].Reference = hide(f.Fallbacks[i].Reference)
		}
		u.Forecast = &f
	}
	return u
}

func maskedProblem(p Problem, hide func(string) string) Problem {
	p.Message = hide(p.Message)
	p.Fix = hide(p.Fix)
	p.Explanation = p.Explanation.masked(hide)
	return p
}

func maskedNote(n Note, hide func(string) string) Note {
	n.Text = hide(n.Text)
	n.Brief = hide(n.Brief)
	n.Explanation = n.Explanation.masked(hide)
	return n
}

func maskedStatus(status EnvironmentStatus, hide func(string) string) EnvironmentStatus {
	status.Error = hide(status.Error)
	status.Advice.Object = hide(status.Advice.Object)
	status.Hold = hide(status.Hold)
	status.Holds = masked(status.Holds, hide, maskedHold)
	status.Units = masked(status.Units, hide, maskedUnitOverview)
	if status.Undeployed != nil {
		undeployed := *status.Undeployed
		undeployed.Error = hide(undeployed.Error)
		undeployed.Changes = masked(undeployed.Changes, hide, maskedUnitChange)
		status.Undeployed = &undeployed
	}
	if status.Promotion != nil {
		promotion := *status.Promotion
		promotion.Error = hide(promotion.Error)
		promotion.Warnings = masked(promotion.Warnings, hide, maskedText)
		promotion.Changes = masked(promotion.Changes, hide, maskedUnitChange)
		promotion.Held = masked(promotion.Held, hide, maskedUnitChange)
		status.Promotion = &promotion
	}
	return status
}

func maskedUnitOverview(u UnitOverview, hide func(string) string) UnitOverview {
	u.Reason = hide(u.Reason)
	u.Details = masked(u.Details, hide, maskedDetail)
	u.Advice.Object = hide(u.Advice.Object)
	u.Failure = u.Failure.Masked(hide)
	u.Tests = masked(u.Tests, hide, maskedText)
	if u.Deployed != nil {
		deployed := *u.Deployed
		deployed.Version = hide(deployed.Version)
		deployed.Release = deployed.Release.Masked(hide)
		deployed.Images = masked(deployed.Images, hide, maskedText)
		u.Deployed = &deployed
	}
	return u
}

func maskedDetail(d Detail, hide func(string) string) Detail {
	d.Text = hide(d.Text)
	d.Brief = hide(d.Brief)
	d.Reason = d.Reason.Masked(hide)
	return d
}

func maskedUnitChange(c UnitChange, hide func(string) string) UnitChange {
	c.Subject = hide(c.Subject)
	c.From = hide(c.From)
	c.To = hide(c.To)
	c.Releases = hide(c.Releases)
	return c
}

func maskedHold(h HoldStatus, hide func(string) string) HoldStatus {
	h.Reason = hide(h.Reason)
	return h
}
