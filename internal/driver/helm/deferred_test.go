package helm

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
)

var (
	jobRuns     = applied("controller", kubetest.JobReading("b", "report", "Suspended"))
	jobFinishes = applied("controller", kubetest.JobReading("b", "report", "Complete"))
	// keptForJob are the steps after which the ConfigMap b has left the release, and stays for that Job.
	keptForJob = given(deployed(aOne+bOne, ""), jobRuns, deployed(aOne, ""))
)

func then(steps []func(*world), more ...func(*world)) []func(*world) {
	return append(steps[:len(steps):len(steps)], more...)
}

func TestUpgradeKeepsTheSettingsOfAnUnfinishedJob(t *testing.T) {
	var (
		stays   = []string{"live: b", "review: destroy ConfigMap shop/b", "b: forget (it stays, since the unfinished Job shop/report needs it)", "WARN"}
		deleted = []string{"!live: b", "review: destroy ConfigMap shop/b", "b: destroy", "!WARN"}
		ignored = []string{"live: b", "!ConfigMap shop/b"}
	)
	first := deployed(aOne+bOne, "")
	startsLate := func(w *world) {
		w.On("apply ConfigMap shop/a", func() error {
			jobRuns(w)
			return nil
		})
	}
	runScenarios(t, deploying, map[string]scenario{
		"a Job that runs":             {given: given(first, jobRuns), chart: aTwo, want: stays},
		"one that starts meanwhile":   {given: given(first, startsLate), chart: aTwo, want: stays},
		"with Helm 3":                 {given: given(first, clientSide, jobRuns), chart: aTwo, want: stays},
		"in a rollback":               {given: given(deployed(aOne, ""), first, jobRuns), chart: aOne, unit: with(rolledBack), want: stays},
		"after a failed upgrade":      {given: given(deployed(aOne, ""), attempted(aOne+bOne), jobRuns), chart: aTwo, want: stays},
		"a finished Job":              {given: given(first, jobFinishes), chart: aTwo, want: deleted},
		"a Job that leaves too":       {given: given(deployed(aOne+bOne+kubetest.JobReading("b", "report", "Suspended"), "")), chart: aTwo, want: deleted},
		"no right to list Jobs":       {given: given(first, jobRuns, failing("list Job", kubetest.ErrDenied)), chart: aTwo, want: deleted},
		"later, while the Job runs":   {given: keptForJob, chart: aTwo, want: stays},
		"later, after the Job":        {given: then(keptForJob, jobFinishes), chart: aTwo, want: deleted},
		"later, without a change":     {given: then(keptForJob, jobFinishes), chart: aOne, want: ignored},
		"later, in a repair":          {given: then(keptForJob, jobFinishes), chart: aTwo, unit: with(func(u *driver.Unit) { u.Mode.Preserve = true }), want: ignored},
		"later, with the policy keep": {given: then(keptForJob, jobFinishes, edited("kubectl", annotated("ConfigMap", "b", keep))), chart: aTwo, want: ignored},
		"later, for another release":  {given: then(keptForJob, jobFinishes, deployedBy("dev/other", bOne, "releaseName: other, takeOwnership: true")), chart: aTwo, want: ignored},
		"when it returns":             {given: then(keptForJob, jobFinishes), chart: aOne + bTwo, want: []string{"live: b map[x:two]", "!destroy"}},
	})
}

func TestPlanShowsADeferredDeletionWithoutItsContent(t *testing.T) {
	runScenarios(t, planning, map[string]scenario{
		"while the Job runs": {given: keptForJob, chart: aOne + configMap("c", "two"),
			want: []string{"b: destroy (it stays until Job shop/report has finished)", "!x: one"}},
	})
}

func TestUninstallationWaitsForNoJob(t *testing.T) {
	runScenarios(t, destroying, map[string]scenario{
		"an object of the release": {given: given(deployed(aOne+bOne, ""), jobRuns), want: []string{"!live:", "!WARN"}},
		"one that was kept":        {given: keptForJob, want: []string{"!live:", "!WARN"}},
	})
}
