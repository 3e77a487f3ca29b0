package desired

import (
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// LeftOut holds the services whose documents a request does not apply. They are neither changed nor deleted. The zero value is empty.
type LeftOut struct{ stacks, direct map[string]bool }

// LeaveOut returns the set of the given direct Units, and of the Stacks of the other Units.
func LeaveOut(units []string) LeftOut {
	l := LeftOut{stacks: map[string]bool{}, direct: map[string]bool{}}
	for _, name := range units {
		if owner := resource.StackOf(name); owner != "" {
			l.stacks[owner] = true
		} else {
			l.direct[name] = true
		}
	}
	return l
}

// Empty reports whether nothing is left out.
func (l LeftOut) Empty() bool { return len(l.stacks)+len(l.direct) == 0 }

// Equal reports whether two sets leave out the same Units.
func (l LeftOut) Equal(other LeftOut) bool {
	return maps.Equal(l.stacks, other.stacks) && maps.Equal(l.direct, other.direct)
}

// Has reports whether a Unit is left out.
func (l LeftOut) Has(unit string) bool { return l.direct[unit] || l.stacks[resource.StackOf(unit)] }

// A TemplateConflictError reports that a template cannot change without changing a Stack that is left out. The desired branch has one
// text of each template, so all its Stacks have to wait.
type TemplateConflictError struct {
	Template, Stack string
	// Others are the template's Stacks that the request would change.
	Others []string
}

func (e *TemplateConflictError) Error() string {
	return fmt.Sprintf("the change to the StackTemplate %s cannot be applied without %s", e.Template, e.Stack)
}

// dropLeftOut removes the left-out Stacks from the request, and the templates that only they use. Those that are desired stay members of
// their partition.
func (p *projector) dropLeftOut() {
	theirs := map[string]bool{}
	for name := range p.LeftOut.stacks {
		if root := p.roots.Stack(name); root != nil {
			theirs[root.TemplateName()] = true
		}
		p.out.given[observed.StackKey(name)] = true
	}
	var stacks []StackInput
	for _, s := range p.Stacks {
		if p.LeftOut.stacks[s.Name] {
			theirs[s.TemplateName()] = true
		} else {
			stacks = append(stacks, s)
		}
	}
	for name := range theirs {
		p.out.given[observed.TemplateKey(name)] = true
	}
	p.Stacks = stacks
	p.Templates = slices.DeleteFunc(slices.Clone(p.Templates), func(t TemplateInput) bool {
		return theirs[t.Name] && len(p.stacksOf(t.Name, !t.Implied)) == 0
	})
}

// stacksOf returns the Stacks for which the request includes a template, sorted. If it names the template, these are all that use it.
func (p *projector) stacksOf(template string, named bool) []string {
	var names []string
	for _, s := range p.Stacks {
		if s.TemplateName() == template {
			names = append(names, s.Name)
		}
	}
	for _, root := range p.roots {
		if named && root.TemplateName() == template && !p.LeftOut.stacks[root.Metadata.Name] {
			names = append(names, root.Metadata.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// checkLeftOut returns a *TemplateConflictError if a left-out Stack does not fit the request's version of its template.
func (p *projector) checkLeftOut() error {
	for _, e := range p.expansions {
		if !p.LeftOut.stacks[e.metadata.Name] || e.template == nil || !e.template.applied {
			continue
		}
		fits, err := p.keepsUnits(e)
		if err != nil {
			return err
		}
		if name := e.template.content.Name; !fits {
			return &TemplateConflictError{Template: name, Stack: e.metadata.Name, Others: p.stacksOf(name, e.template.movesUnits)}
		}
	}
	return nil
}

// keepsUnits reports whether a desired Stack expands to the Units that it declares now. A Unit that exists can keep its document. One
// that still waits for its first document will be built from the new template, which therefore must not change it.
func (p *projector) keepsUnits(e *expansion) (bool, error) {
	current := p.roots.Stack(e.metadata.Name).Spec
	declared := stack.Declared(current.Get("structuralProjection"))
	if expands := e.err == nil; !expands || len(declared) != len(e.units) {
		return false, nil
	}
	for i, u := range e.units {
		valid := e.authored[i].err == nil
		if !valid || !slices.ContainsFunc(declared, func(d stack.Unit) bool { return d.Name == u.Name && d.Kind == u.Kind }) {
			return false, nil
		}
		if p.State.Unit(e.metadata.Name+"/"+u.Name) != nil {
			continue
		}
		filesChanged, err := p.changesFiles(e, current, i)
		if err != nil || filesChanged || changesSpec(current, u) {
			return false, err
		}
	}
	return true, nil
}

// retainsLeftOut reports whether the existing Unit i of a left-out Stack keeps its document. It does, unless it may complete a published
// change to which the request's template adds nothing. A Unit that the template does not change stays bound.
func (p *projector) retainsLeftOut(e *expansion, i int) (bool, error) {
	u := e.units[i]
	name := e.metadata.Name + "/" + u.Name
	filesChanged, err := p.changesFiles(e, e.before, i)
	if err != nil || filesChanged || changesSpec(e.before, u) {
		return true, err
	}
	p.out.staysBound[name] = stack.IsBound(e.before, u.Name)
	return p.State.Blocks[name] == "" || slices.Contains(p.Frozen, name), nil
}
