package delivery

import (
	"context"
	"slices"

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

// begin must be called before the first write. It passes the changes to the reviewer and records the attempt. The record lists the
// objects that may be created, so that a later run can prune them even if this one is killed.
func (d *Delivery) begin(ctx context.Context, step string, set *changeSet) error {
	changes := set.changes()
	if err := d.review(ctx, changes); err != nil {
		return err
	}
	d.waiter.watcher = d.newWatcher(set.restorations)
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
