package workflowfile

import (
	"bytes"
	"cmp"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/gitopsctr/gitopsctr/internal/dispatch"
)

// Update renders the workflow and keeps the team's edits to the existing file, which may be empty.
// "The team" are the users who own the file: they may have added jobs, steps and settings, and changed generated values.
//
// Update renders a fresh workflow and copies those edits into it. Only the keys that connect the jobs, such as needs and if, are
// always generated anew. It returns the existing text if that is up to date.
func (w Workflow) Update(existing []byte) (text []byte, warnings []string, err error) {
	if err := checkLayout(existing); err != nil {
		return nil, nil, err
	}
	var before, after map[string]any
	if err := yaml.Unmarshal(existing, &before); err != nil {
		return nil, nil, err
	}
	u := newUpdate(w, strings.ReplaceAll(string(existing), "\r\n", "\n"))
	if len(u.Stages) == 0 && len(w.Stages) > 0 {
		return nil, nil, fmt.Errorf("%s names no environment of the Project", dispatch.StagesVariable)
	}
	if text, err = u.YAML(); err != nil || len(before) == 0 {
		return text, u.actionWarnings(), err
	}
	fresh := parseNode(string(text))
	if err := u.carryJobs(field(fresh, "jobs")); err != nil {
		return nil, nil, err
	}
	if err := u.connectTeamJobs(field(fresh, "jobs")); err != nil {
		return nil, nil, err
	}
	u.carrySettings(fresh)
	u.warnOfLongForm(formIn(fresh))
	u.warnOfStageEntries(field(fresh, "jobs"))
	u.warnOfRenamedPlan(field(fresh, "jobs"))
	if err := u.checkDefaultTools(fresh); err != nil {
		return nil, nil, err
	}
	if text, err = encodeWorkflow(withAliases(fresh, u.Gitea)); err != nil {
		return nil, nil, err
	}
	if err := yaml.Unmarshal(text, &after); err != nil {
		return nil, nil, fmt.Errorf("a job name or an anchor of yours conflicts with the generated ones: %w", err)
	}
	if reflect.DeepEqual(before, after) {
		return existing, nil, nil
	}
	if bytes.Contains(existing, []byte("\r\n")) {
		text = bytes.ReplaceAll(text, []byte("\n"), []byte("\r\n"))
	}
	return text, slices.Concat(u.warnings, u.stepWarnings(), u.actionWarnings()), nil
}

// An update is one run of Workflow.Update. Its Workflow is adjusted to the existing file, and so has that file's Action, order of stages
// and tests. Merging modifies YAML trees, so the methods parse the existing text again whenever they need a tree of their own.
type update struct {
	Workflow
	existing string
	// existingAction is the Action of the existing file. replacesAction reports that the user chose one.
	existingAction Action
	replacesAction bool
	// team lists the team's own jobs in the existing file.
	team []string
	// oldStages are the jobs of the existing file that deploy a stage, in the file's order.
	oldStages []stage
	// added are the generated steps that the existing jobs lack.
	added    []addedStep
	warnings []string
}

func newUpdate(w Workflow, existing string) *update {
	u := &update{Workflow: w.WithStagesOf([]byte(existing)).WithVariantOf([]byte(existing)).WithAgeKeyOf([]byte(existing)),
		existing: existing, replacesAction: w.Action != Action{}}
	old := parseNode(u.existing)
	jobs := field(old, "jobs")
	u.existingAction = actionIn(jobs)
	u.Action = cmp.Or(w.Action, u.existingAction)
	if old != nil {
		u.DefaultTool = keptDefaultTool(old)
	}
	u.warnOfStages(textOf(field(old, "env", dispatch.StagesVariable)), w.Stages)
	u.choices = scalars(field(formIn(old), "environment", "options"))
	u.classify(old)
	u.warnOfJobs()
	u.tests = u.findTests(jobs)
	return u
}

// actionWarnings returns the warnings about an Action that the user did not choose.
func (u *update) actionWarnings() []string {
	switch {
	case u.replacesAction:
		return nil
	case u.Action.isDefault():
		return u.Action.unpublished()
	}
	return []string{"the Action stays " + u.Action.uses(u.Action.host) + "; if it is older than this binary, it may lack operations " +
		"that the file uses; change it with --action OWNER/REPO@REF"}
}

