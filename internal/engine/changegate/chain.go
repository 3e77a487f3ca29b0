package changegate

import (
	"cmp"
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// OpenChain returns the chain that is in progress on the desired branch, or nil. A chain is a change of several dependency
// levels that one merge approved; see apply.Chain. OpenChain verifies its approval record first, and returns an
// *apply.UncoveredError if the record is invalid.
func (op *Operation) OpenChain(ctx context.Context, s *environment.Scope, view *environment.View) (*apply.Chain, error) {
	c, err := op.recordedChain(ctx, view)
	if c == nil || err != nil {
		return nil, err
	}
	if c.Before == nil {
		return nil, apply.Uncovered("%s was not merged into %s", resource.ApprovalPath, view.Refs.Desired)
	}
	if err := op.proveChain(ctx, s, view, c); err != nil {
		return nil, err
	}
	return c, nil
}

// recordedChain reads the approval record of a desired branch without verifying it. It is nil if there is none.
func (op *Operation) recordedChain(ctx context.Context, view *environment.View) (*apply.Chain, error) {
	blob := view.Desired.BlobID(resource.ApprovalPath)
	if blob == "" {
		return nil, nil
	}
	data, err := view.Desired.ReadFile(resource.ApprovalPath)
	if err != nil {
		return nil, err
	}
	approval, err := records.DecodeApproval(resource.ApprovalPath, data)
	if err != nil {
		return nil, apply.Uncovered("%s", err)
	}
	c := &apply.Chain{Approval: approval, Blob: blob}
	c.Merge, c.Before, err = op.introducedBy(ctx, view.Desired, resource.ApprovalPath, blob)
	return c, err
}

// ReportChain adds the progress of an approved chain to a run.
func (op *Operation) ReportChain(ctx context.Context, view *environment.View, run *report.Run) {
	c, err := op.recordedChain(ctx, view)
	if c == nil || err != nil {
		return // the next converge reports the error
	}
	run.Problems = append(run.Problems, op.Report.Problem(report.Notice, c.Status(view.State.Blocks)))
}

// introducedBy finds the first-parent commit that gave a file its current content, and its parent, which is nil for a root commit.
func (op *Operation) introducedBy(ctx context.Context, head *gitstate.Snapshot, file, blob string) (since, before *gitstate.Snapshot, err error) {
	next := head.Revision()
	err = op.Environments.Store.History.Walk(ctx, next, func(at *gitstate.Snapshot) (bool, error) {
		if at.Revision() != next { // skip commits that are not first parents
			return true, nil
		}
		if at.BlobID(file) != blob {
			before = at
			return false, nil
		}
		since = at
		if len(at.Parents()) == 0 {
			return false, nil
		}
		next = at.Parents()[0]
		return true, nil
	})
	return since, before, err
}

// proveChain verifies an approval record by replaying the candidate that introduced it, with the documents and
// Receipts that the record names. It returns an *apply.UncoveredError unless the replay reproduces the merged tree.
func (op *Operation) proveChain(ctx context.Context, s *environment.Scope, view *environment.View, c *apply.Chain) error {
	heads, err := op.Environments.Store.Remote.Heads(ctx, "")
	if err != nil {
		return err
	}
	branch := op.Environments.Store.Remote.DefaultBranch()
	if heads[branch] == "" {
		return apply.Uncovered("the remote has no default branch to read the Project from")
	}
	// The record is untrusted, so its commits must be on the default branch and on the observed branch.
	accepted, err := op.Environments.Store.History.IsAncestor(ctx, c.Approval.SourceRevision, heads[branch])
	if err != nil || !accepted {
		return cmp.Or(ctx.Err(), apply.Uncovered("commit %s, the source of its documents, is not on %s",
			report.Abbreviate(c.Approval.SourceRevision), branch))
	}
	evidence := gitstate.EmptySnapshot()
	if revision := c.Approval.ObservedRevision; revision != "" {
		recorded := view.Observed.Revision() != ""
		if recorded {
			recorded, err = op.Environments.Store.History.IsAncestor(ctx, revision, view.Observed.Revision())
		}
		if err != nil || !recorded {
			return cmp.Or(ctx.Err(), apply.Uncovered("commit %s, the source of its Receipts, is not on %s",
				report.Abbreviate(revision), view.Refs.Observed))
		}
		if evidence, err = op.Environments.Store.SourceSnapshot(ctx, revision); err != nil {
			return err
		}
	}
	leftOut, err := environment.LeftOutOf(c.Merge)
	if err != nil {
		return apply.Uncovered("%s", err)
	}
	if _, err := environment.PinnedReceipts(c.Merge); err != nil {
		return apply.Uncovered("%s", err)
	}
	// The holds decide only which values the left-out Units took.
	then, err := op.Environments.ReadReplay(ctx, view.Rules,
		environment.Replay{Candidate: c.Merge, Base: c.Before, Observed: evidence, WithoutHolds: len(leftOut) == 0})
	if err != nil {
		return err
	}
	r := &replay{op: op, scope: s, view: then, head: c.Merge, heads: heads, approval: c.Approval,
		changed: observed.ChangedUnits(c.Before, c.Merge)}
	for _, attempt := range []func(context.Context) (string, error){r.promotion, r.apply} {
		if made, err := attempt(ctx); err != nil || made != "" {
			return err
		}
	}
	mismatch := &CandidateContentError{Head: c.Merge.Revision(), Base: c.Before.Revision(), Paths: r.nearest, Why: r.why}
	return apply.Uncovered("the merge %s differs from its proposal%s", report.Abbreviate(c.Merge.Revision()), mismatch.difference())
}

// ChainApplier returns an Applier for the documents that a chain approves. deploys is the value for
// apply.Request.Deploys.
func (op *Operation) ChainApplier(ctx context.Context, s *environment.Scope, c *apply.Chain, deploys bool) (*apply.Applier, error) {
	snapshot, err := op.Environments.Store.SourceSnapshot(ctx, c.Approval.SourceRevision)
	if err != nil {
		return nil, err
	}
	tree := authored.Follow(snapshot).Of(op.Environments.Work.Home())
	project, err := environment.LoadProject(tree)
	if err != nil {
		return nil, err
	}
	then, err := environment.OpenAt(tree, project, s.Environment)
	if err != nil {
		return nil, err
	}
	// Use the Project and the Environment of the approved commit too, because references may read values from them.
	scope := *s
	scope.Project = then.Project
	scope.Configuration = then.Configuration
	request := op.approvedRequest(s.Target, c.Approval)
	request.Deploys = deploys
	leftOut, err := environment.LeftOutOf(c.Merge)
	if err != nil {
		return nil, err
	}
	request.LeaveOut = selection.Unreviewed(leftOut, "the approved change does not include it")
	return op.Apply.OpenChain(ctx, &scope, request, c)
}

// approvedRequest returns the request for the documents of an approval.
func (op *Operation) approvedRequest(target environment.Target, approval *records.Approval) apply.Request {
	return apply.Request{Target: target, SourceRevision: approval.SourceRevision, Partition: approval.Partition,
		Files: op.absolute(approval.Files), Authored: len(approval.Files) == 0, GateCovers: apply.CoversChain}
}
