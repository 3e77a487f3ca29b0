package helm

import (
	"strings"
	"testing"

	release "helm.sh/helm/v4/pkg/release/v1"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
)

// workload returns a Deployment with one container.
func workload(name, image string) string {
	return manifestOf("apps/v1 Deployment", "name: "+name, "spec: {template: {spec: {containers: [{name: main, image: '"+image+"'}]}}}")
}

var webOne, webTwo, webThree = workload("web", "app:1"), workload("web", "app:2"), workload("web", "app:3")

// rolledBackByHand deploys a chart again as helm rollback does.
func rolledBackByHand(chart string) func(*world) {
	return func(w *world) {
		upgradedByHand(chart)(w)
		lastRevision("", func(r *release.Release) { r.Info.Description = "Rollback to 1" })(w)
	}
}

func asReapply(u *driver.Unit) { u.Mode.Reapply = true }

func TestWhatUndoesARollback(t *testing.T) {
	t.Parallel()
	file := func(lines string) string { return manifestOf("ConfigMap", "name: a", `data: {file: "`+lines+`"}`) }
	env := func(items string) string {
		return manifestOf("Pod", "name: a", "spec: {containers: [{name: main, env: ["+items+"]}]}")
	}
	stamped := func(stamp string) string {
		return manifestOf("Service", "name: web, labels: {helm.sh/chart: "+stamp+"}, annotations: {checksum/config: "+stamp+"}", "")
	}
	read := func(manifests string) revisionContent {
		objects, err := offline(drivertest.Unit(driver.Unit{Spec: specOf(t, "")})).parser.objectsOf(manifests)
		must(t, err)
		return contentOf(objects)
	}
	const image, change, nothing = "the image app:2", "a change of its manifests", ""
	for name, test := range map[string]struct{ good, bad, next, want string }{
		"the image returns":          {webOne + aOne, webTwo + aTwo, webTwo + bOne, image},
		"a fixed image":              {webOne + aOne, webTwo + aTwo, webThree + aTwo, nothing},
		"one of two images is fixed": {webOne, webTwo + workload("job", "job:2"), webTwo + workload("job", "job:3"), nothing},
		"the setting returns":        {webOne + aOne, webOne + aTwo, webOne + aTwo + bOne, change},
		"one of two is corrected":    {aOne + bOne, aTwo + bTwo, aTwo + configMap("b", "three"), nothing},
		"with a new image":           {webOne + aOne, webOne + aTwo, webTwo + aTwo, nothing},
		"another object has it too":  {aOne + bTwo, aTwo + bTwo, aTwo + bTwo, change},
		"a line of a file":           {file(`x=1\ny=1`), file(`x=2\ny=1`), file(`x=2\ny=2`), change},
		"at another index":           {env("{name: x, value: p}"), env("{name: x, value: q}"), env("{name: z, value: p}, {name: x, value: q}"), change},
		"with new stamps":            {aOne + stamped("p"), aTwo + stamped("q"), aTwo + stamped("r"), change},
		"a deletion returns":         {aOne + bOne, aOne, aTwo, change},
		"the deleted one is edited":  {aOne + bOne, aOne, aOne + bTwo, nothing},
		"it has changed nothing":     {aOne, aOne, aOne, nothing},
	} {
		got := manualRollback{withdrawn: read(test.bad), restored: read(test.good), current: read(test.good)}.broughtBackBy(read(test.next))
		if !strings.Contains(got, test.want) || (got == "") != (test.want == nothing) {
			t.Errorf("%s: want %q, got %q", name, test.want, got)
		}
	}
}

func TestUndoingAHelmRollbackIsAConflict(t *testing.T) {
	t.Parallel()
	withdrawn := given(deployed(webOne, ""), deployed(webTwo, ""), rolledBackByHand(webOne))
	describe := func(text string) func(*world) {
		return lastRevision("", func(r *release.Release) { r.Info.Description, r.Info.RollbackRevision = text, 1 })
	}
	var (
		conflict = []string{"error: upgrade the release shop/web", "helm rollback has removed the image app:2 in revision", "if this is the fix", "!wrote:"}
		warns    = []string{"was made outside gitopsctr"}
	)
	t.Run("deployment", func(t *testing.T) {
		runScenarios(t, deploying, map[string]scenario{
			"the next change":            {given: withdrawn, chart: webTwo + aOne, want: append([]string{"--reapply"}, conflict...)},
			"a fix":                      {given: withdrawn, chart: webThree, want: warns},
			"a revert":                   {given: withdrawn, chart: webOne, want: []string{"!WARN"}},
			"after a failed upgrade":     {given: given(deployed(webOne, ""), attempted(webTwo), rolledBackByHand(webOne)), chart: webTwo, want: conflict},
			"after a failed fix":         {given: then(withdrawn, attempted(webThree)), chart: webTwo, want: conflict},
			"after a second rollback":    {given: then(withdrawn, rolledBackByHand(webThree)), chart: webTwo, want: conflict},
			"after a later helm upgrade": {given: then(withdrawn, upgradedByHand(webOne+aOne)), chart: webTwo, want: conflict},
			"with a description":         {given: then(withdrawn, describe("incident 7")), chart: webTwo, want: conflict},
			"brought back by hand":       {given: then(withdrawn, upgradedByHand(webTwo)), chart: webTwo + aOne, want: warns},
			"after a deployed fix":       {given: then(withdrawn, deployed(webThree, "")), chart: webTwo, want: []string{"!WARN"}},
			"it was our rollback":        {given: then(withdrawn, describe(describedAs+"source@one")), chart: webTwo, want: []string{"!WARN"}},
			"it was our automatic one":   {given: then(withdrawn, describe(undoneAs)), chart: webTwo},
			"it has failed":              {given: then(withdrawn, describe(`Rollback "web" failed: timeout`)), chart: webTwo},
			"it was interrupted":         {given: then(withdrawn, describe(interruptedAs+"pending-rollback")), chart: webTwo},
			"a reapply":                  {given: withdrawn, chart: webTwo, unit: with(asReapply), want: warns},
			"a rollback":                 {given: withdrawn, chart: webTwo + aOne, unit: with(rolledBack), want: warns},
			"forceConflicts":             {given: withdrawn, chart: webTwo, fields: "forceConflicts: true", want: warns},
		})
	})
	t.Run("plan", func(t *testing.T) {
		runScenarios(t, planning, map[string]scenario{
			"the next change": {given: withdrawn, chart: webTwo + aOne, want: []string{"WARN    the deployment will stop", "removed the image app:2",
				"if this is the fix", "review: update Deployment shop/web", "!--reapply", "!undoes it"}},
			"beside another conflict": {given: then(withdrawn, edited("kubectl-edit", workload("web", "app:9"))), chart: webTwo,
				want: []string{"error: apply Deployment shop/web", "fails anyway"}},
		})
	})
	t.Run("drift check", func(t *testing.T) {
		runScenarios(t, verifying, map[string]scenario{
			"no change": {given: withdrawn, chart: webTwo, want: []string{"drifted: true", "fails with a conflict"}},
		})
	})
}
