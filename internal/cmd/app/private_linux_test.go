package app

import (
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
)

// The test runs itself as a controller, which starts a tool that tries to read its environment.
func TestToolsCannotLookIntoTheController(t *testing.T) {
	t.Parallel()
	for private, want := range map[string]string{"no": "canary-4711", "yes": "closed"} {
		out := make(chan string, 1)
		go func() {
			// Drop root's inspection capabilities for this thread and its children, as in a container.
			runtime.LockOSThread()
			for _, right := range []uintptr{unix.CAP_SYS_PTRACE, unix.CAP_SYS_ADMIN, unix.CAP_PERFMON} {
				_ = unix.Prctl(unix.PR_CAPBSET_DROP, right, 0, 0, 0)
			}
			c := exec.Command(os.Args[0], "-test.run=^TestHelperController$")
			c.Env = append(os.Environ(), "HELPER_CONTROLLER="+private, "INPUT_CANARY=canary-4711")
			data, err := c.CombinedOutput()
			out <- fmt.Sprintf("%s (%v)", data, err)
		}()
		if got := <-out; !strings.Contains(got, want) || private == "yes" && strings.Contains(got, "canary-4711") {
			t.Errorf("private %s: want %s, got %s", private, want, got)
		}
	}
}

// TestHelperController is the child process of the test above.
func TestHelperController(t *testing.T) {
	private := os.Getenv("HELPER_CONTROLLER")
	if private == "" {
		return
	}
	if private == "yes" {
		keepPrivate(cli.Std())
		if value := os.Getenv("INPUT_CANARY"); value != "" {
			t.Errorf("the process still has %s", value)
		}
	}
	c := exec.Command("sh", "-c", "tr '\\0' '\\n' < /proc/$PPID/environ | grep CANARY || echo closed; tr '\\0' '\\n' < /proc/self/environ | grep CANARY || true")
	if private == "no" {
		c.Env = []string{"PATH=" + os.Getenv("PATH")}
	}
	data, err := c.CombinedOutput()
	fmt.Printf("%s%v\n", data, err)
}
