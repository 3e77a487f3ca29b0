package planreview

import (
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/promotionrecord"
)

// A planFinder finds what was reviewed since a Unit's last deployment: in promotions, plan files and merged pull requests. It judges no
// plan. It caches what it reads for one operation, and is safe for concurrent use.
type planFinder struct {
	files        []*changeset.Record
	pullRequests PullRequests
	sourceBranch string
	scope        *environment.Scope
	rules        environment.Rules
	store        *gitstate.Store

	mu       sync.Mutex
	receipts map[string]*observed.Receipt // see initial
	merges   map[string]lookup            // by commit
	// promotions are the plans of promotions by desired commit, and promoted the records of promoted Units by blob.
	promotions map[string]*changeset.Record
	promoted   map[string]*promotionrecord.Record
	// branchHead is the head of the source branch.
	branchHead string
}

func newPlanFinder(policy Policy, scope *environment.Scope, rules environment.Rules, store *gitstate.Store) *planFinder {
	return &planFinder{
		files: policy.Files, pullRequests: policy.PullRequests, sourceBranch: policy.SourceBranch,
		scope: scope, rules: rules, store: store,
		receipts: map[string]*observed.Receipt{}, merges: map[string]lookup{},
		promotions: map[string]*changeset.Record{}, promoted: map[string]*promotionrecord.Record{},
	}
}
