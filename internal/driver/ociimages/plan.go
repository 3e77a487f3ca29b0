package ociimages

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// A publishPlan describes the work that Reconcile would do.
type publishPlan struct {
	changes driver.Changes
	text    string
	// build reports that the image is needed and cannot be copied from anywhere.
	build bool
	// digest is the image's digest, or "" if it is known only after a build.
	digest string
}

// preview returns the plan for Driver.Plan. It tolerates registries that this job cannot read, but fails on conflicts that would also
// fail Reconcile.
func (p *publisher) preview(ctx context.Context) (publishPlan, error) {
	if ctx.Err() != nil {
		return publishPlan{}, &driver.Error{Op: "plan the images", Err: context.Cause(ctx)}
	}
	if err := errors.Join(p.checkSameDigest(), p.checkRecorded()); err != nil {
		return publishPlan{}, err
	}
	source := p.findEarlier(ctx)
	accessNote := ""
	if p.spec.original != nil {
		var err error
		source, err = p.findOriginal(ctx)
		if errors.Is(err, errOriginalGone) {
			return publishPlan{}, err
		}
		if err != nil {
			source = p.spec.original
		}
		if err != nil && p.spec.Build == nil { // otherwise planImage has the note
			accessNote = fmt.Sprintf("  this job cannot read the image, and one that copies it needs access: %s\n", err)
		}
	}
	plan := p.plan(source)
	plan.text += accessNote
	plan.addTags(p.staleTags(ctx, p.tags()))
	return plan, nil
}

// plan lists the action for each target. The image is copied from a target that has it, or else from source. If source is nil too,
// the image is built.
func (p *publisher) plan(source *imageRef) publishPlan {
	if from := p.firstWithImage(); from != nil {
		source = &imageRef{from.target.Repository, from.digest}
	}
	var plan publishPlan
	if source != nil {
		plan.digest = source.digest
	}
	var lines []string
	create := func(address, line string) {
		plan.changes.Create++
		plan.changes.Resources = append(plan.changes.Resources, driver.ResourceChange{Address: address, Action: "create"})
		lines = append(lines, line)
	}
	for _, l := range p.lookups {
		name := l.target.Repository.Tagged(p.spec.Tag)
		switch {
		case l.err != nil:
			create(name, fmt.Sprintf("  push %s, unless it exists: it could not be looked up (%s)", name, l.err))
		case l.digest == "" && source != nil:
			create(name, fmt.Sprintf("  copy %s to %s", source, name))
		case l.digest == "":
			create(name, "  push "+name)
		default:
			lines = append(lines, fmt.Sprintf("  keep %s, which is %s", name, l.digest))
		}
	}
	for _, cluster := range p.spec.Locals {
		create(cluster.String(), fmt.Sprintf("  load %s into %s", p.spec.Local, cluster))
	}
	plan.build = source == nil && plan.changes.Create > 0
	if plan.changes.Create > 0 {
		plan.changes.Publication = publication(plan.build)
	}
	heading := "The image is published already: nothing to build."
	if plan.build {
		heading = fmt.Sprintf("Would build %s for %s:", p.spec.Build.Dockerfile, p.spec.Build.Platform)
	}
	if original := p.spec.original; p.spec.Copy != "" && original != nil && original.String() != p.spec.Copy { // the lines lack its tag
		heading = "The image " + p.spec.Copy + " is published already: nothing to build."
	}
	plan.text = heading + "\n" + strings.Join(lines, "\n") + "\n"
	return plan
}

// plannedArtifacts returns driver.Plan.Artifacts. It is nil unless the Unit copies an image, because only then is the digest certain.
func (p *publisher) plannedArtifacts(plan publishPlan) map[string]*document.Node {
	if p.spec.original == nil && !p.spec.isTested(plan.digest) {
		return nil
	}
	var images containers
	for _, l := range p.lookups {
		images.add(l.target.Name, l.target.Repository.At(plan.digest))
	}
	return map[string]*document.Node{"containers": document.From(images)}
}

func publication(builds bool) driver.Publication {
	if builds {
		return driver.BuildImage
	}
	return driver.CopyImage
}

// addTags adds the stale tags to the plan, except those that already name the image to be published.
func (p *publishPlan) addTags(stale []staleTag) {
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

// planPending returns the plan of a Unit with values that are known only after another Unit's apply.
func (s *session) planPending() driver.Plan {
	const text = "Would publish the image. Some of its settings are known only after an apply, so the registries were not queried."
	s.access.Log(text)
	builds := s.spec.Build != nil && s.spec.tested == nil
	return driver.Plan{Text: text + "\n", Warnings: s.warnings, Changes: driver.Changes{Create: 1, Publication: publication(builds),
		Resources: []driver.ResourceChange{{Address: "image", Action: "create"}}}}
}
