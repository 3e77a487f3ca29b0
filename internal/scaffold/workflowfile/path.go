package workflowfile

import (
	"io/fs"
	"path"
	"regexp"
)

// ForgeDirs returns the directories in which GitHub, Gitea and Forgejo have their workflows directory, in the order of preference.
func ForgeDirs() []string { return []string{".github", ".gitea", ".forgejo"} }

// Path returns the path of the workflow in a forge's workflow directory, for the Project in home. A Project in a
// subdirectory gets a file named after that directory, unless gitopsctr.yml already uses it as its working-directory.
func Path(tree fs.FS, dir, home string) string {
	file := path.Join(dir, "gitopsctr.yml")
	existing, _ := fs.ReadFile(tree, file) // it may be missing
	if home == "." || regexp.MustCompile(`(?m)working-directory: ["']?`+regexp.QuoteMeta(home)+`/?(["',}]|\s*$)`).Match(existing) {
		return file
	}
	return path.Join(dir, "gitopsctr-"+DirName(home)+".yml")
}

// DirName returns the name that a Project's directory has in file names and GitHub environments.
func DirName(dir string) string { return regexp.MustCompile(`\W+`).ReplaceAllString(dir, "-") }
