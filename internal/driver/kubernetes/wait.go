package kubernetes

import (
	"context"
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/restmapper"
	"sigs.k8s.io/cli-utils/pkg/kstatus/status"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// How often a wait looks, and after how long without news it says that it still waits.
const (
	lookEvery = 2 * time.Second
	tellEvery = time.Minute
)

// A condition is one entry of delivery.wait.
type condition struct {
	resource, namespace string // resource is TYPE/NAME
	name, value         string
	timeout             time.Duration
	pointer             string
}

// current is the condition that every object has: it is as its specification says, by the rules of kstatus.
const current = "Current"

func conditions(delivery *document.Node) []condition {
	var out []condition
	waits := delivery.Get("wait")
	if waits.IsNull() {
		return nil
	}
	for i, w := range waits.Items() {
		name, value, given := strings.Cut(w.Get("condition").Str(), "=")
		if !given {
			value = "True"
		}
		seconds, _ := w.Get("timeoutSeconds").Int64()
		out = append(out, condition{
			resource: w.Get("resource").Str(), namespace: w.Get("namespace").Str(), name: name, value: value,
			timeout: time.Duration(seconds) * time.Second, pointer: fmt.Sprintf("/delivery/wait/%d", i),
		})
	}
	return out
}

// await waits until the object has the condition. What it waits for is told when it changes. It ends early when the object says
// that it has failed for good.
func (w condition) await(ctx context.Context, c *cluster, u driver.Unit) error {
	op := "wait for " + w.resource + " in " + w.namespace + " to be " + w.name
	kind, name, found := strings.Cut(w.resource, "/")
	if !found || kind == "" || name == "" {
		return &driver.Error{Op: op, Pointer: w.pointer + "/resource",
			Detail: fmt.Sprintf("%q is not TYPE/NAME", w.resource), Fix: "write for example deployment/web"}
	}
	limited, cancel := context.WithTimeout(ctx, w.timeout)
	defer cancel()
	said, at := "", time.Now()
	var live *unstructured.Unstructured
	var asked patience
	for {
		found, err := c.lookUp(limited, kind, w.namespace, name)
		switch {
		case !asked.bears(limited, err) && limited.Err() == nil:
			return clusterError(op, err)
		case err == nil:
			live = found
		}
		if w.met(live) {
			say(u, "%s is %s", w.resource, w.name)
			return nil
		}
		state := describe(live)
		if err != nil && limited.Err() == nil {
			state = "the server does not answer: " + err.Error()
		}
		if limited.Err() != nil {
			if ctx.Err() != nil {
				return &driver.Error{Op: op, Err: context.Cause(ctx)}
			}
			return &driver.Error{Op: op, Pointer: w.pointer, Detail: fmt.Sprintf("not within %s: %s", w.timeout, state),
				Fix: "correct what it says, or give it more time with timeoutSeconds; the manifests are applied"}
		}
		if result := compute(live); result != nil && result.Status == status.FailedStatus {
			return &driver.Error{Op: op, Pointer: w.pointer, Detail: "it has failed: " + state,
				Fix: "correct what it says; the manifests are applied"}
		}
		if state != said || time.Since(at) > tellEvery {
			say(u, "waiting for %s: %s", w.resource, state)
			said, at = state, time.Now()
		}
		select {
		case <-limited.Done():
		case <-time.After(lookEvery):
		}
	}
}

func (w condition) met(live *unstructured.Unstructured) bool {
	if conditionMet(live, w.name, w.value) {
		return true
	}
	result := compute(live)
	return strings.EqualFold(w.name, current) && result != nil && result.Status == status.CurrentStatus
}

// lookUp returns the object that a resource argument names as on kubectl's command line: deployment, deploy, deployments.apps. It is
// nil when there is none.
func (c *cluster) lookUp(ctx context.Context, kind, namespace, name string) (*unstructured.Unstructured, error) {
	full, partial := schema.ParseResourceArg(kind)
	if full == nil {
		full = &schema.GroupVersionResource{Group: partial.Group, Resource: partial.Resource}
	}
	mapper := restmapper.NewShortcutExpander(c.mapper, c.discovery, nil)
	resource, err := mapper.ResourceFor(*full)
	if err != nil {
		return nil, err
	}
	gvk, err := mapper.KindFor(resource)
	if err != nil {
		return nil, err
	}
	return c.get(ctx, identity{APIVersion: gvk.GroupVersion().String(), Kind: gvk.Kind, Namespace: namespace, Name: name})
}

// conditionMet tells whether an object has a condition, and has it of its present specification.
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

// compute is what kstatus says of an object, nil when it says nothing.
func compute(live *unstructured.Unstructured) *status.Result {
	if live == nil {
		return nil
	}
	result, err := status.Compute(live)
	if err != nil {
		return nil
	}
	return result
}

// describe says in one line how an object is, and which of its conditions are not as they should be.
func describe(live *unstructured.Unstructured) string {
	if live == nil {
		return "it does not exist"
	}
	var parts []string
	if result := compute(live); result != nil && result.Message != "" {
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
		return "it says nothing of its state"
	}
	return strings.Join(parts, "; ")
}