// warnOfStages reports how the stages differ from the existing file's value of dispatch.StagesVariable, or else from the suggested ones.
func (u *update) warnOfStages(existing string, suggested [][]string) {
	stages := dispatch.FormatStages(u.Stages)
	suggestion := dispatch.FormatStages(limitStages(suggested, u.environments()))
	switch {
	case existing == "":
	case stages != existing:
		u.warnings = append(u.warnings, fmt.Sprintf("the stages are now %q; to change them, edit %s and update the file again", stages, dispatch.StagesVariable))
	case stages != suggestion:
		u.warnings = append(u.warnings, fmt.Sprintf("the order in %s is kept; the documents suggest %q", dispatch.StagesVariable, suggestion))
	}
	for _, name := range u.omitted {
		u.warnings = append(u.warnings, fmt.Sprintf("the workflow does not deploy %s, because %s leaves it out", name, dispatch.StagesVariable))
	}
}

// classify sorts the jobs of the existing workflow into the team's own, the stages and the other generated ones. It warns about those of
// the last kind that the update removes.
func (u *update) classify(workflow *yaml.Node) {
	current := []string{checkJob, routeJob}
	if len(u.Promoted) > 0 {
		current = append(current, promotionJob)
	}
	if u.PromotesStage() {
		current = append(current, startJob)
	}
	for _, id := range keys(field(workflow, "jobs")) {
		step := u.existingAction.stepIn(field(workflow, "jobs", id))
		namedAsStage := strings.HasPrefix(id, "deploy-") || strings.HasPrefix(id, "stage-")
		switch {
		case step == nil, id == startJob && textOf(field(step, "with", "operation")) != "route": // the team may use that name while it is free
			u.team = append(u.team, id)
		case namedAsStage && deliversStage(step), slices.Contains(idsOf(u.stages()), id):
			u.oldStages = append(u.oldStages, stage{id: id, position: len(u.oldStages) + 1, environments: deployedBy(workflow, id, step)})
		case slices.Contains(current, id):
		case id == promotionJob, id == startJob:
			u.warnOfRemoval(id)
		default:
			u.team = append(u.team, id)
		}
	}
}

// carrySettings copies the team's top-level settings, which are all keys except jobs, into the newly rendered workflow.
func (u *update) carrySettings(fresh *yaml.Node) {
	old := parseNode(u.existing)
	if len(u.team) == 0 {
		remove(old, "permissions") // no other job inherits them
	}
	if len(old.Content) > 0 && strings.HasPrefix(old.Content[0].HeadComment, "# Plans pull requests") {
		old.Content[0].HeadComment = ""
	}
	// The inputs of a manual run are generated, so their old definitions must not override the new ones.
	inputs := formIn(old)
	remove(inputs, "operation", "environment", "from", "revision", "unit")
	remove(field(inputs, string(dispatch.Service)), "description") // these descriptions list operations, which may have changed
	remove(field(inputs, "reason"), "description")
	remove(field(inputs, "id"), "description")
	remove(field(old, "env"), dispatch.StagesVariable, dispatch.OmittedVariable)
	remove(old, "jobs")
	overlay(fresh, old, "jobs")
}

// carryJobs copies the team's edits and own jobs into the newly rendered jobs. A new job takes its settings and steps from the most
// similar existing one.
func (u *update) carryJobs(jobs *yaml.Node) error {
	old := field(parseNode(u.existing), "jobs")
	for _, id := range keys(jobs) {
		job := field(jobs, id)
		u.keepVersions(job, old)
		switch {
		case slices.Contains(idsOf(u.stages()), id): // see below
		case u.existingAction.stepIn(field(old, id)) != nil:
			u.carryJob(job, id, parseNode(u.existing), id)
		case id == routeJob, id == startJob:
			if runner := cmp.Or(field(old, routeJob, "runs-on"), field(old, checkJob, "runs-on")); runner != nil {
				*field(job, "runs-on") = *runner
			}
		case id == promotionJob:
			u.copyCheck(job)
		}
	}
	u.selectPlannedEnvironment(field(jobs, promotionJob))
	for _, s := range u.stages() {
		if err := u.carryStage(field(jobs, s.id), s); err != nil {
			return err
		}
	}
	for i, id := range keys(old) {
		if !slices.Contains(u.team, id) {
			continue
		}
		if err := u.followStages(id, field(old, id)); err != nil {
			return err
		}
		jobs.Content = append(jobs.Content, old.Content[2*i:2*i+2]...)
	}
	return nil
}

// copyCheck gives a new job for the plan of a promotion the settings and steps of the job that plans pull requests.
func (u *update) copyCheck(job *yaml.Node) {
	manual := strings.NewReplacer("matrix.environment", "inputs.environment", "env.TRUSTED", "'true'", " && "+runsDrivers, "")
	workflow := parseNode(manual.Replace(u.existing))
	check := field(workflow, "jobs", checkJob)
	remove(u.existingAction.stepIn(check), "name")
	remove(check, "concurrency")
	u.copyJob(job, promotionJob, workflow, checkJob)
	remove(field(job, "env"), "TRUSTED", "DOCUMENTS_ONLY")
	if len(keys(field(job, "env"))) == 0 {
		remove(job, "env")
	}
	remove(field(generatedStep(job), "with"), "comment-mode", "drift-issue", "documents-only", buildInput)
}

