package builder

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// reportTemplates logs, once and before confirmation, how many Units each changed template affects.
func (b *Builder) reportTemplates(projection *desired.Projection, candidate *desired.Candidate) {
	if b.templateNotices != nil {
		return
	}
	b.templateNotices = []report.Problem{}
	for _, c := range projection.TemplateChanges(candidate) {
		note := templateNote(c)
		b.reader.Emit(note)
		notice := note.Problem(report.Notice)
		notice.Position.File = c.Where()
		b.templateNotices = append(b.templateNotices, notice)
	}
}

// TemplateNotices returns the effects of changed templates, for the run's report.
func (b *Builder) TemplateNotices() []report.Problem { return b.templateNotices }

// templateNote lists the Stacks whose Units a changed template runs again.
func templateNote(c desired.TemplateChange) report.Note {
	change, units := "has a new source commit", 0
	if c.Content {
		change = "changes"
	}
	stacks := make([]string, len(c.Stacks))
	for i, s := range c.Stacks {
		units += s.Units
		if stacks[i] = fmt.Sprintf("%s (%d)", s.Name, s.Units); !s.Asked {
			stacks[i] = fmt.Sprintf("%s (%d, not among the documents)", s.Name, s.Units)
		}
	}
	return report.Notef("STACKS", "the template %s %s: %s of %s run again: %s", c.Template, change, wording.Count(units, "Unit"),
		wording.Count(len(stacks), "Stack"), strings.Join(stacks, ", "))
}

// ReportUnpromotedTemplates logs and returns a notice for each edited template that waits for a promotion, with the Stacks that
// it will change. Documents that cannot be read are left to validate and promote, because this run does not apply them.
func (r *Reader) ReportUnpromotedTemplates(ctx context.Context, view *environment.View, q Request) (notices []report.Problem) {
	roots, _ := view.State.Roots.All() // the build reports an unreadable root
	if len(roots) == 0 {
		return nil
	}
	documents, err := r.Read(ctx, view.Scope, q)
	if err != nil {
		return nil
	}
	documents.keepSpelling(view.State)
	for _, t := range documents.Templates {
		root := roots["StackTemplate "+t.Name]
		if root == nil || t.Spec.Has("source") {
			continue
		}
		promoted, promotedErr := stack.NewTemplate(root.Path, t.Name, root.Spec)
		edited, editedErr := stack.NewTemplate(t.File, t.Name, t.Spec)
		if promotedErr != nil || editedErr != nil || promoted.ContentDigest() == edited.ContentDigest() {
			continue
		}
		var stacks []string
		for _, s := range documents.Stacks {
			if s.Spec.Get("template").Str() == t.Name && !expandsAlike(view, s, promoted, edited) {
				stacks = append(stacks, s.Name)
			}
		}
		if len(stacks) > 0 {
			note := report.Notef("STACKS", "the template %s differs from the promoted one: the next promotion changes %s: %s", t.Name,
				wording.Count(len(stacks), "Stack"), strings.Join(stacks, ", "))
			r.Emit(note)
			notice := note.Problem(report.Notice)
			notice.Position.File = t.File
			notices = append(notices, notice)
		}
	}
	return notices
}

// expandsAlike reports whether a Stack gets the same Units from two templates.
func expandsAlike(view *environment.View, s desired.StackInput, a, b *stack.Template) bool {
	before, beforeErr := a.For(view.Configuration, s.File, s.Name, s.Spec).Expand()
	after, afterErr := b.For(view.Configuration, s.File, s.Name, s.Spec).Expand()
	return beforeErr == nil && afterErr == nil && slices.EqualFunc(before, after, func(x, y stack.Unit) bool {
		return x.Name == y.Name && x.Kind == y.Kind && document.Equal(x.Spec, y.Spec) && slices.Equal(x.DependsOn, y.DependsOn)
	})
}
