package builder

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotionsource"
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A feature branch is neither older nor newer than the deployed commit, but it lacks the changes that were merged since it forked. This
// file finds such changes in the documents and files that Units have now (docs/spec/policy.md, "Documents that the checkout lacks").

// findDropped returns an OlderError if a promotion would revert merged changes. It only warns if the changes are not merged, or if the user
// has chosen the commit, as for a hotfix or for the deployment of a branch.
func (g *Guards) findDropped(ctx context.Context, view *environment.View, c *desired.Candidate) (*OlderError, error) {
	origins, err := g.documentOrigins(ctx, view, c)
	if err != nil {
		return nil, unlessLost(ctx, err)
	}
	promoting := g.builder.Promoting
	refuses := promoting != nil && !promoting.Pinned
	dropping := map[string][]string{} // Units by their list of commits
	for _, name := range slices.Sorted(maps.Keys(origins)) {
		files, err := g.replacedDocuments(ctx, name, origins[name])
		if err != nil {
			return nil, err
		}
		lost, err := g.reader.promotions().Dropped(ctx, files, origins[name], g.documents().Revision, view.Rules.MainlineHead())
		if err := unlessLost(ctx, err); err != nil {
			return nil, err
		}
		if lost.Merged != "" && refuses {
			return &OlderError{Ref: view.Refs.Desired, Unit: name, Ours: g.documents().Revision, Theirs: origins[name], Lacks: lost.Merged}, nil
		}
		if lost.Merged != "" || (lost.All != "" && promoting != nil) {
			dropping[lost.All] = append(dropping[lost.All], name)
		}
	}
	if err := g.addDroppedFiles(ctx, view, origins, dropping); err != nil {
		return nil, err
	}
	for _, commits := range slices.Sorted(maps.Keys(dropping)) {
		note := report.Notef("DROPS", "%s: this commit lacks %s, which %s has now", wording.Some(dropping[commits], 10), commits, view.Environment).
			Explained(report.Explain("this removes commits from %s that `%s` has now", report.Names(dropping[commits]), view.Environment).Quoting(commits))
		if problem := note.Problem(report.Warning); !slices.ContainsFunc(g.dropped, problem.SameAs) {
			g.dropped = append(g.dropped, problem)
			g.reader.Emit(note.AsWarning())
		}
	}
	return nil, nil
}

// addDroppedFiles adds the Units that lose merged changes to their source files. origins is the result of documentOrigins. A promotion
// chooses the files of its Units, and reports their losses itself.
func (g *Guards) addDroppedFiles(ctx context.Context, view *environment.View, origins map[string]string, dropping map[string][]string) error {
	if g.builder.Promoting != nil || len(origins) == 0 {
		return nil
	}
	documents := g.documents()
	comparer, err := g.reader.NewComparer().WithoutDocuments(g.builder.Scope.Project, documents.Source)
	if err != nil {
		return err
	}
	comparer = comparer.WithoutForeignSettings(documents.Source)
	for _, d := range documents.Declarations {
		name := d.Name()
		current := view.State.Unit(name)
		if origins[name] == "" || d.FixedSource { // a commit that the document names is its author's choice
			continue
		}
		if runsOwnFiles := current.Source() != nil && view.State.Roots.SourceRepository(current) == "."; !runsOwnFiles {
			continue
		}
		has, gets := current.Source().Revision, cmp.Or(d.SourceRevision(), documents.Revision)
		if contained, err := g.inHistory(ctx, has); err != nil {
			return err
		} else if contained {
			continue
		}
		var lost promotionsource.Loss
		files, err := comparer.Changed(ctx, inputs.OfDesired(view.Environment, current.Unit), has, gets)
		if err == nil {
			lost, err = g.reader.promotions().Dropped(ctx, files, has, gets, view.Rules.MainlineHead())
		}
		if err := unlessLost(ctx, err); err != nil {
			return err
		}
		if lost.Merged != "" && !slices.Contains(dropping[lost.All], name) {
			dropping[lost.All] = append(dropping[lost.All], name)
		}
	}
	return nil
}

// documentOrigins returns, for each Unit that may lose changes, the commit of the documents that it has now.
func (g *Guards) documentOrigins(ctx context.Context, view *environment.View, c *desired.Candidate) (map[string]string, error) {
	promoting := g.builder.Promoting
	isProven := promoting != nil && promoting.Proven != nil
	if (isProven && promoting.Proven.Selection.Hotfix) || (promoting == nil && g.builder.Request.Dry) {
		return nil, nil // such a hotfix brings only its own changes, and a plan shows all
	}
	units := g.replacedUnits(view, c)
	applied := map[string]string{}
	if !isProven && len(units) > 0 {
		var err error
		if applied, err = g.appliedBeside(ctx, view, units); err != nil || promoting == nil {
			return applied, err
		}
	}
	origins := map[string]string{}
	for name := range units {
		from, err := view.Origins().Of(name)
		if err != nil {
			return nil, err
		}
		origins[name] = cmp.Or(applied[name], from.Document)
	}
	return origins, nil
}

// replacedUnits returns the desired Units that a candidate changes, now or after their producers, with the paths of their documents.
func (g *Guards) replacedUnits(view *environment.View, c *desired.Candidate) map[string][]string {
	names := slices.Collect(maps.Keys(g.affectedUnits(view, c)))
	if c != nil {
		names = append(names, c.Blocks.Units()...)
	}
	units := map[string][]string{}
	for _, name := range names {
		if u := view.State.Unit(name); u != nil && (g.takesDocuments(name) || prunes(c, name)) {
			units[name] = []string{u.Path}
		}
	}
	return units
}