// copyJob gives a new job the settings and steps of the job source in a workflow.
func (u *update) copyJob(job *yaml.Node, id string, workflow *yaml.Node, source string) {
	steps := len(stepsOf(job))
	remove(field(workflow, "jobs", source), "environment", "name")
	u.carryJob(job, id, workflow, source)
	if len(stepsOf(job)) > steps {
		u.warnings = append(u.warnings, fmt.Sprintf("the new job %s has your steps from %s; check that their logins suit it", id, source))
	}
}

// carryJob copies the team's settings and steps into the job id, from the job with the ID source. It modifies workflow, which the caller
// must not use again.
func (u *update) carryJob(job *yaml.Node, id string, workflow *yaml.Node, source string) {
	old := field(workflow, "jobs", source)
	step := generatedStep(job)
	oldStep := u.existingAction.stepIn(old)
	if oldStep == nil {
		return
	}
	// Keep only the permissions that the team added.
	permissions := cmp.Or(field(old, "permissions"), field(workflow, "permissions"))
	remove(permissions, "contents", "pull-requests", "issues", "actions")
	if textOf(field(job, "permissions", "packages")) == "write" {
		remove(permissions, "packages")
	}
	overlay(field(job, "permissions"), permissions, "")
	u.removeGeneratedSecrets(field(old, "env"), field(oldStep, "env"))
	mergeAzureLogin(step, oldStep, old, workflow)
	remove(field(step, "env"), keys(field(old, "env"))...) // a step's variables would hide the team's values in the job
	u.recordAdded(id, stepsOf(job), stepsOf(old), step)
	field(job, "steps").Content = u.mergeSteps(stepsOf(job), stepsOf(old), step, oldStep)
	keepAnchor(field(job, "steps"), field(old, "steps"))
	removeGeneratedOutputs(field(old, "outputs"))
	if !setsQueue(old) {
		remove(old, "concurrency")
	}
	remove(old, "needs", "if", "strategy", "permissions", "steps")
	overlay(job, old, "steps")
}

// setsQueue reports whether the team has given a job's concurrency group a queue, which no generated group has.
func setsQueue(job *yaml.Node) bool { return field(job, "concurrency", "queue") != nil }

// generatedOutput matches the job outputs that start a stage, as "NAME: VALUE".
var generatedOutput = regexp.MustCompile(`^(deploy|stage)-\S+: \$\{\{ steps\.gitopsctr\.outputs\.next\s`)

// removeGeneratedOutputs leaves only the team's own entries in a job's outputs.
func removeGeneratedOutputs(outputs *yaml.Node) {
	for _, name := range keys(outputs) {
		if generatedOutput.MatchString(name + ": " + textOf(field(outputs, name))) {
			remove(outputs, name)
		}
	}
}

// removeGeneratedSecrets removes the generated entries for secrets from env mappings of the existing file, so that they do not
// override the fresh ones. Entries that the team has changed stay.
func (u *update) removeGeneratedSecrets(envs ...*yaml.Node) {
	for _, variable := range u.needs(u.checked()...).Secrets {
		generated := regexp.MustCompile(`(?s)^\$\{\{ (.*\s&& )?secrets\.` + regexp.QuoteMeta(secretName(variable)) + `( \|\| '')? \}\}$`)
		for _, env := range envs {
			removeAzureVariable(env, variable)
			if generated.MatchString(textOf(field(env, variable))) {
				remove(env, variable)
			}
		}
	}
}

// mostFields is the number of fields that every version of GitHub accepts in a form.
const mostFields = 10

// formIn returns the fields of a workflow's form, or nil.
func formIn(workflow *yaml.Node) *yaml.Node {
	return field(workflow, "on", "workflow_dispatch", "inputs")
}

// warnOfLongForm warns if the update takes a form with fields of the team beyond the limit.
func (u *update) warnOfLongForm(inputs *yaml.Node) {
	before, now := len(keys(formIn(parseNode(u.existing)))), len(keys(inputs))
	if now > mostFields && before <= mostFields && !u.Gitea {
		u.warnings = append(u.warnings, fmt.Sprintf("the form now has %d fields; if your version of GitHub allows only %d, remove one of yours",
			now, mostFields))
	}
}
