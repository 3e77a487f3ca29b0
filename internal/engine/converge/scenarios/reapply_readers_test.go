package scenarios

import (
	"maps"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

// readerSteps has the step follow, which runs the job that the last page advises first.
func readerSteps() map[string]enginetest.Step {
	steps := maps.Clone(reapplySteps)
	steps["follow"] = func(w *enginetest.World, _ string) {
		page, err := reporttest.ReadPage(w.Summary())
		w.Check(err)
		advice := page.FirstAdvice()
		if advice.Operation == "" || strings.Contains(w.Summary(), "run the job again") {
			w.T.Fatalf("want only a new run as advice:\n%s", w.Summary())
		}
		w.Do("deliver operation=" + advice.Operation + " " + strings.Join(advice.Fields, " "))
	}
	return steps
}

// app reads db, web reads app, and each run gives its Unit's output a new value after the step rotate.
func TestFormDeploysTheReadersOfNewValues(t *testing.T) {
	const (
		replace = "operation=replace-resource unit=db id=release"
		all     = "ran dev/db dev/app dev/web; live dev/app v1 input=rotated; live dev/web v1 input=rotated"
		rest    = "follow; prints exit 0; ran dev/app dev/web; live dev/app v1 input=rotated; live dev/web v1 input=rotated"
		stack   = "set template spec.unitTemplates.api.spec.terraform.variables.input {fromReceipt: {unit: db, pointer: /outputs/release}}; "
	)
	previewed := func(name, fields string) enginetest.Row {
		return enginetest.Row{
			Name: name, Given: "rotate; route " + fields + "; prints `app`…| deploy if its inputs change…`web`; omits `cache`",
			Succeeds: "deliver " + fields, Prints: "✅…exit 0", Then: all + "; omits ::warning; deploy dev; ran none",
		}
	}
	enginetest.Table{
		Steps: readerSteps(),
		Given: `unit dev/db; unit dev/app db; unit dev/web app; unit dev/cache
			write .github/workflows/gitopsctr.yml on: workflow_dispatch # reapply, delete-removed; deploy dev`,
		Rows: []enginetest.Row{
			previewed("a replacement", replace),
			previewed("a reapply", "unit=db"),
			previewed("a rebuild", "operation=rebuild-without-state unit=db"),
			previewed("a reapply of several Units", "unit=db,web"),
			{
				Name: "unchanged values", Succeeds: "deliver " + replace, Prints: "exit 0", Then: "ran dev/db; deliver unit=db,app; ran dev/db dev/app",
			}, {
				Name: "a reader keeps its release", Given: "rotate; release app v2; push",
				Succeeds: "deliver " + replace, Then: all + "; deploy dev; live dev/app v2 input=rotated",
			}, {
				Name:     "a failed release is not repeated",
				Given:    "release app v2; push; break dev/app; ! converge -e dev --yes; mend dev/app; rotate; route " + replace + "; omits `app`",
				Succeeds: "deliver " + replace, Prints: "keeps the present values from `app`…exit 0", Then: "ran dev/db",
			}, {
				Name: "a cancelled release is only named", Given: "release app v2; push; apply -e dev --authored; rotate",
				Succeeds: "deliver " + replace, Prints: "::warning…`app`…exit 0", Then: "ran dev/db",
			}, {
				Name: "a removed reader stays as it is", Given: "remove dev/web; push; rotate",
				Succeeds: "deliver " + replace, Then: "ran dev/db dev/app",
			}, {
				Name: "a hold keeps the values of its Unit", Given: "hold -e dev --unit app --reason audit; rotate",
				Succeeds: "deliver " + replace, Prints: "keeps the present values from `app`", Then: "ran dev/db",
			}, {
				Name: "a freeze does not keep them from a reader", Given: "hold -e dev --reason freeze; rotate",
				Succeeds: "deliver " + replace, Then: all,
			}, {
				Name: "the Units of a Stack", Given: "stack dev/shop; " + stack + "deploy dev; rotate",
				Succeeds: "deliver " + replace, Then: "live dev/shop/api v1 input=rotated; live dev/shop/web v1 input=rotated",
			}, {
				Name: "behind a change gate, the reader waits for a review", Given: "gate dev; rotate",
				Succeeds: "deliver " + replace, Prints: "is incomplete…`app`…exit 0",
				Then: "ran dev/db; deploy dev; accept dev; deploy dev; live dev/app v1 input=rotated",
			}, {
				Name: "they need no reviewed plan", Given: "set dev spec.policy.reviewedPlan require; push; rotate",
				Succeeds: "deliver unit=db", Then: all,
			}, {
				Name: "a failed reader", Given: "rotate; break dev/app",
				Succeeds: "deliver " + replace, Prints: "failed: `app`…exit 1", Then: "mend dev/app; " + rest,
			}, {
				Name: "a failed reader of several Units", Given: "rotate; break dev/app",
				Succeeds: "deliver unit=db,cache", Prints: "failed: `app`…exit 1", Then: "mend dev/app; " + rest,
			}, {
				Name: "a cancelled reader", Given: "rotate; interrupt dev/app",
				Succeeds: "deliver " + replace, Then: "omits exit 0; mend dev/app; " + rest,
			}, {
				Name:     "a second reader that waits for the failed one",
				Given:    "var dev/web size {fromReceipt: {unit: db, pointer: /outputs/release}}; deploy dev; rotate; break dev/app",
				Succeeds: "deliver " + replace, Then: "mend dev/app; follow; ran dev/app dev/web; live dev/web v1 input=rotated size=rotated",
			}, {
				Name: "a blocked reader", Given: "set dev spec.policy {destroy: approve}; push; drift dev/app v1 input=v1 size=2; rotate",
				Succeeds: "deliver " + replace, Prints: "is blocked: `app`…exit 1", Then: rest,
			},
		},
	}.Run(t)
}

func TestFormDeploysTheReadersInAPromotedEnvironment(t *testing.T) {
	steps := maps.Clone(reapplySteps)
	steps["deliver"] = func(w *enginetest.World, fields string) {
		printJob(w, w.FormJob(reapplyForm("environment=prod "+fields), "operation=deliver", "environment=prod"))
	}
	enginetest.Table{
		Steps: steps,
		Given: `unit dev/db; unit dev/app db; unit prod/db; unit prod/app db; set prod spec.policy {promote: proven}; ship
			release app v2; deploy dev`,
		Rows: []enginetest.Row{{
			Name: "without the release of its source", Given: "rotate",
			Succeeds: "deliver unit=db", Prints: "exit 0", Then: "ran prod/db prod/app; live prod/app v1 input=rotated",
		}, {
			Name: "an unfinished promotion stays unfinished", Given: "promote -e prod; rotate",
			Succeeds: "deliver unit=db", Prints: "::warning…`app`", Then: "ran prod/db",
		}},
	}.Run(t)
}

func TestReconcileNamesTheReadersThatItLeaves(t *testing.T) {
	const (
		reconcile = "reconcile -e dev --unit db --yes "
		finishes  = "ran dev/db; run-printed converge --yes; ran dev/app; live dev/app v1 input=rotated"
	)
	enginetest.Table{
		Steps: reapplySteps,
		Given: "unit dev/db; unit dev/app db; unit dev/cache; deploy dev; release cache v2; push",
		Rows: []enginetest.Row{{
			Name: "after a replacement", Given: "rotate", Succeeds: reconcile + "--replace release", Says: "leaves the work of app undeployed", Then: finishes,
		}, {
			Name: "after a reapply", Given: "rotate", Succeeds: reconcile + "--reapply", Says: "leaves the work of app undeployed", Then: finishes,
		}, {
			Name: "in a team's own workflow", Given: "rotate",
			Succeeds: "step operation=reconcile unit=db replace=release", Prints: "::warning…is incomplete…`app`…exit 0", Then: "ran dev/db",
		}, {
			Name: "not with unchanged values", Succeeds: reconcile + "--reapply", Then: "omits leaves the work",
		}},
	}.Run(t)
}
