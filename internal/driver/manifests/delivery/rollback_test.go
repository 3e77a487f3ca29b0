package delivery_test

import (
	"context"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

func TestAccountOfAFailedRelease(t *testing.T) {
	web := func(podSpec string) string {
		return object("apps/v1", "Deployment", "web", "spec: {template: {spec: {x: one, "+podSpec+"}}}")
	}
	plain, named := web(""), web("serviceAccountName: shop")
	// leftover leaves the account as the server does, and publishes payloads, newest first.
	leftover := func(dirty bool, published ...string) func(*fixture) {
		return func(f *fixture) {
			f.Edit("kubectl", web("serviceAccount: shop"))
			f.unit.Previous.Dirty = dirty
			f.unit.Previous.Payloads = func(context.Context) (payloads []driver.PublishedPayload) {
				for _, manifests := range published {
					payloads = append(payloads, driver.PublishedPayload{Digest: document.SHA256Hex([]byte(manifests)), Files: payload(manifests)})
				}
				return payloads
			}
		}
	}
	const removal, update = "-      serviceAccount: shop", "update Deployment web"
	runRows(t, map[string]row{
		"its rollback":         {deployed: plain, given: leftover(true, plain, named, plain), next: plain, run: plan, plan: update, says: removal},
		"its fix":              {deployed: plain, given: leftover(true, named, plain), next: plain + a, run: plan, plan: update + "; create ConfigMap a", says: removal},
		"a completed rollback": {deployed: plain, given: leftover(false, plain, named, plain), next: plain, run: plan},
		"an older release":     {deployed: plain, given: leftover(true, plain+a, plain, named), next: plain, run: plan},
	})
}

func TestObjectLeavesForAUnitThatDoesNotRun(t *testing.T) {
	const advice = "--unit db --reapply"
	heir := func(state driver.NeighborState) func(*fixture) {
		return func(f *fixture) {
			f.peer("db", a, "")
			f.unit.Neighbors = f.neighbor("db", f.unit.Kind, state, a)
		}
	}
	runRows(t, map[string]row{
		"it is up to date": {deployed: app + a, given: heir(driver.NeighborDeployed), next: app, run: plan, plan: "move ConfigMap a", says: advice},
		"it runs next":     {deployed: app + a, given: heir(driver.NeighborPending), next: app, run: plan, plan: "move ConfigMap a", omits: advice},
	})
}
