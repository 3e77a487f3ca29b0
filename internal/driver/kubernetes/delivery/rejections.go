package delivery

import (
	"context"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// A rejectedError lists the manifests that the server refuses.
type rejectedError struct{ error }

func (e *rejectedError) Unwrap() error { return e.error }

// judgeDryRuns decides which failed dry runs predict a failed apply. The others may only lack an earlier part of the change.
func (v *previewer) judgeDryRuns(ctx context.Context, set *changeSet, p purpose) error {
	redefined, relabelled := map[schema.GroupKind]bool{}, map[string]bool{}
	for _, w := range set.writes {
		switch {
		case w.IsCRD() && w.Action != diff.None:
			redefined[manifest.DefinedKind(w.object.Content)] = true
		case w.IsNamespace() && w.Action == diff.Update: // its labels select admission policies
			relabelled[w.Name] = true
		}
	}
	var rejections []error
	for _, w := range set.writes {
		w.redefined = redefined[w.Key().GroupKind]
		switch {
		case w.conflict != nil && p == forApply:
			rejections = append(rejections, w.conflict)
		case w.conflict != nil:
			v.out.warn("%v", w.conflict)
		}
		if w.dryRunErr == nil {
			continue
		}
		failure := applyError(v.spec, w.ID, w.dryRunErr)
		missing := cluster.IsMissingPrerequisite(w.dryRunErr)
		checkedLate := p == forApply && w.live == nil // see checkLate
		switch {
		case w.redefined || missing && p == forVerify || (p == forPlan || checkedLate) && v.prerequisiteComes(ctx, w):
			w.Notes = append(w.Notes, "not checked: its Namespace or CustomResourceDefinition must be applied first")
		case p == forVerify, checkedLate && alwaysInvalid(w.ID, w.dryRunErr):
			rejections = append(rejections, failure)
		case len(set.preHooks) > 0 && (p == forApply || meta.IsNoMatchError(w.dryRunErr) && missing),
			missing && v.peers.unpredictable(),
			w.live == nil && relabelled[w.Namespace] && deniedByPolicy(w.dryRunErr),
			!missing && !cluster.IsInvalid(w.dryRunErr):
			if !checkedLate {
				w.Notes = append(w.Notes, "not checked")
				v.out.warn("the dry run failed, but an earlier step of the change may resolve this: %v", failure)
			}
		default:
			rejections = append(rejections, failure)
		}
	}
	if err := cluster.Join(append(rejections, v.validateHooks(ctx, set, redefined, p)...)); err != nil {
		return &rejectedError{err}
	}
	return nil
}

// prerequisiteComes reports whether a Unit brings the missing Namespace, or another Unit changes the object's CRD.
func (v *previewer) prerequisiteComes(ctx context.Context, w *write) bool {
	if cluster.IsNamespaceMissing(w.dryRunErr) {
		key := namespaceID(w.Namespace).Key()
		_, own := v.payload.declared[key]
		return own || len(v.peers.declaring(ctx, key)) > 0 || slices.ContainsFunc(v.peers.all, func(p *peer) bool {
			if p.Deleting || !p.spec.Delivery.CreateNamespace {
				return false
			}
			at := v.peers.locate(ctx, p)
			return at.here && slices.Contains(p.spec.CreatedNamespaces(at.namespace), w.Namespace)
		})
	}
	for _, p := range v.peers.all {
		crd, found := p.definition(w.Key().GroupKind)
		if !found || !v.peers.locate(ctx, p).here {
			continue
		}
		before, err := v.cluster.Get(ctx, crd.ID)
		if err != nil {
			continue
		}
		after, err := v.cluster.Apply(ctx, crd.Body(), metav1.ApplyOptions{FieldManager: p.manager, Force: true, DryRun: dryRun})
		if err == nil && diff.Between(crd.ID, before, after).Action != diff.None {
			return true
		}
	}
	return false
}

// validateHooks returns the errors of the hooks that the server rejects as invalid. An apply ignores those that an earlier hook
// may resolve.
func (v *previewer) validateHooks(ctx context.Context, set *changeSet, redefined map[schema.GroupKind]bool, p purpose) (rejections []error) {
	for _, h := range slices.Concat(set.preHooks, set.postHooks) {
		err := v.validateElsewhere(ctx, h.object, v.cluster.ValidateNew(ctx, h.object))
		if p == forPlan && cluster.IsInvalid(err) && !redefined[h.Key().GroupKind] || alwaysInvalid(h.ID, err) {
			rejections = append(rejections, applyError(v.spec, h.ID, err))
		}
	}
	return rejections
}

// validateElsewhere refines the error of a dry run whose Namespace does not exist yet. The server stops before it validates such an
// object, so the dry run is repeated in the default namespace, whose policies do not count.
func (v *previewer) validateElsewhere(ctx context.Context, o manifest.Object, err error) error {
	if !cluster.IsNamespaceMissing(err) {
		return err
	}
	o.Namespace = metav1.NamespaceDefault
	if invalid := v.cluster.ValidateNew(ctx, o); malformed(invalid) {
		return invalid
	}
	return err
}

// alwaysInvalid reports whether no hook or other object can make a new object valid: it violates the rules of a built-in type.
func alwaysInvalid(id manifest.ID, err error) bool {
	return malformed(err) && scheme.Scheme.IsGroupRegistered(id.GVK().Group)
}

// malformed reports whether the server rejected a manifest itself, whatever else the cluster holds.
func malformed(err error) bool {
	return cluster.IsInvalid(err) && !deniedByPolicy(err) && !strings.Contains(err.Error(), "already allocated")
}

// deniedByPolicy reports whether an error comes from an admission webhook or policy, or from Pod Security.
func deniedByPolicy(err error) bool {
	return strings.Contains(err.Error(), " denied ") || strings.Contains(err.Error(), "violates PodSecurity")
}
