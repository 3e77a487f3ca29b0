package scenarios

import (
	"context"
	"fmt"
	"regexp"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/unblock"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

const (
	endedRuns    = "recover ended-runs -e dev"
	confirmState = "recover state -e dev --unit app --confirm-dealt-with"
	reapply      = "reconcile -e dev --unit app --yes --reapply"
	// leased and free assert whether the driver of app may run.
	leased = "! " + reapply + "; stderr the lease of another run has stopped app; ran none"
	free   = reapply + "; ran dev/app"
)

type failing struct {
	driver.Driver
	err error
}

func (d failing) Reconcile(context.Context, driver.Unit) (driver.Result, error) {
	return driver.Result{}, d.err
}

func (d failing) Destroy(context.Context, driver.Unit) (*document.Node, error) { return nil, d.err }

// failWith returns a step in which the workflow run 9001 fails on a Unit of dev. The following commands run on the same machine.
func failWith(err error) enginetest.Step {
	return func(w *enginetest.World, unit string) {
		stateDir := w.T.TempDir()
		w.Configure = func(c *engine.Config) {
			c.StateDir, c.LeaseOwner = stateDir, "9001-1-runner-7"
			c.Drivers["Terraform"] = failing{c.Drivers["Terraform"], err}
		}
		w.Do("! reconcile -e dev --yes --reapply --unit " + unit)
		w.Configure = func(c *engine.Config) { c.StateDir = stateDir }
	}
}

var printedRecovery = regexp.MustCompile(`recover effect-lease .*--confirm-stopped`)

var steps = map[string]enginetest.Step{
	"kill":       failWith(failures["killed"]),
	"lose-state": failWith(failures["unsaved"]),
	// run-is makes the forge report each workflow run as "over" or "active".
	"run-is": func(w *enginetest.World, state string) {
		w.Configure = func(c *engine.Config) {
			c.WorkflowRun = func(context.Context, int64, int) (forge.Run, error) { return forge.Run{Over: state == "over"}, nil }
		}
	},
	// confirm-all makes a request that the command line and the Action refuse themselves, and prints the error.
	"confirm-all": func(w *enginetest.World, _ string) {
		request := unblock.RecoverLeasesRequest{Target: environment.Target{Environment: "dev"}, Stopped: true}
		_, err := w.Engine().RecoverLeases(w.T.Context(), request)
		w.Stderr = fmt.Sprint(err)
	},
	// follow-advice runs the printed command twice: the second time, there is no lease.
	"follow-advice": func(w *enginetest.World, _ string) {
		command := printedRecovery.FindString(w.Output())
		w.Do(command + "; unchanged " + command + "; prints nothing to recover")
	},
}

func TestRecoveryWithLeases(t *testing.T) {
	enginetest.Table{
		Given: "set project spec.effectLease {store: {branch: {ref: gitopsctr/leases}}}; unit dev/app; unit dev/db; stack dev/shop; deploy dev",
		Steps: steps,
		Rows: []enginetest.Row{{
			Name:   "a run that may still be active",
			Given:  "kill app",
			Skips:  endedRuns,
			Says:   "it may still be running",
			Allows: endedRuns + " --unit app --confirm-stopped; stderr its run has stopped, as confirmed by operator; " + free,
		}, {
			Name:   "an active run, despite a confirmation",
			Given:  "kill app; run-is active",
			Skips:  endedRuns + " --unit app --confirm-stopped",
			Says:   "a workflow run that is under way",
			Allows: "run-is over; " + endedRuns + "; stderr its run is over; " + free,
		}, {
			Name:    "a confirmation for all Units",
			Given:   "kill app",
			Refuses: endedRuns + " --confirm-stopped",
			Exit:    cli.ExitUsage,
			Says:    "--unit must name the Units",
			Then:    "unchanged confirm-all; prints apply to specific Units",
			Allows:  endedRuns + " --unit app --confirm-stopped; " + free,
		}, {
			Name:   "the lease of another Unit",
			Given:  "kill app; run-is over",
			Skips:  endedRuns + " --unit db",
			Says:   "db is not locked",
			Allows: endedRuns + " --unit app; " + free,
		}, {
			Name:      "a lease outside the selected Stack",
			Given:     "kill app; kill shop/api",
			LeavesOut: endedRuns + " --stack shop --confirm-stopped",
			Says:      "RELEASED shop/api",
			Allows:    leased,
		}, {
			Name:    "an unknown Stack",
			Refuses: endedRuns + " --stack blog",
			Says:    `no Stack "blog"`,
			Allows:  endedRuns + " --stack shop",
		}, {
			Name:   "the lease of another environment",
			Given:  "unit prod/app; deploy prod; kill app",
			Skips:  "recover ended-runs -e prod --unit app --confirm-stopped",
			Says:   "app is not locked",
			Allows: endedRuns + " --unit app --confirm-stopped; " + free,
		}, {
			Name:     "a lease whose Receipt is published needs no confirmation",
			Given:    "release app v2; deploy dev; branch leases leases~",
			Succeeds: endedRuns,
			Says:     "RELEASED app…its effect had ended",
		}, {
			Name:   "an unsaved state, although its run is over",
			Given:  "lose-state app; run-is over",
			Skips:  endedRuns + " --unit app --confirm-stopped",
			Says:   "needs state recovery",
			Allows: endedRuns + " --unit app --confirm-dealt-with; stderr its state was recovered; " + free,
		}, {
			Name:    "the token of another lease",
			Given:   "kill app",
			Refuses: "recover effect-lease -e dev --unit app --uid ${uid dev/app} --token lease-other --confirm-stopped",
			Says:    "to recover that one: gitopsctr recover effect-lease",
			Allows:  "follow-advice; " + free,
		}, {
			Name:    "the state of a Unit without a lease",
			Refuses: confirmState,
			Says:    "Unit app needs no state recovery: there is no lease for it",
			Allows:  "lose-state app; " + leased + "; " + confirmState + "; " + free,
		}, {
			Name:    "the state of a Unit whose run was only killed",
			Given:   "kill app",
			Refuses: confirmState,
			Says:    "Unit app needs no state recovery, but is leased by 9001-1-runner-7",
			Allows:  endedRuns + " --unit app --confirm-stopped; " + free,
		}, {
			Name:    "the state of another environment",
			Given:   "unit prod/app; deploy prod; lose-state app",
			Refuses: "recover state -e prod --unit app --confirm-dealt-with",
			Says:    "was not taken for environment prod",
			Allows:  confirmState + "; " + free,
		}},
	}.Run(t)
}

func TestRecoveryWithoutLeases(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/app; deploy dev",
		Steps: steps,
		Rows: []enginetest.Row{{
			Name:    "a stopped run does not release an unsaved state",
			Given:   "lose-state app",
			Refuses: endedRuns + " --unit app --confirm-stopped",
			Says:    "the Project has no lease branch (spec.effectLease), so no run can lock Unit app",
			Then:    "! " + reapply + "; stderr needs state recovery; ran none",
			Allows:  endedRuns + " --unit app --confirm-dealt-with; " + free,
		}, {
			Name:    "a lease by its token",
			Refuses: "recover effect-lease -e dev --unit app --uid ${uid dev/app} --token lease-1 --confirm-stopped",
			Says:    "the Project has no lease branch (spec.effectLease), so Unit app cannot be leased",
			Allows:  endedRuns,
		}, {
			Name:    "the state of a Unit that this machine does not block",
			Refuses: confirmState,
			Says:    "Unit app needs no state recovery on this machine",
			Allows:  "lose-state app; " + confirmState + "; " + free,
		}},
	}.Run(t)
}
