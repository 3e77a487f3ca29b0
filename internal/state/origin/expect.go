package origin

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// ExpectCommits announces the commits that the Units of a desired commit come from. A run that reads the origins of many Units in a
// shallow clone then fetches them together.
func ExpectCommits(remote *gitstate.Remote, desired *gitstate.Snapshot, state *observed.State) {
	var commits []string
	for _, name := range state.Names() {
		if u := state.Unit(name); state.Roots.SourceRepository(u) == "." {
			commits = append(commits, u.SourceRevision())
		}
	}
	remote.ExpectSources(commits)
	remote.Expect(func() []string {
		return slices.Concat(RecordsAt(desired).promotionCommits(), deployedCommits(state))
	})
}

// deployedCommits returns the desired commits of the Receipts. A plan compares each Unit with its document there.
func deployedCommits(state *observed.State) (commits []string) {
	for _, name := range state.ReceiptNames() {
		if receipt, _ := state.Receipt(name); receipt != nil { // the Unit's status reports an invalid one
			commits = append(commits, receipt.DesiredRevision)
		}
	}
	return commits
}

// promotionCommits returns the commits that the last promotions of the Units have read.
func (r Records) promotionCommits() (commits []string) {
	record, _ := r.Promoted() // Set.Of reports an invalid record
	if record == nil {
		return nil
	}
	for _, u := range record.Units {
		commits = append(commits, u.Promotion.SpecificationRevision, u.Promotion.DesiredRevision, u.Promotion.ObservedRevision)
	}
	return commits
}
