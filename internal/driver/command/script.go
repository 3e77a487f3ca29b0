package command

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// invocation returns the program and the arguments that run a script. The program is sh -e, unless a #! line names an
// interpreter. The script is then written to a file in dir. The #! line is split here and not by the kernel, so it may have
// several arguments, and dir need not allow execution.
func invocation(script, dir string) ([]string, error) {
	interpreter := interpreterOf(script)
	if len(interpreter) == 0 {
		return []string{"sh", "-e", "-c", script}, nil
	}
	file := filepath.Join(dir, "script")
	return append(interpreter, file), os.WriteFile(file, []byte(script), 0o600)
}

// interpreterOf returns the words of a script's #! line, or none.
func interpreterOf(script string) []string {
	first, _, _ := strings.Cut(script, "\n")
	if line, named := strings.CutPrefix(first, "#!"); named {
		return strings.Fields(line)
	}
	return nil
}

// bashOnly matches the most common Bash syntax that the sh of Debian and Ubuntu lacks, at the start of a command.
var bashOnly = regexp.MustCompile(`(?m)(?:^|[;&|]|\b(?:if|while|until|then|do)\b)\s*(\[\[ |source |set -\w*o pipefail)`)

// shellWarnings warns about CRLF line endings, hidden failures, and Bash syntax in a script that runs with sh. In sh, such syntax
// either fails with the exit code that means changes, or makes a condition false.
func (c commands) shellWarnings() (warnings []*driver.Error) {
	for _, command := range []struct{ name, script string }{{"apply", c.Apply}, {"plan", c.Plan}, {"verify", c.Verify}, {"destroy", c.Destroy}} {
		pointer := "/commands/" + command.name
		if strings.Contains(command.script, "\r\n") {
			warnings = append(warnings, driver.Invalid(pointer,
				"has CRLF line endings, which a shell takes as part of each line's last word", "end its lines with LF"))
		}
		if match := bashOnly.FindStringSubmatch(command.script); match != nil && !strings.HasPrefix(command.script, "#!") {
			warnings = append(warnings, driver.Invalid(pointer,
				"runs with sh, which may not have "+strings.TrimSpace(match[1]), "start it with the line #!/bin/bash -e"))
		}
		if hasEffects := command.name == "apply" || command.name == "destroy"; !hasEffects {
			continue
		}
		if hidden := hiddenFailure(pointer, command.script); hidden != nil {
			warnings = append(warnings, hidden)
		}
	}
	return warnings
}
