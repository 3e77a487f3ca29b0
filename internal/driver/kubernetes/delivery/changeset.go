package delivery

import (
	"context"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kubernetes/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kubernetes/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kubernetes/manifest"
)

// A changeSet is everything that a release or teardown will do.
type changeSet struct {
	preHooks  []hookRun
	writes    []*write
	removals  []*removal
	postHooks []hookRun
	// markers are recorded with the attempt.
	markers []marker
}

// changes lists the actions in execution order.
func (s *changeSet) changes() []diff.Change {
	var all []diff.Change
	for _, h := range s.preHooks {
		all = append(all, h.Change)
	}
	for _, w := range s.writes {
		all = append(all, w.Change)
	}
	for _, r := range s.removals {
		all = append(all, r.Change)
	}
	for _, h := range s.postHooks {
		all = append(all, h.Change)
	}
	return slices.DeleteFunc(all, func(c diff.Change) bool { return c.Action == diff.None })
}

// begin is the only gate between planning and the first write. It records the objects that may be created, so that a later
// run can prune them even if this one is killed.
func (d *Delivery) begin(ctx context.Context, step string, set *changeSet) error {
	changes := set.changes()
	if err := d.review(ctx, changes); err != nil {
		return err
	}
	if len(changes) == 0 && !slices.ContainsFunc(set.writes, func(w *write) bool { return w.needed }) {
		return nil
	}
	announced := driver.Change{Step: step, Planned: diff.Count(changes)}
	for _, m := range set.markers {
		announced.Inventory = append(announced.Inventory, d.attemptEntry(string(m)))
	}
	for _, o := range d.tracked() {
		if own, known := d.history.owned[o.Key()]; !known || own.inherited {
			announced.Inventory = append(announced.Inventory, d.attemptEntry(o.Encode()))
		}
	}
	return d.unit.BeginChange(ctx, announced)
}

// A purpose selects how much planRelease checks.
type purpose int

const (
	forApply purpose = iota
	forPlan
	forVerify
)

// planRelease computes the changeSet of a Reconcile.
func (d *Delivery) planRelease(ctx context.Context, p purpose) (*changeSet, error) {
	if err := d.connect(ctx); err != nil {
		return nil, err
	}
	if d.history.elsewhere {
		d.warn("context %s points at a different cluster than the last delivery; the old inventory is not used for pruning here, "+
			"and the objects in the previous cluster stay", d.settings.context)
	}
	for _, o := range slices.Concat(d.objects, d.hooks) {
		d.declared[o.Key()] = o.ID
	}
	live, err := d.cluster.GetAll(ctx, slices.Collect(maps.Values(d.declared)))
	if err != nil {
		return nil, err
	}
	d.applied = live
	set := &changeSet{}
	for _, o := range d.objects {
		set.writes = append(set.writes, &write{object: o, live: live[o.Key()]})
	}
	if err := cluster.Each(ctx, set.writes, func(w *write) error { return d.preview(ctx, w, p) }); err != nil {
		return nil, err
	}
	if p != forVerify {
		d.planReleaseHooks(set)
	}
	if err := d.judgeDryRuns(ctx, set, p); err != nil || p == forVerify {
		return set, err
	}
	if set.removals, err = d.planRemovals(ctx, p == forApply); err != nil {
		return nil, err
	}
	return set, nil
}

// A rejectedError lists the manifests that the server refuses.
type rejectedError struct{ error }

func (e *rejectedError) Unwrap() error { return e.error }

// judgeDryRuns decides which failed dry runs predict a failed apply. The others may only lack an earlier part of the change.
func (d *Delivery) judgeDryRuns(ctx context.Context, set *changeSet, p purpose) error {
	redefined := map[schema.GroupKind]bool{}
	for _, w := range set.writes {
		if w.IsCRD() && w.Action != diff.None {
			redefined[manifest.DefinedKind(w.object.Content)] = true
		}
	}
	var rejections []error
	for _, w := range set.writes {
		w.redefined = redefined[w.Key().GroupKind]
		switch {
		case w.conflict != nil && p == forApply:
			rejections = append(rejections, w.conflict)
		case w.conflict != nil:
			d.warn("%v", w.conflict)
		}
		if w.dryRunErr == nil {
			continue
		}
		failure := d.applyError(w.ID, w.dryRunErr)
		missing := cluster.IsMissingPrerequisite(w.dryRunErr)
		switch {
		case w.redefined || missing && p == forVerify || p == forPlan && d.prerequisiteComes(ctx, w):
			w.Notes = append(w.Notes, "not checked: its Namespace or CustomResourceDefinition must be applied first")
		case p == forVerify:
			rejections = append(rejections, failure)
		case len(set.preHooks) > 0 && (p == forApply || meta.IsNoMatchError(w.dryRunErr) && missing),
			missing && d.peers.unpredictable(),
			!missing && !cluster.IsInvalid(w.dryRunErr):
			w.Notes = append(w.Notes, "not checked")
			d.warn("the dry run failed, but an earlier step of the change may resolve this: %v", failure)
		default:
			rejections = append(rejections, failure)
		}
	}
	if p == forPlan {
		rejections = append(rejections, d.validateHooks(ctx, set, redefined)...)
	}
	if err := cluster.Join(rejections); err != nil {
		return &rejectedError{err}
	}
	return nil
}

// prerequisiteComes reports whether a Unit declares the missing Namespace, or another Unit changes the object's CRD.
func (d *Delivery) prerequisiteComes(ctx context.Context, w *write) bool {
	if cluster.IsNamespaceMissing(w.dryRunErr) {
		key := namespaceID(w.Namespace).Key()
		_, own := d.declared[key]
		return own || len(d.peers.declaring(ctx, key)) > 0
	}
	for _, p := range d.peers.all {
		crd, found := p.definition(w.Key().GroupKind)
		if !found || !d.peers.locate(ctx, p).here {
			continue
		}
		before, err := d.cluster.Get(ctx, crd.ID)
		if err != nil {
			continue
		}
		after, err := d.cluster.Apply(ctx, crd.Body(), metav1.ApplyOptions{FieldManager: p.manager, Force: true, DryRun: dryRun})
		if err == nil && diff.Between(crd.ID, before, after).Action != diff.None {
			return true
		}
	}
	return false
}

func namespaceID(name string) manifest.ID {
	return manifest.ID{APIVersion: "v1", Kind: "Namespace", Name: name}
}
