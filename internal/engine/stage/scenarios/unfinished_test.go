package scenarios

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// eventSteps run whole workflows. They print the pages, and then each job with its exit code, as in "jobs: route 0, prod 1."
var eventSteps = map[string]enginetest.Step{
	// merged pushes, and runs the workflow of that push.
	"merged": func(w *enginetest.World, _ string) {
		w.Do("push")
		runWorkflow(w, "push", map[string]any{"before": w.Revision("HEAD~")})
	},
	// pushed is merged for an event without the commit before.
	"pushed":    func(w *enginetest.World, _ string) { runWorkflow(w, "push", map[string]any{}) },
	"scheduled": func(w *enginetest.World, _ string) { runWorkflow(w, "schedule", map[string]any{}) },
	"manual": func(w *enginetest.World, fields string) {
		runWorkflow(w, "workflow_dispatch", map[string]any{"inputs": formOf(fields)})
	},
	// take OPERATION fills in the form as the last pages advise.
	"take": func(w *enginetest.World, operation string) {
		advice := regexp.MustCompile("with the operation `" + operation + "`(?:(?:,| and) `\\w+` set to `[^`]+`)*").FindString(w.Stdout)
		if advice == "" {
			w.T.Fatalf("want the operation %s in:\n%s", operation, w.Stdout)
		}
		form := map[string]string{"operation": operation, "environment": "prod"}
		for _, entry := range advisedEntry.FindAllStringSubmatch(advice, -1) {
			form[entry[1]] = entry[2]
		}
		runWorkflow(w, "workflow_dispatch", map[string]any{"inputs": form})
	},
	"form-promotion": func(w *enginetest.World, _ string) {
		form := formOf("operation=promote environment=prod")
		w.FormJob(form, "operation=deliver", "plan=true")
		w.FormJob(form, "operation=deliver", "environment=prod")
	},
	// run-by OWNER makes the following commands run in one process.
	"run-by": func(w *enginetest.World, owner string) {
		w.Configure = func(c *engine.Config) { c.LeaseOwner = owner }
	},
	// cancelled FLAG... promotes and deploys in one run, which ends between the two.
	"cancelled": func(w *enginetest.World, flags string) {
		w.Do("mark undeployed observed/prod; break prod/migrate; break prod/orders; ! promote -e prod --converge --yes " + flags +
			"; mend prod/migrate; mend prod/orders; branch observed/prod undeployed")
	},
}

func runWorkflow(w *enginetest.World, name string, event map[string]any) {
	variables := map[string]string{"GITHUB_EVENT_NAME": name, "GITOPSCTR_STAGES": "dev prod", "GITHUB_WORKSPACE": w.Dir}
	jobs := []string{fmt.Sprint("route ", w.EventJob(event, variables, "operation=route", "source-branch=main"))}
	pages := w.Summary()
	passed := []string{"operation=deliver", "rollback-revision=" + w.JobOutput("rollback-revision"), "previewed-effects=" + w.JobOutput("previewed-effects")}
	for w.JobOutput("next") != "" {
		environment := strings.Trim(w.JobOutput("next-environments"), `"`)
		jobs = append(jobs, fmt.Sprint(environment, " ", w.EventJob(event, variables, append(passed, "environment="+environment)...)))
		pages += w.Summary()
	}
	w.Stdout = pages + "\njobs: " + strings.Join(jobs, ", ") + "."
}

// generated makes the pages advise the form.
const generated = "write .github/workflows/gitopsctr.yml on: workflow_dispatch # reapply, delete-removed\n"

