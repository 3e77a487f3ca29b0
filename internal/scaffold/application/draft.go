package application

import (
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// A draft is a new Unit in one environment. It is written unless it lacks an answer, or overlaps with another Unit.
type draft struct {
	Fitted
	document *resource.AuthoredUnit
	// source is nil for an image.
	source *source
	// place is the Dockerfile or directory that notes name, and sourcePath the value of --source-path.
	place, sourcePath string
	slots             []*slot
	// producers are the drafts whose images it runs.
	producers []*draft
	overlap   overlap
}

// An overlap is the result of comparing a draft's objects with those of other Units.
type overlap int

const (
	accepted overlap = iota
	// redundant is a second way to deploy a workload of its environment.
	redundant
	// clashes has the same objects as a Unit of another environment.
	clashes
)

// dir returns the directory of the draft's source or Dockerfile.
func (d *draft) dir() string {
	if d.source == nil {
		return path.Dir(d.place)
	}
	return d.source.dir
}

func (d *draft) answer(flag *Flag) string {
	return map[*Flag]string{registryFlag: d.Registry, contextFlag: d.KubeContext, namespaceFlag: d.Namespace}[flag]
}

// missing returns the flags that the draft itself has no answer for.
func (d *draft) missing() []*Flag {
	return filter(flagsByKind[d.Kind], func(flag *Flag) bool { return d.answer(flag) == "" })
}

// isPending reports whether the draft or one of its producers lacks an answer.
func (d *draft) isPending() bool {
	return len(d.missing()) > 0 || slices.ContainsFunc(d.producers, (*draft).isPending)
}

// connections returns the slots that get an image of the repository.
func (d *draft) connections() []*slot {
	return filter(d.slots, func(s *slot) bool { return s.connected })
}

func (d *draft) imageArguments() (arguments []string) {
	for _, s := range d.connections() {
		arguments = append(arguments, s.argument())
	}
	return arguments
}

// command returns the create unit command that writes the draft.
func (d *draft) command() string {
	words := []string{"gitopsctr create unit", d.Name, "-e", d.Environment, "--kind", d.Kind, "--source-path", wording.ShellWord(d.sourcePath)}
	for _, argument := range d.imageArguments() {
		words = append(words, "--image", wording.ShellWord(argument))
	}
	for _, flag := range flagsByKind[d.Kind] {
		value := d.answer(flag)
		if strings.Contains(value, ":") && !unscopedValue.MatchString(value) {
			value = ":" + value
		}
		if value != "" {
			words = append(words, "--"+flag.Name, wording.ShellWord(value))
		}
	}
	return strings.Join(words, " ")
}
