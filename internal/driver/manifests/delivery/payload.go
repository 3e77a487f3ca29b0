package delivery

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests/generated"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests/unitspec"
)

// A payload holds the Unit's parsed manifests, divided into regular objects and Helm hooks.
type payload struct {
	spec           *unitspec.Spec
	objects, hooks manifest.Objects
	// declared are the objects that the Unit still needs. It is empty in a teardown.
	declared map[manifest.Key]manifest.ID
	// generated are the fields that differ in each rendering of a chart, by the Location of their object.
	generated map[string][]generated.Field
}

func (p *payload) all() manifest.Objects { return slices.Concat(p.objects, p.hooks) }

// idsOf returns the IDs of objects by their keys.
func idsOf(objects manifest.Objects) map[manifest.Key]manifest.ID {
	ids := map[manifest.Key]manifest.ID{}
	for _, o := range objects {
		ids[o.Key()] = o.ID
	}
	return ids
}

// tracked returns the declared objects that the Unit may delete later.
func (p *payload) tracked() manifest.Objects {
	return slices.DeleteFunc(p.all(), p.outlivesRelease).Distinct()
}

// outlivesRelease reports whether an object of a chart is never pruned, as helm uninstall would leave it too. That applies to the
// crds/ directory, and to irreplaceable hooks.
func (p *payload) outlivesRelease(o manifest.Object) bool {
	if !p.spec.Helm() {
		return false
	}
	return o.FromCRDDirectory() || (irreplaceable(o.ID) && o.IsHook())
}

// irreplaceable reports whether a delivery never recreates an object, and never prunes it as a hook, even with an approval. Other
// objects that hold data, such as an immutable Secret, get the content of their manifest back, so the policy decides about them.
func irreplaceable(id manifest.ID) bool { return id.IsVolume() || id.Cascades() }

// manifestProtections returns the reasons for which a teardown keeps objects even if their live state shows none.
func (p *payload) manifestProtections() map[manifest.Key]string {
	reasons := map[manifest.Key]string{}
	for _, o := range p.all() {
		if protection := pruneProtection(o.Content); protection != "" {
			reasons[o.Key()] = "it is protected by " + protection
		} else if p.outlivesRelease(o) {
			reasons[o.Key()] = "Helm does not delete it either"
		}
	}
	return reasons
}

// isAwaitedTest reports whether a hook is deployed because delivery.wait names it. As in split, the hooks that do not run to
// completion then count too.
func (p *payload) isAwaitedTest(o manifest.Object) bool {
	isAwaited := func(hook manifest.Object) bool { return hook.IsHook() && awaits(p.spec, hook.ID) }
	supports := o.RunsIn("test", "test-success") && !o.RunsOnce()
	return isAwaited(o) || (supports && slices.ContainsFunc(p.objects, isAwaited))
}

// awaits reports whether delivery.wait names a Job or Pod.
func awaits(spec *unitspec.Spec, id manifest.ID) bool {
	return slices.ContainsFunc(spec.Delivery.Wait, func(w unitspec.Wait) bool { return condition(w).names(id) })
}

// split separates hooks from regular objects. Only charts have hooks; kubectl and kustomize ignore the annotation too. Test hooks
// are dropped, unless delivery.wait names one, which makes it a regular object.
func split(spec *unitspec.Spec, all manifest.Objects) (regular, hooks manifest.Objects) {
	if !spec.Helm() {
		return all, nil
	}
	regular, hooks, tests := all.SplitHooks()
	for _, test := range tests {
		if awaits(spec, test.ID) {
			regular = append(regular, test)
		}
	}
	// An awaited test may need the ServiceAccounts and ConfigMaps among the test hooks.
	if slices.ContainsFunc(regular, manifest.Object.IsHook) {
		regular = append(regular, slices.DeleteFunc(tests, func(o manifest.Object) bool { return o.RunsOnce() })...)
	}
	return regular.Distinct(), hooks
}
