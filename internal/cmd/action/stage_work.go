package action

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A stageWork describes the work that a converge of one environment would do.
type stageWork struct {
	// pending reports that the converge would publish or run something. A failed plan counts, so that the converge reports the error.
	pending bool
	// declined is the reason why the converge would refuse the documents and do nothing else, or nil.
	declined error
	// plan is the documents-only plan that these fields are derived from.
	plan report.Run
}

// findWork compares an environment with the documents of a commit. An empty commit means the run's own. No driver runs.
func (s *step) findWork(ctx context.Context, ops Operations, name, commit string) stageWork {
	p := preset{"operation": string(params.Plan), "environment": name, "documents-only": "true"}
	subject := name
	if commit != "" {
		p["source-revision"] = commit
		subject = name + " at " + report.Abbreviate(commit)
	}
	plan, err := s.query(ctx, ops, p, func(req *Request) {
		if call, ok := req.Call.(*planCall); ok && commit != "" {
			call.Revision = commit // the worktree has the Project and the Environment of another commit
		}
	})
	if err != nil {
		s.note(subject + " cannot be planned: " + err.Error())
		return stageWork{pending: true, plan: report.Run{Environment: name, Result: report.RunFailed}}
	}
	s.note(subject + ": " + report.CountPlan(plan.Run).String())
	work := stageWork{plan: plan.Run}
	work.pending = plan.Run.WouldPublish || plan.Run.Result == report.RunPlanned || plan.Run.Result == report.RunFailed
	if !work.pending || plan.Declined == nil {
		return work
	}
	// The converge would refuse the documents, for example because of a hold. It would still deploy Units that are already published,
	// such as those of a rollback, so there is work if any Unit is ready.
	status, err := s.query(ctx, ops, preset{"operation": string(params.Status), "environment": name}, func(*Request) {})
	if err != nil || slices.ContainsFunc(status.Run.Units, func(u report.UnitResult) bool { return u.State == report.Ready }) {
		return work
	}
	work.pending = false
	work.declined = plan.Declined
	return work
}

// declineReverted fails a job whose changes were reverted while it waited for an approver, a timer or a runner. It returns exitOK if the
// job may deploy.
//
// Suppose that commit A waits for approval in prod, and commit B reverts it. The run of B finds no work in prod, because A was never
// deployed there, and so starts no job. If A were deployed now, nothing would undo it. If the branch's head does have work in the
// environment, this job may proceed, because the job of the head's run follows it.
func (s *step) declineReverted(ctx context.Context, ops Operations, name string) int {
	branch, onBranch := strings.CutPrefix(s.event.Ref, "refs/heads/")
	choosesCommit := s.gh.GetInput("source-revision") != "" || s.gh.GetInput("allow-older-source") == "true"
	if !onBranch || choosesCommit || !s.event.Form.deploysCommit() {
		return exitOK
	}
	head := &branchHeadCall{branch: branch, own: s.event.SHA, environment: name}
	if _, err := s.query(ctx, ops, preset{"operation": string(params.Status), "environment": name}, func(req *Request) { req.Call = head }); err != nil {
		return s.end(report.RunFailed, fmt.Errorf("cannot check %s for a revert of this commit: %w", branch, err))
	}
	if head.moved == "" {
		return exitOK
	}
	if head.hasEnvironment {
		if work := s.findWork(ctx, ops, name, head.moved); work.pending || work.declined != nil {
			return exitOK
		}
	}
	if !s.findWork(ctx, ops, name, "").pending { // this job has nothing to deploy either, so let its converge report that
		return exitOK
	}
	problem := report.Problem{Severity: report.Error,
		Message: fmt.Sprintf("commit %s was not deployed: %s is now at %s, which has no work for %s, so the changes were reverted or replaced",
			report.Abbreviate(s.event.SHA), branch, report.Abbreviate(head.moved), name),
		Fix: "to deploy them after all, commit them again"}
	s.raise(report.Serial(newSink(s.log)), problem)
	s.warnOf(s.files().Summary(markdown.Declined(name, problem)), "the job has no summary")
	return max(exitFailed, s.end(report.RunStale, nil))
}

// A branchHeadCall finds out whether a branch has moved on from the run's own commit.
type branchHeadCall struct {
	branch, own, environment string
	// moved is set to the branch's head if that is not the run's own commit.
	moved string
	// hasEnvironment is set unless that head is known to lack the environment.
	hasEnvironment bool
}

func (c *branchHeadCall) run(ctx context.Context, e *engine.Engine, _ report.Sink) (Result, error) {
	head, exists, err := e.Checkout.RemoteHead(ctx, c.branch)
	if err != nil || !exists || head == c.own {
		return Result{}, err
	}
	tree, err := e.Inspect.Environments.TreeAt(ctx, head)
	if err != nil {
		return Result{}, err
	}
	c.moved = head
	c.hasEnvironment = true
	// Errors are ignored here, because the plan that follows reports invalid documents.
	if project, err := environment.LoadProject(tree); err == nil {
		names, err := environment.Names(tree, project)
		c.hasEnvironment = err != nil || slices.Contains(names, c.environment)
	}
	return Result{}, nil
}

// query runs a read-only operation without reporting its result. It calls adjust on the request first.
func (s *step) query(ctx context.Context, ops Operations, p preset, adjust func(*Request)) (Result, error) {
	job, err := s.parsePresets([]preset{p})
	if err != nil || len(job.Requests) == 0 {
		return Result{}, err
	}
	adjust(&job.Requests[0])
	return ops.Run(ctx, job.Requests[0], report.Serial())
}
