package delivery

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
)

// reviewAdoption passes the first delivery of a Unit that is marked as existing to the reviewer.
func (d *Delivery) reviewAdoption(ctx context.Context, proposal driver.Proposal, changes []diff.Change) error {
	var running []*unstructured.Unstructured
	for _, o := range d.payload.objects {
		if live := d.applier.applied[o.Key()]; live != nil {
			running = append(running, live)
		}
	}
	settings := "the manifests or materialize.images, or the materialize.patches of a kustomization"
	switch {
	case d.spec.Helm():
		settings = "materialize.values"
	case d.spec.Kustomize():
		settings = "materialize.patches or materialize.images"
	}
	proposal, err := diff.WithAdoption(proposal, diff.Unexpected(changes, d.unit), running, settings)
	if err != nil {
		return err
	}
	return d.unit.Reviewer.Review(ctx, proposal)
}

// planUncompared plans such a Unit after reading its objects has failed with cause.
func (d *Delivery) planUncompared(ctx context.Context, cause error) (driver.Plan, error) {
	d.out.warn("the cluster was not asked, so this plan cannot show whether the Unit matches what runs: %v", cause)
	d.warnAboutSkipped(d.payload.objects)
	imports, proposal, err := diff.Uncompared(diff.Manifests(nil, slices.DeleteFunc(slices.Clone(d.payload.objects), d.skips)))
	if err != nil {
		return driver.Plan{}, err
	}
	plan := d.report(imports)
	plan.Inexact = plannedOffline
	return plan, d.unit.Reviewer.Review(ctx, proposal)
}
