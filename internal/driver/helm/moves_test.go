package helm

import (
	"context"
	"errors"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
)

// neighborOf gives the Unit the neighbor "other". Its driver answers with manifests, or with an error. As a HelmRelease, it has the
// release shop/other.
func neighborOf(t *testing.T, kind string, state driver.NeighborState, manifests string, err error) func(*driver.Unit) {
	t.Helper()
	var inventory driver.Inventory
	for _, o := range kubetest.Parse(t, manifests) {
		inventory.Entries = append(inventory.Entries, driver.InventoryEntry{ID: o.Encode()})
	}
	n := driver.Neighbor{Name: "other", Kind: kind, Spec: specOf(t, "releaseName: other"), State: state,
		Declares: func(context.Context, string) (driver.Inventory, error) { return inventory, err }}
	return func(u *driver.Unit) {
		drivertest.Wire(u, drivertest.Stubs{Neighbors: func() []driver.Neighbor { return []driver.Neighbor{n} }})
	}
}

const manifestsKind = "KubernetesManifests"

func TestMovedObjectReturns(t *testing.T) {
	const returned, stays = "live: b map[x:one]", "b stays as it is"
	both, withExtra := deployed(aOne+bOne, ""), manifestOf("ConfigMap", "name: b", "data: {x: two, extra: set}")
	movedTo := func(manager string) []func(*world) {
		return given(both, deployed(aOne, ""), applied(manager, withExtra))
	}
	toManifests := movedTo("gitopsctr-dev-other")
	toRelease := given(both, deployed(aOne, ""), deployedBy("dev/other", bTwo, "releaseName: other"))
	rollsBack := func(steps []func(*world), neighbor func(*driver.Unit), want string) scenario {
		return scenario{given: steps, chart: aOne + bOne, unit: with(rolledBack, neighbor), want: []string{want}}
	}
	alone := func(u *driver.Unit) {
		drivertest.Wire(u, drivertest.Stubs{Neighbors: func() []driver.Neighbor { return nil }})
	}
	gaveUp := neighborOf(t, manifestsKind, driver.NeighborDeployed, aTwo, nil)
	unnoticed := given(both, removed("ConfigMap shop/b"), applied("gitopsctr-dev-other", withExtra))
	runScenarios(t, deploying, map[string]scenario{
		"its Unit is rolled back already": rollsBack(toManifests, gaveUp, returned),
		"its Unit is rolled back next":    rollsBack(toManifests, neighborOf(t, manifestsKind, driver.NeighborPending, aTwo, nil), returned),
		"its Unit is deleted":             rollsBack(toManifests, alone, returned),
		"its Unit is renamed":             rollsBack(movedTo("gitopsctr-dev-former"), neighborOf(t, manifestsKind, driver.NeighborDeployed, bTwo, nil), stays),
		"its Unit still declares it":      rollsBack(toManifests, neighborOf(t, manifestsKind, driver.NeighborDeployed, bTwo, nil), stays),
		"its Unit waits for a value":      rollsBack(toManifests, neighborOf(t, manifestsKind, driver.NeighborWaiting, aTwo, nil), stays),
		"its Unit cannot be asked":        rollsBack(toManifests, neighborOf(t, manifestsKind, driver.NeighborPending, aTwo, errors.New("broken")), stays),
		"a Unit of another environment":   rollsBack(movedTo("gitopsctr-prod-other"), alone, stays),

		"its release is rolled back next": rollsBack(toRelease, neighborOf(t, Kind, driver.NeighborPending, aTwo, nil), returned),
		"its release will still have it":  rollsBack(toRelease, neighborOf(t, Kind, driver.NeighborPending, bTwo, nil), stays),
		"its release is up to date":       rollsBack(toRelease, neighborOf(t, Kind, driver.NeighborDeployed, aTwo, nil), stays),
		"its release has no Unit":         rollsBack(toRelease, alone, stays),

		"in a repair":   {given: unnoticed, chart: aOne + bOne, unit: with(gaveUp), want: []string{"HELM    restore", returned}},
		"in an upgrade": {given: unnoticed, chart: aTwo + bOne, unit: with(gaveUp), want: []string{"HELM    upgrade", returned}},
	})
}

func TestObjectLeavesForAUnitThatDoesNotRun(t *testing.T) {
	const advice = "--unit other --reapply"
	leaves := func(state driver.NeighborState, want string, steps ...func(*world)) scenario {
		return scenario{given: append(given(deployed(aOne, ""), deployed(aOne+bTwo, "")), steps...), chart: aOne,
			unit: with(rolledBack, neighborOf(t, manifestsKind, state, bOne, nil)), want: []string{"b: move", want}}
	}
	runScenarios(t, deploying, map[string]scenario{
		"it is up to date":      leaves(driver.NeighborDeployed, advice),
		"it runs next":          leaves(driver.NeighborPending, "!"+advice),
		"it has applied it too": leaves(driver.NeighborDeployed, "!"+advice, applied("gitopsctr-dev-other", bTwo)),
	})
}
