package helm

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/judge"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/precheck"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
)

// This file has the judge decide about the changed objects, to find those that the server refuses. Helm applies the other objects all the
// same, which would leave old code with new settings. A deployment repeats the plan's check, because many plans may not send dry runs.

// newJudge returns the judge of an intent's writes.
func (o *operation) newJudge(in *intent) judge.Judge {
	return judge.Judge{Cluster: o.cluster, Schemas: precheck.NewSchemas(o.cluster), Deployers: o.deployers, RolledBack: o.unit.Mode.RolledBack,
		MadeUp: in.values.madeUp || in.patches.madeUp, ClientSide: !in.writer.serverSide, Pending: o.unit.Upstream.Pending,
		Deployed: maps.Keys(in.writer.deployed), Planning: o.planning, Guessed: len(o.unit.Guessed) > 0, KubeContext: o.spec.Cluster.KubeContext,
		Reapply: o.unit.Remedy(remedy.Reapply), Explain: explainRefusal, Warn: o.out.Warn}
}

// explainRefusal implements judge.Judge.Explain.
func explainRefusal(id manifest.ID, err error) *driver.Error {
	e := cluster.Error("apply "+id.String(), err)
	switch {
	case cluster.IsKindMissing(err):
		e.Fix = "install its CustomResourceDefinition from the chart's crds directory, or in a Unit that this one depends on"
	case cluster.IsNamespaceMissing(err):
		e.Fix = "create the Namespace first, or set createNamespace to true if it is that of the release"
	case cluster.IsInvalid(err) && !meta.IsNoMatchError(err):
		e.Fix = cmp.Or(cluster.Remedy(err), "correct the values or the chart")
	}
	return e
}

// validatePlan fails a plan if the server will refuse one of its objects or hooks, and notes those that were not checked.
func (c *comparer) validatePlan(ctx context.Context) error {
	err := cluster.Each(ctx, c.intent.writes(), func(e *effect) error {
		e.tried = c.tryWrite(ctx, e)
		return nil
	})
	refusals := []error{err}
	for i := range c.intent.effects {
		e := &c.intent.effects[i]
		if e.next != nil && e.next.hook != "" {
			e.tried = c.tryHook(ctx, e)
		}
		refusals = append(refusals, c.judge.Report(c.decide(ctx, e, e.tried), &e.Change))
	}
	return cluster.Join(refusals)
}

