package delivery

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/base/retry"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kubernetes/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kubernetes/manifest"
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

// A goal is a state of one object to wait for.
type goal struct {
	id   manifest.ID
	name string
	// known is an earlier state of the object, if any. It is used to find out how a deleted Job ended.
	known *unstructured.Unstructured
	// reached receives nil if the object does not exist. failed is optional and ends the wait early.
	reached, failed func(*unstructured.Unstructured) bool
	timeout         time.Duration
	pointer, fix    string
}

// await polls until the goal is reached, and logs the object's state when it changes.
func (d *Delivery) await(ctx context.Context, g goal) error {
	var state string
	var logged time.Time
	start := time.Now()
	err := polling.Do(ctx, func() error {
		live, err := d.observe(ctx, g)
		if err != nil || g.reached(live) {
			return err
		}
		previous := state
		state = describe(live)
		switch {
		case live == nil && g.known != nil && runsToCompletion(g.id):
			return d.deletedWhileRunning(ctx, g, &state)
		case g.failed != nil && g.failed(live) && (runsToCompletion(g.id) || time.Since(start) > settleTime):
			return errFailed
		case state != previous || time.Since(logged) > progressEvery:
			d.log("waiting for %s: %s", g.name, state)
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
		return &driver.Error{Op: op, Pointer: g.pointer, Detail: "it has failed: " + state, Fix: g.fix}
	case errors.Is(err, errNotYet):
		return &driver.Error{Op: op, Pointer: g.pointer, Detail: fmt.Sprintf("not within %s: %s", g.timeout, state), Fix: g.fix}
	}
	return err
}

func (d *Delivery) observe(ctx context.Context, g goal) (live *unstructured.Unstructured, err error) {
	err = outage.Do(ctx, func() error {
		if live, err = d.cluster.Get(ctx, g.id); cluster.IsDenied(err) {
			return err
		}
		return retry.Transient(err)
	})
	return live, err
}

// deletedWhileRunning judges a Job or Pod that disappeared between two polls. A TTL deletes failed Jobs too, so the final
// state decides if the server still has it.
func (d *Delivery) deletedWhileRunning(ctx context.Context, g goal, state *string) error {
	final := d.cluster.FinalState(ctx, g.known)
	switch {
	case final != nil:
		final.SetDeletionTimestamp(nil)
		if g.reached(final) {
			return nil
		}
		*state = "it was deleted in this state: " + describe(final)
	case manifest.SelfDeleting(g.known) && ctx.Err() == nil:
		d.warn("%s deleted itself and counts as complete; reading its result needs the permission to watch Jobs", g.id)
		return nil
	}
	return errFailed
}

// awaitConditions handles the entries of delivery.wait that name post hooks, or all others.
func (d *Delivery) awaitConditions(ctx context.Context, set *changeSet, postHooks bool) error {
	for _, c := range d.settings.waits {
		id, err := c.lookup(d.cluster)
		if err == nil && postHooks == slices.ContainsFunc(set.postHooks, func(h hookRun) bool { return h.Key() == id.Key() }) {
			err = d.awaitCondition(ctx, c, id)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (d *Delivery) awaitCondition(ctx context.Context, c condition, id manifest.ID) error {
	known := d.applied[id.Key()]
	if _, declared := d.declared[id.Key()]; declared && known == nil && id.IsJob() {
		return nil // it ran in an earlier release and was deleted, or is a hook of another phase
	}
	err := d.await(ctx, goal{id: id, name: c.String(), known: known, reached: c.met, failed: failed, timeout: c.timeout, pointer: c.pointer,
		fix: "fix the cause or raise timeoutSeconds; the manifests are applied"})
	if err == nil {
		d.log("%s is %s", c.resource, c.name)
	}
	return err
}

// awaitGone waits until a deleted object no longer exists.
func (d *Delivery) awaitGone(ctx context.Context, deleted *unstructured.Unstructured, timeout time.Duration) error {
	id := manifest.IDOf(deleted)
	return d.await(ctx, goal{id: id, name: "the deletion of " + id.String(), timeout: timeout,
		reached: func(live *unstructured.Unstructured) bool { return live == nil || live.GetUID() != deleted.GetUID() },
		fix:     "check the controllers of its finalizers, and run again once it is gone"})
}

// awaitServed waits until all versions of a CustomResourceDefinition can be used.
func (d *Delivery) awaitServed(ctx context.Context, crd manifest.Object) error {
	kind := manifest.DefinedKind(crd.Content)
	served := func() bool {
		return !slices.ContainsFunc(manifest.ServedVersions(crd.Content), func(version string) bool {
			_, err := d.cluster.Resource(manifest.ID{APIVersion: kind.Group + "/" + version, Kind: kind.Kind})
			return err != nil
		})
	}
	return d.await(ctx, goal{id: crd.ID, name: crd.String() + " to be served", timeout: d.settings.timeout, failed: failed,
		reached: func(live *unstructured.Unstructured) bool {
			return conditionMet(live, "Established", "True") && (served() || d.cluster.Discover() == nil && served())
		}})
}
