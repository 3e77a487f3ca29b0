package action

import (
	"context"
	"errors"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/changegate"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/plan"
	"github.com/gitopsctr/gitopsctr/internal/engine/stage"
	"github.com/gitopsctr/gitopsctr/internal/notify"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A planCall plans the documents of a commit, or a candidate. A candidate is a change of the desired state that gitopsctr has proposed
// as a pull request into an environment's desired branch.
type planCall struct {
	readsOnly
	plan.Request
	UnderReview underReview
	// PullRequest is set if the event's pull request may be a candidate. It is one if its base is a desired branch.
	PullRequest changegate.CandidateCheck
	// Fork is that of the event's Origin.
	Fork bool
}

// addEarlierStages gives the plan of a pull request the stages that its merge must pass first.
func (s *step) addEarlierStages(req Request) {
	if c, isPlan := req.Call.(*planCall); isPlan && c.Unmerged {
		c.Stages = stage.ParseSequence(s.gh.Getenv(dispatch.StagesVariable))
	}
}

// resolve selects the candidate if the pull request goes into a desired branch, and otherwise the commit under review.
func (c *planCall) resolve(ctx context.Context, e *engine.Engine) (err error) {
	var name, configuration string
	base := c.PullRequest.BaseRef
	if c.PullRequest.Head != "" && base != "" {
		name, configuration, err = e.EnvironmentBehind(ctx, base)
	}
	switch {
	case err != nil:
		return err
	case name == "":
		return c.UnderReview.resolve(ctx, e, &c.ApplyRequest)
	case name != c.Environment:
		return &params.InputError{Input: "environment",
			Problem: fmt.Sprintf("is %s, but the pull request changes the desired state of %s: it goes into %s", c.Environment, name, base),
			Fix:     fmt.Sprintf("set it to %s, or leave out this branch with branches-ignore", name)}
	case len(c.Files) > 0 || c.Partition != "":
		return &params.InputError{Input: "files", Fix: "remove files and partition",
			Problem: "cannot be planned on a pull request into " + base + ", which already contains the desired state"}
	}
	c.Candidate = c.PullRequest.Head
	c.Revision = configuration
	c.Authored = false
	return nil
}

// run makes the plan. For untrusted code it only compares documents and runs no driver.
func (c *planCall) run(ctx context.Context, e *engine.Engine, sink report.Sink) (Result, error) {
	if c.Untrusted == nil {
		return resultOf(c.plan(ctx, e))
	}
	c.Static = true
	note := c.explainUntrusted().Note("DOCUMENTS")
	sink.Event(note)
	outcome, err := c.plan(ctx, e)
	outcome.Run.Problems = append(outcome.Run.Problems, note.Problem(report.Notice))
	return resultOf(outcome, err)
}

// explainUntrusted says why no driver runs, and advises the narrowest input that changes that.
func (c *planCall) explainUntrusted() *report.Explanation {
	e := report.Explain("this plan only compares documents, because it may not run untrusted code").Quoting(c.Untrusted.Reason)
	if c.Fork {
		return e.Advising("to run the tools on such code, set `allow-fork-plans`")
	}
	return e.Advising("if you trust everyone who can supply such a commit, set `allow-unknown-source` to run the tools")
}

// plan makes the plan, and marks the changes that the holds of earlier stages stop.
func (c *planCall) plan(ctx context.Context, e *engine.Engine) (operation.Outcome, error) {
	c.Trial = c.Trial && len(c.Stages) == 0 && !notify.HasGeneratedWorkflow(e.Checkout.Root())
	outcome, err := e.Plan(ctx, c.Request)
	if err != nil || c.Candidate != "" {
		return outcome, err
	}
	stages := stage.Sequence(c.Stages)
	warnings, err := e.Stages.MarkHeld(ctx, c.ApplyRequest, stages.Before(stages.Index(c.Environment), c.Environment), outcome.Run)
	if err != nil {
		warnings = append(warnings, report.Explain("the holds of earlier stages could not be checked").Quoting(err.Error()).Problem(report.Warning))
	}
	outcome.Run.Problems = append(outcome.Run.Problems, warnings...)
	return outcome, nil
}

// A prepareCall resolves the desired revision, and may split the Units into groups for a job matrix.
type prepareCall struct {
	readsOnly
	apply.Request
	UnderReview     underReview
	DesiredRevision string
	Shards          int // 0 for none
}

func (c *prepareCall) resolve(ctx context.Context, e *engine.Engine) error {
	return c.UnderReview.resolve(ctx, e, &c.Request)
}

func (c *prepareCall) run(ctx context.Context, e *engine.Engine, _ report.Sink) (Result, error) {
	outcome, err := e.ResolveDesired(ctx, c.Target, c.DesiredRevision)
	result := Result{Outcome: outcome, Prepared: true}
	if err != nil && !errors.As(err, new(*environment.MissingRefError)) { // a new environment has no desired branch yet
		return result, err
	}
	result.Run.Result = report.RunUnchanged
	if c.Shards == 0 {
		return result, nil
	}
	groups, err := e.Shards(ctx, c.Request, c.Shards)
	result.Shards = append([][]string{}, groups...)
	return result, err
}

// underReview redirects a request to the commit under review. That is needed on events such as pull_request_target, where the workflow
// itself runs on the base branch.
type underReview struct {
	// Review names the commit that replaces the request's source revision. The zero value keeps the revision.
	Review engine.Review
	// Configured reads Project and Environment from the source revision instead of the worktree.
	Configured bool
}

func (u underReview) resolve(ctx context.Context, e *engine.Engine, r *apply.Request) (err error) {
	if u.Review.Head != "" {
		r.SourceRevision, err = e.Checkout.Reviewed(ctx, u.Review)
	}
	if u.Configured {
		r.Revision = r.SourceRevision
	}
	return err
}
