package ociimages

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/moby/buildkit/frontend/dockerfile/instructions"
	"github.com/moby/buildkit/frontend/dockerfile/parser"
	"github.com/moby/buildkit/frontend/dockerfile/shell"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// A recipe lists the inputs of a Dockerfile.
type recipe struct {
	// Taken holds the paths read from the build context, and Bases the base images.
	Taken, Bases []mention
	// Computed holds further paths of the context: those that depend on a stage's variables or on the Unit's build arguments. A part
	// that is not known before the build is "*". They are no external inputs, which would change existing tags.
	Computed []mention
}

// A mention is a string in a Dockerfile and the line of its instruction.
type mention struct {
	Text string
	Line int
}

// readRecipe parses a Dockerfile with BuildKit's parser. given holds the build arguments by name.
func readRecipe(text []byte, given map[string]string) (r recipe, err error) {
	parsed, err := parser.Parse(bytes.NewReader(text))
	if err != nil {
		return r, err
	}
	stages, arguments, err := instructions.Parse(parsed.AST, nil)
	if err != nil {
		return r, err
	}
	expand := expander(parsed.EscapeToken, arguments)
	var names []string
	global := scope{lex: shell.NewLex(parsed.EscapeToken), values: map[string]string{}}
	for i := range arguments {
		global.declare(&arguments[i], given)
	}
	scopes := map[string]scope{}
	for _, stage := range stages {
		variables := scope{lex: global.lex, values: map[string]string{}, global: global.values}
		maps.Copy(variables.values, scopes[strings.ToLower(stage.BaseName)].values)
		scopes[strings.ToLower(stage.Name)] = variables
		if base, err := expand(stage.BaseName); err == nil && base != "scratch" && !slices.Contains(names, strings.ToLower(base)) {
			r.Bases = append(r.Bases, mention{base, lineOf(stage.Location)})
		}
		for _, c := range stage.Commands {
			variables.declare(c, given)
			taken := contextPaths(c, expand)
			for _, from := range taken {
				r.Taken = append(r.Taken, mention{from, lineOf(c.Location())})
			}
			for _, from := range contextPaths(c, variables.expand) {
				if !slices.Contains(taken, from) {
					r.Computed = append(r.Computed, mention{from, lineOf(c.Location())})
				}
			}
		}
		if stage.Name != "" {
			names = append(names, strings.ToLower(stage.Name))
		}
	}
	return r, nil
}

var errUnknownValue = errors.New("a variable has no value before the build")

// expander puts the defaults of the arguments before the first FROM into a word.
func expander(escape rune, arguments []instructions.ArgCommand) instructions.SingleWordExpander {
	lex, env := shell.NewLex(escape), []string{}
	expand := func(word string) (string, error) {
		out, unknown, err := lex.ProcessWord(word, shell.EnvsFromSlice(env))
		if err == nil && len(unknown) > 0 {
			err = errUnknownValue
		}
		return out, err
	}
	for _, a := range arguments {
		for _, pair := range a.Args {
			if pair.Value == nil {
				continue
			}
			if value, err := expand(*pair.Value); err == nil {
				env = append(env, pair.Key+"="+value)
			}
		}
	}
	return expand
}

// contextPaths returns the cleaned paths that an instruction reads from the build context.
func contextPaths(c instructions.Command, expand instructions.SingleWordExpander) []string {
	var paths []string
	switch c := c.(type) {
	case *instructions.CopyCommand:
		if c.From == "" {
			paths = c.SourcePaths
		}
	case *instructions.AddCommand:
		paths = slices.DeleteFunc(slices.Clone(c.SourcePaths),
			func(p string) bool { return strings.Contains(p, "://") || strings.HasPrefix(p, "git@") })
	case *instructions.RunCommand:
		if c.Expand(expand) != nil {
			return nil
		}
		for _, m := range instructions.GetMounts(c) {
			if m.Type == instructions.MountTypeBind && m.From == "" {
				paths = append(paths, m.Source)
			}
		}
	}
	var out []string
	for _, p := range paths {
		if p, err := expand(p); err == nil {
			out = append(out, strings.TrimPrefix(path.Clean("/"+p), "/"))
		}
	}
	return out
}

func lineOf(at []parser.Range) int {
	if len(at) == 0 {
		return 0
	}
	return at[0].Start.Line
}

// notes describes the inputs that the hash does not cover. files holds the Dockerfile and its companion files.
func (r recipe) notes(files []string, covers func(string) bool, uncovered func(pattern string) []string) (notes []string) {
	var outside []string
	for _, file := range files {
		if !covers(file) {
			outside = append(outside, file+" itself")
		}
	}
	for _, m := range r.Taken {
		if text := fmt.Sprintf("%s (line %d)", shownPath(m.Text), m.Line); !covers(m.Text) && !slices.Contains(outside, text) {
			outside = append(outside, text)
		}
	}
	for _, m := range r.Computed {
		if names := uncovered(m.Text); len(names) > 0 {
			outside = append(outside, fmt.Sprintf("%s (line %d)", wording.Some(names, 3), m.Line))
		}
	}
	if len(outside) > 0 {
		notes = append(notes, fmt.Sprintf("a change of %s builds no new image: source.path and source.inputs leave it out",
			strings.Join(outside, ", ")))
	}
	return notes
}

// unpinned returns the base images that are not pinned by digest.
func (r recipe) unpinned() (bases []string) {
	for _, m := range r.Bases {
		if text := fmt.Sprintf("%s (line %d)", m.Text, m.Line); !strings.Contains(m.Text, "@sha256:") {
			bases = append(bases, text)
		}
	}
	return bases
}

func shownPath(p string) string {
	if p == "" {
		return "the whole repository"
	}
	return p
}

// covered returns a test for whether the input hash covers a file, or any file in a directory. inputs are patterns relative to dir;
// nil selects everything.
func covered(dir string, inputs []string, isFile func(string) bool) func(string) bool {
	if inputs == nil {
		inputs = []string{"**"}
	}
	return func(name string) bool {
		file := isFile(name)
		return slices.ContainsFunc(inputs, func(p string) bool { return reaches(parts(path.Join(dir, p)), parts(name), file) })
	}
}

func parts(p string) []string {
	if p = strings.Trim(path.Clean("/"+p), "/"); p == "" {
		return nil
	}
	return strings.Split(p, "/")
}

// reaches reports whether a pattern selects a file, or anything in a directory. For the root it must select everything.
func reaches(pattern, name []string, file bool) bool {
	switch {
	case len(pattern) == 0:
		return true // selecting a directory selects its content
	case len(name) == 0 && file:
		return !slices.ContainsFunc(pattern, func(part string) bool { return part != "**" })
	case len(name) == 0:
		return pattern[0] == "**"
	case pattern[0] == "**":
		return reaches(pattern[1:], name, file) || reaches(pattern, name[1:], file)
	}
	// A name may be a pattern of the Dockerfile, which is not looked into.
	if ok, err := path.Match(pattern[0], name[0]); !strings.ContainsAny(name[0], "*?[") && (err != nil || !ok) {
		return false
	}
	return len(name) == 1 && !file || reaches(pattern[1:], name[1:], file)
}
