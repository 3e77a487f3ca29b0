package delivery

import (
	"cmp"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/cli-utils/pkg/kstatus/status"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/rollout"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests/unitspec"
)

// A condition is one entry of delivery.wait.
type condition unitspec.Wait

func (c condition) String() string {
	return c.Resource + " in " + c.Namespace + " to be " + c.Condition
}

// lookup returns the object that the condition is about.
func (c condition) lookup(in *cluster.Cluster, pointer string) (manifest.ID, error) {
	typeName, name, _ := strings.Cut(c.Resource, "/")
	if typeName == "" || name == "" {
		return manifest.ID{}, &driver.Error{Op: "wait for " + c.String(), Pointer: pointer + "/resource",
			Detail: fmt.Sprintf("%q is not TYPE/NAME", c.Resource), Fix: "write for example deployment/web"}
	}
	id, err := in.Lookup(typeName, c.Namespace, name)
	if err != nil {
		return id, cluster.Error("wait for "+c.String(), err)
	}
	return id, nil
}

// names reports whether the condition is about the given Job or Pod. Unlike lookup, it needs no cluster: it accepts any beginning
// of the kind's plural as the type, as in job/migrate, jobs.batch/migrate or po/test.
func (c condition) names(id manifest.ID) bool {
	typeName, name, _ := strings.Cut(strings.ToLower(c.Resource), "/")
	typeName, _, _ = strings.Cut(typeName, ".")
	return name == id.Name && id.RunsOnce() && strings.HasPrefix(strings.ToLower(id.Kind)+"s", typeName)
}

// met reports whether the object has the condition. "Current" works for every kind and follows kstatus.
func (c condition) met(live *unstructured.Unstructured) bool {
	if live == nil || (terminating(live) && !manifest.SelfDeleting(live)) {
		return false
	}
	name, value, _ := strings.Cut(c.Condition, "=")
	value = cmp.Or(value, "True")
	id := manifest.IDOf(live)
	has := conditionMet(live, name, value)
	switch current := strings.EqualFold(name, "Current"); {
	case current && id.IsJob(): // kstatus is satisfied as soon as a Job starts
		return succeeded(live)
	case current: // the Watcher judges the pods of a workload with OnDelete
		return has || rollout.IsOnDelete(live) || rollout.HasStatus(live, status.CurrentStatus)
	case rollsOut(id) && strings.EqualFold(value, "True"):
		paused, _, _ := unstructured.NestedBool(live.Object, "spec", "paused")
		return has && (paused || rollout.HasStatus(live, status.CurrentStatus)) // the old pods alone make a Deployment Available
	}
	return has
}

// purpose returns rollout.Readiness if the condition requires the pods of a workload to be ready.
func (c condition) purpose(id manifest.ID) rollout.Purpose {
	name, value, _ := strings.Cut(strings.ToLower(c.Condition), "=")
	needsPods := name == "current" || name == "ready" || rollsOut(id)
	if needsPods && cmp.Or(value, "true") == "true" {
		return rollout.Readiness
	}
	return rollout.Condition
}

// rollsOut reports whether an object replaces its pods in a rollout.
func rollsOut(id manifest.ID) bool { return id.Is("apps", "Deployment", "StatefulSet", "DaemonSet") }

// succeeded reports whether a Job or Pod has completed successfully.
func succeeded(live *unstructured.Unstructured) bool {
	return live != nil && (conditionMet(live, "Complete", "True") || manifest.String(live, "status", "phase") == "Succeeded")
}

// conditionMet reports whether an object has a condition for its current generation.
func conditionMet(live *unstructured.Unstructured, name, value string) bool {
	if live == nil {
		return false
	}
	all, _, _ := unstructured.NestedSlice(live.Object, "status", "conditions")
	for _, item := range all {
		fields, _ := item.(map[string]any)
		kind, _ := fields["type"].(string)
		is, _ := fields["status"].(string)
		if !strings.EqualFold(kind, name) {
			continue
		}
		seen, known, _ := unstructured.NestedInt64(fields, "observedGeneration")
		if !known {
			seen, known, _ = unstructured.NestedInt64(live.Object, "status", "observedGeneration")
		}
		return strings.EqualFold(is, value) && (!known || seen >= live.GetGeneration())
	}
	return false
}

// describe summarizes the state and conditions of an object in one line.
func describe(live *unstructured.Unstructured) string {
	if live == nil {
		return "it does not exist"
	}
	if terminating(live) {
		return fmt.Sprintf("it is terminating, with the finalizers %v", live.GetFinalizers())
	}
	var parts []string
	if result, err := status.Compute(live); err == nil && result.Message != "" {
		parts = append(parts, result.Message)
	}
	all, _, _ := unstructured.NestedSlice(live.Object, "status", "conditions")
	for _, item := range all {
		fields, _ := item.(map[string]any)
		message, _ := fields["message"].(string)
		reason, _ := fields["reason"].(string)
		if message == "" && reason == "" {
			continue
		}
		parts = append(parts, strings.TrimSuffix(fmt.Sprintf("%v is %v (%s): %s", fields["type"], fields["status"], reason, message), ": "))
	}
	if len(parts) == 0 {
		return "it reports no status"
	}
	return strings.Join(parts, "; ")
}
