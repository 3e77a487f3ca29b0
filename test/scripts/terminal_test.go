package scripts

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/creack/pty"
	"github.com/rogpeppe/go-internal/testscript"
)

// columns is the width of the pseudo-terminal.
const columns = 100

// inTerminal is the program "in-terminal COMMAND...". It runs the command on a pseudo-terminal, prints the text that
// remains on the screen, and exits as the command did. Each question gets the next line of standard input as its answer.
func inTerminal() {
	command := exec.Command(os.Args[1], os.Args[2:]...)
	command.Env = append(os.Environ(), "TERM=xterm", "GIT_PAGER=cat")
	terminal, err := pty.StartWithSize(command, &pty.Winsize{Rows: 50, Cols: columns})
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(125)
	}
	fmt.Print(finalScreen(converse(terminal, bufio.NewScanner(os.Stdin))))
	_ = command.Wait() // the exit code reports a failure
	os.Exit(command.ProcessState.ExitCode())
}

// converse answers questions until the terminal closes, and returns all its output.
func converse(terminal io.ReadWriter, answers *bufio.Scanner) string {
	var output []byte
	reader := bufio.NewReader(terminal)
	for {
		c, err := reader.ReadByte()
		if err != nil { // Linux reports a closed terminal as an I/O error
			return string(output)
		}
		if output = append(output, c); bytes.HasSuffix(output, []byte("[y/N] ")) {
			answers.Scan()
			_, _ = fmt.Fprintln(terminal, answers.Text()) // if the terminal has closed, the next read fails too
		}
	}
}

// erasure is the sequence with which the live view removes its lines.
var erasure = regexp.MustCompile(`^\x1b\[(\d+)A\x1b\[J`)

// finalScreen returns the output without the lines that were erased.
func finalScreen(output string) string {
	var lines []string
	for line := range strings.Lines(strings.ReplaceAll(output, "\r\n", "\n")) {
		if match := erasure.FindStringSubmatch(line); match != nil {
			erased, _ := strconv.Atoi(match[1])
			lines = lines[:len(lines)-erased]
			line = line[len(match[0]):]
		}
		lines = append(lines, line)
	}
	return strings.Join(lines, "")
}

// cmdScreen fails unless standard output has exactly the lines of a file, and fits the terminal. Lines are compared as by cmdShown.
func cmdScreen(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: screen FILE")
	}
	want, got := strings.Split(ts.ReadFile(args[0]), "\n"), strings.Split(ts.ReadFile("stdout"), "\n")
	if len(want) != len(got) {
		ts.Fatalf("want %d lines, got %d", len(want)-1, len(got)-1)
	}
	for i, line := range got {
		if !lineLike(want[i]).MatchString(line) || utf8.RuneCountInString(line) > columns {
			ts.Fatalf("line %d: want %q within %d columns, got %q", i+1, want[i], columns, line)
		}
	}
}
