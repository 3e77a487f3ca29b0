package report

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// WouldStop reports that a converge would decline the planned documents.
type WouldStop struct{ Cause error }

func (WouldStop) event() {}
func (e WouldStop) note() Note {
	return notef("STALE", "converge would stop here: %s", e.Cause)
}

// WouldPublish describes the publication that a dry run skipped.
type WouldPublish struct {
	Ref     string
	Changes bool
	Units   []UnitEdit
}

func (WouldPublish) event() {}
func (e WouldPublish) note() Note {
	if !e.Changes {
		return notef("DRY", "%s would not change", e.Ref)
	}
	parts := make([]string, len(e.Units))
	for i, u := range e.Units {
		switch parts[i] = u.Unit; {
		case u.Marked:
			parts[i] += " (marked for deletion)"
		case len(u.Causes) > 0:
			parts[i] += " (" + strings.Join(u.Causes, ", ") + ")"
		}
	}
	return notef("DRY", "%s would change: %s", e.Ref, cmp.Or(strings.Join(parts, "; "), "metadata only"))
}

// A UnitEdit is a change to a desired Unit.
type UnitEdit struct {
	Unit   string
	Marked bool // for deletion
	Causes []string
}

// DiffLine is one line of a diff.
type DiffLine struct{ Text string }

func (DiffLine) event() {}
func (e DiffLine) note() Note {
	return notef("|", "%s", e.Text)
}

// FallbackUsed reports a dryFallback in a planned document.
type FallbackUsed struct{ Unit, At, Reference string }

func (FallbackUsed) event() {}
func (e FallbackUsed) note() Note {
	return notef("DRY", "%s: /spec%s is the dryFallback of %s", e.Unit, e.At, e.Reference)
}

// DiffStarted introduces the diff of a Unit.
type DiffStarted struct{ ProposedUnit }

func (DiffStarted) event() {}
func (e DiffStarted) note() Note {
	if e.Change == "waits" {
		return notef("DIFF", "%s waits: %s", e.Unit, e.Reason)
	}
	return notef("DIFF", "%s is %s", e.Unit, e.Change)
}

// PlanApproximate reports a plan with assumed values.
type PlanApproximate struct{ Unit, Reason string }

func (PlanApproximate) event() {}
func (e PlanApproximate) note() Note {
	return notef("APPROX", "%s: %s", e.Unit, e.Reason)
}

// PlanningCandidate names the candidate that is planned.
type PlanningCandidate struct{ Revision, Subject string }

func (PlanningCandidate) event() {}
func (e PlanningCandidate) note() Note {
	return notef("PROPOSED", "%s: %s", Abbreviate(e.Revision), e.Subject)
}

// PlanningWorktree names the temporary commit of the worktree.
type PlanningWorktree struct{ Revision string }

func (PlanningWorktree) event() {}
func (e PlanningWorktree) note() Note {
	return notef("LOCAL", "planning the working tree, shown as revision %s", Abbreviate(e.Revision))
}

// WouldRollBack describes a dry run of rollback.
type WouldRollBack struct{ Ref, Target, Changes string }

func (WouldRollBack) event() {}
func (e WouldRollBack) note() Note {
	return notef("DRY", "%s would go back to %s: %s", e.Ref, Abbreviate(e.Target), e.Changes)
}

// PlanningReview names the commit under review.
type PlanningReview struct {
	PullRequest int
	Head, Merge string
}

func (PlanningReview) event() {}
func (e PlanningReview) note() Note {
	text := "the commit " + Abbreviate(e.Head)
	if e.PullRequest != 0 {
		text = fmt.Sprintf("the head %s of pull request #%d", Abbreviate(e.Head), e.PullRequest)
	}
	if e.Merge != "" {
		text += ", merged by " + Abbreviate(e.Merge)
	}
	return notef("REVIEW", "%s", text)
}

// DriversDisabled reports that a plan of untrusted code only compares documents.
type DriversDisabled struct{ Reason string }

func (DriversDisabled) event() {}
func (e DriversDisabled) note() Note {
	return notef("DOCUMENTS", "documents only, no driver runs: %s; to run drivers on untrusted code, set allow-fork-plans", e.Reason)
}

// WouldOrphan describes a dry run of delete --keep-resources.
type WouldOrphan struct{ Unit, Ref string }

func (WouldOrphan) event() {}
func (e WouldOrphan) note() Note {
	return notef("DRY", "%s would be removed from %s; its resources would be kept", e.Unit, e.Ref)
}

// WouldFinalize describes a dry run of delete --torn-down-by-hand.
type WouldFinalize struct{ Unit string }

func (WouldFinalize) event() {}
func (e WouldFinalize) note() Note {
	return notef("DRY", "%s would be recorded as torn down and be finalized", e.Unit)
}

// WouldMark describes a dry run of delete.
type WouldMark struct {
	Name, Ref  string
	Marked     bool // already
	Dependents []string
}

func (WouldMark) event() {}
func (e WouldMark) note() Note {
	switch {
	case e.Marked:
		return notef("DRY", "%s is marked for deletion already", e.Name)
	case len(e.Dependents) > 0:
		return notef("DRY", "%s would be marked for deletion on %s; its teardown would wait for %s", e.Name, e.Ref, wording.List(e.Dependents))
	}
	return notef("DRY", "%s would be marked for deletion on %s", e.Name, e.Ref)
}

// WouldCancel describes a dry run of delete --cancel.
type WouldCancel struct{ Name string }

func (WouldCancel) event() {}
func (e WouldCancel) note() Note {
	return notef("DRY", "the deletion of %s would be cancelled", e.Name)
}
