package application

import (
	"cmp"
	"maps"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// commands collects the create unit commands of one environment.
type commands struct {
	Environment
	taken  unitNames
	images []image
	// consumers are the suggestions for charts and overlays, and connected the images that they use.
	consumers []Suggestion
	connected []image
	// hasConsumers reports that there are charts or overlays, with or without a Unit.
	hasConsumers bool
	// first is the name of the first environment of a release.
	first string
}

// newCommands finds or names the Unit of each Dockerfile in an environment.
func (s Survey) newCommands(e Environment) *commands {
	c := &commands{Environment: e, taken: slices.Collect(maps.Keys(e.Units))}
	if len(s.Environments) > 0 {
		c.first = s.Environments[0].Name
	}
	for _, file := range s.Files {
		if !isDockerfile(path.Base(file)) {
			continue
		}
		found := image{dockerfile: file, name: imageName(file, s.Project)}
		builder := e.builderOf(file)
		for _, other := range s.Environments { // an image is copied by a Unit with the name of the one that builds it
			builder = cmp.Or(builder, other.builderOf(file))
		}
		if resource.StackOf(builder) != "" { // --image takes only direct Units
			continue
		}
		found.unit = builder
		if found.exists = e.Units[builder] != nil; !found.exists {
			found.unit = c.taken.add(cmp.Or(builder, found.name+imageSuffix))
		}
		c.images = append(c.images, found)
	}
	return c
}

func (c *commands) addCharts(charts []chart) {
	for _, ch := range charts {
		c.hasConsumers = true
		if c.deploys(ch.dir) {
			continue
		}
		s := Suggestion{File: path.Join(ch.dir, chartFile), Command: c.command(c.taken.add(slug(ch.name)), releaseKind, ch.dir)}
		c.addConsumer(s, ch.connections(c.images, len(charts) == 1))
	}
}

// addOverlays adds those of the overlays that belong to one of the environments.
func (c *commands) addOverlays(all []overlay, environments ...string) {
	c.hasConsumers = c.hasConsumers || len(all) > 0
	overlays := slices.DeleteFunc(slices.Clone(all), func(o overlay) bool { return !slices.Contains(environments, o.environment) })
	for _, o := range overlays {
		if c.deploys(o.dir) {
			continue
		}
		s := Suggestion{File: o.file, Command: c.command(c.taken.add(o.name), overlayKind, o.dir)}
		isCounterpart := func(other overlay) bool { return other.name == o.name && cmp.Or(other.environment, c.first) == c.first }
		if !slices.ContainsFunc(all, isCounterpart) {
			s.Remarks = append(s.Remarks, remarkUntested)
		}
		if o.hasSecrets {
			s.Remarks = append(s.Remarks, remarkSecrets)
		}
		c.addConsumer(s, o.connections(c.images, len(overlays) == 1))
	}
}

// addConsumer adds the suggestion for a chart or an overlay, with an --image flag for each connection.
func (c *commands) addConsumer(s Suggestion, connections []connection) {
	if len(c.images) > 0 && len(connections) == 0 {
		s.Remarks = append(s.Remarks, remarkNoImage)
	}
	for _, connected := range connections {
		c.connected = append(c.connected, connected.image)
		argument := connected.image.unit
		if connected.at != mainImage {
			argument = connected.at + "=" + argument
		}
		if s.Command != "" {
			s.Command += " --image " + wording.ShellWord(argument)
		}
	}
	c.consumers = append(c.consumers, s)
}

// withAllImages returns the suggestions for all images and their consumers.
func (c *commands) withAllImages() []Suggestion { return c.suggestions(c.images) }

// withConnectedImages returns the suggestions for the consumers and the images that they use.
func (c *commands) withConnectedImages() []Suggestion {
	return c.suggestions(slices.DeleteFunc(slices.Clone(c.images), func(i image) bool { return !slices.Contains(c.connected, i) }))
}

// suggestions puts the images first, because the commands of their consumers refer to their Units.
func (c *commands) suggestions(images []image) (suggestions []Suggestion) {
	for _, i := range images {
		if i.exists {
			continue
		}
		source := i.dockerfile
		if path.Base(source) == defaultDockerfile {
			source = path.Dir(source)
		}
		s := Suggestion{File: i.dockerfile, Command: c.command(i.unit, imageKind, source)}
		if c.hasConsumers && !slices.Contains(c.connected, i) {
			s.Remarks = []string{remarkUnusedImage}
		}
		suggestions = append(suggestions, s)
	}
	return append(suggestions, c.consumers...)
}

// command returns "" while no environment is known.
func (c *commands) command(unit, kind, source string) string {
	if c.Name == "" {
		return ""
	}
	return "gitopsctr create unit " + unit + " -e " + c.Name + " --kind " + kind + " --source-path " + wording.ShellWord(source)
}
