package release

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// errTooOld ends a search of the observed branch at a commit from before the visited state.
var errTooOld = errors.New("the Receipts are older than the desired state")

// undeployed returns nil if some Units of the visited state and their producers were once deployed together. Otherwise it returns
// those that waited, or that were missing when the deployment came closest.
func (h *history) undeployed(ctx context.Context, at *state, units []string) ([]string, error) {
	if waiting := slices.DeleteFunc(slices.Clone(units), func(name string) bool { return at.Blocks[name] == "" }); len(waiting) > 0 {
		return waiting, nil
	}
	var key strings.Builder
	var needed []string
	for _, name := range at.graph.WithProducers(units) {
		u := at.Unit(name)
		if kind, _ := resource.UnitKindOf(u.Kind); kind.Reconciles(u.Spec) {
			needed = append(needed, name)
			fmt.Fprintln(&key, name, h.changes[name])
		}
	}
	if missing, known := h.proofs[key.String()]; known {
		return missing, nil
	}
	missing, err := h.searchProof(ctx, at, needed)
	h.proofs[key.String()] = missing
	return missing, err
}

// searchProof implements undeployed for Units that drivers deploy.
func (h *history) searchProof(ctx context.Context, at *state, units []string) ([]string, error) {
	if h.View.Observed.Revision() == "" {
		return units, nil
	}
	fewest := units
	then := at.State
	_, err := observed.ProvenAt(ctx, h.Reader.Store, h.View.Observed, func(commit *gitstate.Snapshot) (_ observed.Status, err error) {
		if then, err = observed.Next(then, at.Desired, plane(at.Observed.Ref, commit)); err != nil {
			return observed.Status{}, err
		}
		var missing []string
		var next observed.Status // the Unit whose evidence must differ at a commit that proves all
		for _, name := range units {
			deployed, _ := then.Deployed(name, then.Unit(name).Blob) // an unreadable Receipt proves nothing
			if !deployed {
				missing = append(missing, name)
				next.Unit = name
			} else if untested := then.RerunDue(name); untested != "" {
				missing = append(missing, name)
				next.Unit = untested
			}
		}
		if len(missing) <= len(fewest) {
			fewest = missing
		}
		if slices.ContainsFunc(missing, func(name string) bool { return h.runsEarlierDocument(then, name) }) {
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
func (h *history) runsEarlierDocument(at *observed.State, unit string) bool {
	receipt, _ := at.Receipt(unit) // nil if it is unreadable
	return receipt != nil && !h.documents[receipt.UnitBlob]
}