func TestMergeFinishesNoPromotion(t *testing.T) {
	const (
		withImage = "image dev/image orders; image dev/image billing; image prod/image orders; image prod/image billing; deploy dev\n" +
			"promote -e prod; deploy prod; "
		notes      = "; write NOTES.md more"
		failed     = "release orders bad; deploy dev; break prod/orders; ! promote -e prod --converge --yes; mend prod/orders"
		cancelled  = "release orders bad; deploy dev; cancelled"
		unfinished = "the promotion of `orders` to `prod` is unfinished"
		stays      = "live prod/orders v1 input=v1"
		finished   = "live prod/orders bad input=v1"
	)
	enginetest.Table{
		Steps: eventSteps,
		// Pushes may repeat a failed release, so that only the rule for promotions stops them.
		Given: generated + `unit dev/migrate; unit dev/orders migrate; unit dev/billing; unit prod/migrate; unit prod/orders migrate; unit prod/billing
			set dev spec.policy.afterFailure retry; set prod spec.policy {promote: proven, afterFailure: retry}
			deploy dev; promote -e prod --converge --yes`,
		Rows: []enginetest.Row{{
			Name: "a failed promotion", Given: failed + notes, LeavesOut: "merged",
			Prints: unfinished + "…jobs: route 0.", Then: stays + "; omits up to date",
			Allows: "take converge; " + finished + "; scheduled; omits unfinished; prints jobs: route 0.",
		}, {
			Name: "a cancelled promotion", Given: cancelled + notes, LeavesOut: "merged",
			Prints: unfinished + "…jobs: route 0.", Then: stays,
			Allows: "take rollback; prints prod 0.; " + stays + "; scheduled; omits unfinished; prints jobs: route 0.",
		}, {
			Name: "the schedule fails", Given: cancelled, Skips: "scheduled",
			Prints: unfinished + "…jobs: route 1.",
			Allows: "manual operation=converge environment=prod; " + finished,
		}, {
			Name: "unless the run is still active", Given: "run-by 9001-1-runner-7; " + cancelled, Skips: "scheduled",
			Prints: "is still being deployed…jobs: route 0.",
			Allows: "manual; " + finished,
		}, {
			Name: "a merge that deploys dev", Given: failed + "; release billing v2", LeavesOut: "merged",
			Prints: unfinished + "…jobs: route 0, dev 0.", Then: stays + "; live dev/billing v2",
			Allows: "manual; " + finished,
		}, {
			Name: "a Unit that waits for its producer", Given: "release migrate v2; release orders bad; deploy dev; cancelled\n" +
				"reconcile -e prod --unit migrate --yes", Skips: "scheduled",
			Prints: unfinished + "…jobs: route 1.",
			Allows: "take converge; live prod/orders bad input=v2",
		}, {
			Name: "a blocked promotion", Given: "var prod/orders disk big; set prod spec.policy.destroy approve; push; promote -e prod --converge --yes\n" +
				"unset prod/orders spec.terraform.variables.disk; push; ! promote -e prod --converge --yes", Skips: "pushed",
			Prints: unfinished + "…jobs: route 0.",
			Allows: "! converge -e prod --yes; manual operation=converge environment=prod approve=${code}; " + stays,
		}, {
			Name:  "an attempt counts without the trailer, and its consumers wait",
			Given: "release migrate v2; release orders bad; deploy dev; promote -e prod; break prod/migrate; ! converge -e prod --yes; mend prod/migrate",
			Skips: "pushed", Prints: "the promotion of `migrate` to `prod` is unfinished…jobs: route 0.",
			Allows: "manual; live prod/orders bad input=v2",
		}, {
			Name: "a promotion that was only published", Given: "release orders bad; deploy dev; promote -e prod", Succeeds: "pushed",
			Then: finished + "; omits unfinished",
		}, {
			Name: "also beside an unfinished one", Given: failed + "; release billing v2; deploy dev; promote -e prod --service billing", LeavesOut: "scheduled",
			Prints: unfinished + "…jobs: route 0, prod 1.", Then: stays + "; live prod/billing v2",
			Allows: "take converge; " + finished,
		}, {
			Name: "or in place of one", Given: failed + "; release orders fixed; deploy dev; promote -e prod", Succeeds: "pushed",
			Then: "live prod/orders fixed input=v1",
		}, {
			Name:     "a failed rollback",
			Given:    "release orders bad; deploy dev; promote -e prod --converge --yes; break prod/orders; ! rollback -e prod --service orders --to previous --reason bad --converge --yes; mend prod/orders",
			Succeeds: "pushed", Then: stays,
		}, {
			Name:     "a new value of another service",
			Given:    "release migrate v2; deploy dev; break prod/orders; ! promote -e prod --converge --yes; mend prod/orders",
			Succeeds: "pushed", Then: "live prod/orders v1 input=v2",
		}, {
			Name:  "a promoted image that has not reached its reader",
			Given: withImage + "release image v2; deploy dev; break prod/orders; ! promote -e prod --service image --converge --yes; mend prod/orders",
			Skips: "scheduled", Prints: "`orders` to `prod` is unfinished…`unit` set to `image`…jobs: route 1.",
			Allows: "take rollback; prints prod 0.; live prod/orders v1 image=v1 input=v1; scheduled; prints jobs: route 0.",
		}, {
			Name:     "an image that was only published",
			Given:    withImage + "release image v2; deploy dev; promote -e prod --service image; reconcile -e prod --unit image --yes",
			Succeeds: "pushed", Then: "omits unfinished; live prod/orders v1 image=v2 input=v1",
		}, {
			Name: "a merged candidate", Given: "set prod spec.changeGate pullRequest; release orders bad; deploy dev; promote -e prod --converge --yes; merge prod",
			Succeeds: "pushed", Then: finished,
		}, {
			Name: "an environment without promotions", Given: "release orders bad; push; break dev/orders; ! converge -e dev --yes; mend dev/orders",
			Succeeds: "pushed", Then: "live dev/orders bad input=v1",
		}, {
			Name: "a Stack", Given: `stack dev/shop; stack prod/shop; deploy dev; promote -e prod --converge --yes
				release shop v2; deploy dev; break prod/shop/api; ! promote -e prod --converge --yes; mend prod/shop/api`,
			Skips: "scheduled", Prints: "the promotion of `shop` to `prod` is unfinished…jobs: route 1.",
			Allows: "take rollback; prints prod 0.; live prod/shop/api v1; scheduled; prints jobs: route 0.",
		}, {
			Name: "the form's promotion means to deploy", Given: "release orders bad; deploy dev; mark undeployed observed/prod; break prod/orders\n" +
				"form-promotion; mend prod/orders; branch observed/prod undeployed",
			Skips: "pushed", Prints: unfinished, Allows: "take converge; " + finished,
		}},
	}.Run(t)
}