// validateDeployment stops a deployment that replaces running objects if the server is certain to refuse one of its writes.
func (c *comparer) validateDeployment(ctx context.Context) error {
	startsFresh := c.intent.step == install && len(c.intent.running) == 0
	if startsFresh || c.intent.step == restore {
		return nil
	}
	var mu sync.Mutex
	return cluster.Each(ctx, c.intent.writes(), func(e *effect) error {
		w := c.tryWrite(ctx, e)
		decision := c.decide(ctx, e, w)
		if decision.Warning != nil && (c.rolledBack || cluster.IsPolicyDenial(w.Err)) {
			c.out.Warn("%v", decision.Warning)
		}
		if decision.Refusal == nil || !c.hookMayCure(ctx, e, w.Err) {
			return decision.Refusal
		}
		mu.Lock()
		defer mu.Unlock()
		c.intent.awaitingHooks = append(c.intent.awaitingHooks, *e)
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
		if w := c.tryWrite(ctx, &e); c.decide(ctx, &e, w).Refusal != nil {
			return fmt.Errorf("only the pre-%s hooks have run, because the server refuses %s: %w", c.intent.step, e, w.Err)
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

// tryWrite sends the write of an effect as a dry run, and returns it with the objection to it.
func (c *comparer) tryWrite(ctx context.Context, e *effect) judge.Write {
	w := c.prepare(ctx, e, e.next)
	var err error
	if e.live == nil && c.judge.ClientSide {
		err = c.cluster.ValidateNew(ctx, w.body, true)
	} else {
		_, err = c.dryRun(ctx, e, w)
	}
	tried := w.failedWith(e, err)
	if cluster.IsDenied(err) && e.live != nil {
		tried.Predicted = c.predict(e, w)
	}
	tried.Err = c.judge.Objection(ctx, tried)
	return tried
}

// failedWith returns the write of an effect for the judge. err is the result of its dry run.
func (w write) failedWith(e *effect, err error) judge.Write {
	return judge.Write{ID: e.ID, Body: w.body, Live: e.live, Edits: slices.Concat(w.Conflicts, w.takeover.Undone), Err: err}
}

// tryHook is tryWrite for a hook. Helm reads a hook only when it runs, and the release may have added its type or changed a policy by then.
// So a dry run counts only if it violates the rules of a built-in type. A hook that Helm may apply to a live object gets none, because
// its manifest need not be complete.
func (c *comparer) tryHook(ctx context.Context, e *effect) judge.Write {
	w := judge.Write{ID: e.ID, Body: e.next.Body()}
	if c.lacksType(e.ID) && !judge.Redefines(c.intent.rawChanges(), e.ID) {
		c.out.Warn("the hook %s was not checked, and fails unless the cluster gets its kind first", e.ID)
	}
	if isCreated := e.RunsOnce() || e.next.HasPolicy(manifest.BeforeCreation); isCreated && !c.judge.MadeUp {
		w.Err = c.cluster.ValidateNew(ctx, w.Body, c.judge.ClientSide)
		w.Err = c.judge.Objection(ctx, w)
	}
	if !cluster.IsAlwaysInvalid(w.ID, w.Err) {
		w.Err = c.judge.Precheck(ctx, w)
	}
	return w
}

// decide returns the decision on the write of an effect.
func (c *comparer) decide(ctx context.Context, e *effect, w judge.Write) judge.Decision {
	if w.Err == nil {
		return judge.Decision{}
	}
	var changes []diff.Change
	for _, other := range c.intent.effects {
		if other.shared || !meta.IsNoMatchError(w.Err) { // Helm looks up the types of all objects first, so only crds/ can add one
			changes = append(changes, other.Change)
		}
	}
	prospect := judge.Stays
	if c.mayEnd(e, w.Err) {
		prospect = judge.MayEnd
	}
	decision := c.judge.Decide(ctx, w, changes, prospect)
	if refusal, ok := errors.AsType[*driver.Error](decision.Refusal); ok && cluster.IsMalformed(w.Err) {
		refusal.Fix = cmp.Or(c.crdRemedy(ctx, c.intent, e.ID), refusal.Fix)
	}
	return decision
}

// mayEnd reports whether an objection may be gone when Helm writes the object, for a reason that the judge does not know.
func (c *comparer) mayEnd(e *effect, err error) bool {
	if c.judge.Planning {
		hookMayDelete := cluster.IsImmutable(err) && c.hookMayDelete()
		awaitsValue := c.intent.hasUnknown() && len(e.next.unknown) > 0 // without a producer, such fields are only generated
		valueMayCure := awaitsValue && cluster.IsInvalid(err) && !c.judge.FailsAnyway(err)
		return hookMayDelete || valueMayCure || cluster.IsNamespaceMissing(err) // another Unit may create the Namespace
	}
	if c.rolledBack {
		return true
	}
	if cluster.IsAllocated(err) { // Helm deletes a Service only after all writes, so only an update frees its port
		return slices.ContainsFunc(c.intent.effects, func(other effect) bool {
			return other.Is("", "Service") && other.Action == diff.Update && other.ID != e.ID
		})
	}
	// The webhook or policy may be the chart's own, which the step upgrades. Helm itself stops for a missing kind before it writes.
	return cluster.IsPolicyDenial(err) || cluster.IsKindMissing(err)
}

// hookMayCure reports whether a pre hook may remove the cause of a refusal, for example by deleting the object or upgrading its CRD.
func (c *comparer) hookMayCure(ctx context.Context, e *effect, refusal error) bool {
	if !c.intent.hasPreHook() || (cluster.IsImmutable(refusal) && !c.hookMayDelete()) {
		return false
	}
	return !cluster.IsAlwaysInvalid(e.ID, c.cluster.ValidateNew(ctx, c.spec.owned(e.next.Body()), c.judge.ClientSide))
}

// hookMayDelete reports whether a pre hook of the step may delete an object whose immutable field changes.
func (c *comparer) hookMayDelete() bool {
	var next, deployed manifest.Objects
	for _, hook := range c.intent.rendering.hooks {
		next = append(next, hook.Object)
	}
	for _, e := range c.intent.effects {
		if e.storedHook != nil {
			deployed = append(deployed, e.storedHook.Object)
		}
	}
	return c.judge.HookMayDelete(manifest.Phase("pre-"+c.intent.step), next, deployed)
}

// hasPreHook reports whether the chart has a hook that runs before the step's writes. The settings that a rollback restores do not count.
func (in *intent) hasPreHook() bool {
	return slices.ContainsFunc(in.rendering.hooks, func(hook object) bool { return hook.Names(manifest.Phase("pre-" + in.step)) })
}
