package command

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// hiddenFailure returns a warning if a shell script can exit with 0 although one of its commands has failed, or nil. The Unit would then
// count as deployed. The check reads the script's text, and does not follow the files that it starts.
func hiddenFailure(pointer, script string) *driver.Error {
	interpreter := interpreterOf(script)
	shell, options := shellOf(interpreter)
	stopsAtFailure := len(interpreter) == 0 && !strings.Contains(script, "tee") // it runs with sh -e
	if shell == "" || stopsAtFailure {
		return nil
	}
	all := statementsOf(script)
	settings := strings.Join(append([]string{"set " + options}, all...), "\n")
	continues := len(interpreter) > 0 && !decidesErrexit.MatchString(settings) && continuesAfterFailure(all)
	teeHides := !readsPipeStatus.MatchString(settings) && slices.ContainsFunc(all, pipesFailureIntoTee)

	const withoutErrexit, withoutPipefail = "its #! line replaces sh -e", "it pipes into tee without pipefail"
	var cause, line string
	switch {
	case continues && teeHides:
		cause, line = withoutErrexit+" and "+withoutPipefail, "set -eo pipefail"
	case continues:
		cause, line = withoutErrexit, "set -e"
	case teeHides:
		cause, line = withoutPipefail, "set -o pipefail"
	default:
		return nil
	}
	edit := "add the line " + line + " after the #! line"
	switch {
	case len(interpreter) == 0:
		edit = "start it with the line #!/bin/bash -eo pipefail"
	case teeHides && (shell == "sh" || shell == "dash"): // the sh of Debian and Ubuntu has no pipefail
		edit = "change " + shell + " to bash, and " + edit
	}
	return driver.Invalid(pointer, "can succeed after a command has failed, because "+cause,
		edit+"; that edit runs the Unit's apply command again")
}

// shellOf returns the shell that the words of a #! line start, and its options. The shell is "" for another interpreter.
func shellOf(interpreter []string) (shell, options string) {
	if len(interpreter) == 0 {
		return "sh", ""
	}
	for i, word := range interpreter { // env may come first
		if name := path.Base(word); slices.Contains([]string{"sh", "bash", "dash", "ash", "ksh", "zsh"}, name) {
			return name, strings.Join(interpreter[i+1:], " ")
		}
	}
	return "", ""
}

// These match statements, one on each line.
var (
	// decidesErrexit matches a choice of what happens after a failure: -e, an explicit +e, or a trap.
	decidesErrexit  = regexp.MustCompile(`(?m)\bset (.* )?([-+][a-zA-Z]*e[a-zA-Z]*|errexit)( |$)|\btrap .* ERR\b`)
	readsPipeStatus = regexp.MustCompile(`(?m)\bset .*\bpipefail\b|(?i:pipestatus)`)
	readsExitCode   = regexp.MustCompile(`\$\?|(?i:pipestatus)`)
	// harmless matches a command whose failure is unlikely or is a condition: shell syntax, an assignment, or a builtin such as echo.
	harmless = regexp.MustCompile(`^(\w+\+?=[^ (\x60]*( |$))*$|^\w+\+?=\(|^cat <<|^(if|elif|else|while|until|for|case|done|fi|esac|\[\[?|test|!|` +
		`echo|printf|set|shopt|trap|export|local|readonly|declare|unset|exec|exit|return|break|continue|true|:)( |$)`)
	blockEnd = regexp.MustCompile(`^(esac|\}|\))$`)
	// conditionStart matches the keywords before a condition, which tests only the exit code of tee.
	conditionStart = regexp.MustCompile(`^((if|elif|while|until|!) )+`)
	intoTee        = regexp.MustCompile(`\|&? ?(sudo )?tee( |$)`)
)

// continuesAfterFailure reports whether a statement that can fail is followed by another one, which does not read its exit code.
func continuesAfterFailure(statements []string) bool {
	for i, statement := range statements {
		handlesFailure := strings.Contains(statement, "||")
		if handlesFailure || blockEnd.MatchString(statement) || !canFail(statement) {
			continue
		}
		if next := nextToRun(statements[i+1:]); next != "" && !readsExitCode.MatchString(next) {
			return true
		}
	}
	return false
}

