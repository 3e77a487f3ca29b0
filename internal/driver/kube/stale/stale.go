// Package stale finds the workloads that a changed ConfigMap or Secret does not reach. A container reads its variables when it starts, and
// only a new pod template restarts it. Mounted files are not examined, because the kubelet updates most of them.
package stale

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// Warnings returns one for each changed ConfigMap or Secret that the Unit's running pods have as variables. A reapply gets none, because
// it restores the values that they started with. Neither does a plan with guessed values, which may yet change a pod template.
func Warnings(u driver.Unit, declared manifest.Objects, changes []diff.Change) (warnings []string) {
	if u.Mode.Reapply || len(u.Guessed) > 0 {
		return nil
	}
	for _, c := range changes {
		keys := changedKeys(c)
		if len(keys) == 0 {
			continue
		}
		var readers []string
		for _, o := range declared {
			if hasVariables(o, c.ID, keys) && !getsNewPods(o.ID, changes) {
				readers = append(readers, o.String())
			}
		}
		if len(readers) > 0 {
			warnings = append(warnings, fmt.Sprintf("the pods of %s keep the old values of %s until they restart; "+
				"put its checksum into an annotation of the pod template", wording.Some(readers, 3), c.ID))
		}
	}
	return warnings
}

// changedKeys returns the keys that a change adds to an existing ConfigMap or Secret, edits or removes.
func changedKeys(c diff.Change) map[string]bool {
	if !c.IsSettings() || c.Before == nil || c.After == nil {
		return nil
	}
	dataOf := func(state *unstructured.Unstructured) map[string]any {
		data, _ := manifest.Object{ID: c.ID, Content: state}.Body().Object["data"].(map[string]any)
		return data
	}
	before, after := dataOf(c.Before), dataOf(c.After)
	changed := map[string]bool{}
	for _, data := range []map[string]any{before, after} {
		for key := range data {
			if !reflect.DeepEqual(before[key], after[key]) {
				changed[key] = true
			}
		}
	}
	return changed
}

// getsNewPods reports whether one of the changes creates a workload or edits its pod template.
func getsNewPods(workload manifest.ID, changes []diff.Change) bool {
	const template = "/spec/template"
	i := slices.IndexFunc(changes, func(c diff.Change) bool { return c.Key() == workload.Key() && c.After != nil })
	if i < 0 {
		return false
	}
	c := changes[i]
	if c.Before == nil || c.Action == diff.Replace {
		return true
	}
	return !reflect.DeepEqual(manifest.ValueAt(c.Before.Object, template), manifest.ValueAt(c.After.Object, template))
}

// hasVariables reports whether an object has pods that read one of the keys as a variable, and that Reloader does not restart.
func hasVariables(o manifest.Object, settings manifest.ID, keys map[string]bool) bool {
	// Without a cluster, the default namespace is not known.
	sharesNamespace := o.Namespace == settings.Namespace || o.Namespace == "" || settings.Namespace == ""
	if !sharesNamespace || !o.Is("apps", "Deployment", "StatefulSet", "DaemonSet") {
		return false
	}
	var workload appsv1.Deployment // the fields that are read here are the same in all three kinds
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(o.Content.Object, &workload); err != nil {
		return false // the server reports a malformed manifest
	}
	pod := workload.Spec.Template
	isStopped := workload.Spec.Replicas != nil && *workload.Spec.Replicas == 0
	if isStopped || usesReloader(workload.Annotations) || usesReloader(pod.Annotations) {
		return false
	}
	return slices.ContainsFunc(slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers), func(c corev1.Container) bool {
		return slices.ContainsFunc(c.EnvFrom, func(from corev1.EnvFromSource) bool { return readsAll(from, settings) }) ||
			slices.ContainsFunc(c.Env, func(v corev1.EnvVar) bool { return keys[keyOf(v, settings)] })
	})
}

func usesReloader(annotations map[string]string) bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(annotations)), func(name string) bool {
		return strings.Contains(name, "reloader.stakater.com/") && annotations[name] != "false"
	})
}

func readsAll(from corev1.EnvFromSource, settings manifest.ID) bool {
	if settings.IsSecret() {
		return from.SecretRef != nil && from.SecretRef.Name == settings.Name
	}
	return from.ConfigMapRef != nil && from.ConfigMapRef.Name == settings.Name
}

// keyOf returns the key of a ConfigMap or Secret that a variable reads, or "".
func keyOf(v corev1.EnvVar, settings manifest.ID) string {
	if v.ValueFrom == nil {
		return ""
	}
	if ref := v.ValueFrom.SecretKeyRef; ref != nil && settings.IsSecret() && ref.Name == settings.Name {
		return ref.Key
	}
	if ref := v.ValueFrom.ConfigMapKeyRef; ref != nil && !settings.IsSecret() && ref.Name == settings.Name {
		return ref.Key
	}
	return ""
}
