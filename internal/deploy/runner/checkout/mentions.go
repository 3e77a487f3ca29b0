package checkout

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/project/source"
)

// pipelineFile matches the files that define CI jobs.
var pipelineFile = regexp.MustCompile(`^(\.(github|gitea|forgejo)/|\.gitlab-ci\.yml$)`)

// Mentions implements driver.Source. It reads the commit and not the checkout, so that no access time changes.
func (c *Checkout) Mentions(variables []string) (map[string]string, error) {
	patterns := map[string]*regexp.Regexp{} // of the variables that are not found yet
	for _, name := range variables {
		patterns[name] = regexp.MustCompile(`\b` + regexp.QuoteMeta(name) + `\b`)
	}
	found := map[string]string{}
	for _, file := range c.codeFiles() {
		if len(patterns) == 0 {
			break
		}
		data, err := c.index.FileSystem().ReadFile(file)
		if err != nil {
			return nil, err
		}
		for name, pattern := range patterns {
			if !bytes.Contains(data, []byte(name)) { // much faster than the pattern
				continue
			}
			if at := pattern.FindIndex(data); at != nil {
				found[name] = fmt.Sprintf("%s:%d", file, 1+bytes.Count(data[:at[0]], []byte("\n")))
				delete(patterns, name)
			}
		}
	}
	return found, nil
}

// codeFiles returns the regular files among the inputs, without those that set or describe variables and never read them.
func (c *Checkout) codeFiles() (files []string) {
	for _, input := range c.inputs.Sorted() {
		for file := range c.index.Below(input) {
			if file.Mode == source.ModeFile || file.Mode == source.ModeExecutable {
				files = append(files, file.Path)
			}
		}
	}
	return slices.DeleteFunc(files, func(file string) bool {
		return c.sources.IsDocument(file) || source.IsMetadata(file) || pipelineFile.MatchString(file)
	})
}
