package kubernetes

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kubernetes/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/kubernetes/delivery"
)

var _ driver.Adopter = (*Driver)(nil)

// MayAdopt implements driver.Adopter. A direct delivery adopts every object that it declares.
func (*Driver) MayAdopt(node *document.Node, id string) bool {
	spec := config.Decode(node)
	object, err := manifest.DecodeID(id)
	if err != nil || spec.External() {
		return false
	}
	return slices.ContainsFunc(spec.Materialization.Metadata.Inventory, func(declared manifest.ID) bool {
		return declared.Kind == object.Kind && declared.Name == object.Name
	})
}

// Declares implements driver.Adopter.
func (d *Driver) Declares(ctx context.Context, u driver.Unit) (driver.Inventory, error) {
	return deliver(ctx, d, u, (*delivery.Delivery).Declares)
}
