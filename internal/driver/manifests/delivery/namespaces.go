package delivery

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// planNamespaces returns the writes that create the missing Namespaces for delivery.createNamespace. As in Helm, the Unit does not
// own these Namespaces and never deletes them.
func (pl *planner) planNamespaces(ctx context.Context) (writes []*write, _ error) {
	for _, namespace := range pl.createdNamespaces(pl.payload.all()) {
		live, err := pl.cluster.Get(ctx, namespace.ID)
		switch {
		case cluster.IsDenied(err): // credentials for one namespace, which an administrator has created
		case err != nil:
			return nil, err
		case live == nil || terminating(live):
			writes = append(writes, &write{object: namespace, live: live})
		}
	}
	return writes, nil
}

// missingNamespaces returns the Namespaces that a delivery of objects is known to create for delivery.createNamespace. It serves a plan
// that may read Namespaces but not every object, as is usual for a Secret in a namespace that does not exist yet.
func (d *destination) missingNamespaces(ctx context.Context, objects manifest.Objects) (missing manifest.Objects) {
	if len(objects) == 0 {
		return nil
	}
	for _, namespace := range d.createdNamespaces(objects) {
		if live, err := d.cluster.Get(ctx, namespace.ID); err == nil && live == nil {
			missing = append(missing, namespace)
		}
	}
	return missing
}

// createdNamespaces returns the Namespaces of delivery.createNamespace that are not among some objects.
func (d *destination) createdNamespaces(objects manifest.Objects) (created manifest.Objects) {
	for _, name := range d.spec.CreatedNamespaces(d.cluster.Namespace) {
		id := namespaceID(name)
		if slices.ContainsFunc(objects, func(o manifest.Object) bool { return o.Key() == id.Key() }) {
			continue
		}
		content := &unstructured.Unstructured{}
		content.SetGroupVersionKind(id.GVK())
		content.SetName(name)
		created = append(created, manifest.Object{ID: id, Content: content})
	}
	return created
}

func namespaceID(name string) manifest.ID {
	return manifest.ID{APIVersion: "v1", Kind: "Namespace", Name: name}
}
