package proven

import (
	"context"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// chooseTemplates gives the shared templates the text that the source has stored, and drops the Stacks that it does not prove.
func (c *chooser) chooseTemplates(ctx context.Context) error {
	for i := range c.documents.Templates {
		t := &c.documents.Templates[i]
		stored, err := c.storedInSource(t)
		switch {
		case err != nil, stored == nil:
		case c.Selection.Hotfix:
			err = c.takeHotfixText(ctx, t, stored)
		default:
			err = c.takeProvenText(ctx, t, stored)
		}
		if err != nil {
			return err
		}
	}
	for _, name := range slices.Sorted(maps.Keys(c.skippedStacks)) {
		switch reason := c.skippedStacks[name]; {
		case c.selectsIn(name):
			return fmt.Errorf("the Stack %s cannot be promoted: %s", name, reason)
		case !c.Selection.Limited():
			c.release.Warnings = append(c.release.Warnings, report.Notef("SKIPS", "the Stack %s is not promoted: %s", name, reason))
		}
	}
	c.documents.Stacks = slices.DeleteFunc(c.documents.Stacks, func(s desired.StackInput) bool { return c.skippedStacks[s.Name] != "" })
	return nil
}

// selectsIn reports whether the user named a Stack or one of its Units.
func (c *chooser) selectsIn(name string) bool {
	return c.namedStack(name) || slices.ContainsFunc(c.Selection.Units, func(unit string) bool { return resource.StackOf(unit) == name })
}

// storedInSource returns the source's copy of a template that both environments take from the same file, or nil.
func (c *chooser) storedInSource(t *desired.TemplateInput) (*observed.Root, error) {
	p := c.Target.Project
	if t.Spec.Has("source") || strings.HasPrefix(t.File, path.Join(p.EnvironmentsPath, c.Target.Environment)+"/") {
		return nil, nil
	}
	file, err := authored.FindTemplate(c.documents.Source, authored.TemplatesOf(p.EnvironmentsPath, c.From.Environment, p.StackTemplatesPath), t.Name)
	if err != nil {
		return nil, err
	}
	roots, err := c.source.Roots.All()
	stored := roots["StackTemplate "+t.Name]
	if err != nil || stored == nil {
		return nil, err
	}
	origin := stored.Spec.Path("acquisition", "requestedSource")
	if origin.Has("fromGit") || file != "" && file != t.File && !origin.Has("fromPromotion") {
		return nil, nil
	}
	return stored, nil
}

// takeProvenText replaces the text of a template with the source's.
func (c *chooser) takeProvenText(ctx context.Context, t *desired.TemplateInput, stored *observed.Root) error {
	from, edited := c.From.Environment, !hasText(stored, *t)
	if edited {
		*t = t.WithText(stored)
		c.release.Notes = append(c.release.Notes, report.Notef("HOLDS", "the template %s gets the text that %s runs, not that of %s", t.Name, from, t.File))
	}
	for _, s := range c.stacksOf(t.Name) {
		if _, err := c.expand(*t, s.File, s.Name, s.Spec); edited && err != nil {
			c.skippedStacks[s.Name] = fmt.Sprintf("it does not fit the text of the template %s that %s runs: %v", t.Name, from, err)
		}
		earlier, err := c.runsEarlierText(ctx, c.source, s.Name)
		if err != nil {
			return err
		}
		if earlier {
			c.skippedStacks[s.Name] = fmt.Sprintf("%s runs it with an earlier text of the template %s; deploy the present text there, "+
				"or promote an earlier state with --source-desired-revision", from, t.Name)
		}
	}
	return nil
}

// takeHotfixText marks the Stacks of a template whose text is new to both environments. If the text would change Stacks outside the
// hotfix, the target keeps its own, unless a selected Stack was rolled back from it.
func (c *chooser) takeHotfixText(ctx context.Context, t *desired.TemplateInput, stored *observed.Root) (err error) {
	rolledBack := false
	for _, s := range c.stacksOf(t.Name) {
		if c.selectsIn(s.Name) && !rolledBack && err == nil {
			rolledBack, err = c.runsEarlierText(ctx, c.Target.State, s.Name)
		}
	}
	switch current := c.storedInTarget(t.Name); {
	case hasText(current, *t):
	case c.Selection.Limited() && !rolledBack && len(c.changedStacks(*t, c.selectsIn)) > 0:
		*t = t.WithText(current)
		c.release.Notes = append(c.release.Notes, report.Notef("HOLDS", "the template %s keeps its text, because that of %s would change other Stacks",
			t.Name, t.File))
	case !hasText(stored, *t):
		for _, s := range c.stacksOf(t.Name) {
			c.unprovenStacks[s.Name] = fmt.Sprintf("%s has not run %s of commit %s", c.From.Environment, t.File, report.Abbreviate(c.documents.Revision))
		}
	}
	return err
}

// maxStates limits the search for the text that a Stack was made from.
const maxStates = 200

// runsEarlierText reports whether a Stack has Units that were made from an earlier text of its template, as after a rollback of that
// Stack alone.
func (c *chooser) runsEarlierText(ctx context.Context, state *observed.State, name string) (bool, error) {
	roots, _ := state.Roots.All() // storedInSource and the build report an unreadable root
	root := roots["Stack "+name]
	if root == nil {
		return false, nil
	}
	open := map[string]bool{} // the earlier projections that its Units are bound to
	for _, f := range root.Spec.Path("activeProjection", "units").Fields() {
		if !stack.IsBound(root.Spec, f.Key) && state.Blocks[name+"/"+f.Key] == "" {
			open[f.Value.Get("sourceProjectionDigest").Str()] = true
		}
	}
	if len(open) == 0 {
		return false, nil
	}
	history, err := c.reader.Store.History.FirstParents(ctx, state.Desired.Revision, maxStates)
	for ; err == nil && len(history) > 0 && len(open) > 0; history = history[1:] {
		var then *document.Node
		then, err = c.stackAt(ctx, history[0], root.Path)
		if then.Path("templateRef", "contentDigest").Str() == root.Spec.Path("templateRef", "contentDigest").Str() {
			delete(open, then.Path("structuralProjection", "identity", "projectionDigest").Str())
		}
	}
	return len(open) > 0, err
}

// stackAt returns the spec of a Stack at a desired commit, or nil if it cannot be read there.
func (c *chooser) stackAt(ctx context.Context, revision, file string) (*document.Node, error) {
	commit, err := c.reader.Store.SourceSnapshot(ctx, revision)
	if err != nil {
		return nil, err
	}
	data, _ := commit.ReadFile(file)
	n, _ := document.DecodeLenient(file, data)
	return n.Get("spec"), nil
}

// checkOtherStacks refuses a template text that would change Stacks which are not released. An environment stores one text.
func (c *chooser) checkOtherStacks() error {
	released := map[string]bool{}
	for name := range c.release.Units {
		released[resource.StackOf(name)] = true
		if current := c.units[name].current; current != nil {
			released[resource.StackOf(current.Name)] = true
		}
	}
	follows := func(name string) bool { // a Stack whose document was removed follows its template in a full promotion
		return released[name] || !c.Selection.Limited() && c.skippedStacks[name] == "" && c.members[name] == nil
	}
	remedy := "keep the text by promoting an earlier state with --source-desired-revision"
	if c.Selection.Hotfix {
		remedy = "roll them back too"
	}
	for _, t := range c.documents.Templates {
		used := slices.ContainsFunc(c.stacksOf(t.Name), func(s desired.StackInput) bool { return released[s.Name] })
		if others := c.changedStacks(t, follows); used && len(others) > 0 {
			return fmt.Errorf("the new text of the template %s would also change %s that this promotion leaves out: %s; "+
				"promote them together, or %s", t.Name, wording.Count(len(others), "Stack"), wording.List(others), remedy)
		}
	}
	return nil
}

// changedStacks returns the desired Stacks of the target that get other Units from a template, apart from the accepted ones.
func (c *chooser) changedStacks(t desired.TemplateInput, accepted func(stack string) bool) (names []string) {
	current := c.storedInTarget(t.Name)
	if current == nil || hasText(current, t) {
		return nil
	}
	stacks, _ := c.Target.State.Roots.Stacks() // storedInTarget has read them
	for _, s := range stacks {
		if s.Spec.Path("templateRef", "name").Str() != t.Name || s.Metadata.Deletion != nil || accepted(s.Name) {
			continue
		}
		before, _ := c.expand(t.WithText(current), s.Path, s.Name, s.Spec)
		after, err := c.expand(t, s.Path, s.Name, s.Spec)
		if err != nil || !slices.EqualFunc(before, after, stack.Unit.Equal) {
			names = append(names, s.Name)
		}
	}
	slices.Sort(names)
	return names
}

// storedInTarget returns a desired template of the target, or nil.
func (c *chooser) storedInTarget(name string) *observed.Root {
	roots, _ := c.Target.State.Roots.All() // the build reports an unreadable root
	return roots["StackTemplate "+name]
}

// stacksOf returns the Stacks among the documents that use a template.
func (c *chooser) stacksOf(template string) []desired.StackInput {
	return slices.DeleteFunc(slices.Clone(c.documents.Stacks), func(s desired.StackInput) bool { return s.Spec.Get("template").Str() != template })
}

func (c *chooser) expand(t desired.TemplateInput, file, name string, spec *document.Node) ([]stack.Unit, error) {
	content, err := stack.NewTemplate(t.File, t.Name, t.Spec)
	if err != nil {
		return nil, err
	}
	return content.For(c.Target.Configuration, file, name, spec).Expand()
}

// hasText reports whether a desired template, which may be nil, has the text of a valid document.
func hasText(stored *observed.Root, t desired.TemplateInput) bool {
	content, err := stack.NewTemplate(t.File, t.Name, t.Spec)
	return err == nil && stored != nil && stored.Spec.Get("contentDigest").Str() == content.ContentDigest()
}
