// Package dockerfile finds the files and base images that a Dockerfile reads. It uses only the parser of BuildKit, so that importing
// it brings no builder or registry client.
package dockerfile

import (
	"bytes"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/moby/buildkit/frontend/dockerfile/instructions"
	"github.com/moby/buildkit/frontend/dockerfile/parser"
	"github.com/moby/buildkit/frontend/dockerfile/shell"
)

// Inputs lists the files and images that a Dockerfile reads, as far as they are known before the build.
type Inputs struct {
	// Sources are the paths that COPY, ADD and bind mounts read from the build context. Variables in them have the defaults of the ARG
	// instructions before the first FROM. A path with any other variable is left out.
	Sources []Operand
	// ComputedSources are the further paths that result from a stage's variables and the Unit's build arguments. A variable whose
	// value is not known before the build becomes "*", so COPY config/$STAGE.json may yield "config/*.json". Unlike Sources,
	// these paths do not affect the image's usual tag, because that would change the tags of published images.
	ComputedSources []Operand
	// Bases are the images that FROM names, except scratch and earlier stages. Variables in them have their defaults.
	Bases []Operand
	// UnpinnedBases are the bases that have no digest, given the build arguments.
	UnpinnedBases []Base
	// Arguments are the variables that ARG instructions declare. A name may repeat.
	Arguments []Argument

	stages []stageInputs
}

// An Operand is a path or an image name in a Dockerfile, with the line of its instruction.
type Operand struct {
	Text string
	Line int
}

// An Argument is a variable of an ARG instruction.
type Argument struct {
	Name       string
	HasDefault bool
}

// Parse returns the inputs of a Dockerfile, using BuildKit's parser. buildArgs holds the build arguments by name.
func Parse(text []byte, buildArgs map[string]string) (Inputs, error) {
	parsed, err := parser.Parse(bytes.NewReader(text))
	if err != nil {
		return Inputs{}, err
	}
	stages, globalArgs, err := instructions.Parse(parsed.AST, nil)
	if err != nil {
		return Inputs{}, err
	}
	expandDefaults := defaultsExpander(parsed.EscapeToken, globalArgs)
	global := scope{lex: shell.NewLex(parsed.EscapeToken), values: map[string]string{}}
	for i := range globalArgs {
		global.declare(&globalArgs[i], buildArgs)
	}

	inputs := Inputs{Bases: baseImages(stages, expandDefaults), UnpinnedBases: unpinnedBases(stages, global)}
	for i := range globalArgs {
		inputs.addArguments(&globalArgs[i])
	}
	scopeOfStage := map[string]scope{}
	for _, stage := range stages {
		// A stage that is based on an earlier stage inherits its variables.
		variables := scope{lex: global.lex, values: map[string]string{}, global: global.values}
		maps.Copy(variables.values, scopeOfStage[strings.ToLower(stage.BaseName)].values)
		scopeOfStage[strings.ToLower(stage.Name)] = variables
		base, _ := global.expand(stage.BaseName) // the build reports invalid syntax
		read := stageInputs{name: stage.Name, from: []string{base}}
		for _, command := range stage.Commands {
			variables.declare(command, buildArgs)
			inputs.addArguments(command)
			inputs.addSources(command, expandDefaults, variables.expand)
			read.add(command, variables.expand)
		}
		inputs.stages = append(inputs.stages, read)
	}
	return inputs, nil
}

// CopiedPaths returns the paths and patterns that a Dockerfile reads from its context, whose root is "". It returns none for a missing
// or invalid file, which the build reports.
func CopiedPaths(tree fs.FS, file string) (paths []string) {
	text, _ := fs.ReadFile(tree, file)
	inputs, _ := Parse(text, nil)
	for _, source := range slices.Concat(inputs.Sources, inputs.ComputedSources) {
		paths = append(paths, source.Text)
	}
	return paths
}

