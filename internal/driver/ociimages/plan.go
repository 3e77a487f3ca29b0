package ociimages

import (
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// A planned describes the work that Reconcile would do.
type planned struct {
	changes driver.Changes
	text    string
	// build reports that no registry has the image.
	build bool
	// digest is that of the image, or "" before a build.
	digest string
}

// planOf plans a copy of source, if it is not nil and no target has the image.
func planOf(spec spec, found []lookup, source *pin) planned {
	if from := existing(found); from != nil {
		source = &pin{from.target.Repository, from.digest}
	}
	lacking := false
	var lines []string
	p := planned{}
	if source != nil {
		p.digest = source.digest
	}
	add := func(address, line string) {
		p.changes.Create++
		p.changes.Resources = append(p.changes.Resources, driver.ResourceChange{Address: address, Action: "create"})
		lines = append(lines, line)
	}
	for _, f := range found {
		name := f.target.Repository.Tagged(spec.Tag)
		switch {
		case f.err != nil:
			lacking = true
			add(name, fmt.Sprintf("  push %s, unless it exists: it could not be looked up (%s)", name, f.err))
		case f.digest == "" && source != nil:
			lacking = true
			add(name, fmt.Sprintf("  copy %s to %s", source, name))
		case f.digest == "":
			lacking = true
			add(name, "  push "+name)
		default:
			lines = append(lines, fmt.Sprintf("  keep %s, which is %s", name, f.digest))
		}
	}
	for _, l := range spec.Locals {
		add(l.String(), fmt.Sprintf("  load %s into %s", spec.Local, l))
	}
	p.build = source == nil && (lacking || len(spec.Locals) > 0)
	first := "The image is published already: nothing to build."
	if p.build {
		first = fmt.Sprintf("Would build %s for %s:", spec.Build.Dockerfile, spec.Build.Platform)
	}
	p.text = first + "\n" + strings.Join(lines, "\n") + "\n"
	return p
}

func (p *planned) addTags(stale []staleTag) {
	for _, t := range stale {
		if t.digest != "" && t.digest == p.digest {
			continue
		}
		change := driver.ResourceChange{Address: t.String(), Action: "create"}
		if t.digest == "" {
			p.changes.Create++
		} else {
			change.Action = "update"
			p.changes.Update++
		}
		p.changes.Resources = append(p.changes.Resources, change)
		p.text += "  tag " + t.String() + "\n"
	}
}

// planPending is the plan of a Unit with values that are known only after another Unit's apply.
func (s *session) planPending() driver.Plan {
	const text = "Would publish the image. Some of its settings are known only after an apply, so the registries were not queried."
	s.logf(text)
	return driver.Plan{Text: text + "\n", Changes: driver.Changes{Create: 1,
		Resources: []driver.ResourceChange{{Address: "image", Action: "create"}}}}
}

// existing is the first registry that has the image, nil when none has.
func existing(found []lookup) *lookup {
	for i := range found {
		if found[i].digest != "" {
			return &found[i]
		}
	}
	return nil
}
