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

// A Stack goes back whole: its document says which Units it has and what they are, so one of them alone would be another Stack. In
// commits and candidates it is all of its Units, as other implementations know them.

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

// roots are the Stacks and StackTemplates of the present state and of the historic one.
func (b *Candidate) roots() (now, then map[string]*observed.Root, err error) {
	if now, err = b.current.Roots(); err == nil {
		then, err = b.historic.Roots()
	}
	return now, then, err
}

// members are the present Units of a Stack, sorted.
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

// closure are the requested Units with all that have to go back with them, and why: who reads from them; the rest of a Stack; and,
// when its template was another one, the other Stacks of that (chapter E, 7.2: a template and its Stacks change together).
func (b *Candidate) closure() (selected map[string]string, err error) {
	selected = map[string]string{}
	for _, name := range b.requested() {
		selected[name] = ""
	}
	for name := range selected {
		of := resource.StackOf(name)
		if missing := slices.DeleteFunc(slices.Clone(b.members(of)),
			func(m string) bool { _, in := selected[m]; return in }); len(missing) > 0 {
			return nil, fmt.Errorf("the Unit %s belongs to the Stack %s and does not go back without %s; roll back the Stack with --stack %s", name, of, wording.List(missing), of)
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
		if err := b.takeTemplates(selected, add); err != nil {
			return nil, err
		}
	}
	return selected, nil
}

// takeTemplates finds the Stacks of the selected Units, and the templates that were others then, with all of their Stacks.
func (b *Candidate) takeTemplates(selected map[string]string, add func(name, why string)) error {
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
			return fmt.Errorf("the StackTemplate %s that the Stack %s was made from then is gone, or another one; apply the Stack with the template that is there", template, of)
		case document.Equal(a.Spec.Get("contentDigest"), c.Spec.Get("contentDigest")) &&
			document.Equal(a.Spec.Get("sourceContext"), c.Spec.Get("sourceContext")):
			continue
		}
		b.templates = append(b.templates, template)
		for _, other := range now {
			if other.Kind == "Stack" && other.Spec.Path("templateRef", "name").Str() == template {
				for _, member := range b.members(other.Name) {
					add(member, fmt.Sprintf("is made from the template %s, which goes back", template))
				}
			}
		}
	}
	slices.Sort(b.stacks)
	return nil
}

// replaceRoots takes the documents of the Stacks and templates that go back from history, with the identities that they have now.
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
