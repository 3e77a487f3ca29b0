package helm

import (
	"testing"
	"time"

	status "helm.sh/helm/v4/pkg/release/common"
	release "helm.sh/helm/v4/pkg/release/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestFailedAttemptCreatedAHook(t *testing.T) {
	t.Parallel()
	began := time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)
	keeping := func(r *release.Release) { r.Hooks[0].DeletePolicies = []release.HookDeletePolicy{release.HookFailed} }
	for name, c := range map[string]struct {
		edit func(*release.Release)
		// older is set if the live object is older than the attempt.
		older, want bool
	}{
		"it failed":                      {edit: func(*release.Release) {}, want: true},
		"it was killed":                  {edit: func(r *release.Release) { r.Info.Status = status.StatusPendingUpgrade }, want: true},
		"the server's clock is behind":   {edit: func(*release.Release) {}, older: true, want: true},
		"its policy deletes nothing":     {edit: keeping, want: true},
		"it only updated the object":     {edit: keeping, older: true},
		"it succeeded":                   {edit: func(r *release.Release) { r.Info.Status = status.StatusDeployed }},
		"it was an operator's":           {edit: func(r *release.Release) { byHand(r) }},
		"it failed before the hook":      {edit: func(r *release.Release) { r.Hooks[0].LastRun = release.HookExecution{} }},
		"a rollback has copied the hook": {edit: func(r *release.Release) { r.Info.LastDeployed = began.Add(time.Hour) }},
		"an uninstallation was killed": {edit: func(r *release.Release) {
			r.Info.Status, r.Info.Deleted = status.StatusUninstalling, began.Add(time.Hour)
		}},
		"it ran another hook":           {edit: func(r *release.Release) { r.Hooks[0].Name = "other" }},
		"it ran a hook of another kind": {edit: func(r *release.Release) { r.Hooks[0].Kind = "Job" }},
	} {
		attempt := revisionOf(1, status.StatusFailed, "")
		attempt.Info.LastDeployed = began
		attempt.Hooks = []*release.Hook{{Kind: "Secret", Name: "key", LastRun: release.HookExecution{StartedAt: began.Add(1500 * time.Millisecond)}}}
		c.edit(attempt)
		live := parseObject(t, manifestOf("Secret", "name: key", ""))
		live.SetCreationTimestamp(metav1.NewTime(began.Add(time.Second)))
		if c.older {
			live.SetCreationTimestamp(metav1.NewTime(began.Add(-time.Minute)))
		}
		if got := (history{attempt}).failedAttemptCreated(live, app); got != c.want {
			t.Errorf("%s: want %t, got %t", name, c.want, got)
		}
	}
}

func TestPlanComparesHooksWithTheDeployedRevision(t *testing.T) {
	migration := func(name, command string) string {
		return hookOf("Pod", name, "pre-upgrade", "") + "spec: {command: '" + command + "'}\n"
	}
	first := deployed(aOne+migration("migrate", "one"), "")
	const reviewed = "review: create Pod shop/migrate"
	changed := []string{"(pre-upgrade hook; changed)\n", "-  command: one\n+  command: two\n", "!+kind: Pod", reviewed}
	secret := func(password string) string { return manifestOf("Secret", "name: db", "stringData: {x: "+password+"}") }
	runScenarios(t, planning, map[string]scenario{
		"an equal hook": {given: given(first), chart: aTwo + migration("migrate", "one"),
			want: []string{"# Pod shop/migrate: create (pre-upgrade hook; unchanged)\n", "!command:", reviewed, "plan: 1 to create, 2 to update"}},
		"a changed hook":      {given: given(first), chart: aOne + migration("migrate", "two"), want: changed},
		"with another name":   {given: given(first), chart: aOne + migration("migrate-2", "two"), want: changed},
		"without the cluster": {given: given(first, unreachable), chart: aOne + migration("migrate", "two"), want: changed},
		"a new hook":          {given: given(deployed(aOne, "")), chart: aOne + migration("migrate", "two"), want: []string{"(pre-upgrade hook)\n", "+kind: Pod"}},
		"a second hook": {given: given(first), chart: aOne + migration("backup", "two") + migration("migrate", "one"),
			want: []string{"backup: create (pre-upgrade hook)\n", "migrate: create (pre-upgrade hook; unchanged)"}},
		"another secret": {given: given(deployed(secret("first-canary")+migration("migrate", "first-canary"), "")),
			chart: secret("second-canary") + migration("migrate", "second-canary"), want: []string{"hook; changed", "!canary"}},
		"a field that had a secret value": {chart: aOne + migration("migrate", "two"), want: []string{"hook; changed", "!command: one"},
			given: given(first, lastRevision("", func(r *release.Release) {
				r.Chart.Metadata.Annotations = map[string]string{secrecyAnnotation: `{"fields": {"Pod shop/migrate": ["/spec/command"]}}`}
			}))},
	})
}
