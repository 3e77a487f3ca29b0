package manifests

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests/delivery"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests/unitspec"
)

var (
	_ driver.Verifier       = (*Driver)(nil)
	_ driver.Destroyer      = (*Driver)(nil)
	_ driver.DestroyPlanner = (*Driver)(nil)
)

// Reconcile delivers the payload, or waits until Argo CD has done so.
func (d *Driver) Reconcile(ctx context.Context, u driver.Unit) (driver.Result, error) {
	warnings, err := checkArchives(ctx, u)
	if err != nil {
		return driver.Result{}, err
	}
	result, err := d.reconcile(ctx, u)
	result.Warnings = append(warnings, result.Warnings...)
	return result, err
}

func (d *Driver) reconcile(ctx context.Context, u driver.Unit) (driver.Result, error) {
	if external(u) {
		return d.observe(ctx, u)
	}
	if err := checkPublished(u.Payload); err != nil {
		return driver.Result{}, err
	}
	return deliver(ctx, d, u, (*delivery.Delivery).Reconcile)
}

// Plan previews Reconcile. For a payload that is already published for Argo CD, it reports the Application's state.
func (d *Driver) Plan(ctx context.Context, u driver.Unit) (driver.Plan, error) {
	warnings, err := checkArchives(ctx, u)
	if err != nil {
		return driver.Plan{}, err
	}
	plan, err := d.plan(ctx, u)
	plan.Warnings = append(warnings, plan.Warnings...)
	return plan, err
}

func (d *Driver) plan(ctx context.Context, u driver.Unit) (driver.Plan, error) {
	switch {
	case external(u) && u.Published == nil:
		drift, err := d.verifyApplication(ctx, u)
		return driver.Plan{Changes: drift.Changes, Text: drift.Text}, err
	case external(u):
		return d.Compare(ctx, u)
	}
	return deliver(ctx, d, u, (*delivery.Delivery).Plan)
}

// Compare implements driver.Materializer.
func (d *Driver) Compare(ctx context.Context, u driver.Unit) (driver.Plan, error) {
	return deliver(ctx, d, u, (*delivery.Delivery).PlanOffline)
}

// Verify compares the cluster with the manifests.
func (d *Driver) Verify(ctx context.Context, u driver.Unit) (driver.Drift, error) {
	if external(u) {
		return d.verifyApplication(ctx, u)
	}
	return deliver(ctx, d, u, (*delivery.Delivery).Verify)
}

// destroys reports whether the deletion policy allows Destroy.
func (d *Driver) destroys(spec unitspec.Spec) bool {
	if spec.External() {
		return spec.Delivery.Observer != nil
	}
	return spec.Delivery.DeletionPolicy.Or(d.options.DeleteObjects) != resource.DeleteManually
}

// retention returns the Analysis.Retention of a Unit.
func (d *Driver) retention(spec unitspec.Spec) string {
	if spec.External() {
		return "the deletion waits until its resources are removed elsewhere, because its delivery is external"
	}
	return spec.Delivery.DeletionPolicy.Retention(d.options.DeleteObjects, resource.DeleteObjectsVariable)
}

// Destroy follows the Unit's deletion policy. A Unit that Argo CD delivers is torn down when its Application is gone.
func (d *Driver) Destroy(ctx context.Context, u driver.Unit) (*document.Node, error) {
	switch {
	case !d.destroys(unitspec.Decode(u.Spec)):
		return nil, driver.ErrUnsupported
	case external(u):
		return d.awaitDeletion(ctx, u)
	}
	deleted, err := deliver(ctx, d, u, (*delivery.Delivery).Teardown)
	if err != nil {
		return nil, err
	}
	return document.NewMap(document.NewField("objects", document.NewInt(int64(deleted)))), nil
}

// PlanTeardown previews Destroy.
func (d *Driver) PlanTeardown(ctx context.Context, u driver.Unit) (driver.Plan, error) {
	return deliver(ctx, d, u, (*delivery.Delivery).PlanTeardown)
}

// SecretNeed implements driver.SecretSelector. Only operations that contact the cluster or Argo CD use secrets.
func (*Driver) SecretNeed(op driver.Operation, u driver.Unit, _ string) driver.SecretNeed {
	spec := unitspec.Decode(u.Spec)
	offline := op.TearsDown() && spec.Delivery.DeletionPolicy.Or(true) != resource.DeleteResources
	if spec.External() {
		offline = op == driver.OpPlanTeardown || (op == driver.OpPlan && u.Published != nil)
	}
	if offline {
		return driver.SecretUnused
	}
	return driver.SecretRequired
}

// deliver runs one operation on the Unit's payload.
func deliver[T any](ctx context.Context, d *Driver, u driver.Unit, operation func(*delivery.Delivery, context.Context) (T, error)) (none T, _ error) {
	run, err := delivery.New(u, delivery.Options{Clusters: d.withEnv(u.Env).clusters, DeleteByDefault: d.options.DeleteObjects})
	if err != nil {
		return none, err
	}
	return operation(run, ctx)
}

func external(u driver.Unit) bool { return unitspec.Decode(u.Spec).External() }
