package managed

import (
	"context"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// A Trial is the result of the dry run of one object, for the Helm and Kubernetes drivers. After an error it has no Object, but may have
// conflicts. The driver then asks FindClash for the cause, or uses Predict if its credentials cannot send dry runs.
type Trial struct {
	ApplyResult
	// Live is the state to compare Object with. It is nil for a new object.
	Live *unstructured.Unstructured
}

// DryRun returns the result of a takeover and a forced apply by manager, with the conflicts that the takeover does not resolve. live is nil
// for a new object.
func (r *ConflictResolver) DryRun(ctx context.Context, manager string, body, live *unstructured.Unstructured, t Takeover) (Trial, error) {
	out, err := r.Apply(ctx, t.dryRunBody(body), metav1.ApplyOptions{FieldManager: manager, Force: true, DryRun: []string{metav1.DryRunAll}})
	out.Conflicts = slices.DeleteFunc(out.Conflicts, t.Resolves)
	if err == nil {
		out.Object, err = t.preview(ctx, r.cluster, live, out.Object)
	}
	return r.TrialOf(ctx, live, out, err)
}

// TrialOf returns the Trial of a dry run that has been sent, and passes on its error. A driver calls it for a client-side apply, which only
// its tool can send.
//
// It reads the object again if a controller has written it meanwhile, so that this write is not reported as the deployment's change. If
// that read fails, the earlier state will do.
func (r *ConflictResolver) TrialOf(ctx context.Context, live *unstructured.Unstructured, out ApplyResult, failure error) (Trial, error) {
	if failure != nil {
		out.Object = nil
		return Trial{ApplyResult: out, Live: live}, failure
	}
	if live != nil && out.Object.GetResourceVersion() != live.GetResourceVersion() {
		if again, err := r.cluster.Get(ctx, manifest.IDOf(live)); err == nil && again != nil {
			live = again
		}
	}
	return Trial{ApplyResult: out, Live: live}, nil
}

// With returns the result that the dry run would have had without the fields of a clash, for which the server has refused it.
func (t Trial) With(clash *Clash) Trial {
	t.Object, t.Live = clash.Object, clash.live
	t.Conflicts = slices.Concat(t.Conflicts, clash.Conflicts)
	return t
}
