package deployers

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
)

// This file serves the rollback or revert of an object's move between two Units. Neither deletes the object, so one of them must
// apply it again, or it stays as the undone release has left it.

// ManagerGivesUp reports whether the KubernetesManifests Unit with a field manager is known to declare an object no longer. In a
// rollback, that includes a Unit of this environment that is deleted or marked for deletion.
func (f *Finder) ManagerGivesUp(ctx context.Context, manager string, id manifest.ID) bool {
	neighbors, known := f.unit.Neighborhood.Neighbors()
	for _, n := range neighbors {
		if managed.UnitManager(f.unit.Environment, n.Name) == manager {
			return f.lacks(ctx, n, id)
		}
	}
	isDeleted := known && strings.HasPrefix(manager, managed.UnitManager(f.unit.Environment, ""))
	declares := func(n driver.Neighbor) bool { // the Unit may only have been renamed
		declared, _ := f.declaredBy(ctx, n, id)
		return slices.Contains(declared, id.Key())
	}
	return f.unit.Mode.RolledBack && isDeleted && !slices.ContainsFunc(neighbors, declares)
}

// ReleaseGivesUp reports whether the Unit of a release has yet to be deployed, and is known to declare an object no longer.
func (f *Finder) ReleaseGivesUp(ctx context.Context, r Release, id manifest.ID) bool {
	n := f.unitOf(r)
	return n.State == driver.NeighborPending && f.lacks(ctx, n, id)
}

// lacks reports whether the next document of a neighbor is known, and does not declare an object.
func (f *Finder) lacks(ctx context.Context, n driver.Neighbor, id manifest.ID) bool {
	if n.State == driver.NeighborWaiting {
		return false
	}
	declared, err := f.declaredBy(ctx, n, id)
	return err == nil && !slices.Contains(declared, id.Key())
}

// IdleHeirWarnings returns a warning for each other Unit that declares an object which this Unit leaves, but will not apply it. Such a
// Unit is up to date, for example because it failed to deploy the move before its first write.
func (f *Finder) IdleHeirWarnings(ctx context.Context, live *unstructured.Unstructured) (warnings []string) {
	id := manifest.IDOf(live)
	if id.Cascades() || isBare(live) { // these do not show who has applied them last
		return nil
	}
	for _, n := range f.Neighbors() {
		isExternal := n.Spec.Path("delivery", "mode").Str() == "external"
		if n.State != driver.NeighborDeployed || isExternal || f.hasApplied(n, live) {
			continue
		}
		declared, _ := f.declaredBy(ctx, n, id) // the neighbor's own drift check reports the error
		if slices.Contains(declared, id.Key()) {
			reapply := remedy.Remedy{Operation: remedy.Reapply}.About(f.unit.Environment, n.Name, "")
			warnings = append(warnings, fmt.Sprintf("%s stays as this Unit has deployed it, because Unit %s declares it but has no change to deploy; "+
				"to restore it, run %s", id, n.Name, reapply.CommandOrForm()))
		}
	}
	return warnings
}

// hasApplied reports whether a live object has the annotations or the field manager of a neighbor.
func (f *Finder) hasApplied(n driver.Neighbor, live *unstructured.Unstructured) bool {
	if n.Kind == ReleaseKind {
		named, _ := ReleaseOf(live)
		return named == releaseOfUnit(n)
	}
	return slices.Contains(managed.Appliers(live), managed.UnitManager(f.unit.Environment, n.Name))
}