func TestHoldFailsOnlyTheMergesThatItStops(t *testing.T) {
	const (
		held = "live dev/orders v1"
		fix  = "lift-hold -e dev; release orders fixed; merged; live dev/orders fixed"
	)
	enginetest.Table{
		Steps: eventSteps,
		Given: generated + `unit dev/orders; unit dev/billing; deploy dev
			release orders bad; deploy dev; rollback -e dev --service orders --to previous --reason bad --converge --yes`,
		Rows: []enginetest.Row{{
			Name: "a merge that changes no Unit", Given: "write NOTES.md more", LeavesOut: "merged",
			Prints: "`orders`…jobs: route 0.", Then: held, Allows: fix,
		}, {
			Name: "a merge that changes the held service", Given: "release orders worse", LeavesOut: "merged",
			Prints: "jobs: route 1.", Then: held, Allows: fix,
		}, {
			Name: "a push whose edits are unknown", Skips: "pushed", Prints: "jobs: route 1.", Allows: "lift-hold -e dev; pushed; live dev/orders bad",
		}, {
			Name: "the schedule", Skips: "scheduled", Prints: "jobs: route 1.", Allows: "lift-hold -e dev; scheduled; live dev/orders bad",
		}, {
			Name: "a frozen environment", Given: "hold -e dev --reason freeze; write NOTES.md more", LeavesOut: "merged",
			Prints: "jobs: route 1.", Then: held, Allows: fix,
		}},
	}.Run(t)
}
