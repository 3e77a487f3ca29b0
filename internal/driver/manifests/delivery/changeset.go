package delivery

import (
	"context"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// A changeSet is everything that a release or teardown will do, in order: it runs hooks, applies objects, removes the objects that
// are no longer declared, and runs hooks again.
type changeSet struct {
	preHooks  []hookRun
	writes    []*write
	removals  []*removal
	postHooks []hookRun
	// restorations are the writes of objects that a rollback returns to other Units. They follow the Unit's own writes.
	restorations []restoration
	// losses are the deletions that a hook's policy or a controller carries out.
	losses []diff.Change
	// markers are recorded in the journal before the first write, for a later run that has to resume this one.
	markers []marker
	// excluded is true for the objects that are created at most once.
	excluded map[manifest.Key]bool
	// reruns has the remedy for each Job that has failed, and that the release does not run again.
	reruns map[manifest.Key]string
	// live has the declared objects and hooks as a release has found them, and found the things of other tools.
	live  map[manifest.Key]*unstructured.Unstructured
	found findings
	// previewer has planned the writes, and plans one again if the cluster changes meanwhile.
	previewer *previewer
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
	for _, r := range s.restorations {
		all = append(all, r.Change)
	}
	for _, r := range s.removals {
		all = append(all, r.Change)
	}
	for _, h := range s.postHooks {
		all = append(all, h.Change)
	}
	return slices.DeleteFunc(append(all, s.losses...), func(c diff.Change) bool { return c.Action == diff.None })
}

// A deployer executes a changeSet that has been reviewed.
type deployer struct {
	*destination
	waiter  *waiter
	applier *applier
	// heirs has the applier of each restoration.
	heirs map[*write]*applier
}

// begin passes a changeSet to the reviewer, records the attempt and returns the deployer.
func (d *destination) begin(ctx context.Context, step string, set *changeSet) (*deployer, error) {
	if err := d.review(ctx, set.changes(), set.found); err != nil {
		return nil, err
	}
	w := &waiter{cluster: d.cluster, timeout: d.spec.Delivery.Timeout(), out: d.out, waiting: d.unit.Waiting, reruns: set.reruns,
		watcher: d.newWatcher(set)}
	newApplier := func(v *previewer) *applier {
		return &applier{previewer: v, waiter: w, changed: d.unit.Changed, applied: map[manifest.Key]*unstructured.Unstructured{}}
	}
	own, heirs := newApplier(set.previewer), map[*write]*applier{}
	maps.Copy(own.applied, set.live)
	for _, r := range set.restorations {
		heirs[r.write] = newApplier(r.previewer)
	}
	return &deployer{destination: d, waiter: w, applier: own, heirs: heirs}, d.recordAttempt(ctx, step, set)
}

// recordAttempt records the objects that a changeSet may create, so that a later run can prune them even if this one is killed.
func (d *destination) recordAttempt(ctx context.Context, step string, set *changeSet) error {
	changes := set.changes()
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

// paused returns the Deployments whose manual pause keeps the release from their pods.
func (s *changeSet) paused() (ids []manifest.ID) {
	for _, w := range s.writes {
		if w.takeover.StaysPaused {
			ids = append(ids, w.ID)
		}
	}
	return ids
}
