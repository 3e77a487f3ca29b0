package loss

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

var deletePolicies = []manifest.DeletePolicy{manifest.BeforeCreation, manifest.OnSuccess, manifest.OnFailure}

// HookMayHoldData reports whether ByHook needs the live object of a hook. No policy deletes a CustomResourceDefinition.
func HookMayHoldData(hook manifest.ID) bool {
	return !hook.IsCRD() && hook.MayHoldData()
}

// Repeats reports whether a hook only does what every upgrade or rollback of the deployed version does, so that its object cannot be
// meant to keep data. deployed is the same object in that version.
func Repeats(hook, deployed manifest.Object) bool {
	differs := func(policy manifest.DeletePolicy) bool { return hook.HasPolicy(policy) != deployed.HasPolicy(policy) }
	return deployed.RunsIn(manifest.PreUpgrade, manifest.PostUpgrade, manifest.PreRollback, manifest.PostRollback) &&
		!slices.ContainsFunc(deletePolicies, differs)
}

// AfterSuccess returns the deletion of a hook's object by the policy hook-succeeded.
func AfterSuccess(hook manifest.ID) diff.Change {
	return diff.Change{ID: hook, Action: diff.Destroy, Notes: []string{"after the hook has run, because of its policy " + string(manifest.OnSuccess)}}
}

// ByHook returns the change with which the delete policy of a hook removes its live object, which may be nil. The action is Replace if
// the object is deleted before the hook runs, Destroy if afterwards, and None if no data is lost.
func ByHook(hook manifest.Object, live *unstructured.Unstructured) diff.Change {
	change := diff.Change{ID: hook.ID}
	exists := live != nil && live.GetDeletionTimestamp() == nil
	if !exists || hook.IsCRD() || !manifest.HoldsData(live) {
		return change
	}
	switch {
	case hook.HasPolicy(manifest.BeforeCreation):
		change.Action = diff.Replace
	case hook.HasPolicy(manifest.OnSuccess):
		return AfterSuccess(hook.ID)
	case hook.HasPolicy(manifest.OnFailure):
		change.Action = diff.Destroy
		change.Notes = []string{"if the hook fails, because of its policy " + string(manifest.OnFailure)}
	}
	return change
}
