package manifest

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// A Phase is a point in a Helm release at which hooks run.
type Phase string

// The phases that gitopsctr runs.
const (
	PreInstall   Phase = "pre-install"
	PostInstall  Phase = "post-install"
	PreUpgrade   Phase = "pre-upgrade"
	PostUpgrade  Phase = "post-upgrade"
	PreRollback  Phase = "pre-rollback"
	PostRollback Phase = "post-rollback"
	PreDelete    Phase = "pre-delete"
	PostDelete   Phase = "post-delete"
)

// A DeletePolicy says when a hook's object is deleted.
type DeletePolicy string

// The values of helm.sh/hook-delete-policy.
const (
	BeforeCreation DeletePolicy = "before-hook-creation"
	OnSuccess      DeletePolicy = "hook-succeeded"
	OnFailure      DeletePolicy = "hook-failed"
)

const (
	hookAnnotation     = "helm.sh/hook"
	argoHookAnnotation = "argocd.argoproj.io/hook"
)

// IgnoredHookWarning returns a warning if the object has a hook annotation that has no effect on its deployment, and otherwise "".
// Helm's annotation has one only in a chart, and Argo CD's never has.
func (o Object) IgnoredHookWarning(inChart bool) string {
	if inChart && o.IsHook() {
		return ""
	}
	if excluded := o.Exclusion(inChart); excluded.Hook {
		return excluded.Warning(o.ID)
	}
	for _, key := range []string{argoHookAnnotation, hookAnnotation} {
		hasEffect := inChart && key == hookAnnotation
		if phases := o.annotation(key); phases != "" && !hasEffect {
			return fmt.Sprintf("%s is applied together with the other objects, because its annotation %s: %s has no effect here; "+
				"to run it before or after them, move it to a Unit of its own and order the Units with dependsOn", o.ID, key, phases)
		}
	}
	return ""
}

// SplitHooks separates the output of a chart into regular objects, hooks in execution order, and hooks that belong to no
// Phase, such as tests.
func (o Objects) SplitHooks() (regular, hooks, tests Objects) {
	for _, object := range o {
		switch {
		case !object.IsHook():
			regular = append(regular, object)
		case object.RunsIn(PreInstall, PostInstall, PreUpgrade, PostUpgrade, PreRollback, PostRollback, PreDelete, PostDelete):
			hooks = append(hooks, object)
		default:
			tests = append(tests, object)
		}
	}
	slices.SortStableFunc(hooks, func(a, b Object) int {
		return cmp.Or(cmp.Compare(a.weight(), b.weight()), cmp.Compare(a.Name, b.Name))
	})
	return regular, hooks, tests
}

// IsHook reports whether Helm treats the object as a hook.
func (o Object) IsHook() bool { return o.annotation(hookAnnotation) != "" && !o.FromCRDDirectory() }

// In returns the hooks that run in any of the phases.
func (o Objects) In(phases ...Phase) Objects {
	return slices.DeleteFunc(slices.Clone(o), func(hook Object) bool { return !hook.RunsIn(phases...) })
}

// RunsIn reports whether the hook runs in any of the phases.
func (o Object) RunsIn(phases ...Phase) bool {
	return slices.ContainsFunc(phases, func(p Phase) bool { return o.Names(p) || o.IsRestoredIn(p) })
}

// Names reports whether the hook's annotation has a phase.
func (o Object) Names(p Phase) bool { return listed(o.annotation(hookAnnotation), string(p)) }

// IsRestoredIn reports whether a phase of a rollback runs the hook although its annotation lacks that phase. Charts make a ConfigMap or
// Secret an upgrade hook so that a migration can read it. The pods read it too, so a rollback must restore it, which Helm does not.
// One that is deleted after its phase has nothing to restore.
func (o Object) IsRestoredIn(p Phase) bool {
	ofUpgrade := (p == PreRollback && o.Names(PreUpgrade)) || (p == PostRollback && o.Names(PostUpgrade))
	return ofUpgrade && o.IsSettings() && !o.Names(p) && !o.HasPolicy(OnSuccess)
}

// HasPolicy reports whether the hook has a delete policy. The default is BeforeCreation.
func (o Object) HasPolicy(policy DeletePolicy) bool {
	return listed(cmp.Or(o.annotation("helm.sh/hook-delete-policy"), string(BeforeCreation)), string(policy))
}

// weight returns the hook's weight. Hooks with lower weights run first.
func (o Object) weight() int {
	weight, _ := strconv.Atoi(o.annotation("helm.sh/hook-weight")) // Helm also reads an invalid weight as 0
	return weight
}

var crdDirectory = regexp.MustCompile(`^[^/]+(/charts/[^/]+)*/crds/`)

// FromCRDDirectory reports whether the object comes from a chart's crds/ directory, whose objects Helm never deletes.
func (o Object) FromCRDDirectory() bool { return crdDirectory.MatchString(o.Template) }

func (o Object) annotation(key string) string {
	return String(o.Content, "metadata", "annotations", key)
}

// protections are the markers with which Helm, Argo CD and Flux exclude an object from deletion.
var protections = []struct{ key, value string }{
	{"helm.sh/resource-policy", "keep"},
	{"argocd.argoproj.io/sync-options", "Prune=false"},
	{"argocd.argoproj.io/sync-options", "Prune=confirm"},
	{"argocd.argoproj.io/sync-options", "Delete=false"},
	{"argocd.argoproj.io/sync-options", "Delete=confirm"},
	{"kustomize.toolkit.fluxcd.io/prune", "disabled"},
	{"kustomize.toolkit.fluxcd.io/reconcile", "disabled"},
}

// Protection returns the annotation or label that protects an object from deletion, or "".
func Protection(o metav1.Object) string {
	annotations, labels := o.GetAnnotations(), o.GetLabels()
	for _, p := range protections {
		if listed(annotations[p.key], p.value) || listed(labels[p.key], p.value) {
			return p.key + ": " + p.value
		}
	}
	return ""
}

// ArgoCDKeeps reports whether a sync of Argo CD leaves an object that is no longer in the manifests. It ignores Helm's annotation.
func ArgoCDKeeps(o metav1.Object) bool {
	options := o.GetAnnotations()["argocd.argoproj.io/sync-options"]
	return listed(options, "Prune=false") || listed(options, "Prune=confirm")
}

// FluxKeeps is ArgoCDKeeps for a Kustomization of Flux.
func FluxKeeps(o metav1.Object) bool {
	const key = "kustomize.toolkit.fluxcd.io/prune"
	return listed(o.GetAnnotations()[key], "disabled") || listed(o.GetLabels()[key], "disabled")
}

// listed reports whether a comma-separated list contains a value, ignoring case and spaces.
func listed(list, value string) bool {
	return slices.ContainsFunc(strings.Split(list, ","), func(item string) bool { return strings.EqualFold(strings.TrimSpace(item), value) })
}
