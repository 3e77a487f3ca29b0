package workflowfile

import (
	"fmt"
	"path"
	"slices"
	"strings"
)

// The IDs of the jobs that are not stages. No generated job may be renamed, because required checks match by name.
const (
	checkJob     = "check"
	routeJob     = "route"
	promotionJob = "plan-promotion"
	startJob     = "start-promotion"
)

// Conditions on the variables of the job check.
const (
	isTrusted   = "env.TRUSTED == 'true'"
	runsDrivers = "env.DOCUMENTS_ONLY != 'true'"
)

// A job holds the values from which the template renders one job. Each run of it serves one of Environments.
type job struct {
	W  workflowData
	ID string
	// Environment is the name of the job's environment, or an expression for it.
	Environment  string
	Environments []string
	Needs        []string
	// starters are the needs that can start a stage, in the order in which they run.
	starters []string
	// If is the job's condition, and Remark the comment above it. StopIf is the condition of a first step that fails the job.
	If, StopIf expression
	Remark     string
	Outputs    []output
	Steps      []setupStep
	// Secrets holds the expressions that pass repository secrets to the job, by the name of the environment variable.
	Secrets map[string]expression
	// Azure and DriverEnv are the variables and the input driver-env with which the Action's tools use the Azure login.
	Azure     []variable
	DriverEnv []string
	// Permissions are YAML entries, in addition to the job's fixed ones.
	Permissions []string
	// CachedDocuments are the arguments of hashFiles that select the documents, or "" if the job has no cache.
	CachedDocuments string
	// Promoted reports that a stage has a promotion target. Matrix reports that the job has several environments.
	Promoted, Matrix bool
}

// A setupStep prepares a job for its Units. With holds YAML entries.
type setupStep struct {
	Name, If, Uses, Run string
	With                []string
}

// Route returns the first job, which selects the stage to start.
func (w workflowData) Route() job {
	j := job{W: w, ID: routeJob, Needs: w.tests[routeJob], Outputs: w.outputs(w.stages())}
	for _, name := range []string{"rollback-revision", "previewed-effects"} {
		j.Outputs = append(j.Outputs, output{name, expression{"steps.gitopsctr.outputs." + name}})
	}
	if w.PromotesStage() && !w.Gitea {
		listed := expression{"steps.gitopsctr.outputs.next == ''", "&& steps.gitopsctr.outputs.next-environments || ''"}
		j.Outputs = append(j.Outputs, output{plansOutput, listed})
	}
	j.If = expression{`contains(fromJSON('["push", "schedule", "workflow_dispatch"]'), github.event_name)`}
	if len(j.Needs) > 0 {
		j.If = append(j.If, "&& !cancelled()", "&& (success() || "+isUrgent+")")
		j.Remark = urgentRemark
	}
	return j
}

// PlanPromotion returns the job that plans a promotion.
func (w workflowData) PlanPromotion() job {
	selector := "inputs.environment"
	if w.PromotesStage() {
		selector = matrixName
	}
	j := w.newJob(promotionJob, selector, w.Promoted)
	j.Needs = append([]string{routeJob}, w.tests[promotionJob]...)
	j.If = expression{"inputs.operation == 'plan-promotion' || inputs.operation == 'promote'"}
	j.Outputs = w.outputs(slices.DeleteFunc(w.stages(), func(s stage) bool { return !s.promoted }))
	return j
}

// Check returns the job that plans pull requests and checks for drift.
func (w workflowData) Check() job {
	j := w.newJob(checkJob, "matrix.environment", w.checked())
	j.If = expression{"github.event_name != 'push' && github.event_name != 'workflow_dispatch'"}
	j.Needs = w.tests[checkJob]
	if len(j.Needs) > 0 {
		j.If = append(j.If, "&& !cancelled()")
	}
	return j
}

