package rollback

import (
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A rollback selects Units, even if the user names a Stack. For each Stack of a restored Unit, the code in this file then
// decides how much of the Stack to restore.
//
// A Stack's document declares all its Units, and an environment stores only one version of each template for all Stacks that
// use it. So the earlier document and template are restored only if that affects no Unit outside the rollback. Otherwise the
// Stack keeps its document, and only the bindings of the restored Units change; see rebind.

// roots returns the current and the historic Stacks and StackTemplates.
func (b *Builder) roots() (now, then observed.RootIndex, err error) {
	if now, err = b.current.Roots.All(); err != nil {
		return now, nil, err
	}
	then, err = b.historic.Roots.All()
	return now, then, err
}

// liveStack returns a present Stack, or nil if there is none or it is being deleted.
func (b *Builder) liveStack(name string) *observed.Root {
	roots, _ := b.current.Roots.All() // the selection reports an unreadable root
	if root := roots.Stack(name); root != nil && root.Metadata.Deletion == nil {
		return root
	}
	return nil
}

// members returns the present Units of a Stack that are not being deleted, sorted.
func (b *Builder) members(stack string) []string {
	return slices.DeleteFunc(b.current.Members(stack), func(name string) bool { return b.current.Unit(name).Metadata.Deletion != nil })
}

// canReturn reports whether a rollback would bring a Unit back: it exists at the target, and has since left a Stack
// that still exists. Its deletion may still be pending.
func (b *Builder) canReturn(unit string) bool {
	stack := resource.StackOf(unit)
	if stack == "" || b.historic.Unit(unit) == nil || b.liveStack(stack) == nil {
		return false
	}
	now := b.current.Unit(unit)
	return now == nil || now.Metadata.Deletion != nil
}

// returning returns the Units that have left a Stack since the target, sorted.
func (b *Builder) returning(stack string) []string {
	return slices.DeleteFunc(b.historic.Members(stack), func(name string) bool { return !b.canReturn(name) })
}

// broughtBack returns the Units that have left a Stack and that this rollback restores, sorted.
func (b *Builder) broughtBack(stack string) []string {
	return slices.DeleteFunc(b.returning(stack), func(name string) bool { return !b.restores(name) })
}

// joined returns the Units that have joined a Stack since the target, sorted.
func (b *Builder) joined(stack string) []string {
	return slices.DeleteFunc(b.members(stack), func(name string) bool { return b.historic.Unit(name) != nil })
}

// needsDocument reports whether a Stack needs its earlier document because the rollback brings back a Unit that only that
// document declares. It is also true if another Stack brings one back and shares a changed template with this one.
func (b *Builder) needsDocument(stack string) bool {
	stacks := append(b.sharingChangedTemplate(stack), stack)
	return slices.ContainsFunc(stacks, func(name string) bool { return len(b.broughtBack(name)) > 0 })
}

// hasRegrouped reports whether the Stacks, the templates or the Units of Stacks are no longer those of the target.
func (b *Builder) hasRegrouped() (bool, error) {
	now, then, err := b.roots()
	if err != nil {
		return false, err
	}
	sameRoot := func(is, was *observed.Root) bool {
		return is.Metadata.UID == was.Metadata.UID && is.Metadata.Deletion == nil
	}
	if len(b.renames) > 0 || !maps.EqualFunc(now, then, sameRoot) {
		return true, nil
	}
	return slices.ContainsFunc(slices.Concat(b.current.Names(), b.historic.Names()), func(name string) bool {
		return resource.StackOf(name) != "" && !sameIncarnation(b.current.Unit(name), b.historic.Unit(name))
	}), nil
}

// sameIncarnation reports whether a Unit exists now and then with one UID, and is not being deleted.
func sameIncarnation(now, then *observed.Unit) bool {
	if now == nil || then == nil {
		return false
	}
	return now.Metadata.UID == then.Metadata.UID && now.Metadata.Deletion == nil
}

// changedTemplate returns the name of the template that a Stack had at the target, if it has changed since.
func (b *Builder) changedTemplate(stackName string) string {
	now, then, err := b.roots()
	if err != nil || then.Stack(stackName) == nil {
		return "" // selectRoots reports both
	}
	name := then.Stack(stackName).TemplateName()
	is, was := now.Template(name), then.Template(name)
	if sameText(is, was) && document.Equal(is.SourceContext(), was.SourceContext()) {
		return ""
	}
	return name
}

// sharingChangedTemplate returns the other Stacks that use the template which a Stack had at the target, if it has changed since.
func (b *Builder) sharingChangedTemplate(stackName string) (others []string) {
	template := b.changedTemplate(stackName)
	if template == "" {
		return nil
	}
	stacks, _ := b.current.Roots.Stacks() // changedTemplate has read them
	for _, other := range stacks {
		if other.Name != stackName && other.TemplateName() == template {
			others = append(others, other.Name)
		}
	}
	return others
}

// selectRoots decides for each Stack of the restored Units whether its document and its template are restored, or only bindings.
func (b *Builder) selectRoots() error {
	now, then, err := b.roots()
	if err != nil {
		return err
	}
	var stacks []string
	for _, name := range b.materialized {
		stacks = append(stacks, resource.StackOf(name))
	}
	slices.Sort(stacks)
	for _, name := range slices.Compact(stacks) {
		if name == "" {
			continue
		}
		if err := b.selectRoot(name, now, then); err != nil {
			return err
		}
	}
	return nil
}

// selectRoot decides whether one Stack gets its earlier document or only new bindings. It fails if a Unit has to
// return to the Stack and the earlier document, which declares that Unit, cannot be restored.
func (b *Builder) selectRoot(name string, now, then observed.RootIndex) error {
	returning := b.broughtBack(name)
	obstacle := b.documentObstacle(name, now, then)
	var others []string // the Stacks that share the changed template and cannot go back with it
	for _, other := range b.sharingChangedTemplate(name) {
		if len(b.members(other)) > 0 && b.documentObstacle(other, now, then) != "" {
			others = append(others, other)
		}
	}
	template := b.changedTemplate(name)
	switch {
	case obstacle == "" && len(others) == 0:
		b.stacks = append(b.stacks, name)
		if template != "" && !slices.Contains(b.templates, template) {
			b.templates = append(b.templates, template)
		}
	case len(returning) == 0:
		b.rebound = append(b.rebound, name)
	case obstacle != "":
		return report.Explain("cannot bring back %s", report.AllNames(returning)).Quoting(obstacle).
			Advising("roll back the other Units with %s, or revert the source instead", report.Option("unit")).Err()
	case sameText(now.Template(template), then.Template(template)):
		// Only the commit of the template has changed, so the earlier document also fits the present template.
		b.stacks = append(b.stacks, name)
	default:
		return fmt.Errorf("cannot bring back %s: that needs the earlier text of the template %s, which would also change %s; "+
			"roll those Stacks back too, or revert the template instead", wording.List(returning), template, wording.List(others))
	}
	return nil
}

// sameText reports whether two versions of a StackTemplate exist and have the same content.
func sameText(is, was *observed.Root) bool {
	return is != nil && was != nil && document.Equal(is.Spec.Get("contentDigest"), was.Spec.Get("contentDigest"))
}

// documentObstacle returns the reason why a Stack cannot get the document that it had at the target, or "" if it can.
func (b *Builder) documentObstacle(name string, now, then observed.RootIndex) string {
	is, was := now.Stack(name), then.Stack(name)
	switch {
	case b.translated[name]:
		return "Units of the Stack " + name + " or their producers were renamed since"
	case was == nil, was.Metadata.UID != is.Metadata.UID, was.Metadata.Deletion != nil:
		return "the Stack " + name + " was created since"
	}
	template := now.Template(was.TemplateName())
	if template == nil || template.Metadata.UID != was.TemplateUID() || template.Metadata.Deletion != nil {
		return "the template " + was.TemplateName() + " was deleted since"
	}
	for _, unit := range b.historic.Members(name) {
		if !b.restores(unit) {
			return "the earlier document of the Stack would also change " + unit
		}
	}
	if joined := b.joined(name); len(joined) > 0 && !b.needsDocument(name) {
		return "the earlier document of the Stack does not declare " + wording.List(joined)
	}
	return ""
}
