package helm

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
)

// This file has the comparisons that need the server. They send the write of an object as a dry run, to learn its result, its
// conflicts with other field managers and whether it is valid. If a dry run fails, the result is predicted locally.

// drifted reports whether applying the stored manifest would change the live object.
func (c *comparer) drifted(ctx context.Context, e *effect) bool {
	w := c.prepare(ctx, e, e.stored)
	// Matches saves the dry run, but it cannot see the fields that a write would remove because of an earlier revision or manager.
	if !w.inherits && managed.Matches(w.body, e.live) {
		return false
	}
	return c.liveChange(ctx, e, w).Action != diff.None
}

// liveChange returns the change that a write makes to the live object, by a dry run or else by a prediction.
func (c *comparer) liveChange(ctx context.Context, e *effect, w write) diff.Change {
	result, err := c.dryRun(ctx, e, w)
	if err != nil {
		result.Object = c.predict(e, w)
	}
	return diff.Between(e.ID, result.Live, result.Object)
}

// findClash returns the fields of other managers that make the server reject the write of an object, or nil. Most objects need no
// dry run for that, because the write leaves them as they are, or because no other manager has added to them.
func (c *comparer) findClash(ctx context.Context, e *effect, w write) *managed.Clash {
	unchanged := e.stored != nil && e.stored.Content == e.next.Content && managed.Matches(w.body, e.live)
	mayClash := w.takeover.Needed() || len(w.takeover.Additions(w.body, e.live)) > 0
	if e.shared || unchanged || !mayClash {
		return nil
	}
	_, err := c.dryRun(ctx, e, w)
	return c.intent.writer.resolver.FindClash(ctx, w.body, e.live, w.takeover, err)
}

// compareLive sets e.Change to the difference between the live object and the result of a dry run. If the dry run fails, it uses a
// prediction instead. It also records conflicts that would fail the apply.
func (c *comparer) compareLive(ctx context.Context, e *effect, w write) {
	result, err := c.dryRun(ctx, e, w)
	if len(result.Conflicts) > 0 && !c.forces(e) {
		e.conflict = c.conflictError(e, result.Conflicts)
	}
	if err != nil { // Helm may still succeed, for example after a hook or with a new definition
		if !cluster.IsDenied(err) {
			c.out.Warn("%v", c.judge.Warning(ctx, w.failedWith(e, err)))
		}
		c.warnAboutConflicts(e, w)
		result.Object = c.predict(e, w)
	}
	e.live = result.Live
	e.Change = diff.Between(e.ID, e.live, result.Object)
	unchanged := diff.None
	switch tools := w.takeover.Adoption.Tools(); {
	case len(tools) > 0:
		unchanged = diff.Import
		e.MarkAdopted(w.takeover, tools)
	case e.foreign && !e.shared:
		e.Notes = []string{"adopted"}
	case e.stored != nil:
		e.Notes = []string{"differs from the deployed revision"}
	}
	e.SetPrediction(c.predict(e, w), unchanged)
}

// findConflicts sets e.conflict if the apply of an object that has not drifted would fail. Another field manager may have applied
// the deployed value of a field too. That is no drift, but it causes a conflict as soon as the step changes the value.
func (c *comparer) findConflicts(ctx context.Context, e *effect, w write) {
	if len(w.Conflicts) == 0 || !c.intent.writer.serverSide || c.forces(e) {
		return
	}
	switch result, err := c.dryRun(ctx, e, w); {
	case len(result.Conflicts) > 0:
		e.conflict = c.conflictError(e, result.Conflicts)
	case err != nil:
		c.warnAboutConflicts(e, w)
	}
}

// warnAboutConflicts warns about the conflicts that the live object's managed fields suggest. It is used when no dry run can
// confirm them.
func (c *comparer) warnAboutConflicts(e *effect, w write) {
	mayFail := c.intent.writer.serverSide && !c.forces(e) && c.intent.step != restore
	if mayFail && len(w.Conflicts) > 0 && e.conflict == nil {
		c.out.Warn("the deployment will probably fail: %v", c.conflictError(e, w.Conflicts))
	}
}

