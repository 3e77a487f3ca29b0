package helm

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/forbidden"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// This file sends the changed objects as dry runs, to find those that the server refuses. Helm applies the other objects all the same,
// which would leave old code with new settings. A deployment repeats the plan's check, because many plans may not send dry runs.

// validateDeployment stops a deployment that replaces running objects if the server is certain to refuse one of its writes.
//
// The denial by a webhook or policy is only a warning, because that may be the chart's own, which the step upgrades. So is any refusal in
// a rollback, which should restore as much as it can.
func (c *comparer) validateDeployment(ctx context.Context) error {
	startsFresh := c.intent.step == install && len(c.intent.running) == 0
	if startsFresh || c.intent.step == restore {
		return nil
	}
	var mu sync.Mutex
	return cluster.Each(ctx, c.intent.writes(), func(e *effect) error {
		w, err := c.tryWrite(ctx, e)
		switch refused := c.staysRefused(e, err); {
		case cluster.IsPolicyDenial(err), refused && c.rolledBack:
			c.out.warn("the dry run of %s failed: %v%s", e, err, blame(w))
		case refused && c.hookMayCure(ctx, e):
			mu.Lock()
			defer mu.Unlock()
			c.intent.awaitingHooks = append(c.intent.awaitingHooks, *e)
		case refused:
			return c.refusal(ctx, e, w, err)
		}
		return nil
	})
}

// validateAfterHooks repeats the dry runs whose refusal a hook might have cured. It runs between the pre hooks and Helm's first write of
// an object.
func (c *comparer) validateAfterHooks(ctx context.Context) error {
	return cluster.Each(ctx, c.intent.awaitingHooks, func(e effect) (err error) {
		if e.live, err = c.cluster.Get(ctx, e.ID); err != nil {
			return err
		}
		if _, err := c.tryWrite(ctx, &e); c.staysRefused(&e, err) {
			if fix := managed.ClaimSizeRemedy(e.next.Content, e.live); fix != "" {
				err = fmt.Errorf("%w; %s", err, fix)
			}
			return fmt.Errorf("only the pre-%s hooks have run, because the server refuses %s: %w", c.intent.step, e, err)
		}
		return nil
	})
}

// writes returns the effects that apply one of the release's own objects.
func (in *intent) writes() (writes []*effect) {
	for i, e := range in.effects {
		if e.next != nil && e.next.hook == "" && !e.shared {
			writes = append(writes, &in.effects[i])
		}
	}
	return writes
}

// tryWrite sends the write of an effect as a dry run.
func (c *comparer) tryWrite(ctx context.Context, e *effect) (write, error) {
	w := c.prepare(ctx, e, e.next)
	if e.live == nil && !c.intent.writer.serverSide {
		return w, c.tryCreate(ctx, e)
	}
	_, err := c.dryRun(ctx, e, w)
	return w, err
}

// tryCreate validates the manifest of an effect as that of a new object. A release with client-side apply may have unknown fields.
func (c *comparer) tryCreate(ctx context.Context, e *effect) error {
	validation := metav1.FieldValidationWarn
	if c.intent.writer.serverSide {
		validation = metav1.FieldValidationStrict
	}
	return c.cluster.DryRunCreate(ctx, c.spec.owned(e.next.Body()), validation)
}

// staysRefused reports whether the error of a dry run is a refusal whose cause the step's other objects cannot remove. err may be nil.
func (c *comparer) staysRefused(e *effect, err error) bool {
	switch {
	case cluster.IsPolicyDenial(err):
		return false
	case cluster.IsDenied(err):
		return true
	case forbidden.Is(e.ID, err):
		return forbidden.Stays(e.next.Object, err, c.intent.rawChanges())
	case cluster.IsNamespaceMissing(err):
		createsIt := func(other effect) bool { return other.IsNamespace() && other.Name == e.Namespace }
		return !slices.ContainsFunc(c.intent.effects, createsIt)
	case cluster.IsAllocated(err): // Helm deletes a Service only after all writes
		mayFreeIt := func(other effect) bool {
			return other.Is("", "Service") && other.Action == diff.Update && other.ID != e.ID
		}
		return !slices.ContainsFunc(c.intent.effects, mayFreeIt)
	}
	return cluster.IsInvalid(err) && !c.schemaMayChange(e)
}

// hookMayCure reports whether a pre hook may remove the cause of a refusal, for example by deleting the object or upgrading its CRD.
func (c *comparer) hookMayCure(ctx context.Context, e *effect) bool {
	runsFirst := func(hook object) bool { return hook.RunsIn(manifest.Phase("pre-" + c.intent.step)) }
	return slices.ContainsFunc(c.intent.rendering.hooks, runsFirst) && !cluster.IsAlwaysInvalid(e.ID, c.tryCreate(ctx, e))
}

func (c *comparer) changesCRDs() bool {
	return slices.ContainsFunc(c.intent.effects, func(e effect) bool { return e.IsCRD() })
}

// schemaMayChange reports whether the step may change the definition of an object's type.
func (c *comparer) schemaMayChange(e *effect) bool {
	return c.changesCRDs() && !scheme.Scheme.Recognizes(e.GVK())
}

// refusal returns the error for a write that the server refuses.
func (c *comparer) refusal(ctx context.Context, e *effect, w write, err error) error {
	err = c.namePortHolder(ctx, err)
	fix := cmp.Or(cluster.Remedy(err), c.claimTemplateRemedy(e), managed.ClaimSizeRemedy(w.body, e.live), "correct the values or the chart")
	return &driver.Error{Op: "apply " + e.String(), Detail: err.Error() + blame(w), Fix: fix, Err: err}
}

func (c *comparer) namePortHolder(ctx context.Context, err error) error {
	return c.cluster.NamePortHolder(ctx, err, maps.Keys(c.intent.writer.deployed))
}
