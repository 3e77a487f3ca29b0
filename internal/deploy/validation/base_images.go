package validation

import (
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// An imagePublisher is a Unit with one of the repositories to which it pushes its image.
type imagePublisher struct {
	environment, unit string
	image             driver.PublishedImage
}

// checkBaseImages warns about each build that names the image of another Unit by a tag. Only a reference makes it follow that Unit.
func (v *validation) checkBaseImages(env string, own *unitGraph) {
	for _, name := range slices.Sorted(maps.Keys(own.units)) {
		u := own.units[name]
		for _, base := range v.analyzer.baseImages[u] {
			publisher, found := v.publisherOf(base, env, name)
			if !found {
				continue
			}
			shown := publisher.unit
			if publisher.environment != env {
				shown += " of " + publisher.environment
			}
			v.problems.warn(u.ErrorAt(base.Pointer,
				fmt.Sprintf("%s is published by Unit %s, but without a reference this image keeps the old base", base.Shown, shown),
				base.Follow(resource.LocalName(publisher.unit), publisher.reference(env, name))))
		}
	}
}

// publisherOf returns the Unit that pushes to the repository of a consumer's base image. It prefers the consumer's environment, and
// there a Unit that sets the base's tag.
func (v *validation) publisherOf(base driver.BaseImage, env, consumer string) (imagePublisher, bool) {
	others, _ := environment.Names(v.tree, v.project) // reported where the environments are listed
	for _, from := range append([]string{env}, others...) {
		// A Unit may be built on its own earlier image, and its counterparts in other environments may share its repository.
		candidates := slices.DeleteFunc(slices.Clone(v.publishersIn(from)[base.Repository]), func(p imagePublisher) bool { return p.unit == consumer })
		if len(candidates) > 0 {
			setsTag := func(p imagePublisher) bool { return slices.Contains(p.image.Tags, base.Tag) }
			return candidates[max(slices.IndexFunc(candidates, setsTag), 0)], true
		}
	}
	return imagePublisher{}, false
}

// publishersIn returns the Units of an environment that push images, by repository.
func (v *validation) publishersIn(env string) map[string][]imagePublisher {
	g := v.graphOf(env)
	if g.publishers != nil {
		return g.publishers
	}
	g.publishers = map[string][]imagePublisher{}
	for _, name := range slices.Sorted(maps.Keys(g.units)) {
		for _, image := range v.drivers.Analyze(g.units[name].Kind, driver.Subject{Spec: g.units[name].Spec}).Publishes {
			g.publishers[image.Repository] = append(g.publishers[image.Repository], imagePublisher{env, name, image})
		}
	}
	return g.publishers
}

// reference returns the expression with which a consumer in env reads the image.
func (p imagePublisher) reference(env, consumer string) string {
	producer := "unit: " + p.unit
	switch {
	case p.environment != env:
		producer = "environment: " + p.environment + ", " + producer
	case resource.StackOf(p.unit) == resource.StackOf(consumer):
		producer = "unit: " + resource.LocalName(p.unit)
	}
	return "{fromArtifact: {" + producer + ", " + p.image.Selector + "}}"
}
