package delivery

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/forbidden"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/precheck"
)

// A rejectedError lists the manifests that the server refuses.
type rejectedError struct {
	error
	// malformed is set if cluster.StaysInvalid holds for one of them.
	malformed bool
}

func (e *rejectedError) Unwrap() error { return e.error }

// judgeDryRuns returns a *rejectedError if conflicts or failed dry runs show that the apply would fail. It runs before the first
// write, so that an invalid manifest does not leave a release half applied.
//
// A dry run sees the cluster as it is now. It also fails for a valid object whose Namespace or CRD comes with the same change. Such
// a failure is tolerated if an earlier part of the change may remove its cause.
func (v *previewer) judgeDryRuns(ctx context.Context, set *changeSet, mode purpose) error {
	redefined := map[schema.GroupKind]bool{}
	relabelled := map[string]bool{}
	for _, w := range set.writes {
		switch {
		case w.IsCRD() && w.Action != diff.None:
			redefined[manifest.DefinedKind(w.object.Content)] = true
		case w.IsNamespace() && w.Action == diff.Update: // new labels may select other admission policies
			relabelled[w.Name] = true
		}
	}
	var rejections []error
	for _, w := range set.writes {
		w.redefined = redefined[w.Key().GroupKind]
		switch {
		case w.conflict != nil && mode == forApply:
			rejections = append(rejections, w.conflict)
		case w.conflict != nil:
			v.out.warn("%v", w.conflict)
		}
		if w.dryRunErr == nil {
			continue
		}
		if rejection := v.judgeDryRun(ctx, set, w, relabelled[w.Namespace], mode); rejection != nil {
			rejections = append(rejections, rejection)
		}
	}
	if slices.ContainsFunc(set.writes, func(w *write) bool { return w.readOnly }) {
		v.out.warn("%s", precheck.Warning)
	}
	rejections = append(rejections, v.validateHooks(ctx, set, redefined, mode)...)
	if err := cluster.Join(rejections); err != nil {
		return &rejectedError{error: err, malformed: slices.ContainsFunc(rejections, cluster.StaysInvalid)}
	}
	return nil
}

// judgeDryRun returns the error of a write's failed dry run if the apply would fail too. Otherwise it returns nil, and notes that
// the object was not checked. relabelled says whether the release updates the object's Namespace.
func (v *previewer) judgeDryRun(ctx context.Context, set *changeSet, w *write, relabelled bool, mode purpose) error {
	failure := w.failure(v.spec)
	missing := cluster.IsMissingPrerequisite(w.dryRunErr)
	// An apply repeats the dry run of a new object once the Namespaces and CRDs exist (applier.checkLate).
	checkedLate := mode == forApply && w.live == nil

	needsPrerequisite := w.redefined || (missing && mode == forVerify)
	if !needsPrerequisite && (mode == forPlan || checkedLate) {
		needsPrerequisite = v.prerequisiteComes(ctx, w)
	}
	if needsPrerequisite {
		w.Notes = append(w.Notes, "not checked: its Namespace or CustomResourceDefinition must be applied first")
		return nil
	}
	if v.awaitsDefinition(w.ID, w.dryRunErr) {
		w.Notes = append(w.Notes, "not checked")
		return nil
	}
	if mode == forVerify && len(w.irreversible) > 0 { // it is drift, and must not hide the drift of other objects
		w.After = managed.Predict(w.object.Body(), w.live, managed.Fields(w.live, v.manager))
		v.out.warn("a repair would fail: %v", failure)
		return nil
	}
	if mode == forVerify || (checkedLate && cluster.IsAlwaysInvalid(w.ID, w.dryRunErr)) {
		return failure
	}

	typeMissing := missing && meta.IsNoMatchError(w.dryRunErr)
	staysForbidden := v.staysForbidden(w.object, w.dryRunErr, set.changes())
	if staysForbidden && mode == forPlan && !cluster.IsInvalid(w.dryRunErr) { // the deployment may have other rights than the plan
		v.out.warn("the deployment will probably fail: %v", failure)
		return nil
	}
	// Each of these cases is a reason why the apply may succeed although the dry run has failed.
	switch {
	case len(set.preHooks) > 0 && (mode == forApply || typeMissing): // a hook may remove the cause
	case missing && v.peers.unpredictable(): // another Unit may create the prerequisite
	case w.live == nil && relabelled && cluster.IsAdmissionDenial(w.dryRunErr): // the new labels may select other policies
	case !missing && !cluster.IsInvalid(w.dryRunErr) && !staysForbidden: // the failure is not about the manifest
	default:
		return failure
	}
	if !checkedLate {
		w.Notes = append(w.Notes, "not checked")
		v.out.warn("the dry run failed, but an earlier step of the change may resolve this: %v", failure)
	}
	return nil
}

