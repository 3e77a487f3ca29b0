package action

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/stepfile"
	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// The generated workflow deploys environments in stages, such as dev, then staging, then prod. Its first job runs the operation route,
// and the job of each stage runs deliver. Both end by looking for the next stage that has work, and set their output next to its
// number, which starts that stage's job. Stages without work are thus skipped, and their approvers are not asked. A job that fails,
// is replaced in its queue or leaves work undone does not set the output, so no later stage starts.

// stagesVariable lists the stages, separated by spaces, and the environments of each, separated by commas.
const stagesVariable = "GITOPSCTR_STAGES"

// stages holds the environments of each stage.
type stages [][]string

func parseStages(text string) (all stages) {
	for stage := range strings.FieldsSeq(text) {
		all = append(all, strings.Split(stage, ","))
	}
	return all
}

// indexOf returns the stage of a job, or -1. An environment may be in several stages, whose jobs are then named stage-N.
func (all stages) indexOf(environment, job string) int {
	for i, stage := range all {
		if job == fmt.Sprintf("stage-%d", i+1) && slices.Contains(stage, environment) {
			return i
		}
	}
	return slices.IndexFunc(all, func(stage []string) bool { return slices.Contains(stage, environment) })
}

// route implements the first job of the generated workflow. It checks a manual run before anyone is asked to approve it, and
// starts the first stage.
func (s *step) route(ctx context.Context, ops Operations) int {
	form := s.event.Form
	all := parseStages(s.gh.Getenv(stagesVariable))
	// A status ends in this job, and a promotion continues in the job plan-promotion. All other operations start the environment's job.
	startsStage := !slices.Contains([]string{"status", "plan-promotion", "promote"}, form["operation"])
	if err := s.checkRoute(all); err != nil {
		return s.end(report.RunFailed, err)
	}
	if form.followsStages() {
		return s.startNextStage(ctx, ops, all, -1)
	}
	if startsStage { // report wrong inputs now, before the approval
		if _, err := s.parsePresets(form.deployment(form["environment"])); err != nil {
			return s.end(report.RunFailed, err)
		}
	}
	if code := s.runPresets(ctx, ops, form.preview()); code != exitOK || !startsStage {
		return code
	}
	return s.startSelected(all)
}

// checkRoute checks the run's branch, the list of stages and the form.
func (s *step) checkRoute(all stages) error {
	branch := cmp.Or(s.gh.GetInput("source-branch"), s.event.DefaultBranch)
	if s.event.Ref != "refs/heads/"+strings.TrimPrefix(branch, "refs/heads/") {
		return fmt.Errorf("the run is for %s, but only %s is deployed; start it on that branch", s.event.Ref, branch)
	}
	if len(all) == 0 {
		return errors.New(stagesVariable + " is not set; run gitopsctr create workflow --force")
	}
	return s.event.Form.check()
}

// deliver implements the jobs that have credentials. It plans a promotion, or deploys one environment of a stage.
func (s *step) deliver(ctx context.Context, ops Operations) int {
	form := s.event.Form
	all := parseStages(s.gh.Getenv(stagesVariable))
	environment := s.gh.GetInput("environment")
	if err := form.pinRollback(s.gh.GetInput("rollback-revision")); err != nil {
		return s.end(report.RunFailed, err)
	}
	if s.gh.GetInput("plan") == "true" {
		if code := s.runPresets(ctx, ops, form.promotionPlan()); code != exitOK || form["operation"] != "promote" {
			return code
		}
		if s.tally.idle {
			s.note("the promotion changes nothing in " + form["environment"] + ", so its job is not started")
			return exitOK
		}
		return s.startSelected(all)
	}
	own := all.indexOf(environment, s.gh.Getenv("GITHUB_JOB"))
	switch {
	case own < 0:
		return s.end(report.RunFailed, errNoStage(environment))
	case !form.followsStages() && form["environment"] != environment: // Gitea starts all jobs of a matrix
		return s.runJob(ctx, ops, Job{Idle: "the run is for " + form["environment"]}, nil)
	}
	if code := s.declineReverted(ctx, ops, environment); code != exitOK {
		return code
	}
	if code := s.runPresets(ctx, ops, form.deployment(environment)); code != exitOK || !form.followsStages() || own == len(all)-1 {
		return code
	}
	return s.startNextStage(ctx, ops, all, own)
}

