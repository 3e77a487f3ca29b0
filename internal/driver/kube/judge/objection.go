package judge

import (
	"cmp"
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/precheck"
)

// Objection returns the objection to a write whose Err is the result of its dry run. That is the same error, unless the server has not
// looked at the object.
func (j Judge) Objection(ctx context.Context, w Write) error {
	switch {
	case j.Planning && cluster.IsDenied(w.Err):
		j.Warn("the objects were not validated by the server, because these credentials cannot send dry runs")
		return j.Precheck(ctx, w)
	case cluster.IsNamespaceMissing(w.Err):
		return cmp.Or(j.checkElsewhere(ctx, w), w.Err)
	case j.ClientSide && w.Err != nil: // Helm's client decodes the manifest first, and its error is no refusal
		return cmp.Or(precheck.Types(w.Body), w.Err)
	}
	return w.Err
}

// checkElsewhere returns the error of a malformed object whose Namespace does not exist yet, or nil. The server stops before it validates
// such an object, so the dry run is repeated in the default namespace. That namespace's admission policies are ignored.
func (j Judge) checkElsewhere(ctx context.Context, w Write) error {
	moved := w.Body.DeepCopy()
	moved.SetNamespace(metav1.NamespaceDefault)
	if err := j.Cluster.ValidateNew(cluster.IgnoreWarnings(ctx), moved, j.ClientSide); cluster.IsMalformed(err) {
		return j.unlessMadeUp(w, err)
	}
	if j.Planning { // its credentials often have no rights in that namespace
		return j.Precheck(ctx, w)
	}
	return nil
}

// Precheck returns the error that the dry run of a write would have, as far as package precheck knows.
func (j Judge) Precheck(ctx context.Context, w Write) error {
	if err := j.unlessMadeUp(w, j.checkSchema(ctx, w)); err != nil || w.Predicted == nil {
		return err
	}
	err := cmp.Or(precheck.Immutable(w.Body, w.Live, w.Predicted), precheck.ClaimSize(w.Body, w.Live))
	if j.Recreates && cluster.IsImmutable(err) { // the plan must show the replacement
		return err
	}
	return j.unlessMadeUp(w, err)
}

// checkSchema returns the error of a manifest that does not fit its schema. It only warns if the write may succeed all the same.
func (j Judge) checkSchema(ctx context.Context, w Write) error {
	err := j.Schemas.Check(w.Body)
	if err == nil || precheck.Types(w.Body) != nil {
		return err
	}
	if j.ClientSide {
		j.Warn("%s does not match its schema, which a client-side apply tolerates: %v", w.ID, err)
		return nil
	}
	if !dependsOnDefinition(Write{ID: w.ID, Err: err}) {
		return err
	}
	if unit := j.Deployers.Redefiner(ctx, w.ID); unit != "" {
		j.Warn("%s was not checked, because %s may change its definition: %v", w.ID, unit, err)
		return nil
	}
	return err
}

// unlessMadeUp turns an error into a warning if a made-up value may have caused it, so that the Unit keeps a plan to review.
func (j Judge) unlessMadeUp(w Write, err error) error {
	if err != nil && j.MadeUp {
		j.Warn("%s was not checked with its real values, and the deployment may fail: %v", w.ID, err)
		return nil
	}
	return err
}
