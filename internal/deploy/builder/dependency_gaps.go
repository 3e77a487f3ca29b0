package builder

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/validation"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// checkDependencies refuses a Unit that reads the outputs of a Terragrunt dependency which its document does not name. The Unit would keep
// the old values when those outputs change. A gap with a precedent remains a warning.
func (e Expansion) checkDependencies(ctx context.Context, view *environment.View, c *desired.Candidate) error {
	suspects := map[string]*desired.Declaration{}
	for _, d := range e.released(view) {
		decision, _ := c.Decision(d.Name())
		changes := decision.Changed || len(decision.Waits) > 0
		if changes && !namesAll(d.Unit.Spec, e.analysis.byUnit[d.Name()].ReadDependencies) {
			suspects[d.Name()] = d
		}
	}
	if len(suspects) == 0 { // the search for gaps reads the documents of all environments
		return nil
	}
	var errs []error
	for _, gap := range validation.DependencyGaps(e.deployment()) {
		d := suspects[gap.Unit]
		if d == nil || !gap.Unlinked || !slices.Contains(e.analysis.byUnit[gap.Unit].ReadDependencies, gap.Dependency) {
			continue
		}
		isOld, err := view.HasPrecedent(ctx, func(p environment.Precedent) bool { return e.builder.hasGap(ctx, p, d, gap) })
		if err != nil {
			return err
		}
		if !isOld {
			errs = append(errs, gap.Problem)
		}
	}
	return desired.JoinDistinct(errs...)
}

// namesAll reports whether the inputs of a spec have a reference for each directory, in the form that init writes.
func namesAll(spec *document.Node, dirs []string) bool {
	return !slices.ContainsFunc(dirs, func(dir string) bool {
		return !spec.Get("inputs").Contains(func(n *document.Node) bool { return n.Path("fromReceipt", "dryFallback").Str() == dir })
	})
}

// hasGap reports whether a published Unit with the name or the directory of a declaration has that declaration's gap.
func (b *Builder) hasGap(ctx context.Context, p environment.Precedent, d *desired.Declaration, gap validation.DependencyGap) bool {
	src := p.Desired.Source()
	if src == nil || (p.Name != d.Name() && src.Path != d.Unit.Source().Path) {
		return false
	}
	isLinked := slices.ContainsFunc(slices.Concat(p.Desired.Producers(), p.Desired.Follows()), func(producer string) bool {
		_, name := resource.SplitExternal(producer)
		return slices.Contains(gap.Producers, name)
	})
	if isLinked {
		return false
	}
	tree, err := b.reader.Analyzer.Index(ctx, src.Revision)
	if err != nil {
		return true // a lost commit must not stop a Unit that may already run that way
	}
	subject := driver.Subject{Environment: p.Environment, Run: p.Environment, Spec: p.Desired.Spec, Tree: tree.FileSystem()}
	return slices.Contains(b.reader.Drivers.Analyze(p.Desired.Kind, subject).ReadDependencies, gap.Dependency)
}
