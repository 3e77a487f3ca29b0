package workflowfile

import (
	"fmt"
	"regexp"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/dispatch"
)

// The form offers each stage of several environments. Only the promotion of such a stage needs more than the stage's own job: the job
// plan-promotion then has a matrix, and the job start-promotion joins its plans. A workflow without such a stage has neither.

const (
	// namesStage is the condition that the form selects a stage.
	namesStage = "startsWith(inputs.environment, '" + dispatch.StagePrefix + "')"
	// plansOutput is the output with which route lists the environments to plan.
	plansOutput = "stage-to-plan"
)

// StageEntries returns the form's choices for the stages. A choice means the first stage that has its environment beside others. An
// existing choice stays if it can, because scripts may use it.
func (w workflowData) StageEntries() (entries []string) {
	var earlier []string
	for _, members := range w.Stages {
		if len(members) == 1 {
			continue
		}
		var names []string
		for _, member := range members {
			if !slices.Contains(earlier, member) {
				names = append(names, dispatch.StageOf(member))
			}
		}
		if names = append(among(names, w.choices), names...); len(names) > 0 {
			entries = append(entries, names[0])
		}
		earlier = append(earlier, members...)
	}
	return entries
}

// promotesTogether reports whether one run can promote the stage's environments.
func (s stage) promotesTogether() bool { return s.promoted && len(s.environments) > 1 }

// PromotesStage reports whether the workflow has the job start-promotion.
func (w Workflow) PromotesStage() bool {
	return slices.ContainsFunc(w.stages(), stage.promotesTogether)
}

// StartPromotion returns the job that shows the plans of a stage on one page, and starts the stage.
func (w workflowData) StartPromotion() job {
	return job{W: w, ID: startJob, Needs: append([]string{routeJob, promotionJob}, w.tests[startJob]...),
		If:      expression{"!cancelled() && needs." + promotionJob + ".result != 'skipped'", "&& " + namesStage},
		Remark:  "Runs even if a plan failed, in order to name it.",
		Outputs: w.outputs(slices.DeleteFunc(w.stages(), func(s stage) bool { return !s.promotesTogether() }))}
}

// PlannedEnvironments returns the expression for the matrix of plan-promotion: the form's environment, or those that route has listed. If
// the runner dropped that output, the expression falls back to all promotion targets.
func (j job) PlannedEnvironments() expression {
	return expression{
		"fromJSON(format('[{0}]',",
		"!" + namesStage + ` && format('"{0}"', inputs.environment)`,
		"|| needs.route.outputs." + plansOutput,
		"|| " + literal(jsonItems(j.Environments)) + "))",
	}
}

// readsFormEnvironment matches the form's environment in an expression.
var readsFormEnvironment = regexp.MustCompile(`\b(?:github\.event\.)?inputs\.environment\b([^-]|$)`)

// selectPlannedEnvironment makes the team's settings and steps in the job plan-promotion read the environment from the matrix if the job
// has one, and otherwise from the form.
func (u *update) selectPlannedEnvironment(job *yaml.Node) {
	replace := func(text string) string { return readsMatrix.ReplaceAllLiteralString(text, "inputs.environment") }
	if u.PromotesStage() {
		replace = func(text string) string { return readsFormEnvironment.ReplaceAllString(text, matrixName+"$1") }
	}
	for _, key := range keys(job) {
		if key != "strategy" {
			rewrite(field(job, key), replace)
		}
	}
}

// warnOfStageEntries names the jobs in which the team reads the form's environment, if the form gains a stage. A guard that compares it with
// an environment's name would miss that choice.
func (u *update) warnOfStageEntries(jobs *yaml.Node) {
	added := slices.DeleteFunc(u.data().StageEntries(), func(entry string) bool { return slices.Contains(u.choices, entry) })
	readers := slices.DeleteFunc(keys(jobs), func(id string) bool {
		return id == promotionJob || id == startJob || !mentions(field(jobs, id), readsFormEnvironment)
	})
	if len(added) > 0 && len(readers) > 0 {
		u.warnings = append(u.warnings, fmt.Sprintf("inputs.environment can now be %q; check its uses in %s, and use %s in the job of a stage",
			added[0], wording.All(readers), matrixName))
	}
}

var (
	// singlePlan matches the artifact with a promotion's plan in a workflow that promotes no stage, and memberPlans those in one that does.
	singlePlan  = regexp.MustCompile(`\bgitopsctr-promotion([^\w.*-]|$)`)
	memberPlans = regexp.MustCompile(`\bgitopsctr-promotion-`)
)

// warnOfRenamedPlan names the jobs in which the team reads the artifact of a promotion by a name that the update replaces.
func (u *update) warnOfRenamedPlan(jobs *yaml.Node) {
	former, name := memberPlans, "gitopsctr-promotion"
	if u.PromotesStage() {
		former, name = singlePlan, "gitopsctr-promotion-ENVIRONMENT"
	}
	old := field(parseNode(u.existing), "jobs", promotionJob)
	readers := slices.DeleteFunc(keys(jobs), func(id string) bool { return !mentions(field(jobs, id), former) })
	if isRenamed := old != nil && len(u.Promoted) > 0 && mentions(old, former); isRenamed && len(readers) > 0 {
		u.warnings = append(u.warnings, "the plan of a promotion is now the artifact "+name+"; correct its name in "+wording.All(readers))
	}
}
