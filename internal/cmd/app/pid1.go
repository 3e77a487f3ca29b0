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

// underInit runs the program as a child if this process is PID 1, which must forward signals and reap orphans. It returns the
// child's exit code, or false if the caller should run the program itself.
//
// An init program such as tini cannot do this. PID 1 has the Action's inputs in its environment, and unlike protectProcess, tini lets its
// descendants read that in /proc/1/environ.
func underInit() (code int, ok bool) {
	if os.Getpid() != 1 {
		return 0, false
	}
	self, err := os.Executable()
	if err != nil {
		return 0, false
	}
	signals := make(chan os.Signal, 16)
	signal.Notify(signals, stopSignals...)
	pipes := make(chan os.Signal, 1)
	signal.Notify(pipes, syscall.SIGPIPE) // the child handles a closed pipe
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

// startChild starts the program. On a terminal it becomes the foreground process group, so that Ctrl-C reaches it only once.
func startChild(self string) (*exec.Cmd, error) {
	start := func(attr *syscall.SysProcAttr) (*exec.Cmd, error) {
		child := exec.Command(self, os.Args[1:]...)
		child.Stdin = os.Stdin
		child.Stdout = os.Stdout
		child.Stderr = os.Stderr
		child.SysProcAttr = attr
		return child, child.Start()
	}
	if fd := int(os.Stdin.Fd()); term.IsTerminal(fd) {
		// This fails if the terminal is not our controlling terminal. The child then starts without it.
		if child, err := start(&syscall.SysProcAttr{Setpgid: true, Foreground: true, Ctty: fd}); err == nil {
			return child, nil
		}
	}
	return start(nil)
}

// reap waits for all children until pid exits, and returns its exit code as a shell would.
func reap(pid int) int {
	for {
		var status syscall.WaitStatus
		ended, err := syscall.Wait4(-1, &status, 0, nil)
		switch {
		case errors.Is(err, syscall.EINTR):
		case err != nil:
			return 1
		case ended != pid: // an orphan
		case status.Signaled():
			return 128 + int(status.Signal())
		case status.Exited():
			return status.ExitStatus()
		}
	}
}
