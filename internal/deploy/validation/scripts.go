package validation

import (
	"bytes"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
)

// checkScripts warns about files that a Unit's shell commands start, if they are not executable or have CRLF line endings.
func (c *sourceChecker) checkScripts(u *resource.AuthoredUnit, tree *source.Index) {
	scripts := resource.SettingsOf(u.Spec).Prepare
	if lister, ok := c.drivers[u.Kind].(driver.ProgramLister); ok {
		scripts = slices.Concat(scripts, lister.Programs(driver.Subject{Spec: u.Spec, Tree: tree.FileSystem()}).Scripts)
	}
	changesModes := strings.Contains(strings.Join(scripts, "\n"), "chmod")
	seen := map[startedFile]bool{}
	for _, script := range scripts {
		for _, started := range startedFiles(script) {
			name, exists := tree.Real(path.Join(u.Source().Path, started.name))
			data, err := tree.FileSystem().ReadFile(name)
			if !exists || err != nil || seen[started] { // a command may create it
				continue
			}
			seen[started] = true
			if file, _ := tree.Entry(name); file.Mode == source.ModeFile && !started.byShell && !changesModes {
				c.problems.warn(u.ErrorAt("/source/path", "a command starts "+name+", which is not executable", "run chmod +x on it, or git add --chmod=+x"))
			}
			first, _, _ := bytes.Cut(data, []byte("\n"))
			convertedByGit := tree.Attributes().Of(name).Builtin != ""
			isScript := started.byShell || bytes.HasPrefix(first, []byte("#!"))
			if isScript && bytes.HasSuffix(first, []byte("\r")) && !convertedByGit {
				c.problems.warn(u.ErrorAt("/source/path", "a command starts "+name+", which has CRLF line endings", "commit it with LF line endings"))
			}
		}
	}
}

// A startedFile is a relative path that a script executes, or passes to a shell.
type startedFile struct {
	name    string
	byShell bool
}

var (
	// unfollowed matches a here-document or a change of directory. The search stops there, because later words may not be commands, and
	// later paths may be relative to another directory.
	unfollowed = regexp.MustCompile(`<<|\b(cd|pushd)\s`)
	// commandStart matches the start of a simple command. It captures the shell, if it starts one, and the first other word.
	commandStart = regexp.MustCompile(`(?m)(?:^|[;&|])[ \t]*(?:(?:if|then|else|do|exec|!|\w+=\S*)[ \t]+)*` +
		`(?:(sh|bash|source|\.)[ \t]+(?:-[eux]+[ \t]+)*)?([\w.][\w./-]*)`)
)

// startedFiles finds the files that a script obviously starts.
func startedFiles(script string) (files []startedFile) {
	script = unfollowed.Split(strings.ReplaceAll(script, "\\\n", " "), 2)[0]
	for _, match := range commandStart.FindAllStringSubmatch(script, -1) {
		shell, name := match[1], match[2]
		if shell != "" || strings.Contains(name, "/") {
			files = append(files, startedFile{name, shell != ""})
		}
	}
	return files
}
