package helm

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/forbidden"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/precheck"
)

// A planValidator fails a plan if the server will refuse one of its objects (docs/spec/kubernetes.md, "Refusals in a plan").
type planValidator struct {
	*comparer
	schemas *precheck.Schemas
	// pending are the producers that are deployed first, and may change the cluster's types.
	pending []string
}

// validate sends the writes as dry runs. It prechecks the hooks, and the objects that the server did not get to look at.
func (v planValidator) validate(ctx context.Context) error {
	writesErr := cluster.Each(ctx, v.intent.writes(), func(e *effect) error {
		w, err := v.tryWrite(ctx, e)
		if refusal := v.judge(ctx, e, w, err); refusal != nil {
			return refusal
		}
		if cluster.IsDenied(err) || cluster.IsNamespaceMissing(err) {
			return v.precheck(ctx, e, w)
		}
		return nil
	})
	hooksErr := cluster.Each(ctx, v.intent.effects, func(e effect) error {
		if e.next == nil || e.next.hook == "" {
			return nil
		}
		if v.lacksType(e.ID) { // Helm reads a hook only when it runs, so the release may have added the type by then
			if !v.changesCRDs() {
				v.out.warn("the hook %s was not checked, and fails unless the cluster gets its kind first", e.ID)
			}
			return nil
		}
		e.live = nil // a hook is created anew
		return v.precheck(ctx, &e, write{body: e.next.Body()})
	})
	return cluster.Join([]error{writesErr, hooksErr})
}

// precheck judges a write without the server.
func (v planValidator) precheck(ctx context.Context, e *effect, w write) error {
	err := v.checkFields(e.ID, w.body)
	if err == nil && e.live != nil {
		err = precheck.Immutable(e.live, v.predict(e, w).Object)
	}
	if err != nil && v.intent.values.madeUp {
		v.out.warn("%s was not checked with its real values, and the deployment may fail: %v", e, err)
		return nil
	}
	return v.judge(ctx, e, w, err)
}

// checkFields returns the error of a manifest whose fields the release's apply method refuses.
func (v planValidator) checkFields(id manifest.ID, body *unstructured.Unstructured) error {
	err := v.schemas.Check(body)
	if err != nil && !v.intent.writer.serverSide && precheck.Types(body) == nil {
		v.out.warn("%s does not match its schema, which a client-side apply tolerates: %v", id, err)
		return nil
	}
	return err
}

// judge returns the error for the refusal of a write, which may be nil. A refusal is only a warning if a CRD, a hook or a value that is still
// unknown may remove its cause. So is a forbidden object, because the deployment may have other rights than the plan.
func (v planValidator) judge(ctx context.Context, e *effect, w write, err error) error {
	hookMayDelete := cluster.IsImmutable(err) && len(v.intent.rendering.hooksOf(v.intent.step)) > 0
	mayBecomeValid := len(e.next.unknown) > 0 || v.schemaMayChange(e) || hookMayDelete
	unknownKind := meta.IsNoMatchError(err) && !cluster.IsInvalid(err)
	switch {
	case err == nil:
	case cluster.IsNamespaceMissing(err) && (v.spec.CreateNamespace || v.changesCRDs()), unknownKind && v.installsKind(e):
		// The step creates the Namespace or the CRD first.
	case forbidden.Is(e.ID, err) && !v.staysRefused(e, err): // the step removes the cause first
	case cluster.IsDenied(err):
		v.out.warn("%s", precheck.Warning)
	case len(v.pending) > 0 && cluster.DependsOnDefinition(e.ID, err):
		v.out.warn("%s: %v", cluster.AwaitsDefinition(e.ID, v.pending), err)
	case unknownKind:
		return malformedError{&driver.Error{Op: "apply " + e.String(), Detail: err.Error(), Err: err,
			Fix: "install its CustomResourceDefinition from the chart's crds directory, or in a Unit that this one depends on"}}
	case cluster.StaysInvalid(err) && !v.intent.values.madeUp && !v.schemaMayChange(e):
		return malformedError{v.refusal(ctx, e, w, err)}
	case cluster.IsInvalid(err) && !mayBecomeValid:
		return v.refusal(ctx, e, w, err)
	case forbidden.Is(e.ID, err):
		v.out.warn("the deployment will probably fail: %v", v.refusal(ctx, e, w, err))
	default:
		v.out.warn("the dry run of %s failed: %v", e, v.namePortHolder(ctx, err))
	}
	return nil
}

// installsKind reports whether the step applies the definition of an object's kind from crds/. One in a template or hook comes too late,
// because Helm looks up the types of all objects first.
func (v planValidator) installsKind(e *effect) bool {
	return slices.ContainsFunc(v.intent.effects, func(other effect) bool {
		return other.shared && other.IsCRD() && manifest.DefinedKind(other.next.Content) == e.Key().GroupKind
	})
}
