package desired

import (
	"cmp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
)

// A TemplateChange lists the existing Stacks that a changed template redeploys.
type TemplateChange struct {
	Template, File string
	// Content is set if the template changed, and not only its source commit.
	Content bool
	Stacks  []StackChange // sorted by name
}

// A StackChange counts the changed Units of a Stack and their consumers.
type StackChange struct {
	Name  string
	Units int
	// Asked is set if the request names the Stack.
	Asked bool
}

// TemplateChanges returns the changes of the request, sorted by template.
func (p *Projection) TemplateChanges() []TemplateChange {
	changes := map[string]*TemplateChange{}
	var out []TemplateChange
	for _, s := range p.stacks {
		if s.before == nil || s.template == nil {
			continue
		}
		again := countRedeployed(stack.Declared(s.before.Get("structuralProjection")), s.declared)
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

// countRedeployed counts the changed Units and their transitive consumers.
func countRedeployed(before, now []stack.Unit) int {
	was := map[string]stack.Unit{}
	for _, u := range before {
		was[u.Name] = u
	}
	changed, reads := map[string]bool{}, map[string][]string{}
	for _, u := range now {
		old, exists := was[u.Name]
		changed[u.Name] = exists && !document.Equal(old.Spec, u.Spec)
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

// Where returns the template's file, or "" if it is outside this repository.
func (c TemplateChange) Where() string {
	if strings.Contains(c.File, "://") || strings.Contains(c.File, "@") {
		return ""
	}
	return c.File
}
