package dockerfile

import (
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/moby/buildkit/frontend/dockerfile/instructions"
)

// stageInputs are the paths and the other stages or images that one stage reads.
type stageInputs struct {
	name    string
	sources []Operand
	from    []string
}

func (s *stageInputs) add(command instructions.Command, expand instructions.SingleWordExpander) {
	for _, source := range contextPaths(command, expand) {
		s.sources = append(s.sources, Operand{source, lineOf(command.Location())})
	}
	switch c := command.(type) {
	case *instructions.CopyCommand:
		s.from = append(s.from, c.From)
	case *instructions.RunCommand:
		for _, mount := range instructions.GetMounts(c) {
			s.from = append(s.from, mount.From)
		}
	}
}

// Missing returns the paths that the build of a target stage reads and its context lacks. The target "" is the last stage. has reports
// whether the context has a path. A pattern, such as target/*.jar, is missing only if its directory is, because yarn.lock* is the
// usual way to copy an optional file.
func (d Inputs) Missing(target string, has func(name string) bool) (missing []Operand) {
	for _, stage := range d.builtStages(target) {
		for _, source := range stage.sources {
			fixed := path.Clean(source.Text)
			for strings.ContainsAny(fixed, "*?[") {
				fixed = path.Dir(fixed)
			}
			if fixed != "." && !has(fixed) {
				missing = append(missing, source)
			}
		}
	}
	return missing
}

// builtStages returns the target and the stages that it needs, in the order of the file. BuildKit skips the others.
func (d Inputs) builtStages(target string) (built []stageInputs) {
	if target == "" {
		target = strconv.Itoa(len(d.stages) - 1)
	}
	needed := []string{target}
	for i, stage := range slices.Backward(d.stages) {
		isStage := func(name string) bool {
			return name == strconv.Itoa(i) || (name != "" && strings.EqualFold(name, stage.name))
		}
		if slices.ContainsFunc(needed, isStage) {
			built = append(built, stage)
			needed = append(needed, stage.from...)
		}
	}
	slices.Reverse(built)
	return built
}
