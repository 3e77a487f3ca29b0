// Package hosttest gives tests portable access to the programs and processes of the machine. Only tests import it.
package hosttest

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"time"
)

// LazyGC is an environment entry for short Go processes, such as gitopsctr and terraform. With it, most of them exit before their
// first garbage collection.
const LazyGC = "GOGC=1600"

// OneProcessor returns another entry for those processes. Parallel tests keep all processors busy already, and waking a second thread
// costs a tenth of a script's CPU time. The caller's own GOMAXPROCS takes precedence.
func OneProcessor() string { return "GOMAXPROCS=" + cmp.Or(os.Getenv("GOMAXPROCS"), "1") }

// RunUnitsConcurrently undoes OneProcessor in a test binary that acts as gitopsctr, where it would run one Unit at a time. The tools
// that it starts keep the entry.
func RunUnitsConcurrently() { runtime.SetDefaultGOMAXPROCS() }

// Timeout bounds a wait for an event that must happen. It is long enough for a busy machine, so only a hang reaches it.
const Timeout = 5 * time.Minute

// Await polls until happened returns true. After Timeout it ends the test with an error that names the event.
func Await(t testing.TB, event string, happened func() bool) {
	t.Helper()
	for deadline := time.Now().Add(Timeout); !happened(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("timed out after %s waiting for %s", Timeout, event)
		}
	}
}

// A Process is a running process.
type Process struct {
	PID, Group int
	// Command is the command line, with its arguments separated by spaces.
	Command string
}

// AwaitExit waits until no running process matches. After the timeout it returns an error that names a matching process.
func AwaitExit(timeout time.Duration, matches func(Process) bool) error {
	for deadline := time.Now().Add(timeout); ; time.Sleep(50 * time.Millisecond) {
		process, found, err := find(matches)
		if err != nil || !found {
			return err
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("process %d is still running: %s", process.PID, process.Command)
		}
	}
}

// find returns the first running process that matches. It ignores zombies, because process 1 of a container may never reap them.
func find(matches func(Process) bool) (Process, bool, error) {
	out, err := exec.Command("ps", "-A", "-ww", "-o", "pid=", "-o", "pgid=", "-o", "stat=", "-o", "args=").Output()
	if err != nil {
		return Process{}, false, fmt.Errorf("list processes: %w", err)
	}
	for line := range strings.Lines(string(out)) {
		fields := strings.Fields(line)
		if len(fields) < 3 || strings.HasPrefix(fields[2], "Z") {
			continue
		}
		pid, pidErr := strconv.Atoi(fields[0])
		group, groupErr := strconv.Atoi(fields[1])
		if err := cmp.Or(pidErr, groupErr); err != nil {
			return Process{}, false, fmt.Errorf("parse the output of ps: %w", err)
		}
		p := Process{PID: pid, Group: group, Command: strings.Join(fields[3:], " ")}
		if matches(p) {
			return p, true, nil
		}
	}
	return Process{}, false, nil
}