// takesDocuments reports whether the run releases a Unit, and does not just give it new values.
func (g *Guards) takesDocuments(unit string) bool {
	if p := g.builder.Promoting; p != nil && p.Proven != nil {
		_, released := p.Proven.Units[unit]
		return released
	}
	return g.documents().Given[unit]
}

// prunes reports whether a candidate, which may be nil, marks a Unit for deletion.
func prunes(c *desired.Candidate, unit string) bool {
	d, decided := c.Decision(unit)
	return decided && d.Disposition == desired.Marked
}

// appliedBeside returns the commits that Units were last applied from, if the run's commit has diverged from the mainline. Other runs
// need not search the desired branch: they have all merged changes, or are older.
func (g *Guards) appliedBeside(ctx context.Context, view *environment.View, units map[string][]string) (map[string]string, error) {
	ours, mainline := g.documents().Revision, view.Rules.MainlineHead()
	if mainline == "" || mainline == ours {
		return nil, nil
	}
	fork, err := g.reader.Store.History.MergeBase(ctx, ours, mainline)
	if err != nil || fork == ours || fork == mainline {
		return nil, err
	}
	applied := map[string]string{}
	if !view.Gated() { // candidates have no trailers
		if applied, err = g.lastAppliedTo(ctx, view, units); err != nil {
			return nil, err
		}
	}
	if g.builder.Promoting != nil { // the record of the last promotion has the others
		return applied, nil
	}
	for name := range units {
		if u := view.State.Unit(name); u.Source() != nil && view.State.Roots.SourceRepository(u) == "." {
			applied[name] = cmp.Or(applied[name], u.Source().Revision)
		}
	}
	return applied, nil
}

// replacedDocuments returns the files that declare a Unit at the commit origin, and whose content the run replaces with that of its own
// commit, sorted. Comments, the policy and the values that a direct Unit does not read are no content.
func (g *Guards) replacedDocuments(ctx context.Context, unit, origin string) (files []string, err error) {
	revision := g.documents().Revision
	if origin == "" || origin == revision {
		return nil, nil
	}
	if contained, err := g.inHistory(ctx, origin); contained || err != nil {
		return nil, err
	}
	has, err := g.versionAt(ctx, origin)
	if has == nil {
		return nil, err
	}
	gets, err := g.versionAt(ctx, revision)
	if gets == nil {
		return nil, err
	}
	stack := has.Stack(resource.StackOf(unit))
	switch {
	case g.keepsDocuments(unit):
	case stack != nil && differs(has.StackSettings(stack.Name), gets.StackSettings(stack.Name)):
		files = append(files, stack.File)
	case has.Unit(unit) != nil && differs(has.UnitSettings(unit), gets.UnitSettings(unit)):
		files = append(files, has.Unit(unit).File)
	}
	if files != nil && readsChangedEnvironment(unit, has, gets) {
		files = append(files, has.Environment.File)
	}
	if stack != nil && g.replacesText(stack.TemplateName(), has, gets) {
		files = append(files, has.Template(stack.TemplateName()).File)
	}
	slices.Sort(files)
	return files, nil
}

// keepsDocuments reports whether a setting leaves a Unit the documents of an earlier commit.
func (g *Guards) keepsDocuments(unit string) bool {
	p := g.builder.Promoting
	if p == nil || p.Proven == nil {
		return false
	}
	released, ok := p.Proven.Units[unit]
	return ok && released.Promotion.SpecificationRevision != g.documents().Revision
}

// readsChangedEnvironment reports whether a Unit would get other values from the Environment of another version. A Stack may read all.
func readsChangedEnvironment(unit string, has, gets *Version) bool {
	if d := has.Unit(unit); d != nil {
		return differs(settings(has.Environment, d), settings(gets.Environment, d))
	}
	return differs(has.Environment.ReferenceValue(), gets.Environment.ReferenceValue())
}

// replacesText reports whether a template gets another text from the run's commit. A proven promotion may take the source's text instead.
func (g *Guards) replacesText(template string, has, gets *Version) bool {
	before, after := has.Template(template), gets.Template(template)
	if before == nil || after == nil || !differs(before.Spec, after.Spec) {
		return false
	}
	used := (&Version{Documents: g.documents()}).Template(template)
	return after.Spec.Has("source") || (used != nil && !differs(used.Spec, after.Spec))
}

func differs(has, gets *document.Node) bool { return gets == nil || !document.Equal(has, gets) }

// versionAt returns the documents of the request at a commit, or nil if they cannot be read there.
func (g *Guards) versionAt(ctx context.Context, revision string) (*Version, error) {
	request := g.builder.Request
	if v, known := g.versions[revision]; known || slices.Contains(request.Files, "-") {
		return v, nil
	}
	request.SourceRevision = revision
	v, err := g.reader.ReadVersion(ctx, g.builder.Scope, request)
	if err := unlessLost(ctx, err); err != nil {
		return nil, err
	}
	g.versions[revision] = v
	return v, nil
}

// unlessLost returns an error from reading an earlier commit if it is a failed fetch or a cancellation. Any other error means that the
// commit is gone or unusable, which leaves nothing to compare.
func unlessLost(ctx context.Context, err error) error {
	if errors.As(err, new(*transport.FetchError)) {
		return err
	}
	return ctx.Err()
}
