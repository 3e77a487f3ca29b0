package delivery_test

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
)

// TestOneFailedRequestLeavesNoObject fails each request of an operation in turn. A run that fails is repeated.
func TestOneFailedRequestLeavesNoObject(t *testing.T) {
	t.Parallel()
	workload := object("apps/v1", "Deployment", "worker", "spec: {x: one}")
	before := app + workload + a
	removed := []string{"Deployment shop/worker", "ConfigMap shop/a"}
	for name, r := range map[string]row{
		"a release":  {deployed: before, next: changed("app"), run: reconcile},
		"a teardown": {deployed: before, next: before, run: teardown},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for n := 1; ; n++ {
				f := newFixture(t, r)
				failed := f.FailNth(n, "discover", "get", "list", "try", "apply", "patch", "delete")
				if f.run(r.run, r.next) != nil {
					f.wantError("", f.run(r.run, r.next))
				}
				for _, address := range removed {
					if f.Get(address) != nil {
						t.Errorf("%s stays if the request %d fails", address, n)
					}
				}
				if !failed() {
					return
				}
			}
		})
	}
}

func TestUnavailableAPIHidesNoObject(t *testing.T) {
	before := a + object("apps/v1", "Deployment", "worker", "spec: {x: one}")
	unavailable := func(path string) func(*fixture) {
		return func(f *fixture) { f.Fail("discover "+path, kubetest.ErrInternal) }
	}
	const refusal = "the API apps/v1 is unavailable"
	runRows(t, map[string]row{
		"a release":  {deployed: before, given: unavailable("/apis/apps"), next: a, fails: refusal},
		"a teardown": {deployed: before, given: unavailable("/apis/apps"), next: before, run: teardown, fails: refusal},
		"another API": {deployed: before, given: unavailable("/apis/batch"), next: a,
			plan: "destroy Deployment worker", writes: "delete Deployment worker"},
	})
}
