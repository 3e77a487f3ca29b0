package builder

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

// NeedsEdit reports whether only an edit of the documents removes an error of their build. That is not so if a template could not be
// fetched, or if the error may end when another environment or a promotion supplies other content.
func (e Expansion) NeedsEdit(problem *document.Error) bool {
	docs := e.Documents
	fetchFailed := isAt(problem, "/spec/source/fromGit/repository") || isAt(problem, "/spec/source/fromGit/revision")
	if fetchFailed || isAt(problem, "/spec/source/fromPromotion") || isAt(problem, "/spec/artifactImports") {
		return false
	}
	promoted := e.builder.documents.stacksOfPromotedTemplates()
	for _, s := range docs.Stacks {
		isInStack := s.File == problem.File && (!s.IsListed() || s.Line == int(problem.Line))
		if isInStack && promoted[s.Name] {
			return false
		}
	}
	if _, err := docs.origin.ReadFile(problem.File); err != nil { // it is in a stored or fetched template
		return false
	}
	return !slices.ContainsFunc(docs.Declarations, func(d desired.Declaration) bool { return isAtSuppliedValue(problem, d, promoted) })
}

// stacksOfPromotedTemplates returns the names of the Stacks whose template has source.fromPromotion. The documents must not be expanded.
func (docs *Documents) stacksOfPromotedTemplates() map[string]bool {
	promoted := map[string]bool{}
	for _, s := range docs.Stacks {
		promoted[s.Name] = slices.ContainsFunc(docs.Templates, func(t desired.TemplateInput) bool {
			return t.Name == s.TemplateName() && t.Spec.Get("source").Has("fromPromotion")
		})
	}
	return promoted
}

// isAtSuppliedValue reports whether an error is at a reference to a promotion, an import, another environment or one of the promoted Stacks.
func isAtSuppliedValue(problem *document.Error, d desired.Declaration, promoted map[string]bool) (found bool) {
	if d.Unit == nil || d.Unit.File != problem.File {
		return false
	}
	_ = expression.Walk("", d.Unit.Spec, func(ref *expression.Reference) error { // an invalid reference needs an edit
		imports := ref.Kind == expression.FromArtifact && d.Imports != nil
		producerMayDiffer := resource.IsExternal(ref.Unit) || promoted[resource.StackOf(ref.Unit)]
		if ref.Kind == expression.FromPromotion || imports || producerMayDiffer {
			found = found || isAt(problem, d.Unit.At+"/spec"+ref.At)
		}
		return nil
	})
	return found
}

// isAt reports whether an error is at or below a JSON Pointer.
func isAt(problem *document.Error, pointer string) bool {
	return strings.HasPrefix(problem.Pointer+"/", pointer+"/")
}