// Jobs returns one job per stage. Each job needs all earlier stages, because any of them may start it. It also needs the tests that
// those stages wait for. A stage without work is skipped, so waiting for the stage does not prove that its tests passed.
func (w workflowData) Jobs() (jobs []job) {
	stages := w.stages()
	earlier := []string{routeJob}
	tests := w.tests[routeJob]
	for i, s := range stages {
		j := w.newJob(s.id, "matrix.environment", s.environments)
		j.starters = slices.Clone(earlier)
		j.Promoted = s.promoted
		j.Outputs = w.outputs(stages[i+1:])
		if s.promoted {
			j.starters = append(j.starters, promotionJob)
		}
		if s.promotesTogether() {
			j.starters = append(j.starters, startJob)
		}
		tests = slices.Compact(slices.Sorted(slices.Values(slices.Concat(tests, w.tests[s.id]))))
		j.waitFor(tests)
		earlier = append(earlier, s.id)
		jobs = append(jobs, j)
	}
	return jobs
}

// newJob returns a job with the tools and access that the environments need. selector is the expression that selects one of several.
func (w workflowData) newJob(id, selector string, environments []string) job {
	needs := w.needs(environments...)
	deploys := id != checkJob && id != promotionJob
	j := job{W: w, ID: id, Environment: "${{ " + selector + " }}", Environments: environments, Matrix: len(environments) > 1}
	documents := w.EnvironmentsPath
	if deploys && !j.Matrix {
		j.Environment = environments[0]
		documents = path.Join(documents, environments[0])
	}
	var trusted, logsIn []string
	if id == checkJob {
		trusted = []string{isTrusted}
		logsIn = []string{isTrusted, runsDrivers}
	}
	if w.installsTools() {
		j.Steps = setupSteps(w.toolchains(needs))
	}
	for _, c := range clouds {
		if slices.Contains(needs.Clouds, c) && !w.Gitea {
			j.Steps = append(j.Steps, c.login(logsIn))
			j.Permissions = []string{"id-token: write # the cloud login"}
		}
	}
	if slices.Contains(needs.Clouds, azure) && !w.Gitea {
		j.passAzureLogin(needs.Secrets)
	}
	if needs.Packages == "write" && deploys {
		j.Permissions = append(j.Permissions, "packages: write")
	} else if w.needs(w.checked()...).Packages != "" { // a Unit may read the Artifact of another environment
		j.Permissions = append(j.Permissions, "packages: read")
	}
	j.Secrets = w.secrets(selector, environments, trusted)
	if needs.Downloads {
		j.CachedDocuments = literal(documents+"/**") + ", " + literal(w.StackTemplatesPath+"/**")
	}
	return j
}

// toolchains returns the tools that a job installs. All jobs install a chosen default tool, so that an update can recognise it, and
// a job that gains a Unit has it.
func (w workflowData) toolchains(needs Needs) []Toolchain {
	toolchains := slices.Clone(needs.Toolchains)
	if needs.WritesCache && w.IsNew() && !slices.Contains(toolchains, Toolchain{tool: buildxTool}) {
		toolchains = append(toolchains, Toolchain{tool: cacheTool})
	}
	if len(needs.DefaultToolDirs) == 0 && !w.DefaultTool.needsSetup() {
		return toolchains
	}
	return append([]Toolchain{w.DefaultTool.toolchain()}, toolchains...)
}

// secrets returns the expression for each secret variable that the environments use. The expression yields the repository secret only
// if the conditions hold and the environment that selector chooses uses the variable. Otherwise it yields "".
func (w workflowData) secrets(selector string, environments, conditions []string) map[string]expression {
	values := map[string]expression{}
	for _, variable := range w.needs(environments...).Secrets {
		users := slices.DeleteFunc(slices.Clone(environments), func(name string) bool { return !slices.Contains(w.Needs[name].Secrets, variable) })
		terms := slices.Clone(conditions)
		secret := "secrets." + secretName(variable)
		if len(users) < len(environments) {
			terms = append(terms, fmt.Sprintf(`contains(fromJSON('[%s]'), %s)`, jsonItems(users), selector))
		}
		if len(terms) > 0 {
			secret += " || ''"
		}
		values[variable] = joined("&&", append(terms, secret))
	}
	return values
}

// secretName returns the repository secret for a variable. Forges allow neither hyphens nor their own prefix in its name.
func secretName(variable string) string {
	name := strings.ReplaceAll(variable, "-", "_")
	if rest, reserved := strings.CutPrefix(name, "GITHUB_"); reserved && rest != "TOKEN" {
		return "GH_" + rest
	}
	return name
}
