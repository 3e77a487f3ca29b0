package app

import (
	"cmp"
	"os"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// Older versions of GitHub's runner give a container the variable RUNNER_TEMP with its path on the host, and mount nothing there. All
// versions mount its subdirectory _github_home as the container's home directory.

// tempParent returns the directory that holds the temporary directories of all runs.
func tempParent(s *cli.IO) string {
	return cmp.Or(existingDir(s.Getenv("RUNNER_TEMP")), os.TempDir())
}

// existingDir returns path if it is a directory, and otherwise "".
func existingDir(path string) string {
	if info, err := os.Stat(path); err != nil || !info.IsDir() {
		return ""
	}
	return path
}

// settingPrefixes start the names of the variables that choose where a step keeps its files.
var settingPrefixes = []string{"INPUT_", "GITOPSCTR_", "XDG_"}

// relocateRunnerTemp returns s with the home directory in place of a RUNNER_TEMP that does not exist, also in the paths of inputs and
// settings. Their files then outlive the container. It warns about those paths, because other steps must look for the files elsewhere.
func relocateRunnerTemp(s *cli.IO) (*cli.IO, []report.Problem) {
	missing := s.Getenv("RUNNER_TEMP")
	if missing == "" || existingDir(missing) != "" {
		return s, nil
	}
	home := cmp.Or(existingDir(s.Getenv("HOME")), os.TempDir())
	relocated := *s
	relocated.Environ = nil
	var moved []string
	for _, entry := range s.Environ {
		name, value, _ := strings.Cut(entry, "=")
		isSetting := slices.ContainsFunc(settingPrefixes, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
		if name == "RUNNER_TEMP" {
			entry = name + "=" + home
		} else if paths := replaceDir(value, missing, home); isSetting && paths != value {
			entry = name + "=" + paths
			moved = append(moved, name)
		}
		relocated.Environ = append(relocated.Environ, entry)
	}
	if len(moved) == 0 {
		return &relocated, nil
	}
	return &relocated, []report.Problem{relocationWarning(moved)}
}

// replaceDir replaces a directory at the start of each line of paths.
func replaceDir(paths, old, replacement string) string {
	lines := strings.Split(paths, "\n")
	for i, line := range lines {
		if line == old || strings.HasPrefix(line, old+"/") {
			lines[i] = replacement + strings.TrimPrefix(line, old)
		}
	}
	return strings.Join(lines, "\n")
}

// relocationWarning describes the variables whose paths were moved.
func relocationWarning(variables []string) report.Problem {
	var settings []string
	for _, name := range slices.Sorted(slices.Values(variables)) {
		if input, isInput := strings.CutPrefix(name, "INPUT_"); isInput {
			name = "the input " + strings.ToLower(input)
		}
		settings = append(settings, name)
	}
	return report.Problem{Severity: report.Warning,
		Message: "this runner does not mount RUNNER_TEMP into the container, so the files of " + wording.All(settings) +
			" are below ${{ runner.temp }}/_github_home instead",
		Fix: "name that directory or the workspace in all steps that use them, or upgrade the runner"}
}
