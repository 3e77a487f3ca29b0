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
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// The generated workflow deploys environments in stages, such as dev, then staging, then prod. Its first job runs the operation route,
// and the job of each stage runs deliver. Both end by looking for the next stage that has work, and set their output next to its
// number, which starts that stage's job. Stages without work are thus skipped, and their approvers are not asked. A job that fails,
// is replaced in its queue or leaves work undone does not set the output, so no later stage starts.
// Before it deploys, each job checks that its changes are still wanted; see stage_check.go.

// stagesVariable lists the stages, separated by spaces, and the environments of each, separated by commas.
const stagesVariable = "GITOPSCTR_STAGES"

// omittedVariable lists the environments that the team has left out of the stages.
const omittedVariable = "GITOPSCTR_OMITTED"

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

// before returns the environments of the stages before an index, apart from one.
func (all stages) before(index int, except string) (names []string) {
	for _, name := range slices.Concat(all[:max(index, 0)]...) {
		if name != except && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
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
		s.warnOfNewEnvironments(ctx, ops, all)
		return s.startNextStage(ctx, ops, all, 0)
	}
	if startsStage { // report wrong inputs now, before the approval
		if _, err := s.parsePresets(form.deployment(form["environment"])); err != nil {
			return s.end(report.RunFailed, err)
		}
	}
	if code := s.runPresets(ctx, ops, form.preview()); code != exitOK || !startsStage {
		return code
	}
	if form.deploysCommit() {
		if err := s.previewConverge(ctx, ops, all); err != nil {
			return s.end(report.RunFailed, err)
		}
	}
	return s.startSelected(all)
}

// warnOfNewEnvironments warns about each environment that the workflow neither deploys nor omits.
func (s *step) warnOfNewEnvironments(ctx context.Context, ops Operations, all stages) {
	var names []string
	_, err := s.query(ctx, ops, preset{"operation": string(params.Status), "environment": all[0][0]}, func(req *Request) {
		req.Call = readCall(func(_ context.Context, e *engine.Engine) (err error) {
			names, err = e.Stages.EnvironmentNames()
			return err
		})
	})
	s.warnOf(err, "cannot look for new environments")
	known := slices.Concat(all, parseStages(s.gh.Getenv(omittedVariable)))
	for _, name := range names {
		if known.indexOf(name, "") < 0 {
			s.warn("this workflow does not deploy the environment "+name,
				"run gitopsctr create workflow --force, or list it in the workflow's variable "+omittedVariable)
		}
	}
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
	var earlier []string
	if form.followsStages() || form["approve"] != "" { // any other manual converge bypasses the earlier stages on purpose
		earlier = all.before(own, environment)
	}
	l, err := s.findLimits(ctx, ops, environment, earlier)
	if err != nil {
		return s.end(report.RunFailed, err)
	}
	if code := s.deploy(ctx, ops, environment, l); code != exitOK || !form.followsStages() || own == len(all)-1 {
		return code
	}
	return s.continueAfter(ctx, ops, all, own, environment, l)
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
			req.FailOn.ExceptLeftOut = true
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
