package rollback

import (
	"context"
	"errors"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// checkStates refuses a rollback that would give a Unit another Terraform state than that of its last successful deployment. A state that
// was moved usually leaves a copy behind. The rollback would succeed against that copy, and leave the newer resources unmanaged.
func (op *Operation) checkStates(ctx context.Context, r *Restoration) error {
	var errs []error
	for _, name := range r.units {
		errs = append(errs, op.checkState(ctx, r, name))
	}
	return errors.Join(errs...)
}

func (op *Operation) checkState(ctx context.Context, r *Restoration, name string) error {
	restored := r.states.historic.Unit(name)
	if r.states.current.Unit(name) == nil || !op.Runner.Drivers.Capabilities(restored.Kind).Stateful {
		return nil
	}
	receipt, _ := r.states.current.LastReceipt(name) // an invalid one names no state
	if receipt == nil || receipt.UnitBlob == restored.Blob {
		return nil
	}
	then := op.stateOf(ctx, r.environment, restored.Unit)
	now := op.stateOf(ctx, r.environment, op.Environments.UnitAt(ctx, receipt.DesiredRevision, receipt.Subject.QualifiedName))
	part := then.Location.Difference(now.Location)
	if part == "" {
		return nil
	}
	if then.Shown == now.Shown { // they omit the server
		then.Shown += " at " + then.Location[part]
		now.Shown += " at " + now.Location[part]
	}
	return report.Explain("cannot roll back `%s`", name).
		Quoting("it would return to "+then.Shown+", but its resources are now in "+now.Shown).
		Advising("revert the bad change in the source, ship a hotfix, or roll back other Units with %s", report.Option("unit")).Err()
}

// stateOf returns the state of a version of a Unit, which may be nil. An unknown state has no location, and so stops no rollback.
func (op *Operation) stateOf(ctx context.Context, environment string, u *resource.Unit) driver.Claim {
	if u == nil {
		return driver.Claim{}
	}
	analysis, err := op.Analyzer.AnalyzeDesired(ctx, environment, environment, u)
	if err != nil || analysis.Claim == nil {
		return driver.Claim{}
	}
	return *analysis.Claim
}
