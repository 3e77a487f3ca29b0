package scenarios

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// ownSteps run the Action for dev as the only step of a workflow. Their first argument is "passes" or "fails", and their last ones are inputs.
var ownSteps = map[string]enginetest.Step{
	"pushed": eventStep("push", "refs/heads/main"), "night": eventStep("schedule", "refs/heads/main"),
	"manual": eventStep("workflow_dispatch", "refs/heads/main"), "tagged": eventStep("push", "refs/tags/v2"),
	"after": afterTests,
}

var shop = map[string]any{"full_name": "acme/shop", "default_branch": "main"}

func eventStep(event, ref string) enginetest.Step {
	return func(w *enginetest.World, args string) {
		words := strings.Fields(args)
		runOwnStep(w, map[string]any{"repository": shop}, map[string]string{"GITHUB_EVENT_NAME": event, "GITHUB_REF": ref}, words[0], words[1:])
	}
}

// afterTests follows another workflow. Its arguments after the first are the event, the branch or tag, and the commit of that workflow.
func afterTests(w *enginetest.World, args string) {
	words := strings.Fields(args)
	run := map[string]any{"event": words[1], "head_branch": words[2], "head_sha": w.Revision(words[3]), "head_repository": shop}
	variables := map[string]string{"GITHUB_EVENT_NAME": "workflow_run", "GITHUB_REF": "refs/heads/main", "GITHUB_SHA": w.Revision("main")}
	runOwnStep(w, map[string]any{"repository": shop, "workflow_run": run}, variables, words[0], append([]string{"operation=converge"}, words[4:]...))
}

// runOwnStep adds the step's page and its result to the log.
func runOwnStep(w *enginetest.World, event any, variables map[string]string, want string, inputs []string) {
	if exit := w.EventJob(event, variables, append([]string{"environment=dev"}, inputs...)...); (exit == 0) != (want == "passes") {
		w.T.Fatalf("want that the step %s, got exit code %d:\n%s", want, exit, w.Output())
	}
	w.Stdout += w.Summary() + "\nresult=" + w.JobOutput("result") + "."
}

// The mark job is a commit that releases v2 of app and cron. Its job has not started.
func TestOwnStepDeploysNoWithdrawnChange(t *testing.T) {
	const (
		reverted  = "release app v1; push; checkout late job"
		withdrawn = "is not deployed, because…has taken back…app: main is now at…a manual run with an empty form"
	)
	refused := func(name, given, step string) enginetest.Row {
		return enginetest.Row{Name: name, Given: given, Skips: step, Prints: withdrawn,
			Allows: "omits again; omits re-run; prints was declined…result=stale.; checkout main; manual passes; live dev/app v1; live dev/cron v2"}
	}
	deployed := func(name, given, step string) enginetest.Row {
		return enginetest.Row{Name: name, Given: given, Succeeds: step, Then: "live dev/app v2; live dev/cron v2"}
	}
	enginetest.Table{
		Steps: ownSteps,
		Given: "unit dev/app; unit dev/cron; deploy dev; release app v2; release cron v2; push; mark job main",
		Rows: []enginetest.Row{
			refused("a push", reverted, "pushed fails"),
			refused("a night", reverted, "night fails"),
			refused("apply", reverted, "pushed fails operation=apply authored=true"),
			refused("named files", reverted, "pushed fails files=deployment/environments/dev/units"),
			refused("after the tests", reverted, "after fails push main job"),
			refused("a named Unit", reverted, "pushed fails units=app"),
			deployed("the branch has only moved on", "release app v3; push; checkout late job", "pushed passes"),
			deployed("the branch has removed the document of a deployed Unit", "remove dev/app; push; checkout late job", "pushed passes"),
			deployed("a tag", reverted+"; tag v2", "tagged passes operation=converge"),
			deployed("a chosen commit", reverted, "pushed passes source-revision=${job}"),
			deployed("an older commit on purpose", reverted, "pushed passes allow-older-source=true"),
			deployed("the head of the source branch", "checkout stable job; push; checkout main; "+reverted, "after passes push main job source-branch=stable"),
			refused("a named source branch", reverted, "after fails push main job source-branch=main"),
			deployed("the CLI", reverted, "converge -e dev --yes"),
			{
				Name:     "another Unit is named",
				Given:    reverted,
				Succeeds: "pushed passes units=cron",
				Then:     "live dev/app v1; live dev/cron v2",
			}, {
				Name:   "a new Unit of a Stack",
				Given:  "stack dev/shop; push; mark job main; remove dev/shop; push; checkout late job",
				Skips:  "pushed fails",
				Prints: "has taken back…shop/api: main is now at",
				Allows: "checkout main; manual passes; live dev/app v2; live dev/shop/api none",
			}, {
				Name:   "a new Unit whose document the branch has removed",
				Given:  "unit dev/db; push; mark job main; remove dev/db; push; checkout late job",
				Skips:  "pushed fails",
				Prints: "has taken back…db: main is now at",
				Allows: "checkout main; manual passes; live dev/app v2; live dev/db none",
			}, {
				Name:   "a newer commit is deployed",
				Given:  "release app v3; deploy dev; checkout late job",
				Skips:  "pushed passes",
				Prints: "result=stale.",
				Allows: "pushed passes operation=apply authored=true; prints result=stale.; live dev/app v3",
			},
		},
	}.Run(t)
}

