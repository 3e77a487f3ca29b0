// Package shell reads the text of shell scripts. It expands and runs nothing, and reads no file.
//
// Its callers are guards, so it has an answer for every text: it simplifies the lines that the parser rejects, and reads the rest as usual.
package shell

import (
	"errors"
	"path"
	"regexp"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// A Command is one statement of a script. The statements inside a compound one follow it. Its words have no quotes.
type Command struct {
	// Args are the program and its arguments. Words also has the assigned values, redirections, here-documents and items of a loop.
	Args, Words []string
	// Dir is the working directory, relative to that of the script. It follows only a cd to a literal path.
	Dir string
	// Substituted reports that the command is inside $(…) or <(…), and Defines that it defines a function on several lines.
	Substituted, Defines bool
}

// Commands returns the commands of a script or of a statement, in the order of the text.
func Commands(root syntax.Node) []Command { return commandsIn(root, ".", false) }

func commandsIn(root syntax.Node, dir string, substituted bool) (commands []Command) {
	current := 0
	syntax.Walk(root, func(node syntax.Node) bool {
		switch node := node.(type) {
		case *syntax.Stmt:
			args := Args(node)
			current = len(commands)
			commands = append(commands, Command{Args: args, Dir: dir, Substituted: substituted})
			if len(args) == 2 && args[0] == "cd" && strings.IndexAny(args[1], "$-") != 0 {
				dir = path.Join(dir, args[1])
			}
		case *syntax.FuncDecl:
			commands[current].Defines = node.End().Line() > node.Pos().Line()
		case *syntax.Word:
			commands[current].Words = append(commands[current].Words, textOf(node))
		case *syntax.Subshell, *syntax.CmdSubst, *syntax.ProcSubst:
			if _, isSubshell := node.(*syntax.Subshell); node != root {
				commands = append(commands, commandsIn(node, dir, substituted || !isSubshell)...)
				return false
			}
		}
		return true
	})
	return commands
}

// Args returns the program and the arguments of a simple command, and nil for any other statement.
func Args(statement *syntax.Stmt) (args []string) {
	if call, isSimple := statement.Cmd.(*syntax.CallExpr); isSimple {
		for _, word := range call.Args {
			args = append(args, textOf(word))
		}
	}
	return args
}

var unquote = strings.NewReplacer(`"`, "", "'", "", "\\\n", "")

func textOf(word *syntax.Word) string {
	var text strings.Builder
	_ = syntax.NewPrinter(syntax.SingleLine(true)).Print(&text, word) // it supports words, and the writer cannot fail
	return unquote.Replace(text.String())
}

// Fields splits words at spaces and operators. A quoted word may hold further commands, as the argument of sh -c does.
func Fields(words ...string) []string {
	return strings.FieldsFunc(strings.Join(words, " "), func(r rune) bool { return strings.ContainsRune(" \t\r\n;&|()`", r) })
}

// simplifications make a rejected line acceptable. Each loses more of the line's meaning than the one before.
var simplifications = []struct {
	pattern *regexp.Regexp
	with    string
}{
	{regexp.MustCompile(`\$\{+[^}]*\}+`), "$$X"}, // a workflow's expression, or another shell's expansion
	{regexp.MustCompile(`\[\[`), "["},
	{regexp.MustCompile(`<<|["'\x60(){}]|(^|\s)(if|then|elif|else|fi|for|while|until|do|done|case|esac)\b`), " "},
	{regexp.MustCompile(`[^\w\s./:=*#-]`), "\n"},
	{regexp.MustCompile(`.+`), ""},
}

// Parse returns the syntax tree of a text, read as Bash. It drops the rest after 1,000 errors, as in the archive at the end of an installer.
func Parse(text string) *syntax.File {
	text = strings.ToValidUTF8(text, "?")
	for attempts := 1000; ; attempts-- {
		file, err := syntax.NewParser().Parse(strings.NewReader(text), "")
		if err == nil {
			return file
		}
		invalid, _ := errors.AsType[syntax.ParseError](err) // the other of the two has the offset 0
		foreign, _ := errors.AsType[syntax.LangError](err)
		offset := min(int(max(invalid.Pos.Offset(), foreign.Pos.Offset())), len(text)-1)
		start := strings.LastIndex(text[:offset], "\n") + 1
		line, rest, _ := strings.Cut(text[start:], "\n")
		text = text[:start]
		for _, s := range simplifications {
			if attempts > 0 && s.pattern.MatchString(line) {
				text += s.pattern.ReplaceAllString(line, s.with) + "\n" + rest
				break
			}
		}
	}
}
