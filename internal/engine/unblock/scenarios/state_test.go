package scenarios

import (
	"context"
	"maps"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

const unsavedState = "serial-2"

// A stateTool is a driver with the operations on its state. It logs their calls.
type stateTool struct {
	driver.Driver
	calls *[]string
}

func (d stateTool) UnlockState(_ context.Context, _ driver.Unit, workspace, id string) (bool, error) {
	*d.calls = append(*d.calls, strings.TrimSpace("unlock "+id+" "+workspace))
	return true, nil
}

func (d stateTool) PushState(_ context.Context, _ driver.Unit, workspace string, content []byte) error {
	*d.calls = append(*d.calls, "push "+string(content)+" "+workspace)
	return nil
}

// stateSteps are formSteps, and these:
//
//	lose-pushable UNIT   like lose-state, but the run records the digest of the state
//	holder STATE STEP    run a step on a machine that has the state's file; the failed run is "over", "active" or "unknown".
//	                     The standard error is then the list of the driver's calls.
func stateSteps() map[string]enginetest.Step {
	all := maps.Clone(steps)
	maps.Copy(all, formSteps)
	all["lose-pushable"] = failWith(&driver.Error{Op: "apply", Leftover: &driver.Leftover{Files: []string{"errored.tfstate"}, Blocks: true,
		State: driver.UnsavedState{Digest: document.SHA256Hex([]byte(unsavedState)), Workspace: "blue"}}})
	all["holder"] = func(w *enginetest.World, args string) {
		state, step, _ := strings.Cut(args, " ")
		stateDir := w.T.TempDir()
		gittest.Write(w.T, filepath.Join(stateDir, "recovery", "errored.tfstate"), unsavedState)
		var calls []string
		w.Configure = func(c *engine.Config) {
			c.StateDir, c.WorkflowRun = stateDir, nil
			c.Drivers["Terraform"] = stateTool{c.Drivers["Terraform"], &calls}
			if state != "unknown" {
				c.WorkflowRun = func(context.Context, int64, int) (forge.Run, error) {
					return forge.Run{Over: state == "over", At: time.Unix(1, 0)}, nil
				}
			}
		}
		w.Do(step)
		w.Stderr, w.Configure = "calls: ["+strings.Join(calls, ", ")+"]", nil
	}
	return all
}

func TestRepairsOfAState(t *testing.T) {
	const (
		unlock   = " operation=unlock-state unit=app id=lock-1"
		push     = " operation=push-unsaved-state unit=app"
		unlocked = "holder over preview" + unlock + "; prints only if the lock has the ID; holder over job" + unlock + "; stderr calls: [unlock lock-1]"
		pushed   = "lose-pushable app; holder over job" + push + "; stderr calls: [push " + unsavedState + " blue]; " + free
	)
	enginetest.Table{
		Given: "set project spec.effectLease {store: {branch: {ref: gitopsctr/leases}}}; unit dev/app; deploy dev",
		Steps: stateSteps(),
		Rows: []enginetest.Row{{
			Name:     "a state lock without a lease is removed",
			Succeeds: unlocked,
			Then:     free,
		}, {
			Name:   "the state lock of an active run stays",
			Given:  "kill app; holder active preview" + unlock + "; prints `app` | fail; omits only if the lock has the ID",
			Skips:  "holder active failing" + unlock,
			Says:   "calls: []",
			Then:   leased,
			Allows: unlocked + "; " + free,
		}, {
			Name:   "the state lock of a run that may be active stays",
			Given:  "kill app; holder unknown preview" + unlock + "; prints `app` | fail; omits only if the lock has the ID",
			Skips:  "holder unknown failing" + unlock,
			Says:   "calls: []",
			Then:   leased,
			Allows: unlocked + "; " + free,
		}, {
			Name:     "a removed state lock does not release an unsaved state",
			Given:    "lose-pushable app; holder over preview" + unlock + "; prints only if the lock has the ID",
			Succeeds: "holder over job" + unlock,
			Says:     "calls: [unlock lock-1 blue]",
			Prints:   "still needs state recovery…`push-unsaved-state`…`confirm-state-stored`",
			Then:     leased,
		}, {
			Name:   "a Unit without a lease has no state to push",
			Skips:  "holder over failing" + push,
			Says:   "calls: []",
			Prints: "Unit app needs no state recovery",
			Allows: pushed,
		}, {
			Name:   "a killed run has no state to push",
			Given:  "kill app",
			Skips:  "holder active failing" + push,
			Says:   "calls: []",
			Prints: "Unit app needs no state recovery",
			Allows: endedRuns + " --unit app --confirm-stopped; " + pushed,
		}},
	}.Run(t)
}