// prepare returns the write that would apply obj, which is e.next or e.stored.
func (c *comparer) prepare(ctx context.Context, e *effect, obj *object) write {
	switch {
	case e.live == nil:
		return write{body: c.spec.owned(obj.Body())}
	case e.shared:
		return c.intent.writer.prepareShared(ctx, obj.Body(), e.live)
	}
	return c.intent.writer.prepare(ctx, c.spec.owned(obj.Body()), e.live)
}

// forces reports whether conflicts with other field managers are overridden for an object. They are if the Unit says so, if an
// upgrade replaces a definition from crds/, or if the release adopts the object.
func (c *comparer) forces(e *effect) bool {
	if c.force {
		return true
	}
	if e.shared {
		return c.intent.step == upgrade
	}
	return e.foreign
}

const conflictRemedy = "commit the live values, leave the fields out of the chart, or take them back with forceConflicts"

func (c *comparer) conflictError(e *effect, conflicts []cluster.Conflict) error {
	var fields []string
	for _, conflict := range conflicts {
		fields = append(fields, conflict.String())
	}
	fix, remedies := managed.ConflictAdvice(e.ID, conflicts, c.spec.Cluster.KubeContext, conflictRemedy), c.judge.ConflictRemedies()
	if e.shared {
		remedies = nil
		fix = "set crds to skip if something else manages the definitions, or forceConflicts to true"
	}
	return &driver.Error{Op: "apply " + e.String(), Detail: wording.Some(fields, 5), Fix: fix, Remedies: remedies}
}

// dryRun sends a write as a dry run. It returns the resulting object, and the conflicts that the takeover does not resolve.
func (c *comparer) dryRun(ctx context.Context, e *effect, w write) (managed.Trial, error) {
	trial, err := c.send(ctx, e.live, w)
	if e.clash == nil {
		return trial, err
	}
	clash := *e.clash
	if !c.intent.writer.serverSide { // a client-side apply ignores field ownership
		clash.Conflicts = nil
	}
	return trial.With(&clash), nil
}

// send is dryRun without regard to a clash.
func (c *comparer) send(ctx context.Context, live *unstructured.Unstructured, w write) (managed.Trial, error) {
	resolver := c.intent.writer.resolver
	if w.original == nil {
		return resolver.DryRun(ctx, fieldManager, w.body, live, w.takeover)
	}
	patched, err := c.helm.dryRunPatch(w.original, w.body) // the server reports no conflicts for a client-side apply
	return resolver.TrialOf(ctx, live, managed.ApplyResult{Object: patched, Conflicts: w.takeover.PauseConflicts(w.Conflicts)}, err)
}

// predict computes the result of a write locally, for when the dry run failed or the credentials cannot send one. A field that
// Helm owns keeps its live value if the write has the same value for it as the deployed revision.
func (c *comparer) predict(e *effect, w write) *unstructured.Unstructured {
	if w.original != nil && e.stored != nil {
		w.body = managed.WithoutDropped(w.body, e.stored.Body())
	}
	own := managed.Fields(e.live, fieldManager)
	deployed := fieldpath.NewSet()  // the fields that the deployed revision sets and Helm still owns
	unchanged := fieldpath.NewSet() // those of them to which the write gives the same value
	if e.stored != nil && c.spec.owns(e.live) {
		deployed = managed.Declared(e.stored.Body(), own)
		unchanged = managed.Repeated(w.body, deployed, e.stored.Body())
	}
	if managed.ShrinksClaim(w.body, e.live) { // after a rollback, Helm owns a size that the deployed revision does not have
		unchanged = fieldpath.NewSet()
	}
	takeover := managed.Takeover{From: w.takeover.From, Adoption: w.takeover.Adoption} // its other fields may depend on a dry run
	after := managed.Predict(w.body, takeover.WithoutRemoved(w.body, e.live), unchanged)
	// The apply removes a deployed field unless the write still sets it or another manager owns it too.
	keep := managed.Declared(w.body, own).Union(managed.FieldsOfOthers(e.live, append([]string{fieldManager}, takeover.From...)))
	managed.RemoveFields(after.Object, deployed, keep)
	return after
}
