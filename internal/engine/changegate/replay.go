package changegate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A replay searches for the operation that produces a candidate. The candidate does not reliably say which operation, source
// commit or options made it. So the replay guesses them, builds each guess on the candidate's base, and compares the trees.
// A wrong guess is harmless, because only an equal tree is accepted.
//
// Its methods for the operations return a description of the candidate, such as "the rollback to 1a2b3c4", if they reproduce
// it, and "" if they do not.
type replay struct {
	op    *Operation
	scope *environment.Scope
	// view is the environment at the candidate's base, and head is the candidate.
	view *environment.View
	head *gitstate.Snapshot
	// changed are the Units whose documents the candidate changes.
	changed []string
	// refs and messages are untrusted hints; see candidateBranches.
	refs, messages []string
	// heads maps the remote's branches to their commits.
	heads map[string]string
	// nearest are the differing files of the closest attempt so far.
	nearest []string
	// why collects the errors of failed attempts for the final message.
	why []string
	// approval is the candidate's approval record, if any.
	approval *records.Approval
	// keys caches the search for documents across source commits.
	keys keyCache
	// directories have the documents that reproduce the candidate, if they had to be searched for.
	directories []string
}

// replay describes the operation that produces the candidate, or returns a *CandidateContentError.
func (op *Operation) replay(ctx context.Context, head, base *gitstate.Snapshot, c CandidateCheck) (string, error) {
	s, heads, err := op.environmentOf(ctx, c)
	if err != nil {
		return "", err
	}
	fetched, err := op.Environments.Store.Remote.Fetch(ctx, s.Refs.Observed)
	if err != nil {
		return "", err
	}
	approval, seen, err := op.recordedEvidence(ctx, head, base, fetched[s.Refs.Observed])
	if err != nil {
		return "", err
	}
	// The holds affect which Units a run without documents updates.
	view, err := op.Environments.ReadReplay(ctx, op.Environments.ReadRules(ctx, s), environment.Replay{Candidate: head, Base: base, Observed: seen})
	if err != nil {
		return "", err
	}
	r := &replay{op: op, scope: s, view: view, head: head, heads: heads, approval: approval, changed: observed.ChangedUnits(base, head)}
	r.refs, r.messages = op.candidateBranches(ctx, s, head, heads, c)
	if made, err := r.followUp(ctx); err != nil || made != "" {
		return made, err
	}
	for _, operation := range publish.Operations() {
		if made, err := r.try(ctx, operation); err != nil || made != "" {
			return made, err
		}
	}
	return "", &CandidateContentError{Head: head.Revision(), Base: base.Revision(), Paths: r.nearest, Why: r.why}
}

// recordedEvidence returns a candidate's new approval record and the observed commit that the record names. Without a
// new record it returns nil and the present observed commit.
func (op *Operation) recordedEvidence(ctx context.Context, head, base,
	present *gitstate.Snapshot) (*records.Approval, *gitstate.Snapshot, error) {
	blob := head.BlobID(resource.ApprovalPath)
	if blob == "" || blob == base.BlobID(resource.ApprovalPath) {
		return nil, present, nil
	}
	approval, err := document.Read(head, resource.ApprovalPath, records.DecodeApproval)
	if err != nil || approval.ObservedRevision == "" {
		return approval, nil, err
	}
	if present == nil {
		return nil, nil, fmt.Errorf("the candidate was built with the Receipts of %s, and the observed branch does not exist; propose it again", report.Abbreviate(approval.ObservedRevision))
	}
	if known, err := op.Environments.Store.History.IsAncestor(ctx, approval.ObservedRevision, present.Revision()); err != nil || !known {
		return nil, nil, cmp.Or(err, fmt.Errorf("the candidate was built with the Receipts of %s, which is not on the observed branch; propose it again", report.Abbreviate(approval.ObservedRevision)))
	}
	seen, err := op.Environments.Store.SourceSnapshot(ctx, approval.ObservedRevision)
	return approval, seen, err
}

// followUp replays the next level of a chain, which is a change that an earlier merge approved as a whole. A candidate with
// a new approval record starts its own chain, and is not tried.
func (r *replay) followUp(ctx context.Context) (string, error) {
	if r.approval != nil {
		return "", nil
	}
	chain, err := r.op.OpenChain(ctx, r.scope, r.view)
	if err != nil {
		return "", r.recordFailure(ctx, "the next level of an approved change", err)
	}
	if chain == nil {
		return "", nil
	}
	for _, deploys := range []bool{true, false} { // as converge would build it, and then as apply would
		a, err := r.op.ChainApplier(ctx, r.scope, chain, deploys)
		if err != nil {
			return "", r.recordFailure(ctx, "the next level of an approved change", err)
		}
		candidate, err := a.Candidate(ctx, r.view)
		if err != nil {
			return "", r.recordFailure(ctx, "the next level of an approved change", err)
		}
		if err := a.CheckCovered(ctx, r.view, candidate); err != nil {
			return "", r.recordFailure(ctx, "the next level of an approved change", err)
		}
		if ok, err := r.reproduces(ctx, candidate.Edits()); err != nil || ok {
			return fmt.Sprintf("%s of the change that was approved by the merge of %s",
				chain.LevelText(candidate.ChangedUnits()), report.Abbreviate(chain.Merge.Revision())), err
		}
	}
	return "", nil
}

// proposedState loads the candidate's desired state, without Receipts.
func (r *replay) proposedState() (*observed.State, error) {
	return observed.Load(observed.PlaneOf("", r.head), observed.PlaneOf("", nil), r.view.Cache)
}

// reproduces reports whether edits of the base produce the candidate's tree, and records the closest mismatch.
func (r *replay) reproduces(ctx context.Context, edits []gitstate.Edit) (bool, error) {
	edits, err := r.view.RecordServices(edits, r.view.ReplayedLeftOut)
	if err != nil {
		return false, err
	}
	made, err := r.op.Environments.Store.Committer.Draft(ctx, r.view.Desired, publish.Comparable(edits, r.view.Desired, r.head))
	if err != nil {
		return false, err
	}
	if made.TreeID() == r.head.TreeID() {
		return true, nil
	}
	if paths := publish.Differing(r.head, made); r.nearest == nil || len(paths) < len(r.nearest) {
		r.nearest = paths
	}
	return false, nil
}

// recordFailure records the error of a failed attempt and returns nil, so that the search continues. It returns an error
// only for a cancellation or a failed fetch, which abort the check. An attempt without a description (what) is not
// recorded.
func (r *replay) recordFailure(ctx context.Context, what string, err error) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if fetch := (*transport.FetchError)(nil); errors.As(err, &fetch) {
		return err
	}
	if text := what + ": " + err.Error(); what != "" && len(r.why) < 3 && !slices.Contains(r.why, text) {
		r.why = append(r.why, text)
	}
	return nil
}