// awaitsDefinition reports whether a pending producer may end the refusal of an object by changing its CRD, and warns if so.
func (v *previewer) awaitsDefinition(id manifest.ID, err error) bool {
	awaits := len(v.pending) > 0 && cluster.DependsOnDefinition(id, err)
	if awaits {
		v.out.warn("%s: %v", cluster.AwaitsDefinition(id, v.pending), err)
	}
	return awaits
}

// staysForbidden reports whether the server forbids an object, and none of the changes removes the cause. That does not stop a rollback,
// which should restore as much as it can.
func (v *previewer) staysForbidden(o manifest.Object, err error, changes []diff.Change) bool {
	return !v.rolledBack && forbidden.Stays(o, err, changes)
}

// prerequisiteComes reports whether the cause of a failed dry run will be removed: this or another Unit creates the missing
// Namespace, or another Unit changes the object's CRD.
func (v *previewer) prerequisiteComes(ctx context.Context, w *write) bool {
	if cluster.IsNamespaceMissing(w.dryRunErr) {
		return v.namespaceComes(ctx, w.Namespace)
	}
	return v.peerChangesCRD(ctx, w.Key().GroupKind, w.dryRunErr)
}

// namespaceComes reports whether this Unit or another one declares a Namespace, or creates it with delivery.createNamespace.
func (v *previewer) namespaceComes(ctx context.Context, name string) bool {
	key := namespaceID(name).Key()
	if _, own := v.payload.declared[key]; own || len(v.peers.declaring(ctx, key)) > 0 {
		return true
	}
	return slices.ContainsFunc(v.peers.all, func(p *peer) bool {
		if p.Deleting || !p.spec.Delivery.CreateNamespace {
			return false
		}
		at := v.peers.locate(ctx, p)
		return at.here && slices.Contains(p.spec.CreatedNamespaces(at.namespace), name)
	})
}

// peerChangesCRD reports whether another Unit will create or change the CRD of a type. A CRD that cannot be read or previewed
// counts as unchanged, unless the refusal of the object shows that the cluster lacks its type and the credentials may not preview it.
func (v *previewer) peerChangesCRD(ctx context.Context, kind schema.GroupKind, refusal error) bool {
	for _, p := range v.peers.all {
		crd, found := p.definition(kind)
		if !found || !v.peers.locate(ctx, p).here {
			continue
		}
		after, err := v.cluster.Apply(cluster.IgnoreWarnings(ctx), crd.Body(), metav1.ApplyOptions{FieldManager: p.manager, Force: true, DryRun: dryRun})
		if cluster.IsDenied(err) && meta.IsNoMatchError(refusal) {
			return true
		}
		if err != nil {
			continue
		}
		before, err := v.cluster.Get(ctx, crd.ID)
		if err != nil {
			continue
		}
		if diff.Between(crd.ID, before, after).Action != diff.None {
			return true
		}
	}
	return false
}

// validateHooks returns the errors of the hooks that the server rejects as invalid. An apply reports only the hooks that can never
// be valid, because an earlier hook may remove the cause of any other rejection.
func (v *previewer) validateHooks(ctx context.Context, set *changeSet, redefined map[schema.GroupKind]bool, mode purpose) (rejections []error) {
	for _, h := range slices.Concat(set.preHooks, set.postHooks) {
		err := v.validateElsewhere(ctx, h.object, v.cluster.ValidateNew(ctx, h.object))
		if mode == forPlan && cluster.IsDenied(err) {
			v.out.warn("%s", precheck.Warning)
			err = v.precheck(h.object, nil, nil)
		}
		failsPlan := mode == forPlan && cluster.IsInvalid(err) && !redefined[h.Key().GroupKind]
		if (failsPlan && !v.awaitsDefinition(h.ID, err)) || cluster.IsAlwaysInvalid(h.ID, err) {
			rejections = append(rejections, applyError(v.spec, h.ID, err))
		}
	}
	return rejections
}

// validateElsewhere looks for a better error than err, if err only says that the object's Namespace does not exist yet. The server
// stops before it validates such an object, so the dry run is repeated in the default namespace. That namespace's admission
// policies are ignored.
func (v *previewer) validateElsewhere(ctx context.Context, o manifest.Object, err error) error {
	if !cluster.IsNamespaceMissing(err) {
		return err
	}
	o.Namespace = metav1.NamespaceDefault
	if invalid := v.cluster.ValidateNew(cluster.IgnoreWarnings(ctx), o); cluster.IsMalformed(invalid) {
		return invalid
	}
	return err
}
