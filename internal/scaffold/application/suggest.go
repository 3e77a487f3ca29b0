// Package application fits new Units to the Dockerfiles, Helm charts and Kustomize overlays of a repository, as they are
// (docs/spec/adoption.md).
//
// A repository does not say to which registry and cluster it deploys, so init only suggests a create unit command for each of
// them. That command then reads the build context from the Dockerfile, and the form of the image from the chart's values.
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
)

const (
	imageKind   = "OciImages"
	overlayKind = "KubernetesManifests"
	releaseKind = "HelmRelease"
	// imageSuffix keeps the name of an image's Unit apart from that of its chart.
	imageSuffix = "-image"
)

// Remarks on suggestions.
const (
	remarkNoImage     = "matches no image: it runs its default images, unless you add --image or edit its Unit"
	remarkUnusedImage = "is connected to no chart or overlay: to run its image, add --image to their command"
	remarkOtherPlace  = "is named after none of the environments: to deploy it, use create unit with --kind " + overlayKind
	remarkUntested    = "has no counterpart in the first environment: add an overlay there to test releases before this one"
	remarkSecrets     = "has Secrets with values: move them out, or set allowSecrets in its Unit"
)

// A Suggestion is the command that writes the Unit for a Dockerfile, a Chart.yaml or a kustomization.
type Suggestion struct {
	File string
	// Command is "" if no environment is known for the file.
	Command string
	// Remarks say what the command leaves to the user. Each continues a sentence whose subject is the file.
	Remarks []string
}

// A Survey describes a repository.
type Survey struct {
	Tree fs.FS
	// Project names an image or an overlay whose path provides no name.
	Project string
	// Environments are in the order of a release. There are none yet if all roots were skipped.
	Environments []Environment
	// IsEnvironment reports whether a word is a usual name for an environment.
	IsEnvironment func(word string) bool
	// Files are the files that IsDefinition accepts.
	Files []string
}

// An Environment is an environment of the Project.
type Environment struct {
	Name string
	// Units are keyed by qualified name.
	Units map[string]*resource.AuthoredUnit
}

// IsDefinition reports whether a file of this name defines an image, a chart or a kustomization.
func IsDefinition(name string) bool {
	return name == chartFile || isDockerfile(name) || isKustomization(name)
}

// An image is a Dockerfile with its existing or suggested Unit.
type image struct {
	dockerfile, name, unit string
	exists                 bool
}

// A connection passes an image to a chart or an overlay.
type connection struct {
	// at is the chart's value, or the name of the image in the overlay.
	at    string
	image image
}

// Suggestions returns a command for each Dockerfile, chart and overlay that has no Unit in the first environment. The user can repeat
// those for the later environments, except where they have overlays of their own, so these get commands too.
func (s Survey) Suggestions() []Suggestion {
	environments := s.Environments
	if len(environments) == 0 {
		environments = []Environment{{}}
	}
	overlays := s.overlays()
	first := s.newCommands(environments[0])
	first.addOverlays(overlays, "", first.Name) // before the charts, so that an overlay's Unit has one name in all environments
	first.addCharts(installableCharts(s.Tree, s.Files, first.Name))
	suggestions := first.withAllImages()
	for _, environment := range environments[1:] {
		later := s.newCommands(environment)
		later.addOverlays(overlays, later.Name)
		suggestions = append(suggestions, later.withConnectedImages()...)
	}
	for _, o := range overlays {
		hasUnit := slices.ContainsFunc(environments, func(e Environment) bool { return e.deploys(o.dir) })
		if o.environment != "" && s.environmentNamed(o.environment) == "" && !hasUnit {
			suggestions = append(suggestions, Suggestion{File: o.file, Remarks: []string{remarkOtherPlace}})
		}
	}
	return suggestions
}

// deploys reports whether a directory is the source of a Unit other than an image's.
func (e Environment) deploys(dir string) bool {
	for _, u := range e.Units {
		if source := u.Spec.Path("source", "path").Str(); u.Kind != imageKind && source != "" && path.Clean(source) == dir {
			return true
		}
	}
	return false
}

// builderOf returns the first Unit that builds a Dockerfile, or "".
func (e Environment) builderOf(dockerfile string) string {
	for _, name := range slices.Sorted(maps.Keys(e.Units)) {
		if path.Clean(e.Units[name].Spec.Path("build", "dockerfile").Str()) == dockerfile {
			return name
		}
	}
	return ""
}

// imageNamed returns the index of the image that has one of the names, or else of the longest name that ends one of them, as api
// ends shop-api, or else of the Dockerfile with such a variant. It returns -1 if there is none.
func imageNamed(images []image, names ...string) int {
	found := -1
	for at, i := range images {
		if slices.Contains(names, i.name) {
			return at
		}
		endsName := slices.ContainsFunc(names, func(name string) bool { return strings.HasSuffix(name, "-"+i.name) })
		if endsName && (found < 0 || len(i.name) > len(images[found].name)) {
			found = at
		}
	}
	if found >= 0 {
		return found
	}
	return slices.IndexFunc(images, func(i image) bool {
		variant := variantOf(i.dockerfile)
		return variant != "" && slices.Contains(names, variant)
	})
}

// connections matches the image values of the chart with the images. alone reports that there is no other chart.
func (c chart) connections(images []image, alone bool) (connections []connection) {
	for _, value := range c.images {
		at := imageNamed(images, value.names()...)
		isMain := value.path() == mainImage
		if own := slices.IndexFunc(images, c.belongsTo); isMain && own >= 0 {
			at = own
		} else if isMain && alone && len(images) == 1 && value.mayBeOwn() {
			at = 0
		}
		if at >= 0 {
			connections = append(connections, connection{value.path(), images[at]})
		}
	}
	return connections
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
