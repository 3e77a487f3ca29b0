package rollback

import (
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/teardown"
)

// A Stack is rolled back as a whole, because its document defines its Units. Commits list those Units, as in the Python implementation.

// expandStacks puts the Units of the requested Stacks into the request.
func (b *Candidate) expandStacks() error {
	for _, name := range b.request.Stacks {
		members := b.members(name)
		if len(members) == 0 {
			return fmt.Errorf("the environment %s has no Stack %q with Units on %s; get stacks lists them",
				b.scope.Environment, name, b.scope.Refs.Desired)
		}
		b.request.Units = append(slices.Clone(b.request.Units), members...)
	}
	b.request.Stacks = nil
	return nil
}

// roots returns the current and the historic Stacks and StackTemplates.
func (b *Candidate) roots() (now, then map[string]*observed.Root, err error) {
	if now, err = b.current.Roots.All(); err == nil {
		then, err = b.historic.Roots.All()
	}
	return now, then, err
}

// members returns the current Units of a Stack, sorted.
func (b *Candidate) members(stack string) []string {
	if b.owned == nil {
		b.owned = map[string][]string{}
		for _, name := range b.current.Names() {
			if of := resource.StackOf(name); of != "" {
				b.owned[of] = append(b.owned[of], name)
			}
		}
	}
	return b.owned[stack]
}

// closure returns the requested Units and those that must be restored with them, each with its reason: consumers, the rest of a Stack,
// and the other Stacks of a changed template (docs/spec/e-stacks.md, section 7.2).
func (b *Candidate) closure() (selected map[string]string, err error) {
	selected = map[string]string{}
	for _, name := range b.requested() {
		selected[name] = ""
	}
	for name := range selected {
		of := resource.StackOf(name)
		if missing := slices.DeleteFunc(slices.Clone(b.members(of)),
			func(m string) bool { _, in := selected[m]; return in }); len(missing) > 0 {
			return nil, fmt.Errorf("the Unit %s belongs to the Stack %s and cannot be rolled back without %s; roll back the Stack with --stack %s", name, of, wording.List(missing), of)
		}
	}
	edges, err := teardown.Edges(b.current)
	if err != nil {
		return nil, err
	}
	for grown := true; grown; {
		grown = false
		add := func(name, why string) {
			if _, in := selected[name]; !in {
				selected[name], grown = why, true
			}
		}
		for _, name := range slices.Sorted(maps.Keys(edges)) {
			if i := slices.IndexFunc(edges[name], func(p string) bool { _, in := selected[p]; return in }); i >= 0 {
				add(name, "reads from "+edges[name][i])
			}
		}
		for _, name := range slices.Sorted(maps.Keys(selected)) {
			if of := resource.StackOf(name); of != "" {
				for _, member := range b.members(of) {
					add(member, "belongs to the Stack "+of)
				}
			}
		}
		if err := b.addTemplates(selected, add); err != nil {
			return nil, err
		}
	}
	return selected, nil
}

// addTemplates adds the Stacks of the selected Units, their changed templates, and all Stacks of those.
func (b *Candidate) addTemplates(selected map[string]string, add func(name, why string)) error {
	now, then, err := b.roots()
	if err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(selected)) {
		of := resource.StackOf(name)
		if of == "" || slices.Contains(b.stacks, of) {
			continue
		}
		b.stacks = append(b.stacks, of)
		is, was := now["Stack "+of], then["Stack "+of]
		switch {
		case is == nil || is.Metadata.Deletion != nil:
			return fmt.Errorf("the Stack %s is being deleted; finish the deletion with converge first", of)
		case was == nil || was.Metadata.UID != is.Metadata.UID || was.Metadata.Deletion != nil:
			return fmt.Errorf("the Stack %s did not exist then, or has been recreated since; choose a later revision", of)
		}
		if err := b.checkMembers("Stack "+of, of); err != nil {
			return err
		}
		template := was.Spec.Path("templateRef", "name").Str()
		a, c := now["StackTemplate "+template], then["StackTemplate "+template]
		switch {
		case slices.Contains(b.templates, template):
			continue
		case a == nil || c == nil || a.Metadata.UID != c.Metadata.UID || a.Metadata.Deletion != nil:
			return fmt.Errorf("the StackTemplate %s that the Stack %s used then was deleted or recreated; apply the Stack with the current template", template, of)
		case document.Equal(a.Spec.Get("contentDigest"), c.Spec.Get("contentDigest")) &&
			document.Equal(a.Spec.Get("sourceContext"), c.Spec.Get("sourceContext")):
			continue
		}
		b.templates = append(b.templates, template)
		for _, other := range now {
			if other.Kind == "Stack" && other.Spec.Path("templateRef", "name").Str() == template {
				for _, member := range b.members(other.Name) {
					add(member, fmt.Sprintf("is made from the template %s, which is rolled back", template))
				}
			}
		}
	}
	slices.Sort(b.stacks)
	return nil
}

// replaceRoots restores the selected Stacks and templates, keeping their current metadata.
func (b *Candidate) replaceRoots(t tree) error {
	now, then, err := b.roots()
	if err != nil {
		return err
	}
	put := func(is, was *observed.Root, data []byte, err error) error {
		if err != nil {
			return fmt.Errorf("%s %s: %w", was.Kind, was.Name, err)
		}
		delete(t, is.Path)
		t[was.Path] = treeFile{blob: document.BlobID(data), content: data}
		return nil
	}
	for _, name := range b.stacks {
		is, was := now["Stack "+name], then["Stack "+name]
		data, err := (&resource.Stack{Metadata: is.Metadata, Spec: was.Spec}).Encode(document.FormatOf(was.Path))
		if err := put(is, was, data, err); err != nil {
			return err
		}
	}
	for _, name := range b.templates {
		is, was := now["StackTemplate "+name], then["StackTemplate "+name]
		data, err := (&resource.StackTemplate{Metadata: is.Metadata, Spec: was.Spec}).Encode(document.FormatOf(was.Path))
		if err := put(is, was, data, err); err != nil {
			return err
		}
	}
	if len(b.stacks) > 0 {
		t.copyFrom(b.Target, stack.ContextsPath)
	}
	return nil
}
