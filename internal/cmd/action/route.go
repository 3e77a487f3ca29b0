package action

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/engine/stage"
	"github.com/gitopsctr/gitopsctr/internal/form"
)

// A routing is a job of the operation route. It has no credentials, and changes nothing.
type routing struct{ *workflowJob }

// route implements the first job of the generated workflow. It checks a manual run before anyone is asked to approve it, and
// starts the first stage.
func (r routing) route(ctx context.Context) int {
	f := r.step.own
	router := r.newRouter()
	if err := r.checkRoute(); err != nil {
		return r.fail(err)
	}
	if f.FollowsStages() {
		r.warnOfNewEnvironments(ctx, router)
		return r.startNextStage(ctx, router, 0)
	}
	if f.NamesStage() {
		return r.routeStage(ctx)
	}
	// A status ends in this job, and a promotion continues in the job plan-promotion. All other operations start the environment's job.
	if f.Operation() == form.Status || f.Operation().Has(form.Promotes) {
		return r.runDry(ctx)
	}
	shown, code := r.previewForm(ctx, router)
	if code != exitOK {
		return code
	}
	if err := r.passOn(shown); err != nil {
		return r.fail(err)
	}
	return r.startSelected(ctx)
}

// checkRoute checks the run's branch, the list of stages and the form.
func (r routing) checkRoute() error {
	branch := cmp.Or(r.step.gh.GetInput("source-branch"), r.step.event.DefaultBranch)
	if r.step.event.Ref != "refs/heads/"+strings.TrimPrefix(branch, "refs/heads/") {
		return fmt.Errorf("the run is for %s, but only %s is deployed; start it on that branch", r.step.event.Ref, branch)
	}
	if len(r.stages) == 0 {
		return errors.New(form.StagesVariable + " is not set; run gitopsctr create workflow --force")
	}
	return checkForm(r.step.own, r.step.formDefinition())
}

// warnOfNewEnvironments warns about each environment that the workflow neither deploys nor omits.
func (r routing) warnOfNewEnvironments(ctx context.Context, router stage.Router) {
	names, err := router.Unlisted(ctx, stage.ParseSequence(r.step.gh.Getenv(form.OmittedVariable)))
	r.step.warnOf(err, "cannot look for new environments")
	for _, name := range names {
		r.step.warn("this workflow does not deploy the environment "+name,
			"run gitopsctr create workflow --force, or list it in the workflow's variable "+form.OmittedVariable)
	}
}

// routeStage implements the jobs without credentials. The job start-promotion has the input plan.
func (r routing) routeStage(ctx context.Context) int {
	f := r.step.own
	selected, err := r.selectStage()
	switch {
	case err != nil:
		return r.fail(err)
	case f.Operation() == form.Status:
		return r.reportStageStatus(ctx, selected)
	case !f.Operation().Has(form.Promotes):
		return r.previewStage(ctx, selected)
	case r.step.gh.GetInput("plan") == "true":
		return r.startPromotion(ctx, selected)
	}
	return r.startPlans(ctx, selected)
}

// forMember returns the routing that previews the form for one member. It logs as usual, and collects a page of its own.
func (r routing) forMember(name string) routing {
	s := r.step
	member := &step{process: s.process, event: s.event, gh: s.gh, log: s.log, own: s.own.In(name), holdsOn: s.holdsOn,
		previewsMember: true}
	return routing{newWorkflowJob(member, r.ops)}
}