// baseImages returns the images that the stages start from, except scratch and earlier stages.
func baseImages(stages []instructions.Stage, expand instructions.SingleWordExpander) (bases []Operand) {
	var earlierStages []string
	for _, stage := range stages {
		base, err := expand(stage.BaseName)
		known := err == nil // otherwise only the build can resolve the name
		if known && base != "scratch" && !slices.Contains(earlierStages, strings.ToLower(base)) {
			bases = append(bases, Operand{base, lineOf(stage.Location)})
		}
		if stage.Name != "" {
			earlierStages = append(earlierStages, strings.ToLower(stage.Name))
		}
	}
	return bases
}

func (d *Inputs) addArguments(command instructions.Command) {
	if arg, isArg := command.(*instructions.ArgCommand); isArg {
		for _, pair := range arg.Args {
			d.Arguments = append(d.Arguments, Argument{Name: pair.Key, HasDefault: pair.Value != nil})
		}
	}
}

// addSources records the paths that an instruction reads from the build context. expandDefaults yields the Sources, and expandInStage
// the ComputedSources.
func (d *Inputs) addSources(command instructions.Command, expandDefaults, expandInStage instructions.SingleWordExpander) {
	sources := contextPaths(command, expandDefaults)
	d.Sources = append(d.Sources, sources...)
	for _, source := range contextPaths(command, expandInStage) {
		if !slices.Contains(sources, source) {
			d.ComputedSources = append(d.ComputedSources, source)
		}
	}
}

// contextPaths returns the cleaned paths that an instruction reads from the build context. The context's root is "". Paths that
// expand cannot resolve are left out.
func contextPaths(command instructions.Command, expand instructions.SingleWordExpander) []Operand {
	var words []string
	switch c := command.(type) {
	case *instructions.CopyCommand:
		if c.From == "" {
			words = c.SourcePaths
		}
	case *instructions.AddCommand:
		isURL := func(source string) bool { return strings.Contains(source, "://") || strings.HasPrefix(source, "git@") }
		words = slices.DeleteFunc(slices.Clone(c.SourcePaths), isURL)
	case *instructions.RunCommand:
		if err := c.Expand(expand); err != nil {
			return nil
		}
		for _, mount := range instructions.GetMounts(c) {
			if mount.Type == instructions.MountTypeBind && mount.From == "" {
				words = append(words, mount.Source)
			}
		}
	}
	var paths []Operand
	for _, word := range words {
		expanded, err := expand(word)
		if err != nil {
			continue
		}
		paths = append(paths, Operand{strings.TrimPrefix(path.Clean("/"+expanded), "/"), lineOf(command.Location())})
	}
	return paths
}

func lineOf(at []parser.Range) int {
	if len(at) == 0 {
		return 0
	}
	return at[0].Start.Line
}

// A Base is the image of a FROM instruction, given the build arguments. A part that is not known before the build is AnyValue.
type Base struct {
	Operand
	// Argument is the build argument that holds the whole name, or "".
	Argument string
}

// String returns the image with its line.
func (b Base) String() string { return fmt.Sprintf("%s (line %d)", b.Text, b.Line) }

var wholeArgument = regexp.MustCompile(`^\$(?:(\w+)|\{(\w+)\})$`)

// unpinnedBases returns the base images that are known not to be pinned by digest.
func unpinnedBases(stages []instructions.Stage, global scope) (bases []Base) {
	for _, image := range baseImages(stages, global.expand) {
		mayHaveDigest := strings.Contains(image.Text, "@") || strings.HasSuffix(image.Text, AnyValue)
		mayBeStage := strings.Contains(image.Text, AnyValue) && !strings.ContainsAny(image.Text, ":/")
		if image.Text == "" || mayHaveDigest || mayBeStage {
			continue
		}
		base := Base{Operand: image}
		stage := stages[slices.IndexFunc(stages, func(s instructions.Stage) bool { return lineOf(s.Location) == image.Line })]
		if match := wholeArgument.FindStringSubmatch(stage.BaseName); match != nil {
			base.Argument = match[1] + match[2]
		}
		bases = append(bases, base)
	}
	return bases
}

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
