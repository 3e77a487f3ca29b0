//go:build e2e

package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

var variants = []string{"container", "host"}

func TestRejectedStateIsUploaded(t *testing.T) {
	hosttest.Full(t)
	_, image := images(t)
	for _, variant := range variants {
		t.Run(variant, func(t *testing.T) {
			r := newRemote(t)
			repo := newRepository(t, r, image, mainWorkflow)
			options := []string{"--env", "TF_PLUGIN_CACHE_DIR=/github/home/providers"} // must not stay root's either
			if variant == "host" {
				options = useHostVariant(t, repo, r)
			}
			event := filepath.Join(t.TempDir(), "event.json")
			gittest.Write(t, event, `{"repository": {"private": true, "default_branch": "main"}}`)
			options = append(options, "--eventpath", event)
			r.states.readOnly.Store(true)
			if run := runWorkflow(t, repo, r, "push", mainWorkflow, options...); run.succeeded || !strings.Contains(run.log, "uploaded errored.tfstate") {
				t.Error("want a failed run that uploads errored.tfstate")
			}
		})
	}
}

// stuckTool is a Terraform whose apply leaves a state file and ignores interrupts.
const stuckTool = `#!/bin/bash
[ "$1" = apply ] || exec "$(command -v tofu || command -v terraform)" "$@"
trap '' INT
echo '{}' >errored.tfstate
touch "$RUNNER_TEMP/started"
exec sleep 120
`

func TestCancellationSavesRecoveryFiles(t *testing.T) {
	hosttest.Full(t)
	_, image := images(t)
	for _, variant := range variants {
		t.Run(variant, func(t *testing.T) {
			t.Parallel()
			r := newRemote(t)
			repo := newRepository(t, r, image)
			env, m := stepEnv(t, repo, r), newMachine(t, repo)
			gittest.Write(t, m.temp+"/tool", stuckTool)
			runCommand(t, m.temp, "chmod", "+x", "tool")
			step := exec.CommandContext(t.Context(), "docker", slices.Concat([]string{"run", "--rm"}, m.dockerOptions(env),
				[]string{"--env", "INPUT_TERRAFORM=/github/runner_temp/tool", image})...)
			if variant == "host" {
				step = m.hostStep(t, filepath.Join(absoluteRoot(t), "host"),
					append(env, "INPUT_TERRAFORM="+m.temp+"/tool", "GITOPSCTR_BINARY="+imageBinary(t)))
			}

			cancelStep(t, step, m.temp+"/started")

			if kept, err := filepath.Glob(m.home() + "/.local/state/gitopsctr/recovery/dev/infrastructure/*/errored.tfstate"); len(kept) != 1 {
				t.Errorf("want one saved state, got %v, %v", kept, err)
			}
			m.checkOwners(t)
			if got := outputNamed(t, readFile(t, m.outputs()), "result"); got != "failed" {
				t.Errorf("want the result failed, got %q", got)
			}
			if leases := r.git(t, "show", "gitopsctr/leases"); !strings.Contains(leases, "errored.tfstate") {
				t.Errorf("want a lease that waits for recovery, got:\n%s", leases)
			}
		})
	}
}

// cancelStep starts a step and, once the file started exists, signals its first process as GitHub's runner does. The runner
// kills 2.5 seconds after SIGTERM. A busy test machine gets longer, but less than the tool's usual grace period.
func cancelStep(t *testing.T, step *exec.Cmd, started string) {
	t.Helper()
	step.Stdout, step.Stderr, step.WaitDelay = t.Output(), t.Output(), time.Second
	if err := step.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- step.Wait() }()
	keepsRunning := func(d time.Duration) {
		select {
		case err := <-ended:
			t.Fatalf("the step ended early: %v", err)
		case <-time.After(d):
		}
	}
	hosttest.Await(t, "the tool to start", func() bool {
		keepsRunning(100 * time.Millisecond)
		_, err := os.Stat(started)
		return err == nil
	})
	_ = step.Process.Signal(syscall.SIGINT)
	keepsRunning(7500 * time.Millisecond)
	_ = step.Process.Signal(syscall.SIGTERM)
	terminated := time.Now()
	defer time.AfterFunc(30*time.Second, func() { _ = step.Process.Kill() }).Stop()
	if err := <-ended; step.ProcessState.ExitCode() != 1 {
		t.Errorf("want exit code 1, got %v", err)
	}
	t.Logf("the step ended %s after SIGTERM", time.Since(terminated))
}
