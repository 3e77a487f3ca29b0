package helm

import (
	"context"
	"errors"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/chart"
)

// MayDeclare implements driver.Adopter. Only the rendered chart shows the objects of a release.
func (*Driver) MayDeclare(*document.Node, string) bool { return true }

// Declares implements driver.Adopter.
func (d *Driver) Declares(ctx context.Context, u driver.Unit) (driver.Inventory, error) {
	return run(ctx, d, u, listDeclared)
}

// listDeclared returns the objects that the Unit's next deployment would have.
func listDeclared(ctx context.Context, d *Driver, u driver.Unit, out output) (driver.Inventory, error) {
	if chartUnknown(u) {
		return driver.Inventory{}, errors.New("its chart is known only after an apply")
	}
	s, err := d.connect(ctx, u, out.secrets)
	if err != nil {
		return driver.Inventory{}, err
	}
	in, err := d.newChooser(s, u).choose(ctx)
	if err != nil {
		return driver.Inventory{}, renderingError(err, !anyBelow(u.Guessed, "/chart"))
	}
	var r *rendering
	if in.target != nil {
		r, err = s.parser.read(in.target)
	} else {
		r, err = newRenderer(s, u, out.Transcript, true).render(ctx, in.step, in.chart, in.values)
	}
	if err != nil {
		readsCluster := in.chart != nil && in.readsCluster()
		return driver.Inventory{}, renderingError(err, chart.Failure(err.Error()).IsCertain(u.Spec, "/values", u.Guessed, readsCluster))
	}
	inventory := driver.Inventory{Location: string(s.identity)}
	for _, obj := range r.objects {
		inventory.Entries = append(inventory.Entries, driver.InventoryEntry{ID: obj.Encode()})
	}
	if s.spec.CRDs == upgradeCRDs {
		for _, crd := range r.crds {
			inventory.Shared = append(inventory.Shared, crd.Encode())
		}
	}
	return inventory, nil
}

// renderingError marks an error as a driver.RenderingError if it is certain to recur.
func renderingError(err error, isCertain bool) error {
	if isCertain {
		return &driver.RenderingError{Err: err}
	}
	return err
}
