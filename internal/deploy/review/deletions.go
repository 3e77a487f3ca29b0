package review

import (
	"context"
	"errors"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// In mode Deletions, a merge may destroy or replace only the resources for which a reviewed plan showed that. All other differences are
// warnings, as in mode Warn (docs/spec/review-rules.md, "Deletions").

// checkDeletions returns the part of the objection of compare that blocks a plan in mode Deletions, or nil.
func (r *Reviewer) checkDeletions(ctx context.Context, s Subject, p driver.Proposal, unreviewed *objection) *objection {
	isUnread := func(lost changeset.Resource) bool {
		return !slices.Contains(s.Replace, lost.Address) && unreviewed.lacksAction(lost.Change(r.redact))
	}
	o := r.undisposable(lossOf(p)).only(isUnread).objection(r.redact, true)
	if o == nil || r.wasRequested(ctx, s) {
		return nil
	}
	if !unreviewed.compared && !r.deploysMerge(ctx, s) {
		return nil
	}
	o.summary = "the plan destroys or replaces resources that no reviewed plan did (reviewedPlan: deletions)"
	o.notes = slices.Concat(unreviewed.notes, r.disposableAdvice(s, lossOf(p).only(isUnread)))
	if p.Incomparable != "" {
		o.notes = append([]string{sentence(unreviewed.summary)}, o.notes...)
	}
	o.answerable = true
	return o
}

// lacksAction reports whether the reviewed plans lack the action of a change, and not only some of its values.
func (o objection) lacksAction(c changeset.Change) bool {
	return slices.ContainsFunc(o.differences, func(d changeset.Difference) bool {
		return d.Address == c.Address && d.Action == c.Action && len(d.Unreviewed) == 0
	})
}

// NeedsRecord reports whether the added plans can be deployed only if their Record counts as reviewed.
func (r *Reviewer) NeedsRecord() bool {
	if r.policy.Mode != Deletions {
		return r.policy.Mode == Require
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, planned := range r.planned {
		if !r.undisposable(lossOf(driver.Proposal{Resources: planned.resources})).isEmpty() {
			return true
		}
	}
	return false
}

// deploysMerge reports whether a run deploys a merged pull request, or has plan files in its place. Behind a change gate, every run with a
// forge does. If the forge or the history cannot be read, it reports true.
func (r *Reviewer) deploysMerge(ctx context.Context, s Subject) bool {
	if len(r.policy.Files) > 0 || r.policy.PullRequests == nil {
		return len(r.policy.Files) > 0
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	commits, err := r.deployedCommits(ctx, s)
	for _, commit := range commits {
		pull := r.mergedBy(ctx, commit, r.policy.SourceBranch)
		if errors.Is(pull.err, ErrNoForge) {
			return false
		}
		if pull.err != nil || pull.Number != 0 || r.rules.Gated() {
			return true
		}
	}
	return err != nil
}

// deployedCommits returns the source commit of a run, and that of the Unit's files if those have yet to be deployed. The second keeps a
// merge blocked if a direct push follows it. After an error it returns the commits that it has found.
func (r *Reviewer) deployedCommits(ctx context.Context, s Subject) ([]string, error) {
	head, err := r.reviewedHead(ctx, s)
	if err != nil {
		return nil, err
	}
	files := s.Unit.Source()
	if files == nil || files.Revision == head {
		return []string{head}, nil
	}
	deployed, err := r.deployedSource(ctx, s)
	if err != nil {
		return []string{head}, err
	}
	if delivered, err := r.delivered(ctx, s, files.Revision, deployed); delivered || err != nil {
		return []string{head}, err
	}
	return []string{head, files.Revision}, nil
}

// wasRequested reports whether a plan is the teardown of a Unit that an operator has marked with the operation delete, or will mark. Other
// marks come from documents: the Unit has left a partition or a Stack, or has changed its kind. An unreadable history proves no request.
func (r *Reviewer) wasRequested(ctx context.Context, s Subject) bool {
	if !s.tearsDown() {
		return false
	}
	messages, err := publish.MessagesOf(ctx, r.store.History, s.DesiredRevision, s.Unit.Path, s.Unit.Blob)
	return err == nil && (len(messages) == 0 || slices.ContainsFunc(messages, publish.IsMark))
}
