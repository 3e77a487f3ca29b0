package delivery

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/base/retry"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/rollout"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/transcript"
)

var (
	polling = retry.Policy{Delay: 50 * time.Millisecond, MaxDelay: 2 * time.Second}
	// outage lets a wait survive a restart of the API server.
	outage = retry.Policy{Attempts: 30, Delay: 2 * time.Second}

	errNotYet = errors.New("not yet")
	errFailed = errors.New("failed")
)

const (
	// progressEvery is how often an unchanged state is logged again.
	progressEvery = time.Minute
	// settleTime is how long a Deployment may keep reporting the failure of its previous rollout.
	settleTime = 3 * time.Second
)

// A waiter polls objects until they reach a state.
type waiter struct {
	cluster *cluster.Cluster
	timeout time.Duration // of each hook, deletion and CRD
	out     *transcript.Transcript
	// waiting is called when a wait begins.
	waiting func()
	// reruns has the remedy for each Job that had failed before the release.
	reruns  map[manifest.Key]string
	watcher *rollout.Watcher
}

// A goal is a state of one object to wait for.
type goal struct {
	id   manifest.ID
	name string
	// known is an earlier state of the object, if any. It is used to find out how a deleted Job ended.
	known *unstructured.Unstructured
	// reached receives nil if the object does not exist. failed is optional and ends the wait early.
	reached, failed func(*unstructured.Unstructured) bool
	timeout         time.Duration
	// pointer and fix go into the error if the wait fails.
	pointer, fix string
}

// hasFailed reports whether the wait should end with a failure. Objects other than Jobs and Pods get settleTime to recover.
func (g goal) hasFailed(live *unstructured.Unstructured, waited time.Duration) bool {
	if g.failed == nil || !g.failed(live) {
		return false
	}
	return g.id.RunsOnce() || waited > settleTime
}

// await waits concurrently for at least one goal, and returns the first error, with the causes for all workloads that are not ready. The
// goals must have the same timeout and pointer.
func (w *waiter) await(ctx context.Context, purpose rollout.Purpose, goals ...goal) error {
	var ids []manifest.ID
	for _, g := range goals {
		ids = append(ids, g.id)
	}
	start := time.Now()
	err := w.watcher.Await(ctx, rollout.Wait{For: purpose, Objects: ids, Timeout: goals[0].timeout,
		Run: func(ctx context.Context, _ time.Duration) error { return w.pollAll(ctx, goals, start) }})
	failure, isExplained := errors.AsType[*rollout.Failure](err)
	if !isExplained {
		return err
	}
	if own, ok := errors.AsType[*driver.Error](failure.Err); ok {
		explained := *own
		explained.Detail, explained.Err = failure.Around(own.Detail), failure
		return &explained
	}
	return &driver.Error{Op: "wait for the rollout", Pointer: goals[0].pointer, Detail: failure.Error(), Err: failure,
		Fix: "fix the cause; the manifests are applied"}
}

func (w *waiter) pollAll(ctx context.Context, goals []goal, start time.Time) error {
	group, ctx := errgroup.WithContext(ctx)
	for _, g := range goals {
		group.Go(func() error { return w.poll(ctx, g, start) })
	}
	return group.Wait()
}

// poll reads the goal's object until the goal is reached, and logs its state when it changes. Its timeout counts from start.
func (w *waiter) poll(ctx context.Context, g goal, start time.Time) error {
	w.waiting()
	var state string
	var logged time.Time
	err := polling.Do(ctx, func() error {
		live, err := w.observe(ctx, g)
		if err != nil || g.reached(live) {
			return err
		}
		previous := state
		state = describe(live)
		switch {
		case live == nil && g.known != nil && g.id.RunsOnce():
			return w.deletedWhileRunning(ctx, g, &state)
		case g.hasFailed(live, time.Since(start)):
			return errFailed
		case state != previous || time.Since(logged) > progressEvery:
			w.out.Log("waiting for %s: %s", g.name, state)
			logged = time.Now()
		}
		g.known = cmp.Or(live, g.known)
		if time.Since(start) >= g.timeout {
			return errNotYet
		}
		return retry.Transient(errNotYet)
	})
	op := "wait for " + g.name
	switch {
	case err != nil && ctx.Err() != nil:
		return &driver.Error{Op: op, Err: context.Cause(ctx)}
	case errors.Is(err, errFailed):
		return &driver.Error{Op: op, Pointer: g.pointer, Detail: "it has failed: " + state, Fix: cmp.Or(w.reruns[g.id.Key()], g.fix)}
	case errors.Is(err, errNotYet):
		return &driver.Error{Op: op, Pointer: g.pointer, Detail: fmt.Sprintf("not within %s: %s", g.timeout, state), Fix: g.fix}
	}
	return err
}

// observe reads the goal's object. It retries all errors except a missing permission.
func (w *waiter) observe(ctx context.Context, g goal) (live *unstructured.Unstructured, err error) {
	err = outage.Do(ctx, func() error {
		if live, err = w.cluster.Get(ctx, g.id); cluster.IsDenied(err) {
			return err
		}
		return retry.Transient(err)
	})
	return live, err
}

// deletedWhileRunning handles a Job or Pod that disappeared between two polls. It returns nil if the object counts as complete,
// and errFailed otherwise. A TTL deletes failed Jobs too, so the final state decides if the server still has it. It may replace
// state, the description for the error message.
func (w *waiter) deletedWhileRunning(ctx context.Context, g goal, state *string) error {
	final := w.cluster.FinalState(ctx, g.known)
	switch {
	case final != nil:
		final.SetDeletionTimestamp(nil)
		if g.reached(final) {
			return nil
		}
		*state = "it was deleted in this state: " + describe(final)
	case manifest.SelfDeleting(g.known) && ctx.Err() == nil:
		w.out.Warn("%s deleted itself and counts as complete; reading its result needs the permission to watch Jobs", g.id)
		return nil
	}
	return errFailed
}

// awaitGone waits until a deleted object no longer exists.
func (w *waiter) awaitGone(ctx context.Context, deleted *unstructured.Unstructured, timeout time.Duration) error {
	id := manifest.IDOf(deleted)
	return w.poll(ctx, goal{id: id, name: "the deletion of " + id.String(), timeout: timeout,
		reached: func(live *unstructured.Unstructured) bool { return live == nil || live.GetUID() != deleted.GetUID() },
		fix:     "check the controllers of its finalizers, and run again once it is gone"}, time.Now())
}

// awaitType waits until the type of an applied CustomResourceDefinition is served.
func (w *waiter) awaitType(ctx context.Context, crd manifest.ID) error {
	w.waiting()
	return w.cluster.AwaitType(ctx, crd, w.timeout)
}