// nextToRun returns the first of the remaining statements that is not in another branch of an if, or "".
func nextToRun(remaining []string) string {
	skipped := 0 // the depth inside the other branches
	for _, statement := range remaining {
		keyword, _, _ := strings.Cut(statement, " ")
		startsOtherBranch := skipped == 0 && (keyword == "else" || keyword == "elif")
		startsNestedIf := skipped > 0 && keyword == "if"
		switch {
		case keyword == "fi":
			skipped = max(0, skipped-1)
		case startsOtherBranch, startsNestedIf:
			skipped++
		case skipped == 0 && !blockEnd.MatchString(statement):
			return statement
		}
	}
	return ""
}

// pipesFailureIntoTee reports whether tee reads from a command that can fail. "echo text | sudo tee file" only writes a file.
func pipesFailureIntoTee(statement string) bool {
	tee := intoTee.FindStringIndex(statement)
	if tee == nil {
		return false
	}
	pipelines := strings.Split(statement[:tee[0]], "&&")
	pipeline := conditionStart.ReplaceAllString(strings.TrimSpace(pipelines[len(pipelines)-1]), "")
	endsBlock := pipeline == "done" || strings.HasPrefix(pipeline, "done ")
	return endsBlock || canFail(pipeline)
}

// canFail reports whether a list or a pipeline has a command that is not harmless.
func canFail(statement string) bool {
	for command := range strings.SplitSeq(strings.ReplaceAll(statement, "&&", "|"), "|") {
		if !harmless.MatchString(strings.TrimSpace(command)) {
			return true
		}
	}
	return false
}

var (
	hereDocument = regexp.MustCompile(`(?:^|[^<])<<-?\s*['"\\]?([A-Za-z_]\w*)`)
	// literal matches an escaped character, a quoted string or a comment.
	literal = regexp.MustCompile(`(?s)\\.|'[^']*'|"(?:[^"\\]|\\.)*"|(?:^|\s)#[^\n]*`)
	// operator matches the characters that separate words and commands, unless they are quoted.
	operator  = regexp.MustCompile(`[\s;&|]`)
	continued = regexp.MustCompile(`([&|]{2}|\|)\s+`)
	// blockStart matches the keywords and function headers before the first command of a block.
	blockStart = regexp.MustCompile(`^((then|do|\{|\(|function \S+|[\w-]+ ?\(\))( |$))+`)
)

// statementsOf splits a script at line breaks and semicolons. It leaves out comments and here-documents, and turns each quoted string
// into one word. It is no parser: the statements of all blocks and functions are in one list.
func statementsOf(script string) (statements []string) {
	code := literal.ReplaceAllStringFunc(withoutHereDocuments(script), func(text string) string {
		switch before, _, isComment := strings.Cut(text, "#"); {
		case isComment && strings.TrimSpace(before) == "":
			return before
		case text == "\\\n":
			return " "
		case text[0] == '"': // it may run a command, or read an exit code
			return operator.ReplaceAllString(text, "_")
		}
		return "_"
	})
	code = strings.NewReplacer(";", "\n", "else ", "else\n").Replace(continued.ReplaceAllString(code, "$1 "))
	for line := range strings.Lines(code) {
		if statement := blockStart.ReplaceAllString(strings.Join(strings.Fields(line), " "), ""); statement != "" {
			statements = append(statements, statement)
		}
	}
	return statements
}

func withoutHereDocuments(script string) string {
	var code strings.Builder
	delimiter := ""
	for line := range strings.Lines(script) {
		if delimiter == "" {
			code.WriteString(line)
			if m := hereDocument.FindStringSubmatch(line); m != nil {
				delimiter = m[1]
			}
		} else if strings.TrimSpace(line) == delimiter {
			delimiter = ""
		}
	}
	return code.String()
}
