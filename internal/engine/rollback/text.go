package rollback

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// message returns the commit message. The specification fixes its exact format.
func (r *Restoration) message() publish.Rollback {
	return publish.Rollback{
		Environment: r.environment, From: r.states.head.Revision(), Target: r.states.target.Revision(), Proof: r.proof,
		Requested: r.requested, Materialized: r.units, Reason: r.reason,
	}
}

// Provenance describes the rollback. It is part of the candidate ID, and is stored only in the commit message.
func (r *Restoration) Provenance() *document.Node { return provenanceOf(r.message()) }

func provenanceOf(m publish.Rollback) *document.Node {
	requested := document.NewString("all")
	if len(m.Requested) > 0 {
		requested = document.NewStrings(m.Requested)
	}
	return document.NewMap(
		document.NewField("environment", document.NewString(m.Environment)),
		document.NewField("reason", document.NewString(m.Reason)),
		document.NewField("fromDesiredRevision", document.NewString(m.From)),
		document.NewField("targetDesiredRevision", document.NewString(m.Target)),
		document.NewField("targetObservedRevision", document.TextOrNull(m.Proof)),
		document.NewField("requestedUnits", requested),
		document.NewField("materializedUnits", document.NewStrings(m.Materialized)))
}

// review returns the pull request.
func (r *Restoration) review(units []report.ProposedUnit, restored *observed.State, older olderSecrets) *forge.PullRequest {
	proof := cmp.Or(r.proof, "none: its Units have no Receipts")
	requested := cmp.Or(strings.Join(r.requested, ", "), "all")
	warnings := older.facts()
	for _, name := range r.units {
		for _, in := range restored.OutdatedInputs(name, observed.LiftHold) {
			warnings = append(warnings, report.Fact{Name: "Restored value that is not live", Value: name + ": " + in.Change})
		}
	}
	var omissions []string
	for _, notice := range r.omissionNotices() {
		omissions = append(omissions, notice.Message)
	}
	return &forge.PullRequest{
		Title: fmt.Sprintf("Roll back %s to %s", r.environment, report.Abbreviate(r.states.target.Revision())),
		Body: markdown.ProposalBody(report.Proposal{
			Lead: fmt.Sprintf("This takes %s back to an earlier desired state that was observed to work. Reason: %s",
				r.environment, r.reason),
			Facts: append([]report.Fact{
				{Name: "Target revision", Value: r.states.target.Revision()},
				{Name: "Observed to work at", Value: proof},
				{Name: "Present revision", Value: r.states.head.Revision()},
				{Name: "Requested Units", Value: requested},
				{Name: "Units taken from history", Value: wording.OrNone(r.units)},
			}, warnings...),
			Units:   units,
			Warning: "The rollback leaves out these Units.", Warned: omissions,
			Next: fmt.Sprintf("After the merge, %s is on hold. If no job deploys the rollback, run converge for it with --authored=false. "+
				"Revert or fix the change before you lift the hold.", r.environment),
		}),
	}
}

// restoreActions lists each Unit that the rollback changes for the confirmation.
func restoreActions(units []string, changes map[string][]report.UnitChange) (actions []report.PlannedAction) {
	const maxChanges = 8
	for _, name := range units {
		var parts, named []string
		for _, change := range changes[name] {
			parts = append(parts, change.Description())
			named = append(named, change.Named().Description())
		}
		changed := reason.Text(cmp.Or(wording.Some(parts, maxChanges), "same files and settings"))
		actions = append(actions, report.PlannedAction{Verb: report.WillRestore, On: name, Reason: changed,
			Brief: wording.Some(named, maxChanges)})
	}
	return actions
}

// restoredUnits lists the Units that a rollback changes for its reviewers, each with the reason of its action.
func restoredUnits(base *gitstate.Snapshot, c *publish.Change) []report.ProposedUnit {
	reasons := map[string]reason.List{}
	for _, a := range c.Actions {
		if a.Verb == report.WillRestore {
			reasons[a.On] = reason.Text(a.Brief).Or(a.Reason)
		}
	}
	units := publish.Units(base, c.Edits)
	for i, u := range units {
		units[i].Reason = reasons[u.Unit]
	}
	return units
}

// describeUnits lists the changes of Units in one line.
func describeUnits(units []report.ProposedUnit) string {
	if len(units) == 0 {
		return "no Unit changes"
	}
	parts := make([]string, len(units))
	for i, u := range units {
		parts[i] = u.Unit + " (" + string(u.Change) + ")"
	}
	return strings.Join(parts, "; ")
}
