package manifest

import (
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// An Exclusion is a marker by which Argo CD or Flux leaves an object alone. Such an object is often destructive, like a Job that drops the
// database. The zero value excludes nothing.
type Exclusion struct {
	// Marker is the annotation or label, as "KEY: VALUE".
	Marker string
	// Never is set if the object is not even created. Otherwise it is created if it is missing, and never updated.
	Never bool
	// Hook is set for a hook that no successful sync of Argo CD runs. The other markers are Flux's.
	Hook bool
}

// An exclusionRule is one row of the table of markers.
type exclusionRule struct {
	key    string
	values []string
	never  bool
	// hook marks an annotation with a list of phases, all of which must be among the values. Flux's markers have one value, and may
	// also be labels.
	hook bool
	// onLive is set if the marker also counts on the live object.
	onLive bool
}

const fluxPrefix = "kustomize.toolkit.fluxcd.io/"

// exclusionRules follow the packages sync/hook and sync/ignore of Argo CD's gitops-engine, and the apply options of Flux's
// kustomize-controller. The first matching row decides.
var exclusionRules = []exclusionRule{
	{key: argoHookAnnotation, values: []string{"PreDelete", "PostDelete", "SyncFail", "Skip"}, never: true, hook: true},
	{key: hookAnnotation, values: []string{"pre-delete", "post-delete", "pre-rollback", "post-rollback", "test", "test-success", "test-failure"},
		never: true, hook: true},
	{key: fluxPrefix + "ssa", values: []string{"Ignore"}, never: true, onLive: true},
	{key: fluxPrefix + "ssa", values: []string{"IfNotPresent"}},
	// Flux does not create such an object. Users set the marker to suspend updates, so a new cluster still needs it.
	{key: fluxPrefix + "reconcile", values: []string{"disabled"}, onLive: true},
}

// find returns the rule's Exclusion if an object has its marker.
func (r exclusionRule) find(o metav1.Object) (Exclusion, bool) {
	isOther := func(item string) bool { return !listed(strings.Join(r.values, ","), strings.TrimSpace(item)) }
	candidates := []string{o.GetAnnotations()[r.key]}
	if !r.hook {
		candidates = append(candidates, o.GetLabels()[r.key])
	}
	for _, value := range candidates {
		if !slices.ContainsFunc(strings.Split(value, ","), isOther) {
			return Exclusion{Marker: r.key + ": " + value, Never: r.never, Hook: r.hook}, true
		}
	}
	return Exclusion{}, false
}

// Exclusion returns the marker of a manifest. The hooks of a chart have none, because Helm's rules apply to them.
func (o Object) Exclusion(inChart bool) Exclusion {
	if inChart && o.IsHook() {
		return Exclusion{}
	}
	for _, r := range exclusionRules {
		overridden := r.key == hookAnnotation && o.annotation(argoHookAnnotation) != "" // Argo CD prefers its own annotation
		if excluded, found := r.find(o.Content); found && !overridden {
			return excluded
		}
	}
	return Exclusion{}
}

// LiveExclusion returns the marker that an operator has put on a live object to keep Flux from updating it.
func LiveExclusion(live metav1.Object) Exclusion {
	for _, r := range exclusionRules {
		if excluded, found := r.find(live); found && r.onLive {
			return excluded
		}
	}
	return Exclusion{}
}

// Excludes reports whether there is a marker.
func (e Exclusion) Excludes() bool { return e.Marker != "" }

// Reason explains the marker in a message.
func (e Exclusion) Reason() string {
	switch {
	case e.Hook:
		return "no successful sync of Argo CD creates an object with " + e.Marker
	case e.Never:
		return "Flux never applies an object with " + e.Marker
	}
	return "Flux never updates an object with " + e.Marker
}

// Warning returns the warning for an object that is applied despite the marker.
func (e Exclusion) Warning(id ID) string {
	return id.String() + " is applied together with the other objects, although " + e.Reason() + "; remove the object or the annotation"
}
