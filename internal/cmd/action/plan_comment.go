package action

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/notify"
)

// The plan of a pull request is posted as a comment. The comment also stores the plan's review record, a machine-readable list of the
// planned changes. Under the policy reviewedPlan, the deployment after the merge compares its own plan with that record.

// beginComment starts the comment of a plan, or returns nil if it gets none.
func (b *batch) beginComment(ctx context.Context, req Request) *notify.PlanComment {
	e := b.event
	if req.Operation != params.Plan || e.PullRequest == 0 || !b.commentsEnabled(req) {
		return nil
	}
	comment, err := b.notifier(req).BeginPlan(ctx, notify.PullRequest{Number: e.PullRequest, Head: e.Proposal.SHA,
		Base: cmp.Or(e.MergeBase, e.Candidate.Base), BaseRef: e.Candidate.BaseRef})
	b.warnOf(err, fmt.Sprintf("the plan is not on pull request #%d", e.PullRequest))
	return comment
}

// needsRecordInComment reports whether the deployment after the merge will look for this plan's review record in a comment.
func (s *step) needsRecordInComment(req Request, done Result) bool {
	hasRecord := done.Record != nil && len(reviewedByMerge(done).Units) > 0
	if !done.RecordRequired || !hasRecord || req.PlanOut != "" {
		return false
	}
	return s.event.hasOpenPullRequest() && s.hasForge() && !s.event.Origin().Fork
}

// postPlan finishes the plan's comment, which may be nil. It returns an error only if the deployment after the merge needs the
// plan's review record and that could not be stored.
func (b *batch) postPlan(ctx context.Context, req Request, comment *notify.PlanComment, done Result) (err error) {
	e := b.event
	needed := b.needsRecordInComment(req, done)
	const unreviewed = "the plan was not stored, so it will not count as reviewed"
	switch {
	case comment != nil:
		b.tally.commentURL, err = comment.Finish(ctx, done.Run)
	case needed && req.CommentMode == "off": // only a warning, because another step may store the plan
		b.warnOf(errors.New("comment-mode is off and plan-out is not set"), unreviewed)
	case needed: // the comment could not be started, so report why the forge cannot be opened
		_, err = b.openForge()
	}
	if err != nil && needed {
		return fmt.Errorf("%s: %w; run the job again before merging, or approve the changes afterwards", unreviewed, err)
	}
	b.warnOfComment(err, fmt.Sprintf("the plan is not on pull request #%d", e.PullRequest))
	return nil
}

// keepRecord stores a plan's review record in the file that plan-out names and in the comment, which may be nil. The record of a plan
// that ran no driver is empty, and so does not replace an earlier one in the comment.
func (s *step) keepRecord(ctx context.Context, req Request, comment *notify.PlanComment, done *Result) (err error) {
	if req.PlanOut != "" {
		err = planreview.WriteFile(req.Directory, req.PlanOut, s.process.Dir, req.Environment, done.Record)
	}
	if err != nil || comment == nil || done.Record == nil {
		return err
	}
	if req.onlyComparesDocuments() && comment.KeepsRecord(ctx) {
		done.RecordRequired = false // the earlier plan has supplied it
		return nil
	}
	return comment.Attach(reviewedByMerge(*done), &done.Run)
}

// onlyComparesDocuments reports whether a request that has run was a plan without drivers.
func (r Request) onlyComparesDocuments() bool {
	plan, isPlan := r.Call.(*planCall)
	return isPlan && plan.Static
}

// reviewedByMerge returns the part of a plan's record that merging its pull request reviews.
func reviewedByMerge(done Result) *changeset.Record {
	record := *done.Record
	record.Units = maps.Clone(record.Units)
	for _, u := range slices.Concat(done.Run.Units, done.Run.AfterLift) {
		if u.Unrelated() {
			delete(record.Units, u.Unit)
		}
	}
	return &record
}
