package delivery

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// planNamespaces returns the writes that create the missing Namespaces for delivery.createNamespace. As in Helm, the Unit does not
// own these Namespaces and never deletes them.
func (d *Delivery) planNamespaces(ctx context.Context) (writes []*write, _ error) {
	for _, name := range d.spec.CreatedNamespaces(d.cluster.Namespace) {
		id := namespaceID(name)
		if _, declared := d.payload.declared[id.Key()]; declared {
			continue
		}
		d.payload.declared[id.Key()] = id
		live, err := d.cluster.Get(ctx, id)
		switch {
		case cluster.IsDenied(err): // credentials for one namespace, which an administrator has created
		case err != nil:
			return nil, err
		case live == nil || terminating(live):
			content := &unstructured.Unstructured{}
			content.SetGroupVersionKind(id.GVK())
			content.SetName(name)
			writes = append(writes, &write{object: manifest.Object{ID: id, Content: content}, live: live})
		}
	}
	return writes, nil
}

func namespaceID(name string) manifest.ID {
	return manifest.ID{APIVersion: "v1", Kind: "Namespace", Name: name}
}
