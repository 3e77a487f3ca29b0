package scenarios

import (
	"regexp"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

const (
	converge = "converge -e dev --yes"
	repair   = converge + " --repair-drift"
)

// job returns a step that runs the Action for dev, and prints its page. Its arguments are "passes" or "fails", and further inputs.
func job(event, attempt string) enginetest.Step { return jobWith(event, attempt, map[string]any{}) }

// afterWorkflow is a job that follows another workflow. Its first argument is the event of that workflow.
func afterWorkflow(w *enginetest.World, args string) {
	event, result, _ := strings.Cut(args, " ")
	repository := map[string]any{"full_name": "acme/shop", "default_branch": "main"}
	run := map[string]any{"event": event, "head_branch": "main", "head_sha": w.Revision("HEAD"), "head_repository": repository}
	jobWith("workflow_run", "1", map[string]any{"repository": repository, "workflow_run": run})(w, result+" operation=converge")
}

// checkMerge is the check of the checked-out branch before its merge into main.
func checkMerge(w *enginetest.World, result string) {
	group := map[string]any{"head_sha": w.Revision("HEAD"), "base_sha": w.Revision("main"), "base_ref": "refs/heads/main"}
	jobWith("merge_group", "1", map[string]any{"merge_group": group})(w, result+" allow-unknown-source=true")
}

func jobWith(event, attempt string, payload map[string]any) enginetest.Step {
	return func(w *enginetest.World, args string) {
		words := strings.Fields(args)
		variables := map[string]string{"GITHUB_EVENT_NAME": event, "GITHUB_RUN_ATTEMPT": attempt, "GITOPSCTR_STAGES": "dev prod"}
		exit := w.EventJob(payload, variables, append([]string{"environment=dev", "fail-on=drift,stuck"}, words[1:]...)...)
		if (exit == 0) != (words[0] == "passes") {
			w.T.Fatalf("want that the %s %s, got exit code %d:\n%s", event, words[0], exit, w.Output())
		}
		w.Stdout = w.Summary() + "\nnext=" + w.JobOutput("next") + "."
	}
}

var steps = map[string]enginetest.Step{
	"pushed": job("push", "1"), "night": job("schedule", "1"), "rerun": job("push", "2"), "manual": job("workflow_dispatch", "1"),
	"rerun-manual": job("workflow_dispatch", "2"), "check": checkMerge, "after": afterWorkflow,
	"fail": fail, "apart": apart, "started-app": startedApp, "differing-manifests": differingManifests,
	"route":          enginetest.Macro("night passes operation=route environment= fail-on= source-branch=main"),
	"merge-proposal": func(w *enginetest.World, _ string) { w.Do("branch desired/dev " + w.JobOutput("candidate-ref")) },
	// follow runs the first printed command that has a subcommand. It must succeed, unless "fails" comes next.
	"follow": func(w *enginetest.World, args string) {
		subcommand, fails := strings.CutSuffix(args, " fails")
		command := regexp.MustCompile("`gitopsctr (" + subcommand + " [^`]+)`").FindStringSubmatch(w.Output())
		if command == nil {
			w.T.Fatalf("want the command %s in:\n%s", subcommand, w.Output())
		}
		if fails {
			command[1] = "! " + command[1]
		}
		w.Do(strings.ReplaceAll(command[1], "'failed deployment'", "failed") + " --yes")
	},
}

func TestRemovedDocument(t *testing.T) {
	const reverted = "unit dev/search; break dev/search; push; pushed fails; mend dev/search; remove dev/search; push"
	enginetest.Table{Steps: steps, Given: "unit dev/app; deploy dev", Rows: []enginetest.Row{{
		Name: "a converge does not retry it", Given: reverted,
		Skips: converge, Says: "gitopsctr delete unit --environment dev --name search", Then: "omits run converge",
		Allows: converge + " --unit search; live dev/search v1",
	}, {
		Name: "nor does a converge without documents", Given: reverted,
		Skips: converge + " --authored=false", Says: "gitopsctr delete unit",
		Allows: "reconcile -e dev --unit search --yes; live dev/search v1",
	}, {
		Name: "a night passes, and its advice deletes the Unit", Given: reverted,
		Skips: "night passes", Prints: "✅…its document was removed",
		Allows: "follow delete; " + converge + "; night passes; omits search; live dev/search none",
	}, {
		Name: "other Units are deployed", Given: reverted + "; release app v2; push",
		Succeeds: "pushed passes", Then: "ran dev/app",
	}, {
		Name: "a hold that refuses the documents changes nothing about it", Given: reverted + "; hold -e dev --unit app --reason freeze; release app v2; push",
		Succeeds: "pushed passes", Then: "ran none",
	}, {
		Name: "the returning document is a failed release again", Given: reverted + "; unit dev/search; push",
		LeavesOut: "pushed fails", Prints: "failed in an earlier run", Then: "ran none; omits document was removed",
		Allows: "rerun passes; live dev/search v1",
	}, {
		Name: "it is deployed if it returns with a fix", Given: reverted + "; unit dev/search; release search v2; push",
		Succeeds: "pushed passes", Then: "live dev/search v2",
	}, {
		Name: "or if pushes retry", Given: reverted + "; set dev spec.policy.afterFailure retry; unit dev/search; push",
		Succeeds: "pushed passes", Then: "live dev/search v1",
	}, {
		Name: "predictions agree", Given: reverted,
		Succeeds: "plan -e dev", Then: "omits to create; status -e dev; omits converge -e dev; route; prints next=.",
	}, {
		Name:     "a Stack",
		Given:    "stack dev/shop; break dev/shop/api; push; pushed fails; mend dev/shop/api; remove dev/shop; push",
		Succeeds: "night passes", Prints: "gitopsctr delete stack", Then: "ran none; route; prints next=.",
	}, {
		Name: "behind a change gate",
		Given: "set dev spec.changeGate pullRequest; unit dev/search; break dev/search; deploy dev; merge dev; pushed fails; " +
			"mend dev/search; remove dev/search; push",
		Succeeds: "night passes", Then: "ran none",
	}, {
		Name: "a Unit from another file was not removed",
		Given: "unit dev/search; copy dev/search other/search.yaml; remove dev/search; push; break dev/search; " +
			"! " + converge + " --file other/search.yaml; mend dev/search",
		Succeeds: converge, Then: "live dev/search v1; drift dev/search manual; " + repair + "; live dev/search v1",
	}, {
		Name: "it does not wait for the new values of a producer", Given: "unit dev/web app; deploy dev; remove dev/web; release app v2; push",
		Succeeds: "pushed passes fail-on=waiting", Prints: "✅…`web`…stays deployed…gitopsctr delete unit",
		Then: "omits retries; live dev/web v1 input=v1; night passes; prints ✅; omits waits; " + converge + " --fail-on waiting; omits WAIT",
	}, {
		Name:     "nor in a plan",
		Given:    "unit dev/web app; deploy dev; remove dev/web; release app v2; deploy dev; branch next HEAD; checkout next; release app v3; commit",
		Succeeds: "check passes fail-on=waiting", Prints: "removed Unit stays deployed", Then: "omits waits",
	}, {
		Name:     "its restored document gets those values",
		Given:    "unit dev/web app; deploy dev; remove dev/web; release app v2; deploy dev; unit dev/web app; push",
		Succeeds: "pushed passes", Then: "live dev/web v1 input=v2",
	}, {
		Name: "a Unit that was never tried runs", Given: "unit dev/search; push; apply -e dev --authored; remove dev/search; push",
		Succeeds: converge, Then: "live dev/search v1",
	}, {
		Name: "a promoted environment retries",
		Given: "unit prod/app; push; break prod/app; promote -e prod; ! converge -e prod --yes --authored=false; mend prod/app; " +
			"remove prod/app; push",
		Succeeds: "converge -e prod --yes --authored=false", Then: "live prod/app v1",
	}, {
		Name:      "no repair reapplies it",
		Given:     "unit dev/old; deploy dev; remove dev/old; push; drift dev/old manual; drift dev/app manual",
		LeavesOut: "night fails repair-drift=true", Prints: "Drift in `dev`…gitopsctr delete unit",
		Then:   "omits reapply; live dev/app v1; ! " + repair + " --unit old; live dev/old manual; ! verify -e dev; prints gitopsctr delete unit",
		Allows: "reconcile -e dev --unit old --reapply --yes; live dev/old v1",
	}}}.Run(t)
}

func TestFailedRelease(t *testing.T) {
	const (
		failed  = "release app v2; break dev/app; push; pushed fails; mend dev/app"
		retries = "set dev spec.policy.afterFailure retry; "
	)
	enginetest.Table{
		Steps: steps,
		Given: waiting,
		Rows: []enginetest.Row{{
			Name: "a night leaves it, and a re-run tries again", Given: failed,
			Skips: "night fails", Prints: "Deployment to `dev` failed: `app`…failed in an earlier run…Pushes and scheduled runs do not try `app` again",
			Allows: "rerun passes; ran dev/app dev/web",
		}, {
			Name: "another team's push leaves it, and a manual run tries again", Given: failed + "; release other v2; push",
			LeavesOut: "pushed fails", Prints: "failed: `app`", Then: "ran dev/other",
			Allows: "manual passes; ran dev/app dev/web",
		}, {
			Name: "a repair leaves it, and the command line tries again", Given: failed,
			Skips: "night fails repair-drift=true", Prints: "failed: `app`",
			Allows: converge + "; ran dev/app dev/web",
		}, {
			Name: "the night still checks the other Units", Given: failed + "; drift dev/other manual",
			Succeeds: "night fails", Prints: "failed: `app`…1 Unit differs from Git",
			Then: "night fails repair-drift=true; ran dev/other; live dev/other v1",
		}, {
			Name: "a fix is deployed", Given: failed + "; release app v3; push",
			Succeeds: "pushed passes", Then: "live dev/web v1 input=v3",
		}, {
			Name: "without the field, a night leaves it too", Given: "unset dev spec.policy.afterFailure; " + failed,
			Skips: "night fails", Prints: "failed in an earlier run",
			Allows: "rerun passes; ran dev/app dev/web",
		}, {
			Name: "with retry, a night tries again", Given: retries + failed + "; prints Each push or scheduled run tries `app` again…gitopsctr rollback",
			Succeeds: "night passes", Then: "ran dev/app dev/web",
		}, {
			Name: "a cancelled run is continued", Given: "release app v2; interrupt dev/app; push; pushed fails; mend dev/app",
			Succeeds: "night passes", Then: "ran dev/app dev/web",
		}, {
			Name: "a test follows the fix of its producer",
			Given: "unit dev/smoke; set dev/smoke spec.rerunAfter [other]; break dev/smoke; push; pushed fails; mend dev/smoke; " +
				"night fails; ran none; release other v2; push",
			Succeeds: "pushed passes", Then: "ran dev/other dev/smoke",
		}, {
			Name: "also if another run has deployed that fix",
			Given: "unit dev/smoke; set dev/smoke spec.rerunAfter [other]; break dev/smoke; push; pushed fails; mend dev/smoke; " +
				"release other v2; push; apply -e dev --authored; reconcile -e dev --unit other --yes",
			Succeeds: "night passes", Then: "ran dev/smoke",
		}, {
			Name: "a Unit of a Stack", Given: "stack dev/shop; deploy dev; release shop v2; break dev/shop/api; push; pushed fails; mend dev/shop/api; release other v2; push",
			Succeeds: "pushed fails", Then: "ran dev/other",
		}, {
			Name: "behind a change gate, its fix is still proposed",
			Given: "set dev spec.changeGate pullRequest; release other v2; break dev/other; deploy dev; merge dev; pushed fails; mend dev/other; " +
				"release other v3; push",
			Succeeds: "pushed fails", Then: "ran none; merge-proposal; night passes; live dev/other v3",
		}, {
			Name: "its stage is predicted to fail", Given: failed,
			Succeeds: "route", Prints: "`app`…fail…earlier run…next=1.",
		}, {
			Name: "an approval retries only its Units",
			Given: "set dev spec.policy.destroy approve; var dev/other disk 1; deploy dev; unset dev/other spec.terraform.variables.disk; " +
				"release app v2; break dev/app; push; ! " + converge + "; mend dev/app",
			Succeeds: "manual fails approve=${code}", Prints: "Fix the cause in a new pull request, or start a manual run with an empty form",
			Then: "omits run the job again; ran dev/other; rerun-manual fails approve=${code}; ran none; omits run the job again; manual passes; ran dev/app dev/web",
		}, {
			Name: "nor does the re-run of a deletion repeat a failure", Given: "stack dev/shop; deploy dev; remove dev/shop; " + failed,
			Succeeds: "rerun-manual fails operation=delete kind=stack name=shop", Prints: "start a manual run with an empty form",
			Then: "omits run the job again; manual passes; ran dev/app dev/web",
		}, {
			Name: "its re-run also retries their consumers",
			Given: "set dev spec.policy.destroy approve; var dev/db disk 1; deploy dev; unset dev/db spec.terraform.variables.disk; " +
				"release db v2; push; ! " + converge + "; break dev/app; manual fails approve=${code}; prints run the job again; mend dev/app",
			Succeeds: "rerun-manual passes approve=${code}", Then: "live dev/app v1 input=v2",
		}, {
			Name:     "so does the command on its page",
			Given:    "set dev spec.policy.destroy approve; var dev/other disk 1; deploy dev; unset dev/other spec.terraform.variables.disk; " + failed,
			Succeeds: "follow converge fails", Then: "ran dev/other",
		}, {
			Name: "a teardown goes on", Given: "release other v2; break dev/other; push; pushed fails; remove dev/other; push; delete unit -e dev --name other --yes; pushed fails; mend dev/other",
			Succeeds: "night passes", Then: "live dev/other none",
		}, {
			Name: "a rollback goes on",
			Given: "release other v2; deploy dev; break dev/other; ! rollback -e dev --service other --to previous --reason slow --converge --yes; " +
				"mend dev/other",
			Succeeds: "night passes", Then: "live dev/other v1",
		}, {
			Name: "the advised rollback ends the failure", Given: failed + "; prints do not try `app` again…gitopsctr rollback; drift dev/app half; night fails",
			Succeeds: "follow rollback", Then: "live dev/app v1 input=v1; night passes",
		}, {
			Name: "a first release has no rollback", Given: "unit dev/new; break dev/new; push",
			Succeeds: "pushed fails", Then: "omits gitopsctr rollback",
		}, {
			Name: "a hold overrides retry", Given: retries + failed + "; hold -e dev --service app --reason incident",
			Skips: "night fails", Prints: "failed: `app`",
			Allows: "lift-hold -e dev; night passes; ran dev/app dev/web",
		}},
	}.Run(t)
}

func TestDriftOnHold(t *testing.T) {
	enginetest.Table{Steps: steps, Given: "unit dev/api; unit dev/web; deploy dev; release api v2; deploy dev", Rows: []enginetest.Row{{
		Name: "a manual hold", Given: "hold -e dev --service api --reason incident; drift dev/api fix; drift dev/web manual",
		LeavesOut: "night fails repair-drift=true", Prints: "no repair changes it while it is on hold", Then: "live dev/api fix; live dev/web v1",
		Allows: "lift-hold -e dev; night passes repair-drift=true; live dev/api v2",
	}, {
		Name: "the hold of a rollback", Given: "rollback -e dev --service api --to previous --reason slow --converge --yes; drift dev/api fix",
		Refuses: repair, Says: "drift: api",
		Allows: "reconcile -e dev --unit api --reapply --yes; live dev/api v1",
	}}}.Run(t)
}
