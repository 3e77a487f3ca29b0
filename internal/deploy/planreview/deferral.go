package planreview

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// maxObservedCommits bounds the search for a Unit's last complete deployment.
const maxObservedCommits = 2000

// beforeDeferral returns the subject with the Receipt of its last complete deployment. A run that defers work, such as pruning, writes a
// Receipt although it has not applied its whole plan. The plans that were reviewed for that run must still count for the rest, so the
// search for them has to start before it.
//
// It also returns the versions of the Unit, as blob IDs of its document, that were deployed then and since.
func (f *planFinder) beforeDeferral(ctx context.Context, s Subject) (Subject, []string, error) {
	versions := []string{s.deployed()}
	if s.Receipt == nil || s.Receipt.Deployment.Deferred == "" {
		return s, versions, nil
	}
	heads, err := f.store.Remote.Fetch(ctx, f.scope.Refs.Observed)
	head := heads[f.scope.Refs.Observed]
	if err != nil || head == nil {
		return s, versions, err
	}
	err = f.store.History.Walk(ctx, head.Revision(), func(commit *gitstate.Snapshot) (bool, error) {
		receipt, err := environment.ReceiptIn(commit, s.Unit.Name)
		if err != nil {
			return false, err
		}
		s.Receipt = nil
		if receipt != nil {
			s.Receipt = &observed.Receipt{Receipt: receipt}
		}
		versions = append(versions, s.deployed())
		deployment, err := observed.ReadDeployment(commit, s.Unit.Name, s.Unit.Metadata.UID)
		return deployment.Deferred != "" && len(versions) <= maxObservedCommits, err
	})
	return s, versions, err
}
