package scenarios

import (
	"context"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

type simulator interface {
	driver.Driver
	driver.Verifier
	driver.Destroyer
	driver.DestroyPlanner
}

// A claimer claims a Unit's backend path before each change, as the Terraform driver does. Its analysis misses the claim of a Unit with
// the variable size, which stands for a backend that is known only at run time.
type claimer struct{ simulator }

func claimOf(spec *document.Node) driver.Claim {
	path := spec.Path("terraform", "backend", "path").Str()
	return driver.Claim{Key: path, Shown: "the state " + path}
}

func (c claimer) Analyze(s driver.Subject) driver.Analysis {
	analysis := c.simulator.Analyze(s)
	analysis.Claim = nil
	if !s.Spec.Path("terraform", "variables").Has("size") {
		analysis.Claim = new(claimOf(s.Spec))
	}
	return analysis
}

func (c claimer) Reconcile(ctx context.Context, u driver.Unit) (driver.Result, error) {
	if err := u.Guards.Claim(claimOf(u.Spec)); err != nil {
		return driver.Result{}, err
	}
	return c.simulator.Reconcile(ctx, u)
}

func (c claimer) Destroy(ctx context.Context, u driver.Unit) (*document.Node, error) {
	if err := u.Guards.Claim(claimOf(u.Spec)); err != nil {
		return nil, err
	}
	return c.simulator.Destroy(ctx, u)
}

var claimSteps = map[string]enginetest.Step{
	"claim-at-run-time": func(w *enginetest.World, _ string) {
		w.Configure = func(c *engine.Config) {
			simulated, ok := c.Drivers["Terraform"].(simulator)
			if !ok {
				w.T.Fatalf("the driver %T cannot be wrapped", c.Drivers["Terraform"])
			}
			c.Drivers["Terraform"] = claimer{simulated}
		}
	},
	// share ENV/NAME adds a Unit with the state of dev/db.
	"share": enginetest.Macro("unit $1; set $1 spec.terraform.backend.path /state/dev/db"),
}

func TestClaimAtRunTime(t *testing.T) {
	const takeOver = "set dev/shop spec.overrides {api: {terraform: {backend: {path: /state/dev/db}}}}"
	enginetest.Table{
		Worktree: true,
		Steps:    claimSteps,
		Given:    "claim-at-run-time; unit dev/db; deploy dev",
		Rows: []enginetest.Row{{
			Name:    "a claim that the analysis finds is refused before that",
			Given:   "share dev/app; push",
			Refuses: "converge -e dev --yes",
			Says:    "units/app.yaml:…Unit db of environment dev…also has the state /state/dev/db",
			Allows:  "unit dev/app; deploy dev; live dev/app v1",
		}, {
			Name:   "the state of a desired Unit",
			Given:  "share dev/app; var dev/app size 1; push",
			Blocks: "converge -e dev --yes",
			Says:   "Unit app of environment dev and Unit db of environment dev…both have the state /state/dev/db",
			Allows: "unit dev/app; deploy dev; live dev/app v1",
		}, {
			Name:   "the state of a Unit of another environment",
			Given:  "share prod/app; var prod/app size 1; push",
			Blocks: "converge -e prod --yes",
			Says:   "Unit app of environment prod and Unit db of environment dev…if db was moved from dev to prod, stop managing it there",
			Allows: "remove dev/db; push; delete unit db -e dev --yes --keep-resources; deploy prod; live dev/db v1 size=1",
		}, {
			Name:   "the state of a Unit that ran earlier in the run",
			Given:  "var dev/db size 1; deploy dev; set dev/db spec.timeout 5m; share dev/web; var dev/web size 2; push",
			Blocks: "converge -e dev --yes",
			Says:   "Unit web of environment dev and Unit db of environment dev (which ran before in this run)",
			Allows: "unit dev/web; deploy dev; live dev/web v1",
		}, {
			Name:   "a teardown of a state that a document of the worktree has",
			Given:  "delete unit db -e dev --yes; remove dev/db; share dev/data",
			Blocks: "converge -e dev --authored=false --yes",
			Says:   "nothing was destroyed. If db was renamed, add movedFrom: db to the spec of data, and remove its deletion mark with gitopsctr delete unit…--cancel",
			Allows: "remove dev/data; converge -e dev --authored=false --yes; live dev/db none",
		}, {
			Name:   "a teardown of a state that a Stack of the worktree has",
			Given:  "delete unit db -e dev --yes; remove dev/db; stack dev/shop; " + takeOver,
			Blocks: "converge -e dev --authored=false --yes",
			Says:   "stacks/shop.yaml…nothing was destroyed. If db was renamed, add movedFrom: db to the spec of shop/api",
			Allows: "unset dev/shop spec.overrides; converge -e dev --authored=false --yes; live dev/db none",
		}, {
			Name: "the same with a template that only the desired branch has",
			Given: `stack dev/blog; stack dev/shop; copy template library/service.yaml
				set template spec {source: {fromGit: {repository: ., revision: main, path: library/service.yaml}}}; deploy dev
				delete unit db -e dev --yes; remove dev/db; ` + takeOver,
			Blocks: "converge -e dev --authored=false --yes",
			Says:   "nothing was destroyed. If db was renamed",
			Allows: `set dev/shop spec.overrides {}; delete stack blog -e dev --yes; converge -e dev --authored=false --yes
				live dev/db none; live dev/blog/api none`,
		}, {
			Name: "a teardown of a state that a desired Unit keeps",
			Given: `share dev/app; var dev/app size 1; push; apply -e dev --authored; delete unit app -e dev --yes
				remove dev/app dev/db; push`,
			Blocks: "converge -e dev --authored=false --yes",
			Says:   "nothing was destroyed. To stop managing app and leave everything to db: gitopsctr delete unit",
			Allows: "delete unit db -e dev --yes; converge -e dev --authored=false --yes; live dev/db none",
		}, {
			Name:     "a renamed Unit may claim the state of its earlier name",
			Given:    "rename dev/db data; release db v2; push",
			Succeeds: "converge -e dev --yes",
			Then:     "live dev/db v2",
		}},
	}.Run(t)
}
