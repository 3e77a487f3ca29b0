package scenarios

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// reapplySteps run the Action for dev, and print its log, its page and its exit code.
var reapplySteps = map[string]enginetest.Step{
	// step INPUT=VALUE... is a manual run of a team's own workflow.
	"step": func(w *enginetest.World, inputs string) {
		manual := map[string]string{"GITHUB_EVENT_NAME": "workflow_dispatch"}
		printJob(w, w.EventJob(map[string]any{}, manual, strings.Fields("environment=dev fail-on=drift,stuck "+inputs)...))
	},
	// rotate gives the output of each later run a new value.
	"rotate": func(w *enginetest.World, _ string) {
		w.Configure = func(c *engine.Config) { c.Drivers["Terraform"] = rotating{c.Drivers["Terraform"]} }
	},
	// build-differently gives each later image another digest.
	"build-differently": func(w *enginetest.World, _ string) {
		w.Configure = func(c *engine.Config) { c.Drivers["OciImages"] = irreproducible{c.Drivers["OciImages"]} }
	},
	// route FIELD=VALUE... is the first job of the generated workflow's operation reapply, and deliver is the job that follows it.
	"route": func(w *enginetest.World, fields string) {
		printJob(w, w.FormJob(reapplyForm(fields), "operation=route", "source-branch=main"))
	},
	"deliver": func(w *enginetest.World, fields string) {
		printJob(w, w.FormJob(reapplyForm(fields), "operation=deliver", "environment=dev", "previewed-effects="+w.JobOutput("previewed-effects")))
	},
}

type rotating struct{ driver.Driver }

func (d rotating) Reconcile(ctx context.Context, u driver.Unit) (driver.Result, error) {
	result, err := d.Driver.Reconcile(ctx, u)
	result.Result = result.Result.With("outputs", document.NewMap().With("release", document.NewString("rotated")))
	return result, err
}

type irreproducible struct{ driver.Driver }

func (d irreproducible) Reconcile(ctx context.Context, u driver.Unit) (driver.Result, error) {
	u.Mode.Rebuild = true
	return d.Driver.Reconcile(ctx, u)
}

func reapplyForm(fields string) map[string]string {
	form := map[string]string{"operation": "reapply", "environment": "dev"}
	for field := range strings.FieldsSeq(fields) {
		name, value, _ := strings.Cut(field, "=")
		form[name] = value
	}
	return form
}

func printJob(w *enginetest.World, exit int) {
	w.Stdout += fmt.Sprintf("\n%s\nexit %d", w.Summary(), exit)
}

func TestConvergeReappliesItsNamedUnits(t *testing.T) {
	const reapply = "step reapply=true "
	enginetest.Table{
		Steps: reapplySteps,
		Given: "unit dev/db; unit dev/app db; unit dev/cache; stack dev/shop; deploy dev",
		Rows: []enginetest.Row{{
			Name: "in the order of their references", Given: "drift dev/app manual; drift dev/cache manual",
			Succeeds: reapply + "units=app,db", Prints: "reapply requested…exit 0",
			Then: "ran dev/db dev/app; live dev/app v1 input=v1; live dev/cache manual",
		}, {
			Name: "not their producers", Succeeds: reapply + "unit=app", Then: "ran dev/app",
		}, {
			Name: "the Units of a Stack", Succeeds: reapply + "services=shop", Then: "ran dev/shop/api dev/shop/web",
		}, {
			Name: "without Units it only warns", Skips: reapply, Prints: `::warning…input "reapply" is ignored…exit 0`,
			Allows: reapply + "units=cache; omits ::warning; ran dev/cache",
		}, {
			Name: "a changed Unit runs once", Given: "release cache v2; push",
			Succeeds: reapply + "units=cache", Then: "ran dev/cache; live dev/cache v2",
		}, {
			Name: "a held Unit keeps its release", Given: "hold -e dev --unit cache --reason audit; release cache v2; push; drift dev/cache manual",
			Succeeds: reapply + "units=cache", Then: "ran dev/cache; live dev/cache v1",
		}, {
			Name:     "so does a rolled-back one",
			Given:    "release cache bad; deploy dev; rollback -e dev --unit cache --to previous --reason errors --converge --yes",
			Succeeds: reapply + "units=cache", Then: "ran dev/cache; live dev/cache v1",
		}, {
			Name: "a hold still stops the repair of a producer", Given: "hold -e dev --unit db --reason audit; drift dev/db manual",
			Succeeds: reapply + "operation=converge repair-drift=true unit=app", Then: "ran dev/app; live dev/db manual",
		}, {
			Name: "unlike a repair, it may destroy a resource", Given: "drift dev/cache v1 size=2",
			Succeeds: reapply + "units=cache", Then: "live dev/cache v1",
		}, {
			Name: "a Unit whose values are outdated", Given: "rotate; reconcile -e dev --unit db --reapply --yes",
			Succeeds: reapply + "unit=app authored=false", Then: "ran dev/app; live dev/app v1 input=v1",
		}, {
			Name:     "but not a restored one that waits for its producer",
			Given:    "release shop v2; deploy dev; rollback -e dev --service shop --to previous --reason errors",
			Succeeds: reapply + "unit=shop/web authored=false with-dependencies=false", Then: "ran none; live dev/shop/web v2 input=v2",
		}, {
			Name: "a new image needs accept-new-result", Given: "image dev/build; deploy dev; build-differently",
			Succeeds: reapply + "unit=build", Prints: "exit 1",
			Then: reapply + "unit=build accept-new-result=true; prints exit 0; live dev/build v1-rebuilt",
		}, {
			Name: "a new output reaches the named consumer in one run", Given: "rotate",
			Succeeds: reapply + "units=app,db", Then: "ran dev/db dev/app; live dev/app v1 input=rotated",
		}},
	}.Run(t)
}

