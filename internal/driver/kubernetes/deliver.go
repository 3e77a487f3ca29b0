package kubernetes

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kubernetes/delivery"
)

var (
	_ driver.Verifier       = (*Driver)(nil)
	_ driver.Destroyer      = (*Driver)(nil)
	_ driver.DestroyPlanner = (*Driver)(nil)
)

// Reconcile delivers the payload, or waits until Argo CD has done so.
func (d *Driver) Reconcile(ctx context.Context, u driver.Unit) (driver.Result, error) {
	if external(u) {
		return d.observe(ctx, u)
	}
	run, err := d.delivery(u)
	if err != nil {
		return driver.Result{}, err
	}
	result, err := run.Reconcile(ctx)
	if err != nil {
		return result, err
	}
	payload := u.Spec.Get("materialization")
	result.Result = document.NewMap(document.NewField("applied", document.NewMap(
		document.NewField("manifestDigest", payload.Get("digest")),
		document.NewField("inventory", payload.Path("metadata", "inventory")))))
	return result, nil
}

// Plan previews Reconcile. For a payload that is already published for Argo CD, it reports the Application's state.
func (d *Driver) Plan(ctx context.Context, u driver.Unit) (driver.Plan, error) {
	switch {
	case external(u) && u.Published == nil:
		drift, err := d.look(ctx, u)
		return driver.Plan{Changes: drift.Changes, Text: drift.Text}, err
	case external(u):
		return d.Compare(ctx, u)
	}
	run, err := d.delivery(u)
	if err != nil {
		return driver.Plan{}, err
	}
	return run.Plan(ctx)
}

// Compare implements driver.Materializer.
func (d *Driver) Compare(ctx context.Context, u driver.Unit) (driver.Plan, error) {
	run, err := d.delivery(u)
	if err != nil {
		return driver.Plan{}, err
	}
	return run.PlanOffline(ctx)
}

// Verify compares the cluster with the manifests.
func (d *Driver) Verify(ctx context.Context, u driver.Unit) (driver.Drift, error) {
	if external(u) {
		return d.look(ctx, u)
	}
	run, err := d.delivery(u)
	if err != nil {
		return driver.Drift{}, err
	}
	return run.Verify(ctx)
}

// Destroys reports whether the deletion policy allows Destroy.
func (d *Driver) Destroys(spec *document.Node) bool {
	how := spec.Get("delivery")
	if how.Get("mode").Str() == "external" {
		return !how.Get("observer").IsNull()
	}
	return resource.DeletionPolicy(how.Get("deletionPolicy").Str()).Or(d.options.DeleteObjects) != resource.DeleteManually
}

// Destroy follows the Unit's deletion policy. A Unit that Argo CD delivers is torn down when its Application is gone.
func (d *Driver) Destroy(ctx context.Context, u driver.Unit) (*document.Node, error) {
	switch {
	case !d.Destroys(u.Spec):
		return nil, driver.ErrUnsupported
	case external(u):
		return d.absent(ctx, u)
	}
	run, err := d.delivery(u)
	if err != nil {
		return nil, err
	}
	deleted, err := run.Teardown(ctx)
	if err != nil {
		return nil, err
	}
	return document.NewMap(document.NewField("objects", document.NewInt(int64(deleted)))), nil
}

// PlanTeardown previews Destroy.
func (d *Driver) PlanTeardown(ctx context.Context, u driver.Unit) (driver.Plan, error) {
	run, err := d.delivery(u)
	if err != nil {
		return driver.Plan{}, err
	}
	return run.PlanTeardown(ctx)
}

func (d *Driver) delivery(u driver.Unit) (*delivery.Delivery, error) {
	return delivery.New(u, delivery.Options{Clusters: d.withEnv(u.Env).clusters, DeleteByDefault: d.options.DeleteObjects})
}

func external(u driver.Unit) bool { return u.Spec.Path("delivery", "mode").Str() == "external" }
