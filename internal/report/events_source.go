package report

import (
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// SourceStale reports documents that were not applied because newer ones were.
type SourceStale struct{ Cause error }

func (SourceStale) event() {}
func (e SourceStale) note() Note {
	return notef("STALE", "%s", e.Cause)
}

// OlderApplied reports a deliberate return to an older commit.
type OlderApplied struct{ Revision, Newer, Reason string }

func (OlderApplied) event() {}
func (e OlderApplied) note() Note {
	return notef("OLDER", "commit %s is applied on purpose (%s) although the newer commit %s was applied before",
		Abbreviate(e.Revision), e.Reason, Abbreviate(e.Newer))
}

// FilesSkipped reports files that are not read as documents.
type FilesSkipped struct{ Directory, Finding string }

func (FilesSkipped) event() {}
func (e FilesSkipped) note() Note {
	return notef("SKIP", "%s: %s", e.Directory, e.Finding)
}

// WorktreeIgnored reports uncommitted changes that are not applied.
type WorktreeIgnored struct {
	Files    []string
	Revision string
}

func (WorktreeIgnored) event() {}
func (e WorktreeIgnored) note() Note {
	return notef("LOCAL", "%s changed in the worktree; commit %s is used instead", wording.Some(e.Files, 5), Abbreviate(e.Revision))
}

// SourceProven names the observed commit at which a promoted state was clean.
type SourceProven struct{ Desired, Observed, Ref string }

func (SourceProven) event() {}
func (e SourceProven) note() Note {
	return notef("OBSERVED", "%s was clean at %s of %s", Abbreviate(e.Desired), Abbreviate(e.Observed), e.Ref)
}

// DocumentInvalid reports an error found by validate.
type DocumentInvalid struct{ Problems ProblemGroup }

func (DocumentInvalid) event() {}
func (e DocumentInvalid) note() Note {
	return notef("INVALID", "%s", e.Problems)
}

// DocumentsValid reports a successful validate.
type DocumentsValid struct{ Documents, Environments int }

func (DocumentsValid) event() {}
func (e DocumentsValid) note() Note {
	return notef("VALID", "%s across %s", wording.Count(e.Documents, "document"), wording.Count(e.Environments, "environment"))
}

// TemplateChanged reports the Units that a changed StackTemplate runs again.
type TemplateChanged struct {
	Template string
	Content  bool // otherwise only its source commit changes
	Stacks   []AffectedStack
}

func (TemplateChanged) event() {}
func (e TemplateChanged) note() Note {
	change, units := "has a new source commit", 0
	if e.Content {
		change = "changes"
	}
	stacks := make([]string, len(e.Stacks))
	for i, s := range e.Stacks {
		units += s.Units
		if stacks[i] = fmt.Sprintf("%s (%d)", s.Name, s.Units); !s.Selected {
			stacks[i] = fmt.Sprintf("%s (%d, not among the documents)", s.Name, s.Units)
		}
	}
	return notef("STACKS", "the template %s %s: %s of %s run again: %s", e.Template, change, wording.Count(units, "Unit"),
		wording.Count(len(stacks), "Stack"), strings.Join(stacks, ", "))
}

// An AffectedStack is a Stack that uses a changed template.
type AffectedStack struct {
	Name     string
	Units    int
	Selected bool // it is among the documents
}

// TemplateRead reports where an external StackTemplate came from.
type TemplateRead struct{ Name, Source, Revision, Change string }

func (TemplateRead) event() {}
func (e TemplateRead) note() Note {
	return notef("TEMPLATE", "%s is %s (%s%s)", e.Name, e.Source, e.Revision, e.Change)
}

// LineageRead reports where the desired state was promoted from.
type LineageRead struct{ Lineage *Lineage }

func (LineageRead) event() {}
func (e LineageRead) note() Note {
	return notef("LINEAGE", "%v", e.Lineage)
}

// SourceUnproven reports promoted files that the source environment has not run.
type SourceUnproven struct{ Environment, Finding string }

func (SourceUnproven) event() {}
func (e SourceUnproven) note() Note {
	return notef("UNPROVEN", "%s (not proven in %s)", e.Finding, e.Environment)
}

// ChangesByPromotion reports that a run uses the last promotion instead of its own commit.
type ChangesByPromotion struct{ Environment string }

func (ChangesByPromotion) event() {}
func (e ChangesByPromotion) note() Note {
	return notef("NOTE", "%s changes by promotion: edits to its documents and source files take effect with the next promote", e.Environment)
}
