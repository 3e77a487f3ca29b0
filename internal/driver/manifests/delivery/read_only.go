package delivery

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/precheck"
)

// This file plans with credentials that can read the objects but not send dry runs, as those of pull requests often are.

// predict computes the result of an update without the server, and so without new defaults. A field of the Unit keeps its live value if
// the write repeats the value of the earlier manifests.
func (v *previewer) predict(ctx context.Context, w *write, earlier ...*unstructured.Unstructured) managed.ApplyResult {
	body := w.object.Body()
	takeover := w.takeover
	takeover.Fields = slices.Clone(takeover.Fields)
	result := v.resolver.Settle(ctx, body, w.live, &takeover)
	result.Object = managed.Predict(body, takeover.WithoutRemoved(body, w.live), managed.Repeated(body, managed.Fields(w.live, v.manager), earlier...))
	return result
}

// precheckUpdate returns the objection to an update whose dry run was denied. A policy of the cluster may have rewritten an immutable
// field, such as the image of a Job. Only then are the earlier releases read, because that may need a fetch.
func (v *previewer) precheckUpdate(ctx context.Context, w *write, predicted *unstructured.Unstructured, denied error) error {
	tried := w.failedWith(denied)
	tried.Predicted = predicted
	if precheck.Immutable(tried.Body, w.live, predicted) != nil {
		tried.Predicted = v.predict(ctx, w, v.origins(ctx, w)...).Object
	}
	return v.judge.Objection(ctx, tried)
}

// origins returns the manifests from which the live object of a write may have its immutable fields, or none if they are unknown. That is
// the manifest of the deployed release, unless one of the later, failed releases has created the object.
func (v *previewer) origins(ctx context.Context, w *write) (bodies []*unstructured.Unstructured) {
	isDelivered := v.history.hasDelivered(w.live)
	if isDelivered && v.history.digest == v.spec.Materialization.Digest {
		return append(bodies, w.object.Body())
	}
	versions := v.versions(ctx, w.Key())
	for i, version := range slices.Backward(versions) {
		if !version.Deployed {
			continue
		}
		if isDelivered || i == 0 { // without a later release, another run of the deployed one has created the object
			return append(bodies, version.Body)
		}
		versions = versions[:i]
		break
	}
	if isDelivered {
		return nil
	}
	for _, version := range versions {
		bodies = append(bodies, version.Body)
	}
	return bodies
}
