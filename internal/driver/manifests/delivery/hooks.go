package delivery

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/rollout"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/transcript"
)

// A hookRun is the planned execution of a Helm hook in one phase.
type hookRun struct {
	diff.Change
	object manifest.Object
	phase  manifest.Phase
}

// planReleaseHooks adds a chart's hooks to a changeSet, unless this payload is already completely deployed. Helm chooses between
// install and upgrade hooks by its stored release. This driver stores none, so it chooses by the Unit's history and the live
// objects.
func (d *Delivery) planReleaseHooks(set *changeSet) {
	if len(d.payload.hooks) == 0 {
		return
	}
	samePayload := d.history.digest == d.spec.Materialization.Digest && len(d.unit.Unknown) == 0
	if samePayload && !d.history.markers[hooksStarted] && len(set.changes()) == 0 {
		return
	}
	pre, post := manifest.PreInstall, manifest.PostInstall
	set.markers = append(set.markers, hooksStarted)
	recordedAsInstalled := d.history.digest != "" || d.history.markers[installed]
	if recordedAsInstalled || slices.ContainsFunc(set.writes, d.continuesRelease) {
		pre, post = manifest.PreUpgrade, manifest.PostUpgrade
		if d.unit.Mode.RolledBack {
			pre, post = manifest.PreRollback, manifest.PostRollback
		}
		set.markers = append(set.markers, installed)
	}
	set.preHooks, set.postHooks = d.planHooks(pre), d.planHooks(post)
}

// continuesRelease reports whether an object shows that the release was installed already: by Helm, by this Unit under
// its previous name, or by this Unit before the cluster's identity changed.
func (d *Delivery) continuesRelease(w *write) bool {
	if w.live == nil || w.Cascades() || manifest.Protection(w.live) != "" { // these survive an uninstallation
		return false
	}
	installedByHelm := w.live.GetAnnotations()["meta.helm.sh/release-name"] == d.spec.Materialize.ReleaseName
	if installedByHelm || slices.ContainsFunc(w.takeover.From, d.peers.retired) {
		return true
	}
	// After an interrupted installation, the Unit's own objects do not show that the release was installed.
	return !d.history.markers[hooksStarted] && slices.Contains(managed.Appliers(w.live), d.peers.manager)
}

func (d *Delivery) planHooks(phase manifest.Phase) []hookRun {
	var runs []hookRun
	for _, o := range d.payload.hooks.In(phase) {
		change := diff.Between(o.ID, nil, o.Body())
		change.Hook = true
		change.Notes = []string{string(phase) + " hook"}
		if d.hookLosesData(o, phase) {
			change.Action = diff.Replace
		}
		if err := rollout.CheckLeftover(o, d.applier.applied[o.Key()]); err != nil {
			d.out.Warn("%v", err)
		}
		runs = append(runs, hookRun{Change: change, object: o, phase: phase})
	}
	return runs
}

// hookLosesData reports whether a hook counts as a replacement. Recreating a hook is routine, except for a volume, and for a Secret
// that something else has created: a chart may generate an encryption key once, in an install hook.
func (d *Delivery) hookLosesData(o manifest.Object, phase manifest.Phase) bool {
	live := d.applier.applied[o.Key()]
	if live == nil {
		return false
	}
	if o.IsSecret() {
		first := phase == manifest.PreInstall || phase == manifest.PostInstall || d.found.adopts
		return first && !slices.Contains(managed.Appliers(live), d.peers.manager)
	}
	return o.IsVolume() && o.HasPolicy(manifest.BeforeCreation)
}

// A hookRunner executes Helm hooks and their delete policies.
type hookRunner struct {
	cluster *cluster.Cluster
	applier *applier
	waiter  *waiter
	peers   *peers
	out     *transcript.Transcript
}

// runHooks runs the hooks of one phase in order. As in Helm, successful hooks are deleted only at the end of the phase,
// because a later Job may need an earlier ServiceAccount.
func (r *hookRunner) runHooks(ctx context.Context, hooks []hookRun) (err error) {
	if len(hooks) == 0 {
		return nil
	}
	for i, h := range hooks {
		if err = r.runHook(ctx, h); ctx.Err() != nil {
			return cmp.Or(err, context.Cause(ctx))
		}
		if err != nil {
			err = errors.Join(err, r.deleteHook(ctx, h.object, manifest.OnFailure))
			hooks = hooks[:i] // only the hooks before this one have succeeded
			break
		}
	}
	for _, h := range slices.Backward(hooks) {
		err = errors.Join(err, r.deleteHook(ctx, h.object, manifest.OnSuccess))
	}
	if err != nil {
		return err
	}
	if err := r.cluster.Discover(); err != nil { // hooks may install CRDs
		return cluster.Error("list the types of the cluster", err)
	}
	return nil
}

// runHook applies one hook. It waits until a Job or Pod has succeeded, and until the type of a CRD is served.
func (r *hookRunner) runHook(ctx context.Context, h hookRun) error {
	if err := r.deleteHook(ctx, h.object, manifest.BeforeCreation); err != nil {
		return err
	}
	r.out.Log("running the %s hook %s", h.phase, h.ID)
	live, err := r.applier.apply(ctx, h.object, false)
	if err != nil {
		return rollout.ExplainHookError(h.object, err)
	}
	r.applier.changed(h.Resource())
	switch {
	case h.IsCRD():
		return r.waiter.awaitType(ctx, h.ID)
	case !h.RunsOnce():
		return nil
	}
	return r.waiter.await(ctx, rollout.Hook, goal{
		id: h.ID, name: fmt.Sprintf("the %s hook %s", h.phase, h.ID), known: live, reached: succeeded, failed: rollout.HasFailed,
		timeout: r.waiter.timeout,
		fix:     fmt.Sprintf("see kubectl logs --namespace %s %s/%s; delivery.timeoutSeconds sets the time limit", h.Namespace, strings.ToLower(h.Kind), h.Name),
	})
}

// deleteHook deletes a hook's object if it has the policy, and waits until it is gone.
func (r *hookRunner) deleteHook(ctx context.Context, hook manifest.Object, policy manifest.DeletePolicy) error {
	if !hook.HasPolicy(policy) || hook.Cascades() {
		return nil
	}
	live, err := r.cluster.Get(ctx, hook.ID)
	if err != nil || live == nil {
		return err
	}
	// A protected or shared object stays. A Job or Pod is deleted regardless, because it cannot run again otherwise.
	if !hook.RunsOnce() && (manifest.Protection(live) != "" || len(r.peers.declaring(ctx, hook.Key())) > 0) {
		return nil
	}
	switch err := r.cluster.Delete(ctx, live, metav1.DeletePropagationBackground); {
	case cluster.IsDenied(err) && hook.RunsOnce() && policy == manifest.BeforeCreation: // an apply would not start it again
		return &driver.Error{Op: "run the hook " + hook.String(), Detail: "this context may not delete the " + hook.Kind + " of its earlier run",
			Fix: "grant the delete permission, or delete that " + hook.Kind + " yourself"}
	case cluster.IsDenied(err):
		r.out.Warn("this context may not delete the hook %s (%s), so it stays; grant the delete permission", hook.ID, policy)
		return nil
	case err != nil:
		return err
	}
	return r.waiter.awaitGone(ctx, live, r.waiter.timeout)
}