func errNoStage(environment string) error {
	return &InputError{"environment", fmt.Sprintf("is %q, which is not in %s", environment, stagesVariable), "run gitopsctr create workflow --force"}
}

// parsePresets parses the presets into one Job, and makes two more outcomes fail its requests. One is a stale commit, which means that a
// newer one was applied already. The other applies to a manual run for one environment: nothing was deployed, because Units are waiting.
func (s *step) parsePresets(presets []preset) (all Job, err error) {
	for _, p := range presets {
		job, err := Parse(p.over(s.gh.GetInput), s.event, s.process.Dir)
		if err != nil {
			return all, err
		}
		for _, req := range job.Requests {
			req.FailOn.Stale = true
			req.FailOn.Idle = !s.event.Form.followsStages() && req.Operation != params.Status
			all.Requests = append(all.Requests, req)
		}
		all.Idle = job.Idle
		all.Warnings = append(all.Warnings, job.Warnings...)
	}
	return all, nil
}

func (s *step) runPresets(ctx context.Context, ops Operations, presets []preset) int {
	job, err := s.parsePresets(presets)
	return s.runJob(ctx, ops, job, err)
}

// startNextStage starts the next stage that has work. own is the index of this job's stage, or -1 in the route job. The search begins
// with the job's own stage, because no later one may start while any of its environments has work left. If a later stage has no work
// except documents that it would refuse, for example because of a hold, the step fails instead of skipping that stage.
func (s *step) startNextStage(ctx context.Context, ops Operations, all stages, own int) int {
	for i := max(own, 0); i < len(all); i++ {
		var pending []string
		var plans []report.Run
		var refusal error
		for _, name := range all[i] {
			switch work := s.findWork(ctx, ops, name, ""); {
			case work.pending, work.declined != nil && i == own: // in this job's own stage, refused documents count as work left
				pending = append(pending, name)
				plans = append(plans, work.plan)
			case work.declined != nil:
				refusal = fmt.Errorf("%s cannot be deployed, so no later stage starts: %w", name, work.declined)
			}
		}
		switch {
		case ctx.Err() != nil, refusal != nil && len(pending) == 0:
			return s.end(report.RunFailed, cmp.Or(ctx.Err(), refusal))
		case len(pending) > 0 && i == own:
			s.raise(report.Serial(newSink(s.log)), report.Problem{Severity: report.Warning,
				Message: "this job starts no later stage, because work is left in " + strings.Join(pending, ", "),
				Fix:     "the job that finishes it continues, or else the next push or scheduled run"})
			return exitOK
		case len(pending) > 0:
			s.warnOf(s.files().Summary(markdown.NextStage(s.event.SHA, plans, s.summaryOptions())), "the job's summary lacks the next stage")
			return s.start(i, pending)
		}
	}
	if own < 0 {
		const idle = "every environment is up to date"
		s.warnOf(s.files().Summary("There is nothing to do: "+idle+".\n"), "the job has no summary")
		return s.runJob(ctx, ops, Job{Idle: idle}, nil)
	}
	return exitOK
}

// startSelected starts the job of the form's environment.
func (s *step) startSelected(all stages) int {
	environment := s.event.Form["environment"]
	if stage := all.indexOf(environment, ""); stage >= 0 {
		return s.start(stage, []string{environment})
	}
	return s.end(report.RunFailed, errNoStage(environment))
}

// start sets the outputs that start a stage. The runner drops a job output that contains any line of a secret, and a JSON secret
// may have lines that are a single bracket. So next is a number, and next-environments is a list without brackets.
func (s *step) start(stage int, environments []string) int {
	s.note("next: " + strings.Join(environments, ", "))
	err := s.files().Outputs([]stepfile.Output{{Name: "next", Value: strconv.Itoa(stage + 1)},
		{Name: "next-environments", Value: strings.Trim(jsonList(environments), "[]")},
		{Name: "matrix", Value: `{"environment":` + jsonList(environments) + `}`}})
	if err != nil {
		return s.end(report.RunFailed, err)
	}
	return exitOK
}
