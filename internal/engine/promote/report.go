package promote

import (
	"fmt"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// reportRelease logs the content of a promotion, and returns its warnings.
func (t *target) reportRelease() (warnings []report.Problem) {
	notes := t.risks
	if t.release != nil {
		for _, note := range t.release.Notes {
			t.op.Report.Emit(note)
		}
		notes = slices.Concat(t.release.Warnings, t.risks)
	}
	for _, note := range slices.Concat(t.sourceWarnings, notes) {
		warnings = append(warnings, t.op.Report.Problem(report.Warning, note))
	}
	return warnings
}

// notes describe the content of a promotion, warnings included. They quote commit subjects and are published as Markdown, so they are
// redacted here, before that is escaped.
func (t *target) notes() []report.Note {
	notes := slices.Clone(t.risks)
	if t.release != nil {
		notes = slices.Concat(t.release.Notes, t.release.Warnings, t.risks)
	}
	for i, note := range notes {
		notes[i].Text = t.op.Apply.Runner.Masker.String(note.Text)
	}
	return notes
}

// reportUntested logs and returns the warnings about files and images that the source has not run.
func (t *target) reportUntested() (warnings []report.Problem) {
	consequence := "not proven in " + t.from.Name
	fact := "this promotion has files that `" + t.from.Name + "` has not run"
	if t.release != nil {
		consequence = "the deployment will need an approval"
		fact += ", so " + consequence
	}
	for _, text := range t.unproven {
		note := report.Notef("UNPROVEN", "%s (%s)", text, consequence).Explained(report.Explain("%s", fact).Quoting(text))
		warnings = append(warnings, t.op.Report.Problem(report.Warning, note))
	}
	for _, text := range t.rebuilt {
		problem := report.Problem{Severity: report.Warning, Message: text,
			Explanation: report.Explain("this promotion builds an image again, and does not deploy the one that `%s` ran", t.from.Name).Folding(text)}
		t.op.Report.Emit(problem)
		warnings = append(warnings, problem)
	}
	return warnings
}

// noDocuments returns the error for a target that has no documents at the specification revision.
func (t *target) noDocuments() error {
	environments := t.scope.Project.EnvironmentsPath
	return &operation.UsageError{Message: fmt.Sprintf("%s has no documents at commit %s, and a promotion does not copy those of %s; "+
		"copy its units and stacks directories from %s to %s, change the state backends, names and other settings that must differ, and commit them; "+
		"to avoid the copies, put the Units in a StackTemplate and give each environment a Stack: gitopsctr create stack NAME -e %[1]s --template TEMPLATE",
		t.scope.Environment, report.Abbreviate(t.revision), t.from.Name, path.Join(environments, t.from.Name), path.Join(environments, t.scope.Environment))}
}

// review returns the pull request's text.
func (t *target) review(view *environment.View, c *desired.Candidate) (title string, text report.Proposal) {
	observedRevision := t.source.Observed.Revision()
	if observedRevision == "" {
		observedRevision = "none"
	}
	brought := "the source files"
	if len(t.rebuilt) > 0 {
		brought = "the images and source files"
	}
	clean := "All Units"
	if t.source.Needed != nil {
		clean = "The promoted Units"
	}
	notes := t.notes()
	for _, service := range t.leftOut.Report() {
		notes = append(notes, service.Note())
	}
	return fmt.Sprintf("Promote %s to %s", t.from.Name, t.scope.Environment), report.Proposal{
		Lead: fmt.Sprintf("This updates the desired state of %s from its documents, with values promoted from %s. %s of %s were reconciled at the source revision below.",
			t.scope.Environment, t.from.Name, clean, t.from.Name),
		Notes: notes,
		Warning: fmt.Sprintf("%s has not run all of %s that this brings to %s.", t.from.Name, brought,
			t.scope.Environment), Warned: slices.Concat(t.unproven, t.rebuilt),
		Commits: []report.Fact{
			{Name: "Source desired revision", Value: t.source.Desired.Revision()},
			{Name: "Source observed revision", Value: observedRevision},
			{Name: "Specification revision", Value: t.revision},
			{Name: "Built on", Value: view.Desired.Revision()},
		},
		Units: apply.ProposedUnits(view.Desired, c),
		Next: fmt.Sprintf("Merging this is the deployment decision. %s has to be reconciled after the merge: run converge for it. No driver has run for this proposal.",
			t.scope.Environment),
	}
}

// record returns the promotion's outputs and summary.
func (t *target) record(p publish.Publication) (*operation.Promotion, error) {
	images, err := t.source.Images()
	if err != nil {
		return nil, err
	}
	record := t.summary()
	record.Images = images
	out := &operation.Promotion{SourceDesiredRevision: t.source.Desired.Revision()}
	if p.CandidateRef != "" {
		record.CandidateRef = p.CandidateRef
		record.CandidateRevision = p.Revision
		out.CandidateRevision = p.Revision
	} else {
		record.PublishedRef = p.TargetRef
		record.PublishedRevision = p.Revision
	}
	out.Summary = markdown.PromotionSummary(record)
	return out, nil
}

// preview returns the summary of a proven promotion that is not published, or nil.
func (t *target) preview() *operation.Promotion {
	if t.release == nil {
		return nil
	}
	return &operation.Promotion{Summary: markdown.PromotionSummary(t.summary())}
}

func (t *target) summary() report.PromotionRecord {
	return report.PromotionRecord{From: t.from.Name, To: t.scope.Environment, SourceDesired: t.source.Desired.Revision(),
		SourceObserved: t.source.Observed.Revision(), Specification: t.revision, Notes: t.notes()}
}
