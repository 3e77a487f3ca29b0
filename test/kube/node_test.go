package kube

import (
	"fmt"
	"strings"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

var (
	pods = schema.GroupVersionResource{Version: "v1", Resource: "pods"}
	jobs = schema.GroupVersionResource{Group: "batch", Version: "v1", Resource: "jobs"}
)

// runNode stands in for a kubelet in the test's namespace. Pods of Jobs succeed and other pods become ready, unless their
// image is tagged "broken". The real controllers derive the status of Jobs and Deployments from that.
func (c *cluster) runNode() {
	c.t.Helper()
	c.watch(pods, func(event watch.EventType, pod *unstructured.Unstructured) {
		if event != watch.Added {
			return
		}
		status := `{"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}`
		finishes, broken := manifest.String(pod, "spec", "restartPolicy") != "Always", strings.Contains(spec(pod), ":broken")
		switch {
		case finishes && broken:
			status = `{"phase": "Failed"}`
		case finishes:
			status = `{"phase": "Succeeded"}`
		case broken:
			return
		}
		_, err := c.resource(pods).Patch(c.t.Context(), pod.GetName(), types.MergePatchType, []byte(`{"status": `+status+`}`), metav1.PatchOptions{}, "status")
		if err != nil && !apierrors.IsNotFound(err) && c.t.Context().Err() == nil {
			c.t.Error(err)
		}
	})
}

// watch calls handle for each event in the test's namespace until the test ends.
func (c *cluster) watch(kind schema.GroupVersionResource, handle func(watch.EventType, *unstructured.Unstructured)) {
	c.t.Helper()
	events, err := c.resource(kind).Watch(c.t.Context(), metav1.ListOptions{ResourceVersion: "0"})
	check(c.t, err)
	var running sync.WaitGroup
	running.Go(func() {
		for event := range events.ResultChan() {
			if o, ok := event.Object.(*unstructured.Unstructured); ok && event.Type != watch.Error {
				handle(event.Type, o)
			}
		}
	})
	c.t.Cleanup(running.Wait)
}

// spec prints an object's spec, for substring checks.
func spec(o *unstructured.Unstructured) string { return fmt.Sprint(o.Object["spec"]) }