func TestReapplyWarnsOfTheWorkThatItLeaves(t *testing.T) {
	const (
		reapply = "step reapply=true "
		silent  = "omits ::warning; prints ✅"
	)
	warns := func(units string) string {
		return "::warning…leaves the work of…⏳ Deployment to `dev` is incomplete…this run leaves the work of " + units + " undeployed…" +
			"start a manual run that names no Units…exit 0"
	}
	enginetest.Table{
		Steps: reapplySteps,
		Given: "unit dev/db; unit dev/app db; unit dev/cache; stack dev/shop; deploy dev",
		Rows: []enginetest.Row{{
			Name: "the reader of a new output", Given: "rotate",
			Succeeds: reapply + "units=db", Prints: warns("`app`"), Then: "ran dev/db; step; live dev/app v1 input=rotated",
		}, {
			Name: "also after a run without documents", Given: "rotate; release cache v2; push",
			Succeeds: reapply + "units=db authored=false", Prints: warns("`app`"),
		}, {
			Name: "a merge whose job it has displaced", Given: "release shop v2; push",
			Succeeds: reapply + "units=cache", Prints: warns("`shop/api` and `shop/web`"), Then: "ran dev/cache; step; live dev/shop/web v2 input=v2",
		}, {
			Name: "also one of a direct Unit", Given: "release app v2; push",
			Succeeds: reapply + "units=cache", Prints: warns("`app`"),
		}, {
			Name: "no reader of unchanged outputs", Succeeds: reapply + "units=db", Then: silent,
		}, {
			Name: "no Unit on hold", Given: "hold -e dev --unit cache --reason audit; release cache v2; push",
			Succeeds: reapply + "units=db", Then: "omits leaves the work",
		}, {
			Name: "no reader on hold", Given: "hold -e dev --unit app --reason audit; rotate",
			Succeeds: reapply + "units=db authored=false", Then: "omits leaves the work",
		}, {
			Name: "no removed reader", Given: "remove dev/app; push; rotate",
			Succeeds: reapply + "units=db", Then: "omits leaves the work",
		}, {
			Name: "a run that only selects is silent", Given: "release cache v2; release app v2; push",
			Succeeds: "step units=cache", Then: silent,
		}},
	}.Run(t)
}

func TestFormReappliesSeveralUnits(t *testing.T) {
	enginetest.Table{
		Steps: reapplySteps,
		Given: "unit dev/db; unit dev/app db; unit dev/cache; stack dev/shop; deploy dev",
		Rows: []enginetest.Row{{
			Name:  "the preview lists them, and the job deploys no edit",
			Given: "drift dev/app manual; release app v2; push",
			Skips: "route unit=app,db", Prints: "`app`…`db`…exit 0", Then: "omits `cache`",
			Allows: "deliver unit=app,db; prints exit 0; ran dev/db dev/app; live dev/app v1 input=v1",
		}, {
			Name:  "a service",
			Skips: "route service=shop", Prints: "`shop/api`…`shop/web`…exit 0",
			Allows: "deliver service=shop; ran dev/shop/api dev/shop/web",
		}, {
			Name:  "the job refuses a release that its preview lacked",
			Given: "route unit=app,cache; release cache v2; push; apply -e dev --authored",
			Skips: "deliver unit=app,cache", Prints: "its preview did not show what it would now do to `cache`…exit 1",
			Allows: "route unit=app,cache; deliver unit=app,cache; live dev/cache v2",
		}, {
			Name:  "an unknown Unit",
			Skips: "deliver unit=app,cahce", Prints: "cahce…exit",
			Then:   "omits exit 0",
			Allows: "deliver unit=app,cache; prints exit 0",
		}},
	}.Run(t)
}

func TestBlockedReapplyAdvisesAnotherReapply(t *testing.T) {
	enginetest.Table{
		Steps: reapplySteps,
		Given: "set dev spec.policy {destroy: approve}; unit dev/db; unit dev/app db; deploy dev; drift dev/db v1 size=2; ! reconcile -e dev --unit db --reapply --yes",
		Rows: []enginetest.Row{{
			Name: "a team's own workflow", Given: "step reapply=true units=db,app",
			Succeeds: "prints a manual run that reapplies the same Units, with `approve` set to `${code}`…--unit db --reapply --approve…exit 1",
			Then:     "step reapply=true units=db,app approve=${code}; ran dev/db dev/app; live dev/db v1",
		}, {
			Name:     "the generated workflow",
			Given:    "write .github/workflows/gitopsctr.yml on: workflow_dispatch # reapply, delete-removed; push; deliver unit=db,app",
			Succeeds: "prints the operation `reapply`, `unit` set to `db,app` and `approve` set to `${code}`…exit 1",
			Then:     "deliver unit=db,app approve=${code}; ran dev/db dev/app; live dev/db v1",
		}},
	}.Run(t)
}
