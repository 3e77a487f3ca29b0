package helm

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

func claimOf(size string) string {
	return manifestOf(claimKind, "name: data, namespace: shop", "spec: {resources: {requests: {storage: "+size+"}}}")
}

// rolledBackOverGrowth deploys a larger claim, and then the rollback, which must keep it.
func rolledBackOverGrowth(w *world) {
	deployed(aTwo+claimOf("2Gi"), "")(w)
	u := unitOf(w.t, aOne+claimOf("1Gi"), "")
	w.givePast(&u)
	rolledBack(&u)
	done, err := w.driver().Reconcile(w.t.Context(), u)
	must(w.t, err)
	w.previous.Result = done.Result
	if got := manifest.ValueAt(w.Get(claimKind+" shop/data").Object, "/spec/resources/requests/storage"); got != "2Gi" {
		w.t.Fatalf("want the claim to keep 2Gi, got %v", got)
	}
}

func TestDeploymentOfGrownClaim(t *testing.T) {
	first := deployed(aOne+claimOf("1Gi"), "")
	shrunk := invalidBecause(claimKind + ` "data" is invalid: spec.resources.requests.storage: Forbidden`)
	runScenarios(t, deploying, map[string]scenario{
		"a rollback": {given: given(first, deployed(aTwo+claimOf("2Gi"), "")), chart: aOne + claimOf("1Gi"), unit: with(rolledBack),
			want: []string{"commit 2Gi", "live: a map[x:one]", "!review: update " + claimKind}},
		"a later release with the old size": {given: given(first, rolledBackOverGrowth, failing("try apply "+claimKind, shrunk)),
			chart: aTwo + claimOf("1Gi"), want: []string{"error:", "commit 2Gi", "!wrote:"}},
		"a later release with the live size": {given: given(first, rolledBackOverGrowth), chart: aTwo + claimOf("2Gi"),
			want: []string{"live: a map[x:two]", "!commit"}},
	})
}

func TestKeptClaimIsNoDrift(t *testing.T) {
	chart := aOne + claimOf("1Gi")
	first := deployed(chart, "")
	runScenarios(t, verifying, map[string]scenario{
		"during the hold":           {given: given(first, rolledBackOverGrowth), chart: chart, unit: with(rolledBack), want: []string{"drifted: false"}},
		"after the lift":            {given: given(first, rolledBackOverGrowth), chart: chart, want: []string{"drifted: false"}},
		"unlike a manual expansion": {given: given(first, edited("kubectl-edit", claimOf("2Gi"))), chart: chart, want: []string{"drifted: true"}},
	})
}
