package rollback

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A rollback restores only documents that were deployed. The proof is a commit of the observed branch that has valid
// Receipts for all of them. The functions in this file use the names that the Units had at the target.

// An undeployedError reports that no observed commit proves some Units of the target.
type undeployedError struct{ target, observedRef, unit string }

func (e *undeployedError) Error() string {
	return fmt.Sprintf("the desired state %s was never fully deployed: no commit of %s holds Receipts for all of its Units (missing first: %s); "+
		"choose a revision that history --complete lists for your selection", report.Abbreviate(e.target), e.observedRef, e.unit)
}

// proveService sets b.proof to an observed commit at which the given Units and their producers were deployed. Other
// Units need not have been.
func (b *Builder) proveService(ctx context.Context, view *environment.View, units []string) (err error) {
	needed := selection.OfState(b.atTarget).WithProducers(units)
	if b.proof, err = b.prove(ctx, view, needed); err != nil {
		return err
	}
	if checkInventory(b.atTarget, b.atTarget.Names()) != nil {
		return nil //nolint:nilerr // the problem is in a Unit that is not needed; it only rules out a proof of the whole state
	}
	// If the whole state was deployed, the commit message names that proof instead, as the Python implementation
	// does.
	whole, err := b.prove(ctx, view, b.atTarget.Names())
	if _, partial := errors.AsType[*undeployedError](err); partial {
		return nil
	}
	b.proof = whole
	b.provenWhole = true
	return err
}

// wasDeployed reports whether one Unit's document at the target was ever deployed.
func (b *Builder) wasDeployed(ctx context.Context, view *environment.View, unit string) (bool, error) {
	if b.provenWhole {
		return true, nil
	}
	if checkInventory(b.atTarget, []string{unit}) != nil {
		return false, nil //nolint:nilerr // such a document cannot be restored
	}
	_, err := b.prove(ctx, view, []string{unit})
	if _, undeployed := errors.AsType[*undeployedError](err); undeployed {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return true, nil
}

// prove returns the newest observed commit with valid Receipts for Units of the target, or an *undeployedError. It returns "" if no
// driver deploys any of them.
func (b *Builder) prove(ctx context.Context, view *environment.View, units []string) (string, error) {
	if err := checkInventory(b.atTarget, units); err != nil {
		return "", err
	}
	reconciled := slices.DeleteFunc(slices.Clone(units), func(name string) bool { return !b.atTarget.Unit(name).Reconciles() })
	if len(reconciled) == 0 {
		return "", nil
	}
	proof, err := history.New(b.Store, view.State, view.Cache).Prove(ctx, b.atTarget.Desired, reconciled, history.Artifacts)
	if err != nil {
		return "", err
	}
	if proof.Commit != nil {
		return proof.Commit.Revision(), nil
	}
	return "", &undeployedError{target: b.Target.Revision(), observedRef: b.scope.Refs.Observed, unit: cmp.Or(proof.Missing, reconciled[0])}
}
