package delivery

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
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

// begin must be called before the first write. It passes the changes to the reviewer and records the attempt. The record lists the
// objects that may be created, so that a later run can prune them even if this one is killed.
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
		announced.Inventory = append(announced.Inventory, d.history.attemptEntry(string(m)))
	}
	for _, o := range d.payload.tracked() {
		if own, known := d.history.owned[o.Key()]; !known || own.inherited {
			announced.Inventory = append(announced.Inventory, d.history.attemptEntry(o.Encode()))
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
func (d *Delivery) planRelease(ctx context.Context, mode purpose) (*changeSet, error) {
	if err := d.connect(ctx); err != nil {
		return nil, err
	}
	if d.history.elsewhere {
		d.out.warn("context %s points at a different cluster than the last delivery; the old inventory is not used for pruning here, "+
			"and the objects in the previous cluster stay", d.spec.Delivery.ClusterName())
	}
	for _, o := range d.payload.all() {
		d.payload.declared[o.Key()] = o.ID
	}
	live, err := d.cluster.GetAll(ctx, slices.Collect(maps.Values(d.payload.declared)))
	if err != nil {
		return nil, err
	}
	d.applier.applied = live
	set := &changeSet{}
	if set.writes, err = d.planNamespaces(ctx); err != nil {
		return nil, err
	}
	for _, o := range d.payload.objects {
		set.writes = append(set.writes, &write{object: o, live: live[o.Key()]})
	}
	if err := cluster.Each(ctx, set.writes, func(w *write) error { return d.previewer.preview(ctx, w, mode) }); err != nil {
		return nil, err
	}
	if mode != forVerify {
		d.planReleaseHooks(set)
	}
	if err := d.previewer.judgeDryRuns(ctx, set, mode); err != nil || mode == forVerify {
		return set, err
	}
	set.removals, err = d.pruner.planRemovals(ctx, d.history.owned, mode == forApply)
	return set, err
}

// release executes the changeSet of a Reconcile.
func (d *Delivery) release(ctx context.Context, set *changeSet) error {
	if err := d.begin(ctx, "apply the manifests", set); err != nil {
		return err
	}
	// Hooks and cascading deletions can remove objects that were up to date during planning.
	stale := len(set.preHooks) > 0 ||
		slices.ContainsFunc(set.writes, func(w *write) bool { return w.Cascades() && w.live != nil && terminating(w.live) })
	var beforeHooks, afterHooks []*write
	for _, w := range set.writes {
		switch {
		case w.superseded:
			if err := d.applier.markSuperseded(ctx, w); err != nil {
				return err
			}
		case !w.needed && (!stale || w.Before == nil): // nothing to write
		case w.IsNamespace() || w.object.FromCRDDirectory():
			beforeHooks = append(beforeHooks, w)
		default:
			afterHooks = append(afterHooks, w)
		}
	}
	if err := d.applier.applyAll(ctx, beforeHooks, d.previewer); err != nil {
		return err
	}
	if err := d.hookRunner.runHooks(ctx, set.preHooks); err != nil {
		return err
	}
	if err := d.applier.applyAll(ctx, afterHooks, d.previewer); err != nil {
		return err
	}
	if err := d.awaitConditions(ctx, set, false); err != nil {
		return err
	}
	if err := d.awaitWorkloads(ctx); err != nil {
		return err
	}
	if err := d.pruner.removeAll(ctx, set.removals); err != nil {
		return err
	}
	if err := d.hookRunner.runHooks(ctx, set.postHooks); err != nil {
		return err
	}
	return d.awaitConditions(ctx, set, true)
}

// awaitConditions waits for entries of delivery.wait. If postHooks is set, it waits for those that name a post hook, and otherwise
// for all the others.
func (d *Delivery) awaitConditions(ctx context.Context, set *changeSet, postHooks bool) error {
	for i, entry := range d.spec.Delivery.Wait {
		wanted := condition(entry)
		pointer := fmt.Sprintf("/delivery/wait/%d", i)
		id, err := wanted.lookup(d.cluster, pointer)
		if err != nil {
			return err
		}
		known := d.applier.applied[id.Key()]
		_, declared := d.payload.declared[id.Key()]
		finished := declared && known == nil && id.IsJob() // it ran in an earlier release and was deleted, or is a hook of another phase
		isPostHook := slices.ContainsFunc(set.postHooks, func(h hookRun) bool { return h.Key() == id.Key() })
		if finished || isPostHook != postHooks {
			continue
		}
		err = d.waiter.await(ctx, goal{id: id, name: wanted.String(), known: known, reached: wanted.met, failed: failed, pointer: pointer,
			timeout: time.Duration(wanted.TimeoutSeconds) * time.Second, fix: "fix the cause or raise timeoutSeconds; the manifests are applied"})
		if err != nil {
			return err
		}
		d.out.log("%s is %s", wanted.Resource, wanted.Condition)
	}
	return nil
}

// inventory returns the objects that the Unit owns after a successful release, including those whose deletion is deferred.
func (d *Delivery) inventory(set *changeSet) *driver.Inventory {
	inventory := &driver.Inventory{Location: string(d.history.identity), Digest: d.spec.Materialization.Digest}
	for _, o := range d.payload.tracked() {
		entry := driver.InventoryEntry{ID: o.Encode()}
		if live := d.applier.applied[o.Key()]; live != nil {
			entry.UID = string(live.GetUID())
		}
		inventory.Entries = append(inventory.Entries, entry)
	}
	for _, r := range set.removals {
		if r.verdict.deferred {
			inventory.Entries = append(inventory.Entries,
				driver.InventoryEntry{ID: r.Encode(), UID: string(r.Before.GetUID()), Deferred: true, Heirs: r.verdict.heirs})
		}
	}
	slices.SortFunc(inventory.Entries, func(a, b driver.InventoryEntry) int { return strings.Compare(a.ID, b.ID) })
	return inventory
}
