package scenarios

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// formSteps run the two jobs of a manual run for dev. Their arguments are the form's fields, as NAME=VALUE; without any, the run follows the stages.
var formSteps = map[string]enginetest.Step{
	"page": printPage,
	"job": func(w *enginetest.World, fields string) {
		w.FormJob(formOf(fields), "operation=deliver", "environment=dev", "previewed-effects="+w.JobOutput("previewed-effects"))
	},
}

func formOf(fields string) map[string]string {
	form := map[string]string{"operation": "converge", "environment": "dev"}
	if fields == "" {
		form["environment"] = "all stages"
	}
	for field := range strings.FieldsSeq(fields) {
		name, value, _ := strings.Cut(field, "=")
		form[name] = value
	}
	return form
}

var row = regexp.MustCompile("(?m)^\\| `?([a-z/]+)`?(?: `[^`]+`)? \\| \\**([^|*]+?)\\** \\|")

// printPage prints the rows that the approver reads, as one sorted line, and then the whole page.
func printPage(w *enginetest.World, fields string) {
	if w.FormJob(formOf(fields), "operation=route", "source-branch=main") != 0 {
		w.T.Fatalf("the first job failed:\n%s", w.Stdout)
	}
	var rows []string
	for _, match := range row.FindAllStringSubmatch(w.Summary(), -1) {
		rows = append(rows, match[2]+" "+match[1])
	}
	slices.Sort(rows)
	printLines(w, []string{"rows: [" + strings.Join(rows, ", ") + "]", w.Summary()})
}

// approved returns a row that reads the page of a form, and then runs its job.
func approved(name, given, form, rows, then string) enginetest.Row {
	return enginetest.Row{Name: name, Given: given, Skips: "page " + form, Prints: "rows: [" + rows + "]", Allows: "job " + form + "; " + then}
}

func TestPageHasTheRowsOfTheApprovedJob(t *testing.T) {
	const (
		mark     = "delete unit -e dev --yes --name "
		rollback = "operation=rollback reason=errors revision=${good}"
		guarded  = "set dev spec.policy.destroy approve; "
		gated    = "set dev spec.changeGate pullRequest; push; "
	)
	enginetest.Table{
		Steps: formSteps,
		Given: "unit dev/db; unit dev/api db; unit dev/cache; deploy dev; mark good desired/dev",
		Rows: []enginetest.Row{
			approved("a push", "release db v2; push", "",
				"deploy db, deploy when its inputs are ready api", "ran dev/db dev/api"),
			{Name: "the reason names the edit", Given: "var dev/db size 2; release cache v2; push", Skips: "page",
				Prints: "`modules/cache/…` changed…`terraform.variables.size` changed", Allows: "job; live dev/db v1 size=2"},
			approved("a push whose documents a hold refuses", "release cache v2; push; apply -e dev --authored; hold -e dev --unit db --reason audit; release db v2; push", "",
				"deploy cache", "ran dev/cache"),
			approved("a converge whose documents a hold refuses", "hold -e dev --reason audit; release cache v2; push", "operation=converge",
				"", "ran none"),
			approved("a push behind a change gate", gated+"release cache v2; push", "",
				"propose cache", "ran none; prints PROPOSE"),
			approved("a push after the merge of a candidate", gated+"release cache v2; deploy dev; merge dev; release db v2; push", "",
				"deploy cache, propose db", "ran dev/cache"),
			approved("a teardown that a consumer delays", "remove dev/db dev/api; push; "+mark+"db", "",
				"destroy later db", "ran none"),
			approved("an approved teardown", guarded+"remove dev/cache; push; job operation=delete-removed; ran none; "+
				"! converge -e dev --yes; release db v2; push", "approve=${code}",
				"destroy cache", "ran dev/cache; live dev/cache none"),
			approved("a deletion of a producer", "remove dev/db dev/api; push", "operation=delete unit=db",
				"destroy later db", "ran none"),
			approved("a deletion that finishes that of a consumer", "remove dev/db dev/api; push; "+mark+"api", "operation=delete unit=db",
				"destroy api, destroy db", "ran dev/api dev/db"),
			approved("a deletion that finishes published work", "release db v2; push; apply -e dev --authored; remove dev/cache; push", "operation=delete-removed",
				"deploy db, destroy cache", "ran dev/cache dev/db; live dev/cache none"),
			approved("a deletion behind a change gate", "release db v2; push; apply -e dev --authored; remove dev/cache; "+gated, "operation=delete-removed",
				"destroy later cache", "ran none"),
			approved("a rollback of a producer", "release db v2; deploy dev", rollback+" unit=db",
				"deploy api, deploy db", "ran dev/db dev/api"),
			approved("a rollback that finishes a deletion", "release db v2; deploy dev; remove dev/cache; push; "+mark+"cache", rollback,
				"deploy api, deploy db, destroy cache", "live dev/db v1; live dev/cache none"),
			approved("a rollback behind a change gate", "release cache v2; deploy dev; "+gated, rollback+" unit=cache",
				"propose cache", "ran none"),
			{Name: "a rollback names a service, and not its image",
				Given: "image dev/build cache; deploy dev; release build v2; deploy dev",
				Skips: "page operation=rollback reason=errors revision=previous service=build", Prints: "Preview of the rollback of `cache` in `dev`",
				Allows: "rollback -e dev --service build --to previous --reason errors --converge --yes; live dev/cache v1 image=v1"},
			approved("a rollback of a release that never ran", "release cache v2; push; apply -e dev --authored", rollback+" unit=cache",
				"hold cache", "ran none; live dev/cache v1"),
			{Name: "a rollback names the service and its releases",
				Given: "stack dev/shop; commit first; deploy dev; release shop v2; commit second; deploy dev",
				Skips: "page operation=rollback reason=errors revision=previous service=shop",
				Prints: "Preview of the rollback of `shop` in `dev`…| Unit | Action | Because | Release |…" +
					"| `shop/api` `modules/shop` | deploy | `modules/shop/release` changed | `… \"second\"` → `… \"first\"` |",
				Then:   "omits inputHash; omits /terraform; prints terraform.variables.input v2…v1",
				Allows: "deploy dev"},
			approved("a rollback that has failed before", "release cache v2; deploy dev; break dev/cache; job "+rollback+" unit=cache; mend dev/cache",
				rollback+" unit=cache", "deploy cache", "ran dev/cache; live dev/cache v1"),
			approved("a lift of two holds", "hold -e dev --unit db --reason audit; hold -e dev --unit db --reason freeze", "operation=lift-hold",
				"lift hold db", "release db v2; deploy dev; live dev/db v2"),
			approved("a reapply of a marked producer", "remove dev/db dev/api; push; "+mark+"db", "operation=reapply unit=db",
				"none db", "ran none"),
		},
	}.Run(t)
}

