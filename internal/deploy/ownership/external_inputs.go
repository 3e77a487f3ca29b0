package ownership

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
)

// The input hash does not cover external inputs, such as local modules and link targets. If their content differs between the Unit's
// revision and the run's, the Unit moves to the run's revision (docs/spec/apply-references.md, section 3.4).

// LinkTargets returns the files and directories outside a Unit's source that symbolic links in the source lead to.
func LinkTargets(tree *source.Index, src *resource.Source) []driver.Part {
	var parts []driver.Part
	for _, target := range tree.LinksOut(src) {
		parts = append(parts, driver.Part{Path: target, Name: "link target " + target})
	}
	return parts
}

// ChangedParts returns the names of the parts whose content differs between a revision and tree.
func (s *Analyzer) ChangedParts(ctx context.Context, parts []driver.Part, tree *source.Index, revision string) ([]string, error) {
	if len(parts) == 0 {
		return nil, nil
	}
	before, err := s.Index(ctx, revision)
	if err != nil {
		return nil, err
	}
	var changed []string
	for _, part := range parts {
		if Differs(part, before, tree) {
			changed = append(changed, part.Name)
		}
	}
	return changed, nil
}

// Differs reports whether the content of a part differs between two trees in a way that matters to its Unit.
func Differs(part driver.Part, a, b *source.Index) bool {
	return a.ID(part.Path) != b.ID(part.Path) && (part.Relevant == nil || part.Relevant(a.FileSystem()) != part.Relevant(b.FileSystem()))
}

// ChangedExternalInputs names the external inputs that changed between two desired documents, if their revisions can be read.
func (s *Analyzer) ChangedExternalInputs(ctx context.Context, environment string, prior, current *resource.Unit) []string {
	before := prior.Source()
	now := current.Source()
	if before == nil || now == nil {
		return nil
	}
	if before.Revision == now.Revision || before.Revision == "" {
		return nil
	}
	tree, err := s.Index(ctx, now.Revision)
	if err != nil {
		return nil
	}
	parts := s.drivers.Analyze(current.Kind, driver.Subject{Environment: environment, Run: environment, Spec: current.Spec,
		Tree: tree.FileSystem()}).ExternalInputs()
	parts = append(parts, LinkTargets(tree, now)...)
	changed, err := s.ChangedParts(ctx, parts, tree, before.Revision)
	if err != nil {
		return nil
	}
	return changed
}
