package delivery

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/precheck"
)

// This file plans with credentials that can read the objects but not send dry runs, as those of pull requests often are.

// predict computes the result of an update without the server, and so without new defaults.
func (v *previewer) predict(ctx context.Context, w *write) managed.Outcome {
	body := w.object.Body()
	takeover := w.takeover
	takeover.Fields = slices.Clone(takeover.Fields)
	result := v.arbiter.Settle(ctx, body, w.live, &takeover)
	result.Object = managed.Predict(body, takeover.WithoutRemoved(body, w.live), fieldpath.NewSet())
	return result
}

// precheck returns the error that a dry run of a manifest would have, as far as package precheck knows. live and after, its predicted
// state, are nil for a new object. With made-up values the error is only a warning, so that the Unit keeps a plan to review.
func (v *previewer) precheck(o manifest.Object, live, after *unstructured.Unstructured) error {
	err := v.unlessMadeUp(o.ID, v.schemas.Check(o.Body()))
	switch {
	case err != nil || live == nil:
		return err
	case v.spec.Delivery.Recreate: // the plan must show the replacement
		return precheck.Immutable(live, after)
	}
	return v.unlessMadeUp(o.ID, precheck.Immutable(live, after))
}

func (v *previewer) unlessMadeUp(id manifest.ID, err error) error {
	if err != nil && v.madeUp {
		v.out.warn("%s was not checked with its real values, and the deployment may fail: %v", id, err)
		return nil
	}
	return err
}

// hasMadeUpValues reports whether the Unit is planned with a value that a valid manifest may refuse.
func (d *Delivery) hasMadeUpValues() bool {
	return len(d.unit.MadeUp) > 0 || len(expression.Placeholders(d.unit.Spec)) > 0
}
