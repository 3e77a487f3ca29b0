package helm

import (
	"sync/atomic"
	"testing"
	"time"

	release "helm.sh/helm/v4/pkg/release/v1"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
)

// TestOneFailedRequestLeavesNoObject fails each request for the removed object in turn. A run that fails is repeated.
func TestOneFailedRequestLeavesNoObject(t *testing.T) {
	t.Parallel()
	abandoned := lastRevision("", func(r *release.Release) { r.Info.LastDeployed, r.Info.Deleted = time.Time{}, time.Time{} })
	first := deployed(aOne+bOne, "")
	for name, test := range map[string]struct {
		do call
		scenario
	}{
		"an upgrade":                  {deploying, scenario{given: given(first)}},
		"after a failed upgrade":      {deploying, scenario{given: given(deployed(aTwo, ""), attempted(aOne+bOne))}},
		"after a failed installation": {deploying, scenario{given: given(attempted(bOne))}},
		"a rollback":                  {deploying, scenario{given: given(deployed(aOne, ""), first), unit: with(rolledBack)}},
		"a teardown":                  {destroying, scenario{given: given(first)}},
		"a change of kind":            {destroying, scenario{given: given(first), unit: with(declaredElsewhere("a"))}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for n := 1; ; n++ {
				w := &world{t: t, Server: kubetest.New(t)}
				w.env = []string{"KUBECONFIG=" + kubeconfigFor(t, w.Server)}
				for _, prepare := range test.given {
					prepare(w)
				}
				u := unitOf(t, aOne, "")
				w.givePast(&u)
				for _, edit := range test.unit {
					edit(&u)
				}
				failed := w.FailNth(n, "get ConfigMap shop/b", "delete ConfigMap shop/b")
				if _, err := test.do(t.Context(), w.driver(), u); err != nil {
					abandoned(w) // a real run knows its own revision from the journal
					_, err = test.do(t.Context(), w.driver(), u)
					must(t, err)
				}
				if w.Get("ConfigMap shop/b") != nil {
					t.Errorf("the object stays if its request %d fails", n)
				}
				if !failed() {
					return
				}
			}
		})
	}
}

// missedByHelm fails the read of the ConfigMap b that precedes Helm's deletion, and then takes a step.
func missedByHelm(step func(*world)) func(*world) {
	return func(w *world) {
		var missed atomic.Bool
		w.On("apply ConfigMap shop/a", func() error {
			w.On("get ConfigMap shop/b", func() error {
				if missed.Swap(true) {
					return nil
				}
				step(w)
				return kubetest.ErrInternal
			})
			return nil
		})
	}
}

func TestMissedDeletionIsJudgedAgain(t *testing.T) {
	meanwhile := func(steps ...func(*world)) []func(*world) {
		return given(deployed(aOne+bOne, ""), missedByHelm(func(w *world) {
			for _, step := range steps {
				step(w)
			}
		}))
	}
	const address = "ConfigMap shop/b"
	stays := []string{"live: b", "!wrote: delete", "revisions: superseded deployed."}
	held := edited("controller", manifestOf("ConfigMap", "name: b, finalizers: [x]", ""))
	deniedAfterwards := func(w *world) {
		w.On("delete "+address, func() error {
			w.Fail("get "+address, kubetest.ErrDenied)
			return nil
		})
	}
	runScenarios(t, deploying, map[string]scenario{
		"unchanged":        {given: meanwhile(), chart: aTwo, want: []string{"!live: b", "revisions: superseded deployed."}},
		"gone":             {given: meanwhile(removed(address)), chart: aTwo, want: []string{"!wrote: delete"}},
		"terminating":      {given: meanwhile(held, removed(address)), chart: aTwo, want: stays},
		"kept":             {given: meanwhile(edited("kubectl", annotated("ConfigMap", "b", keep))), chart: aTwo, want: stays},
		"created again":    {given: meanwhile(removed(address), applied("kubectl", bTwo)), chart: aTwo, want: stays},
		"of another owner": {given: meanwhile(edited("helm", annotated("ConfigMap", "b", "meta.helm.sh/release-name: other"))), chart: aTwo, want: stays},
		"still unreadable": {given: meanwhile(failing("get "+address, kubetest.ErrInternal)), chart: aTwo,
			want: []string{"error: helm upgrade", "read " + address, "revisions: deployed failed."}},
		"deleted by Helm, with the right to read it": {given: given(deployed(aOne+bOne, ""), deniedAfterwards), chart: aTwo, want: []string{"!live: b"}},
	})
}

func TestUnavailableAPIHidesNoObject(t *testing.T) {
	t.Parallel()
	unavailable := func(path string) []func(*world) {
		return given(deployed(aOne+workload("web", "app:1"), ""), failing("discover "+path, kubetest.ErrInternal))
	}
	for name, do := range map[string]call{"an upgrade": deploying, "a teardown": destroying} {
		t.Run(name, func(t *testing.T) {
			runScenarios(t, do, map[string]scenario{
				"the object's API": {given: unavailable("/apis/apps"), chart: aOne, want: []string{"error:", "the API apps/v1 is unavailable", "!wrote:"}},
				"another API":      {given: unavailable("/apis/batch"), chart: aOne, want: []string{"delete Deployment shop/web"}},
			})
		})
	}
}
