package proven

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// The "text" of a StackTemplate is its content. A template that the source and the target environment take from the same file is shared.
// The target gets it in the text that the source runs, which may be older than the file. This file chooses one text for each template;
// texts.go finds the text that a given Unit runs.

// chooseTemplates gives each template the text that the source runs, or that a patch keeps. It drops the Stacks that cannot be
// released with that text.
func (c *chooser) chooseTemplates(ctx context.Context) error {
	for i := range c.documents.Templates {
		t := &c.documents.Templates[i]
		stored, err := c.storedInSource(t)
		if err != nil {
			return err
		}
		c.shared[t.Name] = stored
		switch kept := c.keptTexts[t.Name]; {
		case kept != nil:
			c.keepText(t, kept)
		case stored != nil && !c.Selection.Hotfix:
			if err := c.takeProvenText(ctx, t, stored); err != nil {
				return err
			}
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
	if t.Spec.Has("source") || c.ownsTemplate(t) {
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
	usesOtherFile := file != "" && file != t.File && !origin.Has("fromPromotion")
	if origin.Has("fromGit") || usesOtherFile {
		return nil, nil
	}
	return stored, nil
}

// takeProvenText replaces the text of a shared template with the one that the source runs. That is usually stored, the template on the
// source's desired branch. If the first Stack that the user selected still runs an earlier text there, as after a rollback, it is that
// text. Stacks that run another text in the source are skipped, because the chosen one is not proven for them.
func (c *chooser) takeProvenText(ctx context.Context, t *desired.TemplateInput, stored *observed.Root) error {
	runs, err := c.textsInSource(ctx, t.Name, stored)
	if err != nil {
		return err
	}
	runsText := func(name string, text *observed.Root) bool {
		for unit, own := range runs[name] {
			if !sameWith(c.source, c.From.Configuration, unit, own, text) {
				return false
			}
		}
		return true
	}
	from := c.From.Environment
	text := stored
	stacks := slices.Sorted(maps.Keys(runs))
	if i := slices.IndexFunc(stacks, c.selectsIn); i >= 0 {
		for _, unit := range slices.Sorted(maps.Keys(runs[stacks[i]])) {
			if own := runs[stacks[i]][unit]; own != nil && own.Name == t.Name && !runsText(stacks[i], text) {
				text = own
			}
		}
	}
	if !hasText(text, *t) {
		*t = t.WithText(text)
		c.release.Notes = append(c.release.Notes, report.Notef("OMITS", "the template %s gets the text that %s runs, not that of %s", t.Name, from, t.File))
		c.skipUnfit(*t, from)
	}
	for _, name := range stacks {
		if !runsText(name, text) {
			c.skippedStacks[name] = fmt.Sprintf("%s runs it with another text of the template %s, and one promotion brings one text; "+
				"promote the Stack alone once all of its Units run the same text there", from, t.Name)
		}
	}
	return nil
}

// textsInSource returns the texts that the source runs for the Stacks of a template, by Stack and Unit.
func (c *chooser) textsInSource(ctx context.Context, template string, stored *observed.Root) (map[string]map[string]*observed.Root, error) {
	runs := map[string]map[string]*observed.Root{}
	for _, s := range c.stacksOf(template) {
		runs[s.Name] = map[string]*observed.Root{}
	}
	for _, name := range c.source.Names() {
		texts := runs[resource.StackOf(name)]
		if texts == nil || c.deployed(name) == nil {
			continue
		}
		texts[name] = stored
		if followsStack(c.source, name) {
			continue
		}
		var err error
		if texts[name], err = c.textOf(ctx, c.source, name); err != nil {
			return nil, err
		}
	}
	return runs, nil
}

// keepText gives a template the text that the Units of a patch have in the target.
func (c *chooser) keepText(t *desired.TemplateInput, kept *observed.Root) {
	theirs, _ := c.source.Roots.All() // storedInSource has read them, or the build does
	samePromoted := t.Spec.Path("source", "fromPromotion") != nil && textDigest(theirs["StackTemplate "+t.Name]) == textDigest(kept)
	if hasText(kept, *t) || samePromoted {
		return
	}
	builder.KeepTemplate(t, kept)
	c.skipUnfit(*t, c.Target.Environment)
}

// skipUnfit skips the Stacks that cannot be expanded with the text of t. from names the environment that the text comes from.
func (c *chooser) skipUnfit(t desired.TemplateInput, from string) {
	for _, s := range c.stacksOf(t.Name) {
		environment := c.Target.Configuration
		if kept := c.adopted[root{name: s.Name, stack: true}]; kept != nil {
			environment = kept.Environment
		}
		if _, err := expand(t, environment, s.File, s.Name, s.Spec); err != nil {
			c.skippedStacks[s.Name] = fmt.Sprintf("it does not fit the text of the template %s that %s runs: %v", t.Name, from, err)
		}
	}
}

// proveText marks a Unit of a patch as unproven if it gets a text of a shared template that its counterpart does not run.
func (c *chooser) proveText(ctx context.Context, u *unit) error {
	t := c.templateOf(u)
	if t == nil || c.shared[t.Name] == nil {
		return nil
	}
	ours, err := c.textOf(ctx, c.Target.State, u.formerName())
	if err != nil {
		return err
	}
	theirs := c.shared[t.Name]
	if !followsStack(c.source, u.Name()) {
		if theirs, err = c.textOf(ctx, c.source, u.Name()); err != nil {
			return err
		}
	}
	kept := hasText(ours, *t) || sameWith(c.Target.State, c.Target.Configuration, u.formerName(), ours, c.keptTexts[t.Name])
	switch {
	case hasText(theirs, *t):
		u.needsProof = u.needsProof || !kept
	case kept: // it keeps its text, and so its earlier mark: its deployment may still wait for an approval
		u.choice.Unproven = cmp.Or(u.choice.Unproven, c.origin(u.formerName()).Unproven)
	default:
		u.choice.Unproven = fmt.Sprintf("%s has not run %s of commit %s", c.From.Environment, t.File, report.Abbreviate(c.documents.Revision))
	}
	return nil
}

// templateOf returns the template of a Unit among the documents, or nil.
func (c *chooser) templateOf(u *unit) *desired.TemplateInput {
	documents := &builder.Version{Documents: c.documents}
	if s := documents.Stack(resource.StackOf(u.Name())); s != nil {
		return documents.Template(s.Spec.Get("template").Str())
	}
	return nil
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
