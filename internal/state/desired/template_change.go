package desired

import (
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// A TemplateChange lists the existing Stacks that a changed template redeploys.
type TemplateChange struct {
	Template, File string
	// Content is set if the template changed, and not only its source commit.
	Content bool
	Stacks  []StackChange // sorted by name
}

// A StackChange counts the Units of a Stack that change or wait.
type StackChange struct {
	Name  string
	Units int
	// Asked is set if the request names the Stack.
	Asked bool
}

// TemplateChanges returns the effects of changed templates on a candidate that was built with the projection, sorted by template.
func (p *Projection) TemplateChanges(c *Candidate) (sorted []TemplateChange) {
	affected := map[string]int{}
	for _, d := range c.Decisions {
		if d.Changed || (d.Declaration != nil && c.Blocks[d.Unit] != "") {
			affected[resource.StackOf(d.Unit)]++
		}
	}
	changes := map[string]TemplateChange{}
	for _, s := range p.stacks {
		name := s.resource.Metadata.Name
		if s.before == nil || s.template == nil || affected[name] == 0 {
			continue
		}
		t := s.template.content
		changes[t.Name] = TemplateChange{Template: t.Name, File: t.File,
			Content: s.before.Path("templateRef", "contentDigest").Str() != s.template.digest,
			Stacks:  append(changes[t.Name].Stacks, StackChange{Name: name, Units: affected[name], Asked: s.asked})}
	}
	for _, name := range slices.Sorted(maps.Keys(changes)) {
		sorted = append(sorted, changes[name])
	}
	return sorted
}

// Where returns the template's file, or "" if it is outside this repository.
func (c TemplateChange) Where() string {
	if strings.Contains(c.File, "://") || strings.Contains(c.File, "@") {
		return ""
	}
	return c.File
}
