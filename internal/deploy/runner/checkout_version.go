package runner

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// checkoutVersion returns the version of a task's checkout. The version determines properties such as the dates of its files, which newer
// releases set differently.
//
// A tool's result can depend on these properties, and an upgrade alone must deploy nothing. So a deployed Unit keeps its recorded version
// until the Unit changes. Drift checks, repairs and teardowns thus see the same checkout as the deployment did.
func (e *Executor) checkoutVersion(ctx context.Context, t Task) records.CheckoutVersion {
	if !e.hasVersionedCheckout(t.Unit.Unit) {
		return records.FirstCheckout
	}
	if t.receipt == nil {
		return records.CurrentCheckout
	}
	if recorded := t.receipt.Deployment.CheckoutVersion; recorded < records.CurrentCheckout && !e.deploysChange(ctx, t) {
		return recorded
	}
	return records.CurrentCheckout
}

// hasVersionedCheckout reports whether the checkout version affects a Unit's files. It does not for a build context or with
// Analysis.FreshFiles, so such Units need not record a version.
func (e *Executor) hasVersionedCheckout(u *resource.Unit) bool {
	if u.Source() == nil || e.Drivers.Capabilities(u.Kind).BuildContext {
		return false
	}
	return !e.Drivers.Analyze(u.Kind, driver.Subject{Spec: u.Spec}).FreshFiles
}

// deploysChange reports whether a task deploys other settings, values or files than the last run did. Differences that come
// from the repair of a producer do not count. The task must have a Receipt.
func (e *Executor) deploysChange(ctx context.Context, t Task) bool {
	if t.receipt.UnitBlob == t.Unit.Blob || t.Unit.Metadata.Deletion != nil || t.inputs.followsRepair {
		return false
	}
	deployed := e.Environments.UnitAt(ctx, t.receipt.DesiredRevision, t.receipt.Subject.QualifiedName)
	return deployed == nil || !document.Equal(resource.SpecDefinition(deployed.Spec), resource.SpecDefinition(t.Unit.Spec))
}
