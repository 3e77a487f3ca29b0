package delivery

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// A pruneDecision says what happens to an object that the Unit no longer declares.
type pruneDecision struct {
	// action is Destroy, Move or Forget.
	action diff.Action
	// reason says why the object stays, or what its deletion includes.
	reason string
	// deferred keeps the object in the inventory, so that this Unit or one of the heirs deletes it later.
	deferred bool
	// heirs are the other Units that still need the object, or may need it. Their runs may complete a deferred deletion.
	heirs []string
	// shared is set if another deployer has applied the object, so that the Unit can drop its own fields.
	shared bool
}

// keep returns the decision that an object stays in the cluster, for the formatted reason.
func keep(format string, args ...any) pruneDecision {
	return pruneDecision{action: diff.Forget, reason: fmt.Sprintf(format, args...)}
}

// deferTo returns the decision with the deletion deferred. This Unit or one of the heirs completes it later.
func (d pruneDecision) deferTo(heirs []*peer) pruneDecision {
	d.deferred = true
	d.heirs = namesOf(heirs)
	return d
}

// pruneProtection returns the marker that keeps an object from being pruned, or "". Like Flux, a delivery also leaves an object that
// it must never apply.
func pruneProtection(o metav1.Object) string {
	if excluded := manifest.LiveExclusion(o); excluded.Never {
		return excluded.Marker
	}
	return manifest.Protection(o)
}

// systemNamespaces cannot or must not be deleted.
var systemNamespaces = []string{"default", "kube-system", "kube-public", "kube-node-lease"}

// judgeDeclarations decides about an undeclared object by the rules that need no cluster. object is its live state or its
// manifest.
func (pr *pruner) judgeDeclarations(ctx context.Context, id manifest.ID, object *unstructured.Unstructured, prune bool) pruneDecision {
	if owners := pr.peers.declaring(ctx, id.Key()); len(owners) > 0 {
		d := pruneDecision{action: diff.Move, reason: "Unit " + abridge(namesOf(owners)) + " declares it"}
		d.shared = slices.ContainsFunc(owners, func(p *peer) bool { return slices.Contains(managed.Appliers(object), p.manager) })
		if d.shared || !prune {
			return d
		}
		// The other Unit has not applied the object yet. Keep it in the inventory, so that it is still pruned if that never happens.
		return d.deferTo(owners)
	}
	switch protection := pruneProtection(object); {
	case !prune:
		return keep("delivery.prune is false")
	case protection != "":
		return keep("it is protected by %s", protection)
	case id.IsNamespace() && slices.Contains(systemNamespaces, id.Name):
		return keep("it is a system namespace")
	case id.IsCRD() && pr.unit.Mode.RolledBack:
		return keep("a rollback never deletes a definition")
	case !id.Cascades():
		return pruneDecision{action: diff.Destroy}
	}
	for key := range pr.payload.declared {
		if manifest.Contains(object, key) {
			return keep("deleting it would delete objects that this Unit declares").deferTo(nil)
		}
	}
	if users := pr.peers.inside(ctx, object); len(users) > 0 {
		return keep("deleting it would delete objects that Unit %s declares", abridge(namesOf(users))).deferTo(users)
	}
	return pruneDecision{action: diff.Destroy, reason: "also deletes all of its objects"}
}

// judge decides whether to delete the live object of a removal. others are all removals of the run. The decision on a Namespace or
// CRD depends on the decisions on the objects in it, so those must be judged first.
func (pr *pruner) judge(ctx context.Context, r *removal, others []*removal) (pruneDecision, error) {
	live := r.Before
	applied := slices.Contains(managed.Appliers(live), pr.peers.manager)
	// The name alone does not prove that the Unit created the object. The proof is the recorded UID or the Unit's field manager.
	// Without a recorded UID, an object with no field manager counts too, because the apply of a bare manifest leaves none.
	sameUID := r.record.uid == string(live.GetUID())
	appliedBare := r.record.uid == "" && len(managed.Entries(live)) == 0
	if !sameUID && !applied && !appliedBare {
		return keep("this Unit did not create the live object"), nil
	}
	// A deletion that another Unit has passed on is completed even if this Unit does not prune, provided that it cannot affect this
	// Unit's own objects.
	safeToComplete := r.record.inherited && !applied && !r.Cascades()
	prune := pr.spec.Delivery.Prune || safeToComplete
	d := pr.judgeDeclarations(ctx, r.ID, live, prune)
	if d.action != diff.Destroy {
		return d, nil
	}
	if r.protection != "" {
		return keep("%s", r.protection), nil
	}
	if other := cmp.Or(pr.peers.foreignUnit(live), pr.otherDeployer(live)); other != "" {
		d = keep("%s applied it too", other)
		d.shared = true
		return d, nil
	}
	reason, warnings, err := pr.peers.deployers.ReasonToKeep(ctx, live, pr.peers.unknownNeighbors())
	pr.out.WarnEach(warnings...)
	if err != nil {
		return pruneDecision{}, &rejectedError{err}
	}
	if reason != "" {
		// It stays in the inventory, so that it is still pruned if the other Unit never takes it over.
		return pruneDecision{action: diff.Move, reason: reason}.deferTo(nil), nil
	}
	if r.Cascades() && !terminating(live) {
		return pr.judgeContents(ctx, live, others)
	}
	return d, nil
}

