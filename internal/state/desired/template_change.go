package desired

import (
	"cmp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
)

// A TemplateChange is what a template of a request makes run again in Stacks that are there already.
type TemplateChange struct {
	Template, File string
	// Content tells that the template says something else, else only its source commit is another one.
	Content bool
	Stacks  []StackChange // sorted by name
}

// A StackChange is how many Units of a Stack run again: those that come out otherwise, and those that read from them.
type StackChange struct {
	Name  string
	Units int
	// Asked tells that the request names the Stack.
	Asked bool
}

// TemplateChanges are those of the request, sorted by template (chapter E, 7.4).
func (p *Projection) TemplateChanges() []TemplateChange {
	changes := map[string]*TemplateChange{}
	var out []TemplateChange
	for _, s := range p.stacks {
		if s.before == nil || s.template == nil {
			continue
		}
		again := runAgain(stack.Declared(s.before.Get("structuralProjection")), s.declared)
		if again == 0 {
			continue
		}
		c := changes[s.template.content.Name]
		if c == nil {
			c = &TemplateChange{Template: s.template.content.Name, File: s.template.content.File,
				Content: s.before.Path("templateRef", "contentDigest").Str() != s.template.content.ContentDigest()}
			changes[c.Template] = c
		}
		c.Stacks = append(c.Stacks, StackChange{Name: s.resource.Metadata.Name, Units: again, Asked: s.asked})
	}
	for _, c := range changes {
		out = append(out, *c)
	}
	slices.SortFunc(out, func(a, b TemplateChange) int { return cmp.Compare(a.Template, b.Template) })
	return out
}

// runAgain counts the Units that are declared otherwise than before, with all that read from them.
func runAgain(before, now []stack.Unit) int {
	was := map[string]stack.Unit{}
	for _, u := range before {
		was[u.Name] = u
	}
	changed, reads := map[string]bool{}, map[string][]string{}
	for _, u := range now {
		old, there := was[u.Name]
		changed[u.Name] = there && !document.Equal(old.Spec, u.Spec)
		_ = expression.Walk("", u.Spec, func(r *expression.Reference) error { // it was parsed before
			if r.ReadsProducer() {
				reads[u.Name] = append(reads[u.Name], r.Unit)
			}
			return nil
		})
	}
	for grown := true; grown; {
		grown = false
		for name, producers := range reads {
			if !changed[name] && slices.ContainsFunc(producers, func(p string) bool { return changed[p] }) {
				changed[name], grown = true, true
			}
		}
	}
	n := 0
	for _, c := range changed {
		if c {
			n++
		}
	}
	return n
}

// Where is the template's file as people can open it, "" when it is not in the repository at hand.
func (c TemplateChange) Where() string {
	if strings.Contains(c.File, "://") || strings.Contains(c.File, "@") {
		return ""
	}
	return c.File
}
