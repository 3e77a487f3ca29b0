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
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/transcript"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
)

// A validator has the judge decide about the changed objects, to find those that the server refuses. Helm applies the other objects all the
// same, which would leave old code with new settings. A deployment repeats the plan's check, because many plans may not send dry runs.
type validator struct {
	dryRunner
	preview *preview
	judge   judge.Judge
}

// newValidator returns the validator of a preview that has a cluster. planning is set in a plan.
func newValidator(p *preview, u driver.Unit, planning bool, out *transcript.Transcript) validator {
	return validator{dryRunner: dryRunner{liveRelease: p.release, writer: p.writer}, preview: p,
		judge: newJudge(p.release, u, p.inputs, p.writer, planning, out)}
}

// newJudge returns the judge of a writer's writes.
func newJudge(s *liveRelease, u driver.Unit, in inputs, wr *writer, planning bool, out *transcript.Transcript) judge.Judge {
	return judge.Judge{Cluster: s.cluster, Schemas: precheck.NewSchemas(s.cluster), Deployers: s.deployers, RolledBack: u.Mode.RolledBack,
		MadeUp: in.values.madeUp || in.patches.madeUp, ClientSide: !wr.serverSide, Pending: u.Upstream.Pending,
		Deployed: maps.Keys(wr.deployed), Planning: planning, Guessed: len(u.Guessed) > 0, KubeContext: s.spec.Cluster.KubeContext,
		Reapply: u.Remedy(remedy.Reapply), Explain: explainRefusal, Warn: out.Warn}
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

// validatePlan fails a plan if the server will refuse one of its objects or hooks. It returns the preview with a note on each object that
// was not checked.
func (v validator) validatePlan(ctx context.Context) (*preview, error) {
	effects := slices.Clone(v.preview.effects)
	tried := make([]judge.Write, len(effects))
	err := cluster.Each(ctx, v.preview.writes(), func(i int) error {
		tried[i] = v.tryWrite(ctx, effects[i])
		return nil
	})
	refusals := []error{err}
	for i, e := range effects {
		if e.isHook() {
			tried[i] = v.tryHook(ctx, e)
		}
		refusals = append(refusals, v.judge.Report(v.decide(ctx, e, tried[i]), &effects[i].Change))
	}
	return v.preview.withEffects(effects), cluster.Join(refusals)
}

// validateDeployment stops a deployment that replaces running objects if the server is certain to refuse one of its writes. It returns
// the preview with the writes that await the pre hooks.
func (v validator) validateDeployment(ctx context.Context) (*preview, error) {
	validated := *v.preview
	startsFresh := validated.step == install && len(validated.running) == 0
	if startsFresh || validated.step == restore {
		return &validated, nil
	}
	var mu sync.Mutex
	return &validated, cluster.Each(ctx, v.preview.writes(), func(i int) error {
		e := v.preview.effects[i]
		w := v.tryWrite(ctx, e)
		decision := v.decide(ctx, e, w)
		if decision.Warning != nil && (v.judge.RolledBack || cluster.IsPolicyDenial(w.Err)) {
			v.judge.Warn("%v", decision.Warning)
		}
		if decision.Refusal == nil || !v.hookMayCure(ctx, e, w.Err) {
			return decision.Refusal
		}
		mu.Lock()
		defer mu.Unlock()
		validated.awaitingHooks = append(validated.awaitingHooks, e)
		return nil
	})
}

// validateAfterHooks repeats the dry runs whose refusal a hook might have cured. It runs between the pre hooks and Helm's first write of
// an object.
func (v validator) validateAfterHooks(ctx context.Context) error {
	return cluster.Each(ctx, v.preview.awaitingHooks, func(e effect) (err error) {
		if e.live, err = v.cluster.Get(ctx, e.ID); err != nil {
			return err
		}
		if w := v.tryWrite(ctx, e); v.decide(ctx, e, w).Refusal != nil {
			return fmt.Errorf("only the pre-%s hooks have run, because the server refuses %s: %w", v.preview.step, e, w.Err)
		}
		return nil
	})
}

// writes returns the indexes of the effects that apply one of the release's own objects.
func (p *preview) writes() (indexes []int) {
	for i, e := range p.effects {
		if e.isRegular() && !e.shared {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// tryWrite sends the write of an effect as a dry run, and returns it with the objection to it.
func (v validator) tryWrite(ctx context.Context, e effect) judge.Write {
	w := v.prepare(ctx, e, e.next)
	var err error
	if e.live == nil && v.judge.ClientSide {
		err = v.cluster.ValidateNew(ctx, w.body, true)
	} else {
		_, err = v.dryRun(ctx, e, w)
	}
	tried := w.failedWith(e, err)
	if cluster.IsDenied(err) && e.live != nil {
		tried.Predicted = v.predict(e, w)
	}
	tried.Err = v.judge.Objection(ctx, tried)
	return tried
}

// failedWith returns the write of an effect for the judge. err is the result of its dry run.
func (w write) failedWith(e effect, err error) judge.Write {
	return judge.Write{ID: e.ID, Body: w.body, Live: e.live, Edits: slices.Concat(w.Conflicts, w.takeover.Undone), Err: err}
}

// tryHook is tryWrite for a hook. Helm reads a hook only when it runs, and the release may have added its type or changed a policy by then.
// So a dry run counts only if it violates the rules of a built-in type. A hook that Helm may apply to a live object gets none, because
// its manifest need not be complete.
func (v validator) tryHook(ctx context.Context, e effect) judge.Write {
	w := judge.Write{ID: e.ID, Body: e.next.Body()}
	if v.lacksType(e.ID) && !judge.Redefines(v.preview.rawChanges(), e.ID) {
		v.judge.Warn("the hook %s was not checked, and fails unless the cluster gets its kind first", e.ID)
	}
	if isCreated := e.RunsOnce() || e.next.HasPolicy(manifest.BeforeCreation); isCreated && !v.judge.MadeUp {
		w.Err = v.cluster.ValidateNew(ctx, w.Body, v.judge.ClientSide)
		w.Err = v.judge.Objection(ctx, w)
	}
	if !cluster.IsAlwaysInvalid(w.ID, w.Err) {
		w.Err = v.judge.Precheck(ctx, w)
	}
	return w
}

// decide returns the decision on the write of an effect.
func (v validator) decide(ctx context.Context, e effect, w judge.Write) judge.Decision {
	if w.Err == nil {
		return judge.Decision{}
	}
	var changes []diff.Change
	for _, other := range v.preview.effects {
		if other.shared || !meta.IsNoMatchError(w.Err) { // Helm looks up the types of all objects first, so only crds/ can add one
			changes = append(changes, other.Change)
		}
	}
	prospect := judge.Stays
	if v.mayEnd(e, w.Err) {
		prospect = judge.MayEnd
	}
	decision := v.judge.Decide(ctx, w, changes, prospect)
	if refusal, ok := errors.AsType[*driver.Error](decision.Refusal); ok && cluster.IsMalformed(w.Err) {
		refusal.Fix = cmp.Or(v.preview.crdRemedy(ctx, e.ID), refusal.Fix)
	}
	return decision
}

// mayEnd reports whether an objection may be gone when Helm writes the object, for a reason that the judge does not know.
func (v validator) mayEnd(e effect, err error) bool {
	if v.judge.Planning {
		hookMayDelete := cluster.IsImmutable(err) && v.hookMayDelete()
		awaitsValue := v.preview.hasUnknown() && len(e.next.unknown) > 0 // without a producer, such fields are only generated
		valueMayCure := awaitsValue && cluster.IsInvalid(err) && !v.judge.FailsAnyway(err)
		return hookMayDelete || valueMayCure || cluster.IsNamespaceMissing(err) // another Unit may create the Namespace
	}
	if v.judge.RolledBack {
		return true
	}
	if cluster.IsAllocated(err) { // Helm deletes a Service only after all writes, so only an update frees its port
		return slices.ContainsFunc(v.preview.effects, func(other effect) bool {
			return other.Is("", "Service") && other.Action == diff.Update && other.ID != e.ID
		})
	}
	// The webhook or policy may be the chart's own, which the step upgrades. Helm itself stops for a missing kind before it writes.
	return cluster.IsPolicyDenial(err) || cluster.IsKindMissing(err)
}

// hookMayCure reports whether a pre hook may remove the cause of a refusal, for example by deleting the object or upgrading its CRD.
func (v validator) hookMayCure(ctx context.Context, e effect, refusal error) bool {
	if !v.preview.hasPreHook() || (cluster.IsImmutable(refusal) && !v.hookMayDelete()) {
		return false
	}
	return !cluster.IsAlwaysInvalid(e.ID, v.cluster.ValidateNew(ctx, v.spec.owned(e.next.Body()), v.judge.ClientSide))
}

// hookMayDelete reports whether a pre hook of the step may delete an object whose immutable field changes.
func (v validator) hookMayDelete() bool {
	var next, deployed manifest.Objects
	for _, hook := range v.preview.rendering.hooks {
		next = append(next, hook.Object)
	}
	for _, e := range v.preview.effects {
		if e.storedHook != nil {
			deployed = append(deployed, e.storedHook.Object)
		}
	}
	return v.judge.HookMayDelete(manifest.Phase("pre-"+v.preview.step), next, deployed)
}

// hasPreHook reports whether the chart has a hook that runs before the step's writes. The settings that a rollback restores do not count.
func (p *preview) hasPreHook() bool {
	return slices.ContainsFunc(p.rendering.hooks, func(hook object) bool { return hook.Names(manifest.Phase("pre-" + p.step)) })
}
