package planreview

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"reflect"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// maxCommits bounds the search for pull requests.
const maxCommits = 100

// A reviewedPlan is the part of one record that concerns one Unit.
type reviewedPlan struct {
	changeset.Unit
	source string
	// immediate is that of the record.
	immediate bool
}

func (p reviewedPlan) allChanges() []changeset.Change { return p.Changes }

func (p reviewedPlan) repeats(other reviewedPlan) bool {
	return reflect.DeepEqual(p.Changes, other.Changes) && slices.Equal(p.RunningImages, other.RunningImages)
}

// A lookup is the cached result of PullRequests.Merged.
type lookup struct {
	PullRequest
	err error
}

// reviewedPlans yields the plans of a Unit that were reviewed since its last complete deployment. It first yields those that were
// published with promotions, and then those of the plan files or, without files, of merged pull requests. For a plan that does not count,
// it yields an error that says why.
func (f *planFinder) reviewedPlans(ctx context.Context, s Subject) iter.Seq2[reviewedPlan, error] {
	return func(yield func(reviewedPlan, error) bool) {
		if s.ownReview != nil {
			yield(*s.ownReview, nil)
			return
		}
		f.mu.Lock()
		defer f.mu.Unlock()
		start, versions, err := f.beforeDeferral(ctx, s)
		more := true
		if err == nil {
			more, err = f.fromPromotions(ctx, start, versions, yield)
		}
		switch {
		case err != nil || !more:
		case len(f.files) > 0 || f.pullRequests == nil:
			f.fromFiles(s, versions, yield)
		default:
			err = f.fromPullRequests(ctx, start, yield)
		}
		if err != nil {
			yield(reviewedPlan{}, fmt.Errorf("the search for reviewed plans stopped: %w", err))
		}
	}
}

// initial returns the subject with the Receipt that it had when this operation started. A Unit may run twice in one
// operation, and both runs may use the same reviewed plans.
func (f *planFinder) initial(s Subject) Subject {
	f.mu.Lock()
	defer f.mu.Unlock()
	if first, seen := f.receipts[s.Unit.Name]; seen {
		s.Receipt = first
	}
	f.receipts[s.Unit.Name] = s.Receipt
	return s
}

// fromFiles yields the Unit's plans in the plan files. A plan counts only if it was made while one of the given versions of
// the Unit was deployed.
func (f *planFinder) fromFiles(s Subject, versions []string, yield func(reviewedPlan, error) bool) {
	for _, record := range f.files {
		unit, planned := s.planIn(record)
		var problem error
		if !slices.Contains(versions, unit.Deployed) {
			problem = errors.New("the plan file is stale: the Unit was deployed after it was written")
		}
		if planned && !yield(reviewedPlan{Unit: unit, source: "the plan file", immediate: record.Immediate}, problem) {
			return
		}
	}
}

// fromPullRequests yields the Unit's plans from merged pull requests. Without a change gate, the reviews are on the source branch. Behind
// a gate, they are those of the candidates that were merged into the desired branch.
//
// If the Unit's document is already deployed, the source branch is searched behind a gate too. The Unit may then run because a secret of
// another environment changed, and there is no candidate for that.
func (f *planFinder) fromPullRequests(ctx context.Context, s Subject, yield func(reviewedPlan, error) bool) error {
	offers := &offers{subject: s, yield: yield, seen: map[int]bool{0: true}} // number 0 is a commit without a pull request
	deployed := ""
	if s.Receipt != nil {
		deployed = s.Receipt.DesiredRevision
	}
	if f.rules.Gated() {
		err := f.search(ctx, offers, f.scope.Refs.Desired, s.DesiredRevision, deployed)
		if err != nil || offers.enough || s.deployed() != s.Unit.Blob {
			return err
		}
	}
	head, err := f.reviewedHead(ctx, s)
	if err != nil {
		return err
	}
	if deployed, err = f.deployedSource(ctx, s); err != nil {
		return err
	}
	return f.search(ctx, offers, f.sourceBranch, head, deployed)
}

// deployedSource returns the source commit of the Unit's last deployment, or "" for a new Unit.
func (f *planFinder) deployedSource(ctx context.Context, s Subject) (string, error) {
	if s.Receipt == nil {
		return "", nil
	}
	return f.sourceOf(ctx, s.Receipt.DesiredRevision, s.Receipt.Controller.Get("revision").Str())
}

// mergedBy returns the pull request that brought a commit into a branch. The caller holds the lock.
func (f *planFinder) mergedBy(ctx context.Context, revision, branch string) lookup {
	pull, cached := f.merges[revision]
	if !cached {
		pull.PullRequest, pull.err = f.pullRequests.Merged(ctx, revision, branch)
		f.merges[revision] = pull
	}
	return pull
}

