package scenarios

import (
	"context"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// A describingDriver gives the plans of teardowns a text.
type describingDriver struct{ driver.Driver }

func (d describingDriver) PlanTeardown(ctx context.Context, u driver.Unit) (driver.Plan, error) {
	planner, ok := d.Driver.(driver.DestroyPlanner)
	if !ok {
		return driver.Plan{}, driver.ErrUnsupported
	}
	plan, err := planner.PlanTeardown(ctx, u)
	plan.Text = "the resources of " + u.QualifiedName + " will be destroyed"
	return plan, err
}

func TestPlanOfARemovedDocument(t *testing.T) {
	const reviewed = "converge -e dev --yes --reviewed ${dir}/plan.json"
	const remove = "remove dev/cache; push; plan -e dev --out ${dir}/plan.json --markdown ${dir}/plan.md; stdout CLEAN"
	enginetest.Table{
		Given: "unit dev/db; unit dev/cache; deploy dev",
		Steps: map[string]enginetest.Step{
			"describe-teardowns": func(w *enginetest.World, _ string) {
				w.Configure = func(c *engine.Config) { c.Drivers["Terraform"] = describingDriver{c.Drivers["Terraform"]} }
			},
		},
		Rows: []enginetest.Row{{
			Name:   "covers the later deletion, although the merge destroys nothing",
			Given:  "describe-teardowns; " + remove + "; reset-engine; cat plan.md; stdout the resources of cache will be destroyed",
			Skips:  reviewed,
			Says:   "no drivers ran",
			Allows: "delete unit cache -e dev --yes; " + reviewed + "; live dev/cache none",
		}, {
			Name:   "does not cover the deletion of another Unit",
			Given:  remove + "; delete unit db -e dev --yes",
			Blocks: reviewed,
			Says:   "destroy release: not in the reviewed plan",
			Allows: "remove dev/db; push; plan -e dev --out ${dir}/plan.json; " + reviewed + "; live dev/db none",
		}},
	}.Run(t)
}

func TestPlanFromBeforeARollback(t *testing.T) {
	const reviewed = "promote -e prod --reviewed ${dir}/plan.json"
	const rollBack = `promote -e prod --plan --out ${dir}/plan.json
		rollback -e prod --stack billing --reason errors --converge --yes --to-desired-revision ${good}`
	enginetest.Table{
		Given: `set prod spec.policy {promote: proven}
			stack dev/orders; stack dev/billing; stack prod/orders; stack prod/billing
			deploy dev; promote -e prod --converge --yes; mark good desired/prod
			release orders v2; release billing v2; deploy dev; promote -e prod --stack billing --converge --yes`,
		Rows: []enginetest.Row{{
			Name:     "goes around the service while its hold lasts",
			Given:    rollBack,
			Succeeds: reviewed + " --converge --yes",
			Then:     "live prod/orders/api v2; live prod/orders/web v2 input=v2; live prod/billing/api v1; live prod/billing/web v1 input=v1",
		}, {
			Name:    "does not bring the release back after the hold",
			Given:   rollBack + "; " + reviewed + " --converge --yes; lift-hold -e prod",
			Refuses: reviewed,
			Says:    "the reviewed plan is outdated: since it was made, prod has rolled back billing/api…(errors)",
			Allows: `promote -e prod --stack billing --converge --yes; stderr RETURNS for billing/api
				live prod/billing/api v2; live prod/billing/web v2 input=v2; live prod/orders/api v2`,
		}},
	}.Run(t)
}
