// Package rollout decides whether the workloads of a deployment run, and explains why they do not.
//
// Each driver brings its own wait for readiness, which knows only the status of objects. A Watcher runs that wait and meanwhile reads the
// pods. From each reading it may end the wait early, extend it or repeat it, so both drivers reach the same verdict.
package rollout

import (
	"context"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// A Release is one deployment of a Unit.
type Release struct {
	Rules driver.RolloutRules
	// CommandFollows is that of driver.Neighborhood.
	CommandFollows func() bool
	// Objects are those that the Unit declares, without hooks. Before has the live ones and the leftovers of hooks, as they were before the
	// first write.
	Objects []manifest.ID
	Before  []*unstructured.Unstructured
	// IsUnproven, if set, reports whether a failed release has changed a workload's pod template. Its failure is then not preexisting.
	IsUnproven func(context.Context, manifest.ID) bool
	// Log prints a line in the Unit's log, and Warn adds a warning to its result. Both must redact the secrets that the driver knows.
	Log, Warn func(text string)
}

// A Purpose says what a driver waits for.
type Purpose int

// Only a wait for Readiness is judged by its pods. The others are explained.
const (
	// Condition is a state that does not imply running pods.
	Condition Purpose = iota
	// Hook is the completion of a Helm hook.
	Hook
	// Readiness is the complete rollout of workloads.
	Readiness
)

// A Wait is a driver's wait for some objects.
type Wait struct {
	For     Purpose
	Objects []manifest.ID
	Timeout time.Duration
	// Run waits until the objects have their state, one has failed, ctx ends or the time left is over. It may be called again after an error.
	// For Readiness, it skips the workloads for which IsOnDelete is true.
	Run func(ctx context.Context, left time.Duration) error
}

// A Watcher runs the waits of one Release, one at a time.
type Watcher struct {
	server  server
	release Release
	policy  resource.Rollout
	before  map[manifest.Key]*unstructured.Unstructured
	// uptimes outlast a wait, so that several waits share one period of policy.StableSeconds.
	uptimes     uptimes
	oldFailures oldFailures
}

// NewWatcher returns the Watcher of a release.
func NewWatcher(c *cluster.Cluster, r Release) *Watcher { return newWatcher(apiServer{c}, r) }

func newWatcher(s server, r Release) *Watcher {
	w := &Watcher{server: s, release: r, policy: r.Rules.Policy, before: map[manifest.Key]*unstructured.Unstructured{}, uptimes: uptimes{},
		oldFailures: oldFailures{}}
	for _, live := range r.Before {
		w.before[manifest.IDOf(live).Key()] = live
	}
	return w
}

// Await runs a wait, and meanwhile logs each new cause that keeps a workload from becoming ready. If the wait has workloads and ctx has not
// ended, an error is a *Failure.
func (w *Watcher) Await(ctx context.Context, wait Wait) error {
	if !slices.ContainsFunc(wait.Objects, manifest.ID.IsWorkload) {
		return wait.Run(ctx, wait.Timeout)
	}
	run := newWatch(w, wait)
	err := run.decide(ctx)
	if err == nil || ctx.Err() != nil {
		return err
	}
	return run.explain(ctx, err)
}
