package scenarios

import (
	"context"
	"regexp"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// An upgradedProvider cannot plan the restored code of the Units app and shop/api.
type upgradedProvider struct{ driver.Driver }

func (d upgradedProvider) Reconcile(ctx context.Context, u driver.Unit) (driver.Result, error) {
	if u.Mode.RolledBack && (u.QualifiedName == "app" || u.QualifiedName == "shop/api") {
		return driver.Result{}, &driver.Error{Op: "plan", Detail: "the state is that of a newer provider"}
	}
	return d.Driver.Reconcile(ctx, u)
}

var printedFix = regexp.MustCompile(`(?s)NEXT.*?gitopsctr (lift-hold[^\n]*).*?gitopsctr ((?:converge|promote)[^\n]*)`)

func TestFixInPlaceOfRollback(t *testing.T) {
	const (
		promote  = "promote -e prod --converge --yes"
		rollBack = "rollback --to previous --reason bad --converge --yes -e "
		fails    = "upgrade; ! " + rollBack
		fix      = "; release app v3; commit Repair; release cron v3; commit Unrelated; push"
		noFix    = "omits a fix; omits faulty release"
	)
	enginetest.Table{
		Steps: map[string]enginetest.Step{
			"upgrade": func(w *enginetest.World, _ string) {
				w.Configure = func(c *engine.Config) { c.Drivers["Terraform"] = upgradedProvider{c.Drivers["Terraform"]} }
			},
			// follow pushes, and runs the printed lift and release.
			"follow": func(w *enginetest.World, _ string) {
				commands := printedFix.FindStringSubmatch(w.Output())
				if commands == nil {
					w.T.Fatalf("no fix is offered:\n%s", w.Output())
				}
				w.Do("push; " + commands[1] + "; " + commands[2] + " --yes")
			},
			// page runs a job for app in prod, and prints its summary.
			"page": func(w *enginetest.World, operation string) {
				form, job := map[string]string{"operation": operation, "environment": "prod"}, []string{"operation=route", "source-branch=main"}
				if operation == "rollback" {
					form["service"], form["revision"], form["reason"] = "app", "v1", "bad"
					job = []string{"operation=deliver", "environment=prod"}
				}
				w.Do(`write .github/workflows/gitopsctr.yml # reapply, delete-removed\n` +
					`on: {workflow_dispatch: {inputs: {environment: {options: [dev, prod]}}}}\n` +
					`jobs: {route: {steps: [{with: {source-branch: main}}]}}; push`)
				variables := map[string]string{"GITHUB_EVENT_NAME": "workflow_dispatch", "GITOPSCTR_STAGES": "dev prod", "GITHUB_WORKSPACE": w.Dir}
				w.EventJob(map[string]any{"inputs": form}, variables, job...)
				w.Stdout, w.Stderr = w.Summary(), ""
			},
		},
		Given: `unit dev/app; unit dev/cron; unit prod/app; unit prod/cron; stack dev/shop
			set prod spec.policy {promote: proven, destroy: data}; tag v1; deploy dev; ` + promote + `
			release app v2; release cron v2; release shop v2; deploy dev; ` + promote,
		Rows: []enginetest.Row{{
			Name: "the rollback offers both", Given: "upgrade", Succeeds: "! " + rollBack + "dev --service app",
			Says: "the faulty release still runs in app…to try the rollback again: gitopsctr converge --environment dev --unit app --authored=false",
		}, {
			Name: "its retry offers them too", Given: fails + "dev --service app" + fix, Succeeds: "! converge -e dev --unit app --authored=false --yes",
			Then: "follow; live dev/app v3; live dev/cron v2",
		}, {
			Name: "the faulty release has failed halfway", Given: "release app v2b; push; break dev/app; ! converge -e dev --yes; mend dev/app; upgrade",
			Succeeds: "! " + rollBack + "dev --service app", Then: "omits still runs" + fix + "; status -e dev; follow; live dev/app v3",
		}, {
			Name: "its page", Given: "upgrade", Succeeds: "page rollback",
			Prints: "The faulty release still runs in `app`…run the job again…a fix…`lift-hold`…`plan-promotion`", Then: "omits not fully restored",
		}, {
			Name: "the page of a blocked loss", Given: "var prod/app disk 1; release app v3; deploy dev; " + promote, Succeeds: "page rollback",
			Prints: "Decide whether…a fix…`lift-hold`…`plan-promotion`…`approve`",
		}, {
			Name: "status leaves the other services rolled back", Given: fails + "prod" + fix + "; deploy dev", Succeeds: "status -e prod",
			Prints: `NEXT gitopsctr lift-hold…"Repair"…gitopsctr promote…gitopsctr converge`,
			Then:   "follow; live prod/app v3; " + promote + "; live prod/cron v1",
		}, {
			Name: "the page of status", Given: fails + "prod" + fix + "; deploy dev", Succeeds: "page status",
			Prints: "A fix may be in…Repair…Next steps…`lift-hold`…`plan-promotion`…`converge`",
		}, {
			Name: "a Stack", Given: fails + "dev --service shop; release shop v3" + fix, Succeeds: "status -e dev",
			Then: "follow; live dev/shop/api v3; live dev/app v2",
		}, {
			Name: "the default policy", Given: "unset prod spec.policy; push; " + fails + "prod" + fix + "; deploy dev", Succeeds: "status -e prod",
			Then: "follow; live prod/app v3",
		}, {
			Name: "only another Unit has changed", Given: fails + "dev --service app; release cron v3; push", Succeeds: "status -e dev",
			Prints: "NEXT gitopsctr converge",
		}, {
			Name: "a revert would fail alike", Given: fails + "dev --service app; release app v1; push", Succeeds: "status -e dev",
			Prints: "NEXT gitopsctr converge",
		}, {
			Name: "the apply has failed", Given: "break dev/app", Succeeds: "! " + rollBack + "dev --service app",
			Then: noFix + fix + "; status -e dev; prints NEXT gitopsctr converge",
		}, {
			Name:  "a later run of a deployed rollback has failed",
			Given: rollBack + "dev --service app; upgrade; ! reconcile -e dev --unit app --reapply --yes" + fix, Succeeds: "status -e dev", Then: noFix,
		}},
	}.Run(t)
}
