package workflowfile

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
)

// FindGenerated returns the path and the text of the generated workflow of the Project in home, with the team's edits. The path is "" if
// it has none.
func FindGenerated(tree fs.FS, home string) (string, []byte) {
	for _, dir := range ForgeDirs() {
		file := Path(tree, path.Join(dir, "workflows"), home)
		text, _ := fs.ReadFile(tree, file) // it may be missing
		if generatedStep(field(parseNode(string(text)), "jobs", checkJob)) != nil {
			return file, text
		}
	}
	return "", nil
}

var (
	// allSecrets matches the expression with which a step can export any secret.
	allSecrets   = regexp.MustCompile(`(?i)toJSON\(\s*secrets\s*\)`)
	variableWord = regexp.MustCompile(`[\w-]+`)
)

// Unnamed returns those variables of an environment's jobs whose names occur nowhere in a workflow. Any mention counts, also in a comment,
// because a step of the team may set a variable. An environment that the workflow leaves out needs none.
func Unnamed(text []byte, environment string, variables []string) []string {
	isOmitted := len(Workflow{Stages: [][]string{{environment}}}.WithStagesOf(text).omitted) > 0
	if isOmitted || allSecrets.Match(text) {
		return nil
	}
	words := variableWord.FindAllString(string(text), -1)
	return slices.DeleteFunc(slices.Clone(variables), func(variable string) bool { return slices.Contains(words, variable) })
}
