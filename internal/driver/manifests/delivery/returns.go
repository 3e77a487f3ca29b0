package delivery

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// This file serves the rollback of a move that only this Unit has deployed. The object's old Unit, its heir, is then up to date and does
// not run. So this Unit applies the heir's manifest of the object, with the heir's field manager, and waits for it as the heir would. It
// runs no hook of the heir, and writes none of its other objects.

// A restoration is the write of another Unit's object, with a previewer that acts as that Unit.
type restoration struct {
	*write
	previewer *previewer
}

// planRestorations replaces the removals that leave an object to an idle heir with restorations, as far as that is possible.
func (pl *planner) planRestorations(ctx context.Context, set *changeSet) {
	if !pl.unit.Mode.RolledBack {
		return
	}
	for _, r := range set.removals {
		if r.Action != diff.Move {
			continue
		}
		heir := pl.idleHeir(ctx, r.Before)
		if heir == nil {
			continue
		}
		if planned, ok := pl.planRestoration(ctx, heir, r.Before); ok {
			set.restorations = append(set.restorations, planned)
			r.decision = pruneDecision{action: diff.Move}
			r.Action = diff.None // the restoration reports it
		}
	}
}

// idleHeir returns the only peer that declares a live object, if it has deployed its manifests to this cluster and has since lost the
// object to this Unit. It returns nil otherwise.
func (pl *planner) idleHeir(ctx context.Context, live *unstructured.Unstructured) *peer {
	declaring := pl.peers.declaring(ctx, manifest.IDOf(live).Key())
	if len(declaring) != 1 {
		return nil
	}
	p := declaring[0]
	isDeployed := slices.ContainsFunc(pl.peers.deployers.Neighbors(), func(n driver.Neighbor) bool {
		return n.Name == p.Name && n.State == driver.NeighborDeployed && document.Equal(n.Spec, p.Spec)
	})
	isIdle := isDeployed && !p.IsWaiting() && !p.Deleting
	if !isIdle || !pl.peers.hasDeliveredHere(p) {
		return nil
	}
	appliers := managed.Appliers(live)
	byUnit, byHeir := slices.Contains(appliers, pl.peers.manager), slices.Contains(appliers, p.manager)
	isLost := byUnit && !byHeir
	isHalfRestored := byHeir && !byUnit && pl.unit.Previous.Dirty // a run may have failed between the takeover and the apply
	if !isLost && !isHalfRestored {
		return nil
	}
	return p
}

// planRestoration previews the heir's manifest of a live object. ok is false unless the result is a plain update, without a conflict or
// an error. The object then stays as it is, so that it cannot stop the rollback of the Unit's own objects.
func (pl *planner) planRestoration(ctx context.Context, heir *peer, live *unstructured.Unstructured) (_ restoration, ok bool) {
	objects := pl.regularObjectsOf(ctx, heir)
	i := slices.IndexFunc(objects, func(o manifest.Object) bool { return o.Key() == manifest.IDOf(live).Key() })
	if i < 0 || !isRestorable(objects[i], heir, live) {
		return restoration{}, false
	}
	registerSecrets(pl.options.Clusters.Mask, objects, live.GetNamespace(), nil)
	w := &write{object: objects[i], live: live}
	v := pl.previewerFor(heir, objects, live)
	err := v.preview(ctx, w, pl.mode)
	isPlainUpdate := w.Action == diff.Update && w.dryRunErr == nil && w.conflict == nil
	if err != nil || !isPlainUpdate {
		return restoration{}, false
	}
	w.Notes = slices.Insert(w.Notes, 0, "restored for Unit "+heir.Name)
	return restoration{write: w, previewer: v}, true
}

// regularObjectsOf returns the objects of a peer, with their namespaces and without hooks. It returns none if they are unknown.
func (pl *planner) regularObjectsOf(ctx context.Context, p *peer) manifest.Objects {
	all, err := p.objects()
	at := pl.peers.locate(ctx, p)
	if err != nil || at.namespace == "" {
		return nil
	}
	objects, _ := split(&p.spec, slices.Clone(all))
	for i, o := range objects {
		objects[i].ID = pl.cluster.WithNamespace(o.ID, at.namespace)
	}
	return objects
}

// isRestorable reports whether the heir would simply apply an object. Namespaces, CRDs, Jobs and excluded objects have rules that need
// the heir's own history.
func isRestorable(o manifest.Object, heir *peer, live *unstructured.Unstructured) bool {
	isExcluded := o.Exclusion(heir.spec.Helm()).Excludes() || manifest.LiveExclusion(live).Excludes()
	needsHistory := isExcluded || o.Cascades() || o.RunsOnce()
	return !needsHistory && !terminating(live)
}

// previewerFor returns a previewer that acts as the heir of a live object, and takes this Unit's fields. It neither forces conflicts nor
// replaces the object, whatever the settings of the two Units are. objects are those of the heir.
func (pl *planner) previewerFor(heir *peer, objects manifest.Objects, live *unstructured.Unstructured) *previewer {
	spec := heir.spec
	spec.Delivery.ForceConflicts, spec.Delivery.Recreate = false, false
	id := manifest.IDOf(live)
	delivered := &history{digest: spec.Materialization.Digest,
		owned: map[manifest.Key]record{id.Key(): {id: id, uid: string(live.GetUID()), delivered: true}}}
	leaving := &peer{manager: pl.peers.manager} // it declares nothing, so it has given the object up
	others := &peers{unit: pl.unit, spec: &spec, manager: heir.manager, deployers: pl.peers.deployers, all: []*peer{leaving}}
	versions := pl.previewer.versions // the release that is undone is one of this Unit
	resolver := managed.NewConflictResolver(pl.cluster, slices.Concat(pl.payload.objects, objects), pl.prunes, pl.unit.Mode, versions)
	return &previewer{cluster: pl.cluster, spec: &spec, manager: heir.manager, resolver: resolver, history: delivered, versions: versions,
		peers: others, out: pl.out, judge: pl.previewer.judge}
}

// warnAboutIdleHeirs names the objects that the removals leave to a Unit that will not apply them.
func (pl *planner) warnAboutIdleHeirs(ctx context.Context, removals []*removal) {
	for _, r := range removals {
		if r.Action == diff.Move {
			pl.out.WarnAll(pl.peers.deployers.IdleHeirWarnings(ctx, r.Before)...)
		}
	}
}
