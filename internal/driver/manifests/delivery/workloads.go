package delivery

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/rollout"
)

// awaitWorkloads implements delivery.waitForWorkloads. All workloads share one time limit, and the first failure ends the wait.
func (d *Delivery) awaitWorkloads(ctx context.Context) error {
	if !d.spec.Delivery.WaitForWorkloads {
		return nil
	}
	var goals []goal
	for _, o := range d.payload.objects {
		known := d.applier.applied[o.Key()] // nil for a Job that ran in an earlier release and deleted itself
		if known != nil && o.IsWorkload() && !rollout.IsSuspended(known) {
			goals = append(goals, goal{id: o.ID, name: o.String() + " to be ready", known: known, reached: ready, failed: rollout.HasFailed,
				timeout: d.waiter.timeout, pointer: "/delivery/waitForWorkloads",
				fix: "fix the cause or raise delivery.timeoutSeconds; the manifests are applied"})
		}
	}
	if len(goals) == 0 {
		return nil
	}
	start := time.Now()
	if err := d.waiter.await(ctx, rollout.Readiness, goals...); err != nil {
		return err
	}
	d.out.Log("all workloads are ready after %s", time.Since(start).Round(time.Second))
	return nil
}

// newWatcher returns the Watcher for the waits of a release or teardown. It must be called before the first write.
func (d *Delivery) newWatcher() *rollout.Watcher {
	release := rollout.Release{Rules: d.unit.Rollout,
		Log:  func(line string) { d.out.Log("%s", line) },
		Warn: func(text string) { d.out.Warn("%s", text) }}
	for _, o := range d.payload.objects {
		release.Objects = append(release.Objects, o.ID)
	}
	for _, o := range d.payload.all() {
		if live := d.applier.applied[o.Key()]; live != nil {
			release.Before = append(release.Before, live)
		}
	}
	return rollout.NewWatcher(d.cluster, release)
}

// ready reports whether a workload is rolled out or complete. It excludes a failed Pod, which kstatus counts as current.
func ready(live *unstructured.Unstructured) bool {
	return condition{Condition: "Current"}.met(live) && !rollout.HasFailed(live)
}
