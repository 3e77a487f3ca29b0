package delivery

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// awaitWorkloads implements delivery.waitForWorkloads. All workloads share one time limit, and the first failure ends the wait.
func (d *Delivery) awaitWorkloads(ctx context.Context) error {
	if !d.spec.Delivery.WaitForWorkloads {
		return nil
	}
	var goals []goal
	for _, o := range d.payload.objects {
		known := d.applier.applied[o.Key()] // nil for a Job that ran in an earlier release and deleted itself
		if known != nil && o.IsWorkload() && !suspended(known) {
			goals = append(goals, goal{id: o.ID, name: o.String() + " to be ready", known: known, reached: ready, failed: failed,
				timeout: d.waiter.timeout, pointer: "/delivery/waitForWorkloads",
				fix: "fix the cause or raise delivery.timeoutSeconds; the manifests are applied"})
		}
	}
	start := time.Now()
	if err := d.waiter.awaitAll(ctx, goals); err != nil || len(goals) == 0 {
		return err
	}
	d.out.log("all workloads are ready after %s", time.Since(start).Round(time.Second))
	return nil
}

// suspended reports whether a Deployment is paused or a Job is suspended. Neither makes progress.
func suspended(workload *unstructured.Unstructured) bool {
	paused, _, _ := unstructured.NestedBool(workload.Object, "spec", "paused")
	suspend, _, _ := unstructured.NestedBool(workload.Object, "spec", "suspend")
	return paused || suspend
}

// ready reports whether a workload is rolled out or complete. It excludes a failed Pod, which kstatus counts as current.
func ready(live *unstructured.Unstructured) bool {
	return condition{Condition: "Current"}.met(live) && !failed(live)
}
