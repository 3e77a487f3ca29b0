package hosttest

import (
	"os/exec"
	"strings"
	"testing"
	"time"
)

func TestAwaitExit(t *testing.T) {
	t.Parallel()
	child := exec.CommandContext(t.Context(), "sleep", "600")
	if err := child.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = child.Wait() })
	isChild := func(p Process) bool { return p.PID == child.Process.Pid }
	if err := AwaitExit(0, isChild); err == nil || !strings.Contains(err.Error(), "still running") {
		t.Errorf("want an error for a running process, got %v", err)
	}
	if err := child.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	if err := AwaitExit(time.Minute, isChild); err != nil {
		t.Errorf("a killed process counts as running until it is reaped: %v", err)
	}
}
