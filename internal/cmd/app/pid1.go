//go:build unix

package app

import (
	"errors"
	"os"
	"os/exec"
	"os/signal"
	"syscall"

	"golang.org/x/term"
)

// underInit runs the program as PID 1 has to be run: as a child of a small init that passes signals on and reaps what
// tools leave behind. A process that is itself PID 1 ignores signals that it has no handler for, and nobody else reaps.
// It returns the exit code; ok is false when this process is not PID 1 and should go on by itself.
func underInit() (code int, ok bool) {
	if os.Getpid() != 1 {
		return 0, false
	}
	self, err := os.Executable()
	if err != nil {
		return 0, false
	}
	signals := make(chan os.Signal, 16)
	signal.Notify(signals, asking...)
	pipes := make(chan os.Signal, 1)
	signal.Notify(pipes, syscall.SIGPIPE) // a reader that is gone is the child's business
	child, err := startChild(self)
	if err != nil {
		return 0, false
	}
	go func() {
		for s := range signals {
			_ = child.Process.Signal(s) // it may have ended by now
		}
	}()
	return reap(child.Process.Pid), true
}

// startChild starts the program. On a terminal the child becomes its foreground process group: a key then sends its signal to
// the child alone, not to us as well, who would pass it on as a second one.
func startChild(self string) (*exec.Cmd, error) {
	start := func(attr *syscall.SysProcAttr) (*exec.Cmd, error) {
		child := exec.Command(self, os.Args[1:]...)
		child.Stdin, child.Stdout, child.Stderr = os.Stdin, os.Stdout, os.Stderr
		child.SysProcAttr = attr
		return child, child.Start()
	}
	if fd := int(os.Stdin.Fd()); term.IsTerminal(fd) {
		if child, err := start(&syscall.SysProcAttr{Setpgid: true, Foreground: true, Ctty: fd}); err == nil {
			return child, nil
		} // it is not our terminal
	}
	return start(nil)
}

// reap waits for every child, adopted ones included, until the one with the given PID has ended, and returns its exit code
// as a shell would: 128 and the signal for one that was killed.
func reap(pid int) int {
	for {
		var status syscall.WaitStatus
		ended, err := syscall.Wait4(-1, &status, 0, nil)
		switch {
		case errors.Is(err, syscall.EINTR):
		case err != nil:
			return 1
		case ended != pid:
		case status.Signaled():
			return 128 + int(status.Signal())
		case status.Exited():
			return status.ExitStatus()
		}
	}
}