// judgeContents decides about a Namespace or CRD by the objects that its deletion would delete too. It is kept if any of them must
// stay. Otherwise the decision's reason lists them.
func (pr *pruner) judgeContents(ctx context.Context, container *unstructured.Unstructured, removals []*removal) (pruneDecision, error) {
	listed := map[manifest.Key]bool{}
	for _, r := range removals {
		if r.Cascades() || !manifest.Contains(container, r.Key()) {
			continue
		}
		if r.decision.action != diff.Destroy {
			return keep("deleting it would delete %s, which stays", r.ID).deferTo(nil), nil
		}
		listed[r.Key()] = true
	}
	contents, err := pr.cluster.Contents(ctx, container)
	if err != nil {
		return pruneDecision{}, err
	}
	var volumes, rest []string
	for _, id := range slices.SortedFunc(maps.Keys(contents.Objects), manifest.ID.Compare) {
		o := contents.Objects[id]
		switch protection, unit := pruneProtection(o), pr.peers.foreignUnit(o); {
		case listed[id.Key()] || terminating(o): // it is deleted anyway
		case protection != "":
			return keep("deleting it would delete %s, which is protected by %s", id, protection).deferTo(nil), nil
		case unit != "":
			return keep("deleting it would delete %s, which %s applied", id, unit).deferTo(nil), nil
		case id.IsVolume():
			volumes = append(volumes, id.String())
		default:
			rest = append(rest, id.String())
		}
	}
	d := pruneDecision{action: diff.Destroy, reason: "also deletes " + cmp.Or(abridge(slices.Concat(volumes, rest)), "no other object")}
	if contents.Partial {
		d.reason += ", and possibly objects of types that this context cannot list"
	}
	return d, nil
}

// otherDeployer returns the field manager of another tool that deploys the object, or "". A manager that applies only other fields
// than this Unit does not count, since it is probably a controller that adds to the object. Argo CD and Flux always count for a
// Namespace or CRD, also after its adoption.
func (pr *pruner) otherDeployer(o *unstructured.Unstructured) string {
	if tool := managed.SharedWith(o); tool != "" {
		return tool
	}
	all := managed.Appliers(o)
	for _, manager := range all {
		if strings.HasPrefix(manager, managed.UnitPrefix) { // see foreignUnit
			continue
		}
		if !slices.Contains(all, pr.peers.manager) || shareFields(o, manager, pr.peers.manager) {
			return manager
		}
	}
	if adoptedByHelm(o, pr.peers.manager) {
		return "helm"
	}
	return ""
}

// adoptedByHelm reports whether a Helm release that uses client-side apply has adopted an object since the manager last applied it.
// Helm's annotation alone does not show that, because it also remains on an object that the manager has taken over from a release.
// So the times of the two writes are compared.
func adoptedByHelm(o metav1.Object, manager string) bool {
	var adopted, applied *metav1.Time
	for _, entry := range managed.Entries(o) {
		switch {
		case entry.Manager == manager:
			applied = entry.Time
		case entry.Manager == "helm" && managed.FieldsOf(entry).Has(releaseAnnotationPath):
			adopted = entry.Time
		}
	}
	return adopted != nil && !adopted.Before(applied)
}

var releaseAnnotationPath = fieldpath.MakePathOrDie("metadata", "annotations", "meta.helm.sh/release-name")

// shareFields reports whether two managers set the same field, which means that both deploy the object.
func shareFields(o metav1.Object, a, b string) bool {
	return !managed.Fields(o, a).Leaves().Intersection(managed.Fields(o, b).Leaves()).Empty()
}
