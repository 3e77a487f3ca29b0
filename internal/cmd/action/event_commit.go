package action

import (
	"cmp"
	"context"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/stage"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// An EventCommit describes the commit that a request deploys because of its event, and not because an input names it. Nobody has chosen
// such a commit, so it is compared with the remote's branches first. The zero value is not.
type EventCommit struct {
	// Branches has the branch that each commit of the event comes from.
	Branches map[string]string
	// OtherPush is the run that a workflow_run event follows, if that was for a push to a tag, or to another branch than SourceBranch.
	OtherPush    *WorkflowRun
	SourceBranch string
	// SourceBranchNamed is set if an input names that branch.
	SourceBranchNamed bool
}

// eventCommit returns the EventCommit of a call.
func (p *parser) eventCommit(call Call) (c EventCommit) {
	if !p.publishesEventCommit(call) {
		return c
	}
	e := p.event
	c.SourceBranch = e.sourceBranch(p.get("source-branch"))
	c.SourceBranchNamed = p.get("source-branch") != ""
	if e.Run.Event == "push" && c.SourceBranch != "" && e.Run.HeadBranch != c.SourceBranch {
		c.OtherPush = &e.Run
	}
	branch, onBranch := strings.CutPrefix(e.Ref, "refs/heads/")
	if onBranch && !p.boolean("allow-older-source") {
		c.Branches = map[string]string{e.SHA: branch}
		if e.Run.HeadSHA != "" {
			c.Branches[e.Run.HeadSHA] = e.Run.HeadBranch
		}
	}
	return c
}

// publishesEventCommit reports whether a call publishes documents, and no input names their commit.
func (p *parser) publishesEventCommit(call Call) bool {
	if c, promotes := call.(*promoteCall); promotes {
		return !c.Request.Hotfix && !c.Request.Dry && !c.Request.Plan
	}
	r, applies := asConverge(call)
	readsDocuments := r.Authored || len(r.Files) > 0
	return applies && readsDocuments && !r.Dry && p.get("source-revision") == ""
}

// asConverge returns the request of a converge, or the converge that publishes the same documents as an apply.
func asConverge(call Call) (r converge.Request, applies bool) {
	switch c := call.(type) {
	case *convergeCall:
		return *c.Request, true
	case *applyCall:
		return converge.Request{ApplyRequest: *c.Request}, true
	}
	return r, false
}

// idleReason returns the reason why a step ignores the checkout of another branch, or "".
func (c EventCommit) idleReason(ctx context.Context, checkout *engine.Checkout) (string, error) {
	if c.OtherPush == nil {
		return "", nil
	}
	if merged, err := checkout.IsOn(ctx, c.SourceBranch); merged || err != nil {
		return "", err
	}
	if isTag, err := checkout.IsTag(ctx, c.OtherPush.HeadBranch, c.OtherPush.HeadSHA); isTag || err != nil {
		return "", err
	}
	return "the other run was for a push to " + notFollowed(c.OtherPush.HeadBranch, c.SourceBranch), nil
}

// withdrawal returns the problem of a call whose branch has taken back one of its changes, or nil. Jobs start in any order, and the job of a
// revert that comes first has nothing to do, so no later run would undo the change.
func (c EventCommit) withdrawal(ctx context.Context, e *engine.Engine, call Call) (*report.Explanation, error) {
	r, applies := asConverge(call)
	if !applies || len(c.Branches) == 0 {
		return nil, nil
	}
	commit, err := e.Checkout.Resolve(ctx, cmp.Or(r.SourceRevision, "HEAD"))
	branch := c.Branches[commit]
	if err != nil || branch == "" {
		return nil, err
	}
	if late, err := c.isLate(ctx, e.Checkout, commit); err != nil || !late {
		return nil, err
	}
	findings, err := e.StageSession(r, nil).Withdrawn(ctx, branch)
	if err != nil || len(findings) == 0 {
		return nil, err
	}
	return report.Explain("commit `%s` is not deployed, because `%s` has taken back one of its changes", report.Abbreviate(commit), branch).
		Quoting(stage.Describe(findings)).Advising("to deploy the changes that remain, start a manual run with an empty form"), nil
}

// isLate reports whether the branch of a commit has moved on. The head of a named source branch is never late, even if the event is that
// of another branch. Most jobs are for the head, and need only one request.
func (c EventCommit) isLate(ctx context.Context, checkout *engine.Checkout, commit string) (bool, error) {
	branch := c.Branches[commit]
	if head, exists, err := checkout.RemoteHead(ctx, branch); err != nil || !exists || head == commit {
		return false, err
	}
	if !c.SourceBranchNamed || c.SourceBranch == branch {
		return true, nil
	}
	head, _, err := checkout.RemoteHead(ctx, c.SourceBranch)
	return head != commit, err
}
