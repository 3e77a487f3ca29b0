package scenarios

import (
	"context"
	"errors"
	"maps"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestOperatorCommandsWaitForALease(t *testing.T) {
	const byHand = "delete unit app -e dev --yes --uid ${uid dev/app} --torn-down-by-hand"
	enginetest.Table{
		Given: "unit dev/app; deploy dev",
		Steps: callSteps(),
		Rows: []enginetest.Row{{
			Name:    "exec",
			Given:   "lock dev/app; with-tool",
			Refuses: "exec app -e dev -- version",
			Says:    "cannot lock Unit app: leased by run-",
			Allows:  "unlock dev/app; exec app -e dev -- version",
		}, {
			Name:    "recording a manual teardown",
			Given:   "leases; delete unit app -e dev --yes; fail killed; ! " + reconcile + "; reset-engine",
			Refuses: byHand,
			Says:    "app cannot be changed now…leased by run-",
			Allows:  "unlock dev/app; " + byHand + "; show desired/dev; stdout Finalize deletion of Unit app",
		}},
	}.Run(t)
}

func TestDriverReadsTheDesiredBranch(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/app; deploy dev; mark deployed desired/dev; release app v2; push; apply -e dev --authored; mark next desired/dev",
		Steps: callSteps(),
		Rows: []enginetest.Row{{
			Name:   "the other Units on a branch that is deleted during the run",
			Given:  "read-peers branch desired/dev",
			Blocks: reconcile,
			Says:   "read the other Units: the branch gitopsctr/desired/dev does not exist",
			Allows: "branch desired/dev next; read-peers; " + reconcile + "; live dev/app v2",
		}, {
			Name: "the deployed document at a commit that is gone",
			Given: "mark intact observed/dev; checkout observed/dev; replace units/app.yaml ${deployed} " + strings.Repeat("a", 40) +
				"; push; checkout main; read-previous",
			Blocks: reconcile,
			Says:   "cannot read the Unit at desired revision aaaaaaa",
			Allows: "branch observed/dev intact; " + reconcile + "; live dev/app v2",
		}},
	}.Run(t)
}

func TestOutputsOfEachOther(t *testing.T) {
	enginetest.Table{
		Given: `with-password; unit dev/app; unit dev/db; set dev/db spec.secretEnv.TOKEN {fromOutput: {unit: app, name: password}}
			deploy dev`,
		Steps: callSteps(),
		Rows: []enginetest.Row{{
			Name:    "a producer whose deployed document reads the consumer",
			Given:   "unset dev/db spec.secretEnv; set dev/app spec.secretEnv.TOKEN {fromOutput: {unit: db, name: password}}; push",
			Refuses: "plan -e dev",
			Prints:  "its deployed document needs an output of this Unit",
			Allows:  "deploy dev; ran dev/db dev/app",
		}},
	}.Run(t)
}

func TestPayloads(t *testing.T) {
	enginetest.Table{
		Given: "manifests dev/web; unit dev/app; deploy dev",
		Rows: []enginetest.Row{{
			Name:    "a failure to render that no field has caused",
			Given:   "release web invalid; push",
			Refuses: "apply -e dev --authored",
			Says:    "render its payload:…the release is invalid",
			Allows:  "release web v2; push; apply -e dev --authored; stderr PUBLISHED",
		}, {
			Name:   "a plan of the documents alone compares no payload for a kind without one",
			Given:  "var dev/app size 2; push",
			Skips:  "plan -e dev --documents-only",
			Prints: "would change: app (unit specification changed)…1 not planned",
			Allows: "deploy dev; live dev/app v1 size=2",
		}},
	}.Run(t)
}

func TestProducerThatCannotRehearse(t *testing.T) {
	const rollback = "rollback -e dev --to ${good} --reason bad"
	enginetest.Table{
		Given: "unit dev/app; image dev/build app; deploy dev; mark good desired/dev; release build v2; deploy dev",
		Steps: steps,
		Rows: []enginetest.Row{{
			Name:     "a rollback to an image that is gone warns",
			Given:    "registry empty",
			Succeeds: rollback,
			Says:     "this job could not check whether the rollback restores it: build: " + driver.ErrUnsupported.Error(),
			Then:     "ran none; live dev/build v2",
		}, {
			Name:     "a rollback to an image that exists does not",
			Given:    "registry complete",
			Succeeds: rollback,
			Then:     "omits could not check",
		}},
	}.Run(t)
}

