package helm

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"

	"helm.sh/helm/v4/pkg/kube"
	release "helm.sh/helm/v4/pkg/release/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
)

// drifted reports whether applying the stored manifest would change the live object.
func (o *operation) drifted(ctx context.Context, in *intent, e *effect) bool {
	if holds(e.live.Object, o.spec.owned(e.stored.Body()).Object) {
		return false
	}
	restored, err := o.dryRun(ctx, in, e, e.stored, true)
	return err != nil || diff.Between(e.ID, e.live, restored).Action != diff.None
}

// compareLive sets the change from the live object to the result of a dry run.
func (o *operation) compareLive(ctx context.Context, in *intent, e *effect) error {
	after, err := o.dryRun(ctx, in, e, e.next, false)
	if conflicts := cluster.Conflicts(err); conflicts != nil {
		if !o.forces(in, *e) {
			e.conflict = conflictError(e, conflicts)
		}
		after, err = o.dryRun(ctx, in, e, e.next, true)
	}
	if err != nil { // Helm may still succeed, for example after a hook or with a new definition
		o.warn("%s may differ from the release, but its dry run failed, so only manifests are compared: %v", e, err)
		e.compareManifests()
		return ctx.Err()
	}
	switch e.Change = diff.Between(e.ID, e.live, after); {
	case e.foreign && !e.shared:
		e.Notes = []string{"adopted"}
	case e.stored != nil:
		e.Notes = []string{"differs from the deployed revision"}
	}
	return nil
}

// forces reports whether conflicts with other field managers are overridden for an object.
func (o *operation) forces(in *intent, e effect) bool {
	return o.spec.ForceConflicts || o.unit.Reapply || e.foreign && !e.shared || e.shared && in.step == upgrade
}

func conflictError(e *effect, conflicts []cluster.Conflict) error {
	var fields []string
	for _, conflict := range conflicts {
		fields = append(fields, conflict.String())
	}
	fix := "take the fields back with gitopsctr reconcile --reapply or forceConflicts, or leave them out of the chart"
	if e.shared {
		fix = "set crds to skip if something else manages the definitions, or forceConflicts to true"
	}
	return &driver.Error{Op: "apply " + e.String(), Detail: wording.Some(fields, 5), Fix: fix}
}

// serverSide reports whether Helm will use server-side apply. It keeps the method of a release, so those of Helm 3 do not.
func (o *operation) serverSide(in *intent) bool {
	revision := o.history.last()
	if in.target != nil {
		revision = in.target
	}
	return in.step == install || revision.ApplyMethod == string(release.ApplyMethodServerSideApply)
}

// dryRun returns the object that applying a manifest would give.
func (o *operation) dryRun(ctx context.Context, in *intent, e *effect, b *object, force bool) (*unstructured.Unstructured, error) {
	body := b.Body()
	if !e.shared {
		body = o.spec.owned(body)
	}
	if e.shared || e.live == nil || o.serverSide(in) {
		return o.cluster.Apply(ctx, body, metav1.ApplyOptions{FieldManager: fieldManager, Force: force, DryRun: []string{metav1.DryRunAll}})
	}
	build := func(body *unstructured.Unstructured) (kube.ResourceList, error) {
		data, err := body.MarshalJSON()
		if err != nil {
			return nil, err
		}
		return o.helm.dryRun.Build(bytes.NewReader(data), false)
	}
	original := body
	if e.stored != nil {
		original = e.stored.Body()
	}
	originals, originalErr := build(original)
	targets, err := build(body)
	if err = errors.Join(originalErr, err); err == nil {
		_, err = o.helm.dryRun.Update(originals, targets, kube.ClientUpdateOptionServerSideApply(false, false))
	}
	if err != nil {
		return nil, err
	}
	if patched, ok := targets[0].Object.(*unstructured.Unstructured); ok {
		return patched, nil
	}
	return nil, fmt.Errorf("the server returned a %T", targets[0].Object)
}

// conflicts returns the conflicts that would fail the step after it has begun.
func (in *intent) conflicts() error {
	var failures []error
	for _, e := range in.effects {
		failures = append(failures, e.conflict)
	}
	return cluster.Join(failures)
}

// validate sends the changed objects of a plan as dry runs. A rejection is only a warning if something that happens first
// may remove its cause.
func (o *operation) validate(ctx context.Context, in *intent) error {
	prepares := slices.ContainsFunc(in.effects, func(e effect) bool { return e.IsCRD() })
	hooks := len(in.rendering.hooksOf(in.step)) > 0
	return cluster.Each(ctx, in.effects, func(candidate effect) error {
		e := &candidate
		if e.next == nil || e.next.hook != "" || e.shared {
			return nil
		}
		builtIn := scheme.Scheme.Recognizes(e.GVK())
		_, err := o.dryRun(ctx, in, e, e.next, o.forces(in, *e))
		switch conflicts := cluster.Conflicts(err); {
		case err == nil:
		case conflicts != nil:
			return conflictError(e, conflicts)
		case cluster.IsNamespaceMissing(err) && o.spec.CreateNamespace, cluster.IsMissingPrerequisite(err) && prepares:
		case cluster.IsDenied(err):
			o.warn("the objects were not validated, because these credentials cannot send dry runs")
		case cluster.IsInvalid(err) && len(e.next.unknown) == 0 && (!prepares || builtIn) && (!hooks || !cluster.IsImmutable(err)):
			return &driver.Error{Op: "apply " + e.String(), Detail: o.secrets.redact(err.Error()), Fix: "correct the values or the chart", Err: err}
		default:
			o.warn("the dry run of %s failed: %v", e, err)
		}
		return nil
	})
}
