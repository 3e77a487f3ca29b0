package guard

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/sourceenv"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/trailers"
)

// A feature branch is neither older nor newer than the deployed commit, but it lacks the changes that were merged since it forked. This
// file finds such changes in the documents and files that Units have now.

// findDropped returns an OlderError if a promotion would revert merged changes. It only returns warnings if the changes are not merged,
// or if the user has chosen the commit, as for a hotfix or for the deployment of a branch.
func (k ageCheck) findDropped(ctx context.Context) (_ *OlderError, warnings []report.Note, _ error) {
	origins, err := k.documentOrigins(ctx)
	if err != nil {
		return nil, nil, gitstate.UnlessLost(ctx, err)
	}
	promoting := k.promoting
	refuses := promoting != nil && !promoting.Pinned
	dropping := map[string][]string{} // Units by their list of commits
	for _, name := range slices.Sorted(maps.Keys(origins)) {
		files, err := k.replacedDocuments(ctx, name, origins[name])
		if err != nil {
			return nil, nil, err
		}
		lost, err := k.commits.Dropped(ctx, files, origins[name], k.documents.Revision, k.view.Rules.MainlineHead())
		if err := gitstate.UnlessLost(ctx, err); err != nil {
			return nil, nil, err
		}
		if lost.Merged != "" && refuses {
			return &OlderError{Unit: name, Ours: k.documents.Revision, Theirs: origins[name], Lacks: lost.Merged}, nil, nil
		}
		if lost.Merged != "" || (lost.All != "" && promoting != nil) {
			dropping[lost.All] = append(dropping[lost.All], name)
		}
	}
	if err := k.addDroppedFiles(ctx, origins, dropping); err != nil {
		return nil, nil, err
	}
	for _, commits := range slices.Sorted(maps.Keys(dropping)) {
		warnings = append(warnings, droppedNote(k.view.Environment, dropping[commits], commits))
	}
	return nil, warnings, nil
}

// droppedNote returns the warning that some Units lose commits.
func droppedNote(environment string, units []string, commits string) report.Note {
	e := report.Explain("this removes commits from %s that `%s` has now", report.Names(units), environment)
	return e.Quoting(commits).Advising("to keep them, merge them first").Note("DROPS")
}

// addDroppedFiles adds the Units that lose merged changes to their source files. origins is the result of documentOrigins. A promoted
// environment has Guards.KeepsHotfixes instead, and a proven promotion reports its losses itself.
func (k ageCheck) addDroppedFiles(ctx context.Context, origins map[string]string, dropping map[string][]string) error {
	if k.promoting != nil || k.view.IsPromoted() || len(origins) == 0 {
		return nil
	}
	documents := k.documents
	comparer := k.builder.Comparer()
	for _, d := range documents.Declarations {
		name := d.Name()
		current := k.view.State.Unit(name)
		if origins[name] == "" || d.FixedSource { // a commit that the document names is its author's choice
			continue
		}
		if runsOwnFiles := current.Source() != nil && k.view.State.Roots.SourceRepository(current) == "."; !runsOwnFiles {
			continue
		}
		has, gets := current.Source().Revision, cmp.Or(d.SourceRevision(), documents.Revision)
		if contained, err := k.ancestry.contains(ctx, has); err != nil {
			return err
		} else if contained {
			continue
		}
		var lost sourceenv.Loss
		files, err := comparer.Changed(ctx, inputs.OfDesired(k.view.Environment, current.Unit), has, gets)
		if err == nil {
			lost, err = k.commits.Dropped(ctx, files, has, gets, k.view.Rules.MainlineHead())
		}
		if err := gitstate.UnlessLost(ctx, err); err != nil {
			return err
		}
		if lost.Merged != "" && !slices.Contains(dropping[lost.All], name) {
			dropping[lost.All] = append(dropping[lost.All], name)
		}
	}
	return nil
}

// documentOrigins returns, for each Unit that may lose changes, the commit of the documents that it has now.
func (k ageCheck) documentOrigins(ctx context.Context) (map[string]string, error) {
	promoting := k.promoting
	isProven := promoting != nil && promoting.Proven != nil
	isProvenHotfix := isProven && promoting.Proven.Selection.Hotfix
	plansDocuments := promoting == nil && k.builder.Request.Dry
	if isProvenHotfix || plansDocuments {
		return nil, nil // such a hotfix brings only its own changes, and a plan shows all
	}
	units := k.replacedUnits()
	applied := map[string]string{}
	if !isProven && len(units) > 0 {
		var err error
		if applied, err = k.appliedBeside(ctx, units); err != nil || promoting == nil {
			return applied, err
		}
	}
	origins := map[string]string{}
	for name := range units {
		from, err := k.view.Origins().Of(name)
		if err != nil {
			return nil, err
		}
		origins[name] = cmp.Or(applied[name], from.Document)
	}
	return origins, nil
}

