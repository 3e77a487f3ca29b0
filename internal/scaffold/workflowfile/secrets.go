package workflowfile

import (
	"io/fs"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/lazyregexp"
)

// A GeneratedFile is the generated workflow of a Project, with the team's edits.
type GeneratedFile struct {
	Path string
	text []byte
}

// FindGenerated returns the generated workflow of the Project in home, or false if it has none.
func FindGenerated(tree fs.FS, home string) (GeneratedFile, bool) {
	for _, dir := range ForgeDirs() {
		file := Path(tree, path.Join(dir, "workflows"), home)
		text, _ := fs.ReadFile(tree, file) // it may be missing
		if generatedStep(field(parseNode(string(text)), "jobs", checkJob)) != nil {
			return GeneratedFile{file, text}, true
		}
	}
	return GeneratedFile{}, false
}

var (
	// allSecrets matches the expression with which a step can export any secret.
	allSecrets   = lazyregexp.New(`(?i)toJSON\(\s*secrets\s*\)`)
	variableWord = lazyregexp.New(`[\w-]+`)
)

// Unnamed returns those variables of an environment's jobs whose names occur nowhere in the file. Any mention counts, also in a comment,
// because a step of the team may set a variable. An environment that the workflow leaves out needs none.
func (f GeneratedFile) Unnamed(environment string, variables []string) []string {
	isOmitted := len(Workflow{Stages: [][]string{{environment}}}.WithStagesOf(f.text).omitted) > 0
	if isOmitted || allSecrets.Match(f.text) {
		return nil
	}
	words := variableWord.FindAllString(string(f.text), -1)
	return slices.DeleteFunc(slices.Clone(variables), func(variable string) bool { return slices.Contains(words, variable) })
}
