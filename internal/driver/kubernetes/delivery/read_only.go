package delivery

import (
	"context"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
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

// changesJobTemplate reports whether an update changes the pod template of a Job. That is the one immutable field that a release
// routinely changes.
func changesJobTemplate(live, after *unstructured.Unstructured) bool {
	const template = "/spec/template"
	return manifest.IDOf(live).IsJob() && !reflect.DeepEqual(manifest.ValueAt(live.Object, template), manifest.ValueAt(after.Object, template))
}

// warnAboutReadOnly reports the limits of such a plan. Its rejections, such as an unknown type, are only warnings, because it cannot
// find out whether another Unit removes their cause.
func (v *previewer) warnAboutReadOnly(rejections []error) {
	v.out.warn("the objects were not validated, because these credentials cannot send dry runs")
	for _, rejection := range rejections {
		v.out.warn("the deployment may fail: %v", rejection)
	}
}
