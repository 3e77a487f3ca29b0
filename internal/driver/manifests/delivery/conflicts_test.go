package delivery_test

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
)

func TestConflictInAPlan(t *testing.T) {
	const reapply = "gitopsctr reconcile --environment dev --unit app --reapply"
	edited := func(more func(*fixture)) func(*fixture) {
		return func(f *fixture) {
			f.Edit("kubectl-edit", changed("a"))
			f.unit.Published = payload(a)
			if more != nil {
				more(f)
			}
		}
	}
	warns := func(given func(*fixture)) row {
		return row{deployed: a, given: edited(given), next: a + app, run: plan, plan: "update ConfigMap a; create ConfigMap app",
			says: "the deployment will probably fail: apply ConfigMap a: conflict", omits: "reapply"}
	}
	runRows(t, map[string]row{
		"the change alters the manifests": {deployed: a, given: edited(nil), next: a + app, run: plan, fails: "commit the live values", omits: "reapply"},
		"they are published already":      warns(func(f *fixture) { f.unit.Published = payload(a + app) }),
		"a published document":            warns(func(f *fixture) { f.unit.Published = nil }),
		"a value may change":              warns(func(f *fixture) { f.unit.Guessed = []string{"/materialize/values/x"} }),
		"a producer is deployed first":    warns(func(f *fixture) { f.unit.Upstream.Pending = []string{"db"} }),
		"no dry run confirms it":          warns(failing("try", kubetest.ErrDenied)),
		"its other Unit waits, and may give it up": warns(func(f *fixture) {
			f.Apply("gitopsctr-dev-db", object("v1", "ConfigMap", "a", "data: {x: three}"))
			f.peer("db", a, "").State = driver.NeighborWaiting
		}),
		"a rollback": warns(func(f *fixture) {
			f.Apply("operator", object("v1", "ConfigMap", "a", "data: {x: three}"))
			f.unit.Mode.RolledBack = true
		}),

		"a drift check names the Unit": {deployed: a, given: edited(nil), next: a, run: verify, says: reapply + ", or the workflow's operation reapply"},
		"so does a deployment of two objects": {deployed: a + app, given: edited(func(f *fixture) { f.Edit("kubectl-edit", changed("app")) }), next: a + app,
			fails: reapply, omits: "UNIT"},
	})
}
