package rollback

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A rollback restores only documents that were deployed. The proof is a commit of the observed branch that has valid
// Receipts for all of them. The functions in this file use the names that the Units had at the target.

// An undeployedError reports that no observed commit proves some Units of the target.
type undeployedError struct{ target, observedRef, unit string }

func (e *undeployedError) Error() string {
	return fmt.Sprintf("the desired state %s was never fully deployed: "+
		"no commit of %s holds Receipts for all of its Units (missing first: %s); "+
		"choose a revision that history --complete lists for your selection", report.Abbreviate(e.target), e.observedRef, e.unit)
}

// A prover searches the observed branch of a view for the proof of a target.
type prover struct {
	store  *gitstate.Store
	view   *environment.View
	target *observed.State
}

// A proof is an observed commit at which Units of the target were deployed.
type proof struct {
	// commit is "" if none of the Units has a driver run.
	commit string
	// whole is set if it covers all Units, and not only the selected ones and their producers.
	whole bool
}

// A deploymentCheck is wasDeployed for the present name of a Unit.
type deploymentCheck func(unit string) (bool, error)

// proveService returns the proof that the given Units and their producers were deployed. Other Units need not have been.
func (p prover) proveService(ctx context.Context, units []string) (proof, error) {
	commit, err := p.prove(ctx, selection.OfState(p.target).WithProducers(units))
	if err != nil {
		return proof{}, err
	}
	if checkInventory(p.target, p.target.Names()) != nil {
		//nolint:nilerr // the problem is in a Unit that is not needed; it only rules out a proof of the whole state
		return proof{commit: commit}, nil
	}
	// If the whole state was deployed, the commit message names that proof instead, as the Python implementation
	// does.
	whole, err := p.prove(ctx, p.target.Names())
	if _, partial := errors.AsType[*undeployedError](err); partial {
		return proof{commit: commit}, nil
	}
	return proof{commit: whole, whole: true}, err
}

// wasDeployed reports whether one Unit's document at the target was ever deployed. known may save the search.
func (p prover) wasDeployed(ctx context.Context, known proof, unit string) (bool, error) {
	if known.whole {
		return true, nil
	}
	if checkInventory(p.target, []string{unit}) != nil {
		return false, nil //nolint:nilerr // such a document cannot be restored
	}
	_, err := p.prove(ctx, []string{unit})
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
func (p prover) prove(ctx context.Context, units []string) (string, error) {
	if err := checkInventory(p.target, units); err != nil {
		return "", err
	}
	reconciled := slices.DeleteFunc(slices.Clone(units), func(name string) bool { return !p.target.Unit(name).Reconciles() })
	if len(reconciled) == 0 {
		return "", nil
	}
	found, err := history.New(p.store, p.view.State, p.view.Cache).Prove(ctx, p.target.Desired, reconciled, history.Artifacts)
	if err != nil {
		return "", err
	}
	if found.Commit != nil {
		return found.Commit.Revision(), nil
	}
	return "", &undeployedError{target: p.target.Desired.Revision, observedRef: p.view.Refs.Observed,
		unit: cmp.Or(found.Missing, reconciled[0])}
}
