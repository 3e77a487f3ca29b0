package workflows

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

// threeRegions runs v1 of app in three regions, and v2 in dev. A deployment fails while $LAB has the file broken-ENVIRONMENT.
const threeRegions = `
	document() { printf 'apiVersion: %sgitopsctr.io/v1\nkind: %s\nmetadata: {name: %s}\nspec: %s\n' "$@"; }
	document '' Project fleet '{effectLease: null}' >gitopsctr.yaml
	for name in dev prod-ap prod-eu prod-us; do
		mkdir -p $environments/$name/units
		document '' Environment $name '{promotion: {allowedSources: [dev]}, policy: {promote: proven}}' >$environments/$name/environment.yaml
		document unit. Command app '{source: {path: services/app}, commands: {apply: test ! -e $LAB/broken-$GITOPSCTR_ENVIRONMENT && deploy}}' \
			>$environments/$name/units/app.yaml
	done
	document '' Environment dev '{}' >$environments/dev/environment.yaml
	mkdir .github
	gitopsctr create workflow --action example/gitopsctr@v1
	version v1 app; push; converge dev
	for name in prod-ap prod-eu prod-us; do gitopsctr promote --environment $name --converge --yes; done
	version v2 app; push; converge dev`

// TestWorkflowReleasesToAStage runs a new workflow for github.com job by job. test/gitea has the same story for Gitea.
func TestWorkflowReleasesToAStage(t *testing.T) {
	hosttest.Long(t)
	hosttest.AnyBuild(t)
	t.Parallel()
	const (
		stage   = " environment=stage+of+prod-ap"
		planned = "route plan-promotion(prod-ap) plan-promotion(prod-eu) plan-promotion(prod-us) start-promotion "
	)
	l := newLab(t)
	l.play(threeRegions)
	l.workflow().wantDeclared(t)
	for _, run := range []expectedRun{
		{
			script: `touch "$LAB/broken-prod-eu"`, trigger: manual + "promote" + stage,
			jobs: planned + "stage-2(prod-ap) stage-2(prod-eu):failed stage-2(prod-us)", ran: []string{"prod-ap app v2", "prod-us app v2"},
		},
		{script: `rm "$LAB/broken-prod-eu"`, trigger: manual + "promote" + stage, jobs: planned + "stage-2(prod-eu)", ran: []string{"prod-eu app v2"}},
		{
			trigger: manual + "rollback revision=previous reason=errors" + stage,
			jobs:    "route stage-2(prod-ap) stage-2(prod-eu) stage-2(prod-us)", ran: []string{"prod-ap app v1", "prod-eu app v1", "prod-us app v1"},
		},
		{
			script:  "lift_hold prod-us; version v3 app; push; converge dev",
			trigger: manual + "promote environment=prod-us", jobs: "route plan-promotion(prod-us) stage-2(prod-us)", ran: []string{"prod-us app v3"},
		},
	} {
		l.wantRun(run)
	}
}