// replacedUnits returns the desired Units that a candidate changes, now or after their producers, with the paths of their documents.
func (k ageCheck) replacedUnits() map[string][]string {
	names := slices.Collect(maps.Keys(k.affectedUnits()))
	if k.candidate != nil {
		names = append(names, k.candidate.Blocks.Units()...)
	}
	units := map[string][]string{}
	for _, name := range names {
		if u := k.view.State.Unit(name); u != nil && (k.takesDocuments(name) || prunes(k.candidate, name)) {
			units[name] = []string{u.Path}
		}
	}
	return units
}

// takesDocuments reports whether the run releases a Unit, and does not just give it new values.
func (k ageCheck) takesDocuments(unit string) bool {
	if p := k.promoting; p != nil && p.Proven != nil {
		_, released := p.Proven.Units[unit]
		return released
	}
	return k.documents.Given[unit]
}

// prunes reports whether a candidate, which may be nil, marks a Unit for deletion.
func prunes(c *desired.Candidate, unit string) bool {
	d, decided := c.Decision(unit)
	return decided && d.Disposition == desired.Marked
}

// appliedBeside returns the commits that Units were last applied from, if the run's commit has diverged from the mainline. Other runs
// need not search the desired branch: they have all merged changes, or are older.
func (k ageCheck) appliedBeside(ctx context.Context, units map[string][]string) (map[string]string, error) {
	ours, mainline := k.documents.Revision, k.view.Rules.MainlineHead()
	if mainline == "" || mainline == ours {
		return nil, nil
	}
	fork, err := k.store.History.MergeBase(ctx, ours, mainline)
	if err != nil || fork == ours || fork == mainline {
		return nil, err
	}
	applied := map[string]string{}
	if !k.view.Gated() { // candidates have no trailers
		if applied, err = trailers.LastAppliedTo(ctx, k.store.History, k.view.Desired.Revision(), units); err != nil {
			return nil, err
		}
	}
	if k.promoting != nil { // the record of the last promotion has the others
		return applied, nil
	}
	for name := range units {
		if u := k.view.State.Unit(name); u.Source() != nil && k.view.State.Roots.SourceRepository(u) == "." {
			applied[name] = cmp.Or(applied[name], u.Source().Revision)
		}
	}
	return applied, nil
}

// replacedDocuments returns the files that declare a Unit at the commit origin, and whose content the run replaces with that of its own
// commit, sorted. Comments, the policy and the values that a direct Unit does not read are no content.
func (k ageCheck) replacedDocuments(ctx context.Context, unit, origin string) (files []string, err error) {
	revision := k.documents.Revision
	if origin == "" || origin == revision {
		return nil, nil
	}
	if contained, err := k.ancestry.contains(ctx, origin); contained || err != nil {
		return nil, err
	}
	has, err := k.builder.VersionAt(ctx, origin)
	if has == nil {
		return nil, err
	}
	gets, err := k.builder.VersionAt(ctx, revision)
	if gets == nil {
		return nil, err
	}
	stack := has.Stack(resource.StackOf(unit))
	switch {
	case k.keepsDocuments(unit):
	case stack != nil && differs(has.StackSettings(stack.Name), gets.StackSettings(stack.Name)):
		files = append(files, stack.File)
	case has.Unit(unit) != nil && differs(has.UnitSettings(unit), gets.UnitSettings(unit)):
		files = append(files, has.Unit(unit).File)
	}
	if files != nil && builder.ReadsChangedEnvironment(unit, has, gets) {
		files = append(files, has.Environment.File)
	}
	if stack != nil && k.replacesText(stack.TemplateName(), has, gets) {
		files = append(files, has.Template(stack.TemplateName()).File)
	}
	slices.Sort(files)
	return slices.Compact(files), nil
}

// keepsDocuments reports whether a setting leaves a Unit the documents of an earlier commit.
func (k ageCheck) keepsDocuments(unit string) bool {
	p := k.promoting
	if p == nil || p.Proven == nil {
		return false
	}
	released, ok := p.Proven.Units[unit]
	return ok && released.Promotion.SpecificationRevision != k.documents.Revision
}

// replacesText reports whether a template gets another text from the run's commit. A proven promotion may take the source's text instead.
func (k ageCheck) replacesText(template string, has, gets *builder.Version) bool {
	before, after := has.Template(template), gets.Template(template)
	if before == nil || after == nil || !differs(before.Spec, after.Spec) {
		return false
	}
	used := (&builder.Version{Documents: k.documents}).Template(template)
	return after.Spec.Has("source") || (used != nil && !differs(used.Spec, after.Spec))
}

func differs(has, gets *document.Node) bool { return gets == nil || !document.Equal(has, gets) }
