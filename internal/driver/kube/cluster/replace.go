package cluster

import (
	"context"
	"encoding/json"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// DryRunReplace previews an update that replaces the whole live object with next. It uses a patch, which needs no further
// permission.
//
// Many kinds, such as custom resources, refuse an update without a resourceVersion, and the one that was read is soon outdated if a
// controller writes to the object. So the patch keeps the resourceVersion that the server has at that moment.
func (c *Cluster) DryRunReplace(ctx context.Context, live, next *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	const version, parked = "/metadata/resourceVersion", "/parkedResourceVersion"
	operations := []patchOperation{{Op: "copy", From: version, Path: parked}}
	for name := range live.Object {
		if _, stays := next.Object[name]; !stays { // add it first, because the removal of a missing field is an error
			path := "/" + document.PointerToken(name)
			operations = append(operations, patchOperation{Op: "add", Path: path, Value: ""}, patchOperation{Op: "remove", Path: path})
		}
	}
	for name, value := range next.Object {
		operations = append(operations, patchOperation{Op: "add", Path: "/" + document.PointerToken(name), Value: value})
	}
	patch, err := json.Marshal(append(operations, patchOperation{Op: "move", From: parked, Path: version}))
	if err != nil {
		return nil, err
	}
	resource, err := c.Resource(manifest.IDOf(next))
	if err != nil {
		return nil, err
	}
	return resource.Patch(ctx, next.GetName(), types.JSONPatchType, patch, metav1.PatchOptions{DryRun: []string{metav1.DryRunAll}})
}

// A patchOperation is one step of a JSON Patch. The server ignores the members that Op does not use.
type patchOperation struct {
	Op    string `json:"op"`
	From  string `json:"from,omitempty"`
	Path  string `json:"path"`
	Value any    `json:"value"`
}
