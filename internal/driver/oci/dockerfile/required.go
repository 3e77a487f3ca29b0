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
	name string
	// sources has the paths of each instruction.
	sources [][]Operand
	from    []string
}

func (s *stageInputs) add(command instructions.Command, expand instructions.SingleWordExpander) {
	s.sources = append(s.sources, contextPaths(command, expand))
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
// whether a path or pattern matches anything in the context.
func (d Inputs) Missing(target string, has func(pattern string) bool) (missing []Operand) {
	for _, stage := range d.builtStages(target) {
		for _, sources := range stage.sources {
			for _, source := range sources {
				if required := requiredPart(source.Text, len(sources) == 1); required != "." && !has(required) {
					missing = append(missing, source)
				}
			}
		}
	}
	return missing
}

// requiredPart returns the part of a path that must exist. Patterns such as yarn.lock* are the usual way to copy an optional file, so
// only their directory must. The exception is a pattern such as app-*.jar that is the only source of its instruction.
func requiredPart(source string, alone bool) string {
	const wildcards = "*?["
	source = path.Clean(source)
	isOptional := !alone || strings.HasSuffix(source, "*") || strings.ContainsAny(source, "?[")
	if !isOptional && !strings.ContainsAny(path.Dir(source), wildcards) {
		return source
	}
	for strings.ContainsAny(source, wildcards) {
		source = path.Dir(source)
	}
	return source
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