// The policy accepts any code, and the plan of db needs none.
func TestOwnStepWithAnUnneededCode(t *testing.T) {
	const code = "approve=db:0123456789abcdef"
	enginetest.Table{
		Steps: ownSteps,
		Given: "set dev spec.policy {destroy: data, reviewedPlan: warn, adoption: review}; unit dev/db; deploy dev",
		Rows: []enginetest.Row{{
			Name:     "a deployment",
			Given:    "release db v2; push",
			Succeeds: "manual fails " + code,
			Prints:   "`db` does not need the approval code of this run…start a manual run with an empty form",
			Then:     "omits job again; omits --fail-on-destroy; omits --reviewed; live dev/db v1; manual passes; live dev/db v2",
		}, {
			Name:     "a reapply",
			Given:    "drift dev/db v0",
			Succeeds: "manual fails units=db reapply=true " + code,
			Prints:   "start a manual run that reapplies the same Units, without that code",
			Then:     "omits job again; live dev/db v0; manual passes units=db reapply=true; live dev/db v1",
		}},
	}.Run(t)
}

// The branch idea has v2 of app, and is checked out. The head of main has v3, and is not deployed.
func TestStepAfterTheTestsOfAnotherBranch(t *testing.T) {
	ignored := func(name, given, inputs string) enginetest.Row {
		return enginetest.Row{Name: name, Given: given, Skips: "after passes push idea HEAD " + inputs,
			Prints: "nothing to do: the other run was for a push to idea, and environments follow main…set source-branch to it…result=unchanged.",
			Allows: "after passes push idea HEAD source-branch=idea; live dev/app v2"}
	}
	deployed := func(name, given, step, release string) enginetest.Row {
		return enginetest.Row{Name: name, Given: given, Succeeds: "after passes " + step, Then: "live dev/app " + release}
	}
	enginetest.Table{
		Steps: ownSteps,
		Given: "unit dev/app; deploy dev; mark first main; release app v3; push; checkout idea first; release app v2; push",
		Rows: []enginetest.Row{
			ignored("converge", "", ""),
			ignored("a repair", "", "repair-drift=true"),
			ignored("apply", "", "operation=apply authored=true"),
			ignored("promote", "", "operation=promote environment= from-environment=dev to-environment=prod"),
			ignored("a tag of the same name", "mark tested HEAD; checkout main; tag idea; checkout idea tested", ""),
			deployed("a tag", "tag v2", "push v2 HEAD", "v2"),
			deployed("a manual run", "", "workflow_dispatch idea HEAD", "v2"),
			deployed("a named revision", "", "push idea HEAD source-revision=${idea}", "v2"),
			deployed("a checkout of the source branch", "checkout main", "push idea idea", "v3"),
		},
	}.Run(t)
}
