package enginetest

import (
	"bufio"
	"cmp"
	"fmt"
	"strings"

	"github.com/creack/pty"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
)

func (w *World) terminal(args string) {
	list, command := firstWord(args)
	var answers []string
	if list != none {
		answers = strings.Split(list, ",")
	}
	want := cli.ExitOK
	command, fails := strings.CutPrefix(command, "! ")
	if fails {
		want = cli.ExitFailure
	}
	asked, before := 0, w.Remote.Branches()
	got := w.InTerminal(func(string) bool {
		asked++
		return asked <= len(answers) && answers[asked-1] == "y"
	}, strings.Fields(command)...)
	w.remember(before)
	if asked != len(answers) || got != want {
		w.fatalf("want %d questions and exit code %d, got %d and %d", len(answers), want, asked, got)
	}
}

// InTerminal runs gitopsctr on a pseudo-terminal, and returns its exit code. At each question it calls agrees with the output so far.
// That function may carry out steps, as another user would meanwhile.
func (w *World) InTerminal(agrees func(screen string) bool, args ...string) int {
	user, program, err := pty.Open()
	w.Check(err)
	defer func() { w.Check(user.Close()) }()
	const end = "\x00" // macOS discards unread output when a terminal closes, so the reader waits for this instead
	w.cloud.forgetRuns()
	exit := make(chan int, 1)
	go func() {
		streams := &cli.IO{In: program, Out: program, Err: program, Environ: []string{"TERM=xterm", "NO_COLOR=1"},
			Getwd: func() (string, error) { return w.Dir, nil }}
		exit <- cli.Run(w.T.Context(), streams, args, w.open, nil)
		_, _ = program.WriteString(end) // it fails only if the test has ended
	}()
	var screen strings.Builder
	for output := bufio.NewReader(user); !strings.HasSuffix(screen.String(), end); {
		c, err := output.ReadByte()
		w.Check(err)
		if c != '\r' {
			screen.WriteByte(c)
		}
		if !strings.HasSuffix(screen.String(), "[y/N] ") {
			continue
		}
		answer := "n"
		if agrees(screen.String()) {
			answer = "y"
		}
		_, err = fmt.Fprintln(user, answer)
		w.Check(err)
	}
	w.Check(program.Close())
	w.Stdout, w.Stderr = strings.TrimSuffix(screen.String(), end), ""
	w.code = cmp.Or(approvalCode.FindString(w.Stdout), w.code)
	return <-exit
}
