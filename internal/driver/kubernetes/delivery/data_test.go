package delivery_test

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
)

// Each row has one deletion or replacement.
func TestLossesHaveATypeAndSayWhetherTheyHoldData(t *testing.T) {
	t.Parallel()
	const recreate = "recreate: true"
	immutable, unreachable := failing("try apply", kubetest.ErrImmutable), failing("get", kubetest.ErrInternal)
	edited := func(manifest string) string { return strings.Replace(manifest, "x:", "z:", 1) }
	header := "# Generated: object 0 field \"/data/x\" digest 0123\n"
	for name, c := range map[string]struct {
		row
		kind      string
		holdsData bool
	}{
		"a pruned ConfigMap":       {row{deployed: app + a, next: app, run: reconcile}, "ConfigMap", false},
		"a pruned claim":           {row{deployed: app + claim("c"), next: app, run: reconcile}, "PersistentVolumeClaim", true},
		"a custom resource":        {row{deployed: things + thing("t"), next: things, run: plan}, "Thing", true},
		"a StatefulSet":            {row{deployed: app + statefulSet, next: app, run: plan}, "StatefulSet", true},
		"beside generated values":  {row{chart: true, deployed: header + app + secret("s"), next: header + app, run: plan}, "Secret", true},
		"without a cluster":        {row{given: published(app + secret("s")), next: app, run: planOffline}, "Secret", true},
		"in a teardown":            {row{deployed: team, next: team, run: teardown}, "Namespace", true},
		"in its plan":              {row{deployed: claim("c"), next: claim("c"), run: planTeardown}, "PersistentVolumeClaim", true},
		"in one without a cluster": {row{given: unreachable, next: secret("s"), run: planTeardown}, "Secret", true},
		"a replaced Secret":        {row{settings: recreate, deployed: secret("s"), given: immutable, next: edited(secret("s")), run: reconcile}, "Secret", true},
		"a replaced StatefulSet":   {row{settings: recreate, deployed: statefulSet, given: immutable, next: edited(statefulSet), run: reconcile}, "StatefulSet", false},
		"a hook's claim":           {row{chart: true, deployed: claim("c"), next: claim(hook("c", "pre-upgrade", "")), run: plan}, "PersistentVolumeClaim", true},
		"a Secret with a new hash": {row{deployed: secret("s-2b4c6d8fgh"), next: secret("s-k5m7t9b2cd"), run: reconcile}, "Secret", false},
		"whose successor a failed run has created": {row{deployed: secret("s-2b4c6d8fgh"), next: secret("s-k5m7t9b2cd"), run: reconcile,
			given: func(f *fixture) { f.interrupt(reconcile, secret("s-k5m7t9b2cd"), "delete") }}, "Secret", false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t, c.row)
			if err := f.run(c.run, c.next); err != nil {
				t.Fatal(err)
			}
			losses := 0
			for _, r := range f.proposal.Resources {
				if !r.Action.Destructive() {
					continue
				}
				losses++
				if r.Type != c.kind || r.HoldsData != c.holdsData {
					t.Errorf("%s: want the type %s and HoldsData %t, got %s and %t", r.Address, c.kind, c.holdsData, r.Type, r.HoldsData)
				}
			}
			if losses != 1 {
				t.Errorf("want one loss, got %q", actions(f.proposal.Resources))
			}
		})
	}
}
