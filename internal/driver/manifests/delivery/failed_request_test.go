package delivery_test

import "testing"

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
