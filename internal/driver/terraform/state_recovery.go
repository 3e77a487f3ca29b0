package terraform

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/jsonstream"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
)

var _ driver.StateRecoverer = (*Driver)(nil)

// UnlockState implements driver.StateRecoverer with force-unlock. It compares the IDs itself, because Terraform sends none to an http
// backend, which then removes any lock.
func (d *Driver) UnlockState(ctx context.Context, u driver.Unit, workspace, id string) (removed bool, err error) {
	if !validLockID.MatchString(id) {
		return false, &driver.Error{Op: "unlock the state", Detail: fmt.Sprintf("%q is not the ID of a lock", id), Fix: "copy the ID from the failed run's report"}
	}
	return operate(ctx, d, u, operation{[]string{"force-unlock"}, inspecting}, func(s *session, ctx context.Context) (bool, error) {
		s.cli.selectWorkspace(workspace)
		return s.unlock(ctx, id)
	})
}

var validLockID = regexp.MustCompile(`^` + lockIDPattern + `$`)

func (s *session) unlock(ctx context.Context, id string) (removed bool, err error) {
	c := s.cli
	err = c.tryLock(ctx)
	if !errors.Is(err, errLocked) {
		return false, err
	}
	switch held := remedy.StateLockOf(err); {
	case c.backend == "pg":
		return false, &driver.Error{Op: "unlock the state", Detail: "a lock of the backend pg has no ID, so nothing was unlocked", Fix: endSession}
	case held == "" && c.backend == "http": // the other backends compare the IDs
		return false, &driver.Error{Op: "unlock the state", Detail: "the backend does not report the ID of its lock, so nothing was unlocked",
			Fix: "remove the lock in the backend"}
	case held != "" && held != id:
		return false, &driver.Error{Op: "unlock the state", Remedies: c.unlocking(held),
			Detail: fmt.Sprintf("its lock has the ID %s and not %s, so nothing was unlocked", held, id)}
	}
	args := slices.Concat(c.extra.other, c.variableFlags("force-unlock"), []string{"-no-color", "-force", id})
	_, err = c.run(ctx, step{name: "force-unlock", args: args, effects: true})
	return err == nil, err
}

// tryLock takes and releases the state's lock, or returns errLocked at once. The tool has no command that only reads a lock, so tryLock
// untaints a resource that does not exist, which writes no state.
func (c *cli) tryLock(ctx context.Context) error {
	flags := []string{"-no-color", "-lock=true", "-lock-timeout=0s", "-allow-missing"}
	_, err := c.run(ctx, step{name: "untaint", args: slices.Concat(c.variableFlags("untaint"), flags, []string{"terraform_data.gitopsctr_lock_probe"}), quiet: true})
	return err
}

// PushState implements driver.StateRecoverer with state push. It does not wait for a lock, which is most likely that of the failed run.
func (d *Driver) PushState(ctx context.Context, u driver.Unit, workspace string, content []byte) error {
	file := filepath.Join(u.TempDir, "unsaved.tfstate")
	if err := os.WriteFile(file, content, privateFile); err != nil {
		return &driver.Error{Op: "copy the unsaved state", Err: err}
	}
	_, err := operate(ctx, d, u, operation{[]string{"state"}, inspecting}, func(s *session, ctx context.Context) (int, error) {
		c := s.cli
		c.selectWorkspace(workspace)
		// The last flag wins, so -force=false overrides TF_CLI_ARGS and Terragrunt's extra_arguments.
		args := slices.Concat([]string{"push"}, c.extra.other, c.variableFlags("state", "push"), []string{"-no-color", "-force=false", file})
		code, err := c.run(ctx, step{name: "state", args: args, effects: true})
		if err != nil && c.hasStored(ctx, content) {
			return 0, nil
		}
		return code, err
	})
	return err
}

// hasStored reports whether the backend has the content of a state. An earlier push has then stored it, and raised its serial, so that
// the tool refuses the same file.
func (c *cli) hasStored(ctx context.Context, saved []byte) bool {
	type state struct {
		Lineage            string
		Outputs, Resources any
	}
	var want, got state
	if json.Unmarshal(saved, &want) != nil || want.Lineage == "" {
		return false
	}
	err := c.runJSON(ctx, c.pullStateStep(), func(a *jsonstream.Reader) error { return a.Decode(&got) })
	return err == nil && reflect.DeepEqual(want, got)
}

// selectWorkspace makes the later steps run in a workspace. It does nothing for "".
func (c *cli) selectWorkspace(name string) {
	if name != "" && name != c.workspace() {
		c.env = append(slices.Clip(c.env), "TF_WORKSPACE="+name)
	}
}