func TestPageShowsWhatEachCodeApproves(t *testing.T) {
	const (
		blocked    = "unset dev/db spec.terraform.variables.disk; push; ! converge -e dev --yes; "
		loss       = "[!CAUTION] > `db` destroys `disk` (holds data)."
		unrecorded = "may destroy or replace resources"
		record     = "show observed/dev:.gitopsctr/attempts/units/db.json"
	)
	enginetest.Table{
		Steps: formSteps,
		Given: "unit dev/db; var dev/db disk hunter2; unit dev/cache; set dev spec.policy.destroy approve; deploy dev; mark good desired/dev",
		Rows: []enginetest.Row{{
			Name:   "a loss",
			Given:  blocked + record + "; prints ${code}; omits hunter2",
			Skips:  "page approve=${code}",
			Prints: "### ⚠️ Approval for `dev`: the next job destroys or replaces resources…" + loss + "…`${code}`…- **destroy** `disk`",
			Then:   "omits " + unrecorded,
			Allows: "job approve=${code}; live dev/db v1; files observed/dev; omits attempts",
		}, {
			Name:   "a change that was not reviewed",
			Given:  "set dev spec.policy.reviewedPlan require; release cache v2; push; ! converge -e dev --yes",
			Skips:  "page approve=${code}",
			Prints: "Approval for `dev`: the next job deploys blocked changes…- update `release`",
			Then:   "omits CAUTION",
			Allows: "job approve=${code}; live dev/cache v2",
		}, {
			Name:   "a loss among changes that were not reviewed",
			Given:  "set dev spec.policy.destroy allow; set dev spec.policy.reviewedPlan require; var dev/db size 2; " + blocked,
			Skips:  "page approve=${code}",
			Prints: loss + "…- **destroy** `disk` (holds data) - create `size`",
			Allows: "job approve=${code}; live dev/db v1 size=2",
		}, {
			Name:   "a code that no run has recorded",
			Given:  blocked,
			Skips:  "page approve=db:0123456789abcdef",
			Prints: "the next job " + unrecorded + "…`db` " + unrecorded,
			Then:   "omits `disk`",
			Allows: "job approve=db:0123456789abcdef; live dev/db v1 disk=hunter2",
		}, {
			Name:   "an approved job that has failed",
			Given:  blocked + "break dev/db; job approve=${code}; mend dev/db",
			Skips:  "page approve=${code}",
			Prints: loss,
			Allows: "job approve=${code}; live dev/db v1",
		}, {
			Name:     "the failure of another document",
			Given:    blocked + "var dev/db disk bigger; push; break dev/db; ! converge -e dev --yes",
			Succeeds: record,
			Then:     "omits ${code}",
		}, {
			Name:   "a teardown",
			Given:  "remove dev/db; push; delete unit db -e dev --yes; ! converge -e dev --yes",
			Skips:  "page operation=delete-removed approve=${code}",
			Prints: "`db` destroys `disk` (holds data) and `release`.",
			Allows: "job operation=delete-removed approve=${code}; live dev/db none",
		}, {
			Name:   "a rollback",
			Given:  "var dev/db size 2; deploy dev; ! rollback -e dev --unit db --to ${good} --reason errors --converge --yes",
			Skips:  "page operation=rollback unit=db reason=errors revision=${good} approve=${code}",
			Prints: "`db` destroys `size`.",
			Allows: "job operation=rollback unit=db reason=errors revision=${good} approve=${code}; live dev/db v1 disk=hunter2",
		}, {
			Name:   "a repair of drift",
			Given:  "drift dev/db v1 disk=hunter2 size=2; ! reconcile -e dev --unit db --reapply --yes",
			Skips:  "page operation=reapply unit=db approve=${code}",
			Prints: "`db` destroys `size`.",
			Allows: "job operation=reapply unit=db approve=${code}; live dev/db v1 disk=hunter2",
		}, {
			Name:   "no code",
			Given:  "remove dev/cache; push",
			Skips:  "page operation=delete unit=cache approve=keep-resources",
			Prints: "stop managing",
			Then:   "omits Approval",
			Allows: "job operation=delete unit=cache approve=keep-resources; live dev/cache v1",
		}},
	}.Run(t)
}
