package rollback

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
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

// Provenance describes the rollback. It is part of the candidate ID, and is stored only in the commit message.
func (b *Builder) Provenance() *document.Node {
	return b.provenanceOf(b.Head.Revision(), b.Target.Revision())
}

func (b *Builder) provenanceOf(from, target string) *document.Node {
	requested := document.NewString("all")
	if len(b.request.Units) > 0 {
		requested = document.NewStrings(b.requested())
	}
	return document.NewMap(
		document.NewField("environment", document.NewString(b.scope.Environment)),
		document.NewField("reason", document.NewString(b.request.Reason)),
		document.NewField("fromDesiredRevision", document.NewString(from)),
		document.NewField("targetDesiredRevision", document.NewString(target)),
		document.NewField("targetObservedRevision", document.TextOrNull(b.proof)),
		document.NewField("requestedUnits", requested),
		document.NewField("materializedUnits", document.NewStrings(b.materialized)))
}

// message returns the commit message. The specification fixes its exact format.
func (b *Builder) message() string {
	return publish.Rollback{
		Environment: b.scope.Environment, From: b.Head.Revision(), Target: b.Target.Revision(), Proof: b.proof,
		Requested: b.requested(), Materialized: b.materialized, Reason: b.request.Reason,
	}.String()
}

// review returns the pull request.
func (b *Builder) review(units []report.ProposedUnit, restored *observed.State, older olderSecrets) *forge.PullRequest {
	proof := cmp.Or(b.proof, "none: its Units have no Receipts")
	requested := cmp.Or(strings.Join(b.requested(), ", "), "all")
	warnings := older.facts()
	for _, name := range b.materialized {
		for _, in := range restored.OutdatedInputs(name, observed.LiftHold) {
			warnings = append(warnings, report.Fact{Name: "Restored value that is not live", Value: name + ": " + in.Change})
		}
	}
	return &forge.PullRequest{
		Title: fmt.Sprintf("Roll back %s to %s", b.scope.Environment, report.Abbreviate(b.Target.Revision())),
		Body: markdown.ProposalBody(report.Proposal{
			Lead: fmt.Sprintf("This takes %s back to an earlier desired state that was observed to work. Reason: %s",
				b.scope.Environment, b.request.Reason),
			Facts: append([]report.Fact{
				{Name: "Target revision", Value: b.Target.Revision()},
				{Name: "Observed to work at", Value: proof},
				{Name: "Present revision", Value: b.Head.Revision()},
				{Name: "Requested Units", Value: requested},
				{Name: "Units taken from history", Value: wording.OrNone(b.materialized)},
			}, warnings...),
			Units:   units,
			Warning: "The rollback leaves out these Units.", Warned: b.omissions(),
			Next: fmt.Sprintf("After the merge, %s is on hold. If no job deploys the rollback, run converge for it with --authored=false. "+
				"Revert or fix the change before you lift the hold.", b.scope.Environment),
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
		actions = append(actions, report.PlannedAction{Verb: report.WillRestore, On: name, Reason: changed, Brief: wording.Some(named, maxChanges)})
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

// omissions describes the Units that the rollback leaves out.
func (b *Builder) omissions() (texts []string) {
	for _, notice := range b.omissionNotices() {
		texts = append(texts, notice.Message)
	}
	return texts
}

// omissionNotices returns a notice for each Unit that the rollback leaves out.
func (b *Builder) omissionNotices() (notices []report.Problem) {
	target := report.Abbreviate(b.Target.Revision())
	for _, name := range slices.Sorted(maps.Keys(b.leftOut)) {
		var e *report.Explanation
		switch b.leftOut[name] {
		case newer:
			e = report.Explain("this Unit did not exist at `%s`, and stays as it is", target).
				Advising("if it needs the release that is rolled back, remove it")
		case undeployed:
			e = report.Explain("this Unit was never deployed as `%s` has it, and stays as it is", target).
				Advising("if it needs the release that is rolled back, roll it back to another revision")
		case stackDeleted:
			e = report.Explain("this Unit does not return, because its service has been deleted since `%s`", target).
				Advising("to bring it back, restore its document and deploy it")
		case needsDeleted:
			e = report.Explain("this Unit stays as it is, because at `%s` it depended on a service that has been deleted", target).
				Advising("roll it back to a later revision")
		}
		notices = append(notices, e.UnitProblem(report.Notice, name))
	}
	return append(notices, b.skippedProducers...)
}
