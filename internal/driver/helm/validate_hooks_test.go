package helm

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
)

func TestStandingHookExcusesNoImmutableChange(t *testing.T) {
	migration := func(tag, pod string) string {
		return manifestOf("Pod", "name: migrate, annotations: {helm.sh/hook: pre-upgrade}", "spec: {containers: [{image: 'app:"+tag+"'}], "+pod+"}")
	}
	changing := func(pod string, want ...string) scenario {
		return scenario{given: given(deployed(aOne+migration("1", pod), ""), failing("try apply ConfigMap", kubetest.ErrImmutable)),
			chart: aTwo + migration("2", pod), want: want}
	}
	waiting := changing("", "WARN    the dry run")
	waiting.fields, waiting.unit = "values: {x: a}", with(guessing)
	t.Parallel()
	t.Run("a plan", func(t *testing.T) {
		runScenarios(t, planning, map[string]scenario{
			"a migration":                  changing("", "error:", "immutable"),
			"one that may get a new value": waiting,
			"one with an account":          changing("serviceAccountName: upgrader", "WARN    the dry run"),
		})
	})
	t.Run("a deployment", func(t *testing.T) {
		runScenarios(t, deploying, map[string]scenario{"does not run the migration": changing("", "error:", "immutable", "!wrote:")})
	})
}

func TestHooksGetADryRun(t *testing.T) {
	refusing := func(err error) []func(*world) { return given(deployed(aOne, ""), failing("try create", err)) }
	job := aOne + hookOf("batch/v1 Job", "migrate", "pre-upgrade", "hook-succeeded")
	refused, passes := []string{"error:", "malformed"}, []string{"!WARN"}
	runScenarios(t, planning, map[string]scenario{
		"a Job":                        {given: refusing(kubetest.ErrInvalid), chart: job, want: refused},
		"a hook that is deleted first": {given: refusing(kubetest.ErrInvalid), chart: aOne + hookOf("Service", "b", "post-upgrade", ""), want: refused},
		"one that is applied in place": {given: refusing(kubetest.ErrInvalid), chart: aOne + hookOf("Service", "b", "post-upgrade", "hook-failed"), want: passes},
		"a policy that may change":     {given: refusing(kubetest.ErrPolicy), chart: job, want: passes},
		"a quota":                      {given: refusing(kubetest.ErrQuota), chart: job, want: passes},
		"a custom resource": {given: append(refusing(kubetest.ErrInvalid), applied("operator", definition("v1"))),
			chart: aOne + hookOf("example.test/v1 Database", "b", "pre-upgrade", ""), want: passes},
		"a made-up value": {given: refusing(kubetest.ErrInvalid), chart: job, fields: "values: {x: a}", want: passes,
			unit: with(func(u *driver.Unit) { u.MadeUp = []string{"/values/x"} })},
		"read-only credentials": {given: refusing(kubetest.ErrDenied), chart: job, want: []string{"were not validated"}},
		"in a new Namespace": {given: given(failing("try create Job default", kubetest.ErrInvalid)), chart: hookOf("batch/v1 Job", "seed", "pre-install", ""),
			fields: "namespace: team, createNamespace: true", want: refused},
	})
}