// search offers the pull requests of a branch from revision back to the deployed commit, which is "" for a new Unit. It follows
// first parents, which covers merge commits, squashes, rebases and merge queues alike.
func (f *planFinder) search(ctx context.Context, offers *offers, branch, revision, deployed string) error {
	for i := range maxCommits {
		commit, err := f.store.History.Commit(ctx, revision)
		if err != nil {
			return err
		}
		used, err := f.delivered(ctx, offers.subject, revision, deployed)
		// If the deployed commit is lost, any earlier plan may have been used already. Only that of the newest commit counts then.
		newestAfterLoss := i == 0 && errors.Is(err, gitstate.ErrNoCommit)
		if used || (err != nil && !newestAfterLoss) {
			return err
		}
		pull := f.mergedBy(ctx, revision, branch)
		if pull.err != nil {
			return pull.err
		}
		offers.enough = !offers.add(ctx, pull.PullRequest)
		if offers.enough || len(commit.Parents()) == 0 {
			return nil
		}
		revision = commit.Parents()[0]
	}
	return fmt.Errorf("only the last %d commits of %s are searched", maxCommits, branch)
}

// delivered reports whether the Unit's last deployment already included a commit.
func (f *planFinder) delivered(ctx context.Context, s Subject, revision, deployed string) (bool, error) {
	if s.Receipt == nil {
		return false, nil
	}
	// A pull request may have shown a change that was already published, so that its merge led to no desired commit. The Receipt also
	// names the commit of the run that deployed the Unit, which covers that case.
	if revision == deployed || revision == s.Receipt.Controller.Get("revision").Str() {
		return true, nil
	}
	// IsAncestor may have to read the whole history to report false. So first ask whether revision is newer, as it usually is.
	if newer, err := f.store.History.IsAncestor(ctx, deployed, revision); newer || err != nil {
		return false, err
	}
	return f.store.History.IsAncestor(ctx, revision, deployed)
}

// offers passes the plans of one Unit from pull requests to the yield function of reviewedPlans. It remembers the pull requests and plans
// that it has seen, so that it passes each only once.
type offers struct {
	subject Subject
	yield   func(reviewedPlan, error) bool
	seen    map[int]bool
	plans   []reviewedPlan
	enough  bool // yield has returned false: the plans so far cover all changes
}

// add yields a pull request's plan, and reports whether the search should continue. It skips repeated plans, because a
// change that is not yet deployed appears in the plan of every later pull request that reaches its Unit.
func (o *offers) add(ctx context.Context, p PullRequest) bool {
	if o.seen[p.Number] {
		return true
	}
	o.seen[p.Number] = true
	plan := reviewedPlan{source: fmt.Sprintf("pull request #%d", p.Number)}
	problem := p.Problem
	if p.Record != nil {
		plan.Unit, _ = o.subject.planIn(p.Record)
		if len(plan.Changes) == 0 || slices.ContainsFunc(o.plans, plan.repeats) {
			return true
		}
		if p.Verify != nil {
			problem = p.Verify(ctx)
		}
	}
	if problem != nil {
		return o.yield(reviewedPlan{}, fmt.Errorf("%s does not count: %w", plan.source, problem))
	}
	o.plans = append(o.plans, plan)
	return o.yield(plan, nil)
}

// reviewedHead returns the source commit at which the search for pull requests starts. That is the commit that the run deploys. A run
// that applies no documents starts at the head of the source branch instead. The last applied commit would be too old for it: a merge
// that only removes documents, or changes a producer in another environment, is not recorded on the desired branch.
func (f *planFinder) reviewedHead(ctx context.Context, s Subject) (head string, err error) {
	if s.SourceRevision != "" {
		return s.SourceRevision, nil
	}
	if f.branchHead == "" {
		f.branchHead, _, err = f.store.Remote.Head(ctx, cmp.Or(f.sourceBranch, f.store.Remote.DefaultBranch()))
	}
	if f.branchHead != "" || err != nil {
		return f.branchHead, err
	}
	return f.sourceOf(ctx, s.DesiredRevision, "")
}

// sourceOf returns the source commit that was last applied at a desired commit. It returns fallback if none is recorded, as
// in the commits of older releases.
func (f *planFinder) sourceOf(ctx context.Context, desired, fallback string) (string, error) {
	revision := fallback
	err := f.store.History.Messages(ctx, desired, maxCommits, func(message string) bool {
		source := publish.Parse(message).Source
		if source != "" {
			revision = source
		}
		return source == ""
	})
	if err != nil {
		return revision, err
	}
	if revision == "" {
		return "", fmt.Errorf("the source commit of desired revision %.12s is not recorded", desired)
	}
	return revision, nil
}
