// Package application fits new Units to the Dockerfiles and Helm charts of a repository, as they are (docs/spec/adoption.md).
//
// A repository does not say to which registry and cluster it deploys, so init only suggests a create unit command for each Dockerfile
// and chart. That command then reads the build context from the Dockerfile, and the form of the image from the chart's values.
package application

import (
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

const (
	imageKind   = "OciImages"
	releaseKind = "HelmRelease"
	// imageSuffix keeps the name of an image's Unit apart from that of its chart.
	imageSuffix = "-image"
)

// A Suggestion is the command that writes the Unit for a Dockerfile or a Chart.yaml.
type Suggestion struct {
	File string
	// Command is "" while no environment is known.
	Command string
	// Unconnected reports that a chart gets none of the repository's images, although there are some.
	Unconnected bool
}

// A Survey describes a repository, for the suggestions of one environment.
type Survey struct {
	Tree fs.FS
	// Project names an image whose path provides no name.
	Project string
	// Environment is "" if all roots were skipped, so that none is known yet.
	Environment string
	// Files are the files that IsDefinition accepts.
	Files []string
	// Units are the Units of the environment, by qualified name.
	Units map[string]*resource.AuthoredUnit
}

// IsDefinition reports whether a file of this name defines an image or a chart.
func IsDefinition(name string) bool { return name == chartFile || isDockerfile(name) }

// An image is a Dockerfile with its existing or suggested Unit.
type image struct{ dockerfile, name, unit string }

// Suggestions returns a command for each Dockerfile and chart that has no Unit. Images come first, because charts refer to them.
func (s Survey) Suggestions() (suggestions []Suggestion) {
	taken := unitNames(slices.Collect(maps.Keys(s.Units)))
	var images []image
	for _, file := range s.Files {
		if !isDockerfile(path.Base(file)) {
			continue
		}
		found := image{dockerfile: file, name: imageName(file, s.Project), unit: s.unitWith(file, "build", "dockerfile")}
		if found.unit == "" {
			found.unit = taken.add(found.name + imageSuffix)
			source := file
			if path.Base(file) == defaultDockerfile {
				source = path.Dir(file)
			}
			suggestions = append(suggestions, Suggestion{File: file, Command: s.command(found.unit, imageKind, source)})
		}
		if resource.StackOf(found.unit) == "" { // --image takes only direct Units
			images = append(images, found)
		}
	}
	charts := installableCharts(s.Tree, s.Files)
	for _, c := range charts {
		if s.unitWith(c.dir, "source", "path") != "" {
			continue
		}
		arguments := c.imageArguments(images, len(charts) == 1)
		suggestions = append(suggestions, Suggestion{File: path.Join(c.dir, chartFile), Unconnected: len(images) > 0 && len(arguments) == 0,
			Command: s.command(taken.add(slug(c.name)), releaseKind, c.dir, arguments...)})
	}
	return suggestions
}

func (s Survey) command(unit, kind, source string, images ...string) string {
	if s.Environment == "" {
		return ""
	}
	command := "gitopsctr create unit " + unit + " -e " + s.Environment + " --kind " + kind + " --source-path " + wording.ShellWord(source)
	for _, argument := range images {
		command += " --image " + wording.ShellWord(argument)
	}
	return command
}

// unitWith returns the first Unit whose spec has a path in a field, or "".
func (s Survey) unitWith(file string, field ...string) string {
	for _, name := range slices.Sorted(maps.Keys(s.Units)) {
		if value := s.Units[name].Spec.Path(field...).Str(); value != "" && path.Clean(value) == file {
			return name
		}
	}
	return ""
}

// imageArguments returns the values of --image that connect the chart to the images. alone reports that there is no other chart.
func (c chart) imageArguments(images []image, alone bool) (arguments []string) {
	for _, value := range c.images {
		at := slices.IndexFunc(images, func(i image) bool { return slices.Contains(value.names(), i.name) })
		if value.path() != mainImage {
			if at >= 0 {
				arguments = append(arguments, value.path()+"="+images[at].unit)
			}
			continue
		}
		if own := slices.IndexFunc(images, c.belongsTo); own >= 0 {
			at = own
		} else if alone && len(images) == 1 && value.mayBeOwn() {
			at = 0
		}
		if at >= 0 {
			arguments = append(arguments, images[at].unit)
		}
	}
	return arguments
}

// belongsTo reports whether the chart has the name of an image, or lies in its service's directory.
func (c chart) belongsTo(i image) bool {
	sameName := i.name == slug(c.name) || i.name == slug(path.Base(c.dir))
	return sameName || strings.HasPrefix(c.dir, path.Dir(i.dockerfile)+"/")
}

// unitNames are the names that an environment's Units have.
type unitNames []string

// add adds a name and returns it, with a number if it was taken.
func (taken *unitNames) add(wanted string) string {
	name := wanted
	for n := 2; slices.Contains(*taken, name); n++ {
		name = wanted + "-" + strconv.Itoa(n)
	}
	*taken = append(*taken, name)
	return name
}

var (
	wordStart  = regexp.MustCompile(`([a-z0-9])([A-Z])`)
	separators = regexp.MustCompile(`[^a-z0-9]+`)
)

// slug turns a text such as orderService into order-service. The result is short enough for a Helm release's name with a suffix.
func slug(text string) string {
	const maxLength = 48
	text = separators.ReplaceAllString(strings.ToLower(wordStart.ReplaceAllString(text, "$1-$2")), "-")
	return strings.Trim(text[:min(len(text), maxLength)], "-")
}
