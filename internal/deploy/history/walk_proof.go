package history

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// errTooOld ends a search of the observed branch at a commit from before the visited state.
var errTooOld = errors.New("the Receipts are older than the desired state")

// Undeployed returns nil if some Units of the visited state and their producers were once deployed together. Otherwise it returns
// those that waited, or that were missing when the deployment came closest.
func (w *Walk) Undeployed(ctx context.Context, at *State, units []string) ([]string, error) {
	if waiting := at.waiting(units); len(waiting) > 0 {
		return waiting, nil
	}
	var key strings.Builder
	needed := at.needingReceipts(units)
	for _, name := range needed {
		fmt.Fprintln(&key, name, w.changes[name])
	}
	if missing, known := w.proofs[key.String()]; known {
		return missing, nil
	}
	missing, err := w.searchProof(ctx, at, needed)
	w.proofs[key.String()] = missing
	return missing, err
}

// waiting returns those of some Units that wait for a value.
func (s *State) waiting(units []string) []string {
	return slices.DeleteFunc(slices.Clone(units), func(name string) bool { return s.Blocks[name] == "" })
}

// needingReceipts returns those of some Units and their producers that a driver deploys.
func (s *State) needingReceipts(units []string) []string {
	return slices.DeleteFunc(s.Graph.WithProducers(units), func(name string) bool { return !s.Unit(name).Reconciles() })
}

// searchProof implements Undeployed for Units that drivers deploy.
func (w *Walk) searchProof(ctx context.Context, at *State, units []string) ([]string, error) {
	fewest := units
	then := at.State
	_, err := w.history.search(ctx, func(commit *gitstate.Snapshot) (_ string, err error) {
		if then, err = observed.Next(then, at.Desired, observed.PlaneOf(at.Observed.Ref, commit)); err != nil {
			return "", err
		}
		var missing []string
		var next string // the Unit whose evidence must differ at a commit that proves all
		for _, name := range units {
			if cause := Receipts.lackingReceipt(then, name); cause != "" {
				missing = append(missing, name)
				next = cause
			}
		}
		if len(missing) <= len(fewest) {
			fewest = missing
		}
		if slices.ContainsFunc(missing, func(name string) bool { return w.runsEarlierDocument(then, name) }) {
			return next, errTooOld
		}
		return next, nil
	})
	if errors.Is(err, errTooOld) {
		return fewest, nil
	}
	return fewest, err
}

// runsEarlierDocument reports whether a Unit's Receipt is for a document that the walk has not reached yet.
func (w *Walk) runsEarlierDocument(at *observed.State, unit string) bool {
	receipt, _ := at.Receipt(unit) // nil if it is unreadable
	return receipt != nil && !w.documents[receipt.UnitBlob]
}