func TestOutputsAreReadWithTheToolOfTheirDeployment(t *testing.T) {
	enginetest.Table{
		Given: "with-owner; unit dev/db; deploy dev",
		Steps: callSteps(),
		Rows: []enginetest.Row{{
			Name:     "a new consumer",
			Given:    "unit dev/app; set dev/app spec.secretEnv.TOKEN {fromOutput: {unit: db, name: password}}; push",
			Succeeds: "converge -e dev --yes",
			Then:     "live dev/app v1",
		}},
	}.Run(t)
}

// callSteps returns steps, and further ones that change the Terraform driver until reset-engine.
func callSteps() map[string]enginetest.Step {
	all := map[string]enginetest.Step{
		"with-tool": func(w *enginetest.World, _ string) {
			w.Configure = func(c *engine.Config) { c.Drivers["Terraform"] = idleTool{c.Drivers["Terraform"]} }
		},
		"with-password": func(w *enginetest.World, _ string) {
			w.Configure = func(c *engine.Config) { c.Drivers["Terraform"] = passwordOutput{c.Drivers["Terraform"]} }
		},
		"with-owner": func(w *enginetest.World, _ string) {
			w.Configure = func(c *engine.Config) { c.Drivers["Terraform"] = ownedState{passwordOutput{c.Drivers["Terraform"]}} }
		},
		// read-peers makes the driver read the other Units, after a step of another user.
		"read-peers": func(w *enginetest.World, step string) {
			readFirst(w, func(ctx context.Context, u driver.Unit) error {
				w.Do(step)
				_, err := u.Neighborhood.Ownership(ctx)
				return err
			})
		},
		// read-previous makes the driver read the Unit as it was deployed.
		"read-previous": func(w *enginetest.World, _ string) {
			readFirst(w, func(ctx context.Context, u driver.Unit) error {
				return u.History.WithDeployed(ctx, func(driver.Unit) error { return nil })
			})
		},
	}
	maps.Copy(all, steps)
	return all
}

func readFirst(w *enginetest.World, read func(context.Context, driver.Unit) error) {
	w.Configure = func(c *engine.Config) { c.Drivers["Terraform"] = reading{c.Drivers["Terraform"], read} }
}

type reading struct {
	driver.Driver
	read func(context.Context, driver.Unit) error
}

func (d reading) Reconcile(ctx context.Context, u driver.Unit) (driver.Result, error) {
	if err := d.read(ctx, u); err != nil {
		return driver.Result{}, err
	}
	return d.Driver.Reconcile(ctx, u)
}

type idleTool struct{ driver.Driver }

func (idleTool) RunTool(context.Context, driver.Unit, driver.Invocation) (int, error) { return 0, nil }

// A passwordOutput has the unrecorded output password in a state that it can read only with the Unit's secrets.
type passwordOutput struct{ driver.Driver }

func (passwordOutput) ReadOutputs(_ context.Context, u driver.Unit) (*document.Node, error) {
	if u.Spec.Has("secretEnv") && len(u.Secrets) == 0 {
		return nil, errors.New("no credentials")
	}
	return document.NewMap().With("password", document.NewString("correct-horse")), nil
}

// An ownedState is a passwordOutput that only the tool of its deployment can read.
type ownedState struct{ passwordOutput }

const stateOwner = "tofu 1.13.0"

func (d ownedState) Reconcile(ctx context.Context, u driver.Unit) (driver.Result, error) {
	u.Versions.NoteTool(stateOwner)
	return d.Driver.Reconcile(ctx, u)
}

func (d ownedState) ReadOutputs(ctx context.Context, u driver.Unit) (*document.Node, error) {
	if u.Previous.Tool != stateOwner {
		return nil, errors.New("another tool wrote the state")
	}
	return d.passwordOutput.ReadOutputs(ctx, u)
}
