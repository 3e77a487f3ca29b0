package action

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/base/stepfile"
	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/cmd/workflow"
	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/engine/stage"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// inWorkflow reports whether the step belongs to a job of the generated workflow that routes or deploys.
func (s *step) inWorkflow() bool {
	op := params.Operation(s.gh.GetInput("operation"))
	return op == params.Route || op == params.Deliver
}

// usesForm reports whether the user has started the step with the form, and so can set neither inputs nor flags.
func (s *step) usesForm() bool { return s.inWorkflow() && !s.event.Form.IsZero() }

// runInWorkflow runs the operation route or deliver, unless it would drop a strict input, and returns the exit code.
func (b *batch) runInWorkflow(ctx context.Context, ops Operations) int {
	p := &parser{get: b.gh.GetInput}
	for _, in := range params.Inputs {
		p.checkUsed(in, []params.Operation{params.Operation(p.get("operation"))})
	}
	b.all.Problems = append(b.all.Problems, Job{Warnings: p.warnings}.problems()...)
	if p.err != nil {
		return b.end(report.RunFailed, p.err)
	}
	return b.adopt(b.decide(ctx, ops))
}

// decide returns the Decision of the operation route or deliver.
func (s *step) decide(ctx context.Context, ops Operations) workflow.Decision {
	if s.gh.GetInput("operation") == string(params.Route) {
		return workflow.Route(ctx, s.workflowJob(), taskRunner{s, ops})
	}
	return workflow.Deliver(ctx, s.workflowJob(), taskRunner{s, ops})
}

// workflowJob reads the facts of the step's job.
func (s *step) workflowJob() workflow.Job {
	input, e := s.gh.GetInput, s.event
	var project Request
	project.Directory = platform.Absolute(s.process.Dir, input("working-directory"))
	job := workflow.Job{
		ID:            s.gh.Getenv("GITHUB_JOB"),
		Trigger:       workflow.Trigger{RunID: e.RunID, Ref: e.Ref, Commit: e.SHA, Scheduled: e.Name == "schedule"},
		Definition:    s.workflowOf("").Form,
		Stages:        stage.ParseSequence(s.gh.Getenv(dispatch.StagesVariable)),
		Omitted:       stage.ParseSequence(s.gh.Getenv(dispatch.OmittedVariable)),
		SourceBranch:  cmp.Or(input("source-branch"), e.DefaultBranch),
		ChoosesCommit: input("source-revision") != "" || input("allow-older-source") == "true",
		Environment:   input("environment"),
		Plans:         input("plan") == "true",
		RequiresCodes: input(requiresCodes) == "true",
		Bindings:      workflow.Bindings{Effects: input(workflow.PreviewedEffects), Revision: input(workflow.RollbackRevision)},
		Directory:     project.Directory,
		Workspace:     s.process.Dir,
		Page:          s.summaryOptions(),
		WorkflowOf:    s.workflowOf,
		Masked:        s.notifier(project).Masked,
	}
	if !e.Forced {
		job.Trigger.Before = e.Before
	}
	if s.usesForm() {
		job.Form = e.Form
	}
	return job
}

// requiresCodes is an input of the job plan-promotion.
const requiresCodes = "require-approval-codes"

// adopt makes a Decision the result of the batch. It writes the outputs, and returns the exit code.
func (b *batch) adopt(d workflow.Decision) int {
	d.Run.Environment = cmp.Or(d.Run.Environment, b.all.Environment)
	d.Run.Problems = slices.Concat(b.all.Problems, d.Problems)
	b.all, b.topics = d.Run, d.Topics
	if err := b.setOutputs(outputsOfDecision(d)); err != nil {
		b.topics = append(b.topics, markdown.NoNextJob(b.describe(err)[0], b.summaryOptions()))
		return max(d.Exit, b.fail(report.Serial(newSink(b.log)), err))
	}
	return d.Exit
}

// outputsOfDecision returns the outputs of a job. Of two with one name, the runner keeps the later.
//
// The runner drops a job output that contains any line of a secret, and a JSON secret may have lines that are a single bracket. So next is
// a number, and next-environments is a list without brackets.
func outputsOfDecision(d workflow.Decision) []stepfile.Output {
	out := slices.Clone(d.Outputs)
	add := func(name, value string) {
		if value != "" {
			out = append(out, stepfile.Output{Name: name, Value: value})
		}
	}
	add(workflow.PreviewedEffects, d.Bindings.Effects)
	add(workflow.RollbackRevision, d.Bindings.Revision)
	switch {
	case d.KeepsLists:
		add("result", string(d.Result))
	case d.Result != "":
		out = append(out, outputsOf(Result{}, tally{result: d.Result})...)
	}
	environments := jsonList(d.Next.Environments)
	if d.Next.Stage > 0 {
		add("next", strconv.Itoa(d.Next.Stage))
		add("matrix", `{"environment":`+environments+`}`)
	}
	add("next-environments", strings.Trim(environments, "[]"))
	return out
}
