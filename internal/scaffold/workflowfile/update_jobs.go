package workflowfile

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/dispatch"
)

// The ID of a stage's job changes when the Project grows: deploy-prod-eu becomes stage-2 with a second region, and stage-3 with an earlier
// stage. The team's edits guard environments, so they follow those. The predecessors of a stage are the existing jobs that deployed its
// environments, and the stage is their successor.

// An AmbiguousEditError refuses an update that cannot tell which job an edit of the team belongs to.
type AmbiguousEditError struct{ problem, remedy string }

func (e *AmbiguousEditError) Error() string { return e.problem + "; " + e.remedy }

// quotedName matches an environment in the expression of a matrix; see job.StartedEnvironments.
var quotedName = regexp.MustCompile(`"([\w.-]+)"`)

// deployedBy returns the environments of a stage's job in a workflow, or nil if they cannot be read. step is the job's gitopsctr step.
func deployedBy(workflow *yaml.Node, id string, step *yaml.Node) (names []string) {
	if name := textOf(field(step, "with", "environment")); name != "" && !strings.Contains(name, "${{") {
		return []string{name}
	}
	matrix := field(workflow, "jobs", id, "strategy", "matrix", "environment")
	if matrix != nil && matrix.Kind == yaml.SequenceNode {
		return scalars(matrix)
	}
	for _, match := range quotedName.FindAllStringSubmatch(textOf(matrix), -1) {
		names = append(names, match[1])
	}
	return names
}

// deploying returns the stages that have an environment. There are several if it is repeated.
func deploying(stages []stage, environment string) []stage {
	return slices.DeleteFunc(slices.Clone(stages), func(s stage) bool { return !slices.Contains(s.environments, environment) })
}

func (s stage) isAmong(stages []stage) bool { return slices.Contains(idsOf(stages), s.id) }

func idsOf(stages []stage) (ids []string) {
	for _, s := range stages {
		ids = append(ids, s.id)
	}
	return ids
}

// successors returns the stages that take over the environments of an existing job. The nth job of a repeated environment is succeeded by
// its nth stage. If all its environments are gone, a stage of only new ones in the same position counts as the renamed job.
func (u *update) successors(old stage) (found []stage) {
	stages := u.stages()
	for _, s := range stages {
		continues := func(name string) bool {
			turn := slices.Index(idsOf(deploying(stages, name)), s.id)
			return turn >= 0 && turn == slices.Index(idsOf(deploying(u.oldStages, name)), old.id)
		}
		isRenamed := s.position == old.position && stageOf(u.Stages, old.environments...) < 0 && !u.wasDeployed(s.environments)
		if isRenamed || slices.ContainsFunc(old.environments, continues) {
			found = append(found, s)
		}
	}
	return found
}

// wasDeployed reports whether the existing file deploys any of the environments.
func (u *update) wasDeployed(environments []string) bool {
	return slices.ContainsFunc(environments, func(name string) bool { return len(deploying(u.oldStages, name)) > 0 })
}

// predecessors returns the existing jobs whose edits a stage gets. A new repetition of an environment gets those of its last job.
func (u *update) predecessors(s stage) (found []stage) {
	found = slices.DeleteFunc(slices.Clone(u.oldStages), func(old stage) bool { return !s.isAmong(u.successors(old)) })
	for _, name := range s.environments {
		before := deploying(u.oldStages, name)
		if len(before) > 0 && len(deploying(found, name)) == 0 {
			found = append(found, before[len(before)-1])
		}
	}
	return found
}

// warnOfJobs names the existing stage jobs that are removed or get another ID.
func (u *update) warnOfJobs() {
	for _, old := range u.oldStages {
		switch ids := idsOf(u.successors(old)); {
		case len(ids) == 0:
			u.warnOfRemoval(old.id)
		case !slices.Equal(ids, []string{old.id}):
			u.warnings = append(u.warnings, fmt.Sprintf("the job %s is now %s; your edits and the needs of your jobs follow it", old.id, wording.All(ids)))
		}
	}
}

func (u *update) warnOfRemoval(id string) {
	u.warnings = append(u.warnings, "the job "+id+" is removed; move any steps that only it had, and correct any needs that name it")
}

// carryStage copies the team's settings and steps into a stage's job. If the stage has several predecessors, each must give the same result.
func (u *update) carryStage(job *yaml.Node, s stage) error {
	predecessors := u.predecessors(s)
	if len(predecessors) == 0 {
		u.copyTemplate(job, s)
		return nil
	}
	fresh := clone(job)
	for i, old := range predecessors {
		carried := job
		if i > 0 {
			carried = clone(fresh)
		}
		workflow := u.parseFor(old, s)
		if err := u.fitEnvironment(field(workflow, "jobs", old.id), old, s); err != nil {
			return err
		}
		u.carryJob(carried, s.id, workflow, old.id)
		if edit := firstDifference(job, carried); edit != "" {
			return &AmbiguousEditError{fmt.Sprintf("the jobs %s and %s become %s, but differ in %s", predecessors[0].id, old.id, s.id, edit),
				"make them equal, using " + matrixValue + " for the environment's name, or keep them apart in " + dispatch.StagesVariable}
		}
	}
	added := slices.DeleteFunc(slices.Clone(s.environments), func(name string) bool { return len(deploying(predecessors, name)) > 0 })
	if len(added) > 0 && len(stepsOf(job)) > len(stepsOf(fresh)) {
		u.warnings = append(u.warnings, fmt.Sprintf("the job %s has your steps from %s, and now also deploys %s; check that their logins suit it",
			s.id, predecessors[0].id, wording.Some(added, 5)))
	}
	return nil
}

// copyTemplate gives the job of a new stage the settings and steps of a removed job, or else of the first one.
func (u *update) copyTemplate(job *yaml.Node, s stage) {
	if len(u.oldStages) == 0 {
		return
	}
	removed := slices.IndexFunc(u.oldStages, func(old stage) bool { return len(u.successors(old)) == 0 })
	template := u.oldStages[max(removed, 0)]
	u.copyJob(job, s.id, u.parseFor(template, s), template.id)
}

const (
	matrixName  = "matrix.environment"
	matrixValue = "${{ " + matrixName + " }}"
)

var (
	wholeMatrixValue = regexp.MustCompile(`\$\{\{\s*matrix\.environment\s*\}\}`)
	readsMatrix      = regexp.MustCompile(`\bmatrix\.environment\b`)
)

// parseFor parses the existing file, and prepares its job old for a stage. A stage of one environment has no matrix, so it gets the name.
func (u *update) parseFor(old, s stage) *yaml.Node {
	workflow := parseNode(u.existing)
	job := field(workflow, "jobs", old.id)
	u.renameReads(job)
	fitQueue(job, old, s)
	if len(s.environments) == 1 {
		rewrite(job, func(text string) string {
			text = wholeMatrixValue.ReplaceAllLiteralString(text, s.environments[0])
			return readsMatrix.ReplaceAllLiteralString(text, literal(s.environments[0]))
		})
	}
	return workflow
}

// selected returns the environment of a stage's job, as its settings name it.
func (s stage) selected() string {
	if len(s.environments) == 1 {
		return s.environments[0]
	}
	return matrixValue
}

// fitQueue adapts the team's concurrency group to another stage, if it is named after the job's only environment.
func fitQueue(job *yaml.Node, old, s stage) {
	if group := field(job, "concurrency", "group"); group != nil && len(old.environments) == 1 {
		name := regexp.MustCompile(`\b` + regexp.QuoteMeta(old.environments[0]) + `\b`)
		if at := name.FindStringIndex(group.Value); at != nil {
			group.Value = group.Value[:at[0]] + s.selected() + group.Value[at[0]+len(old.environments[0]):]
		}
	}
}

// fitEnvironment adapts the GitHub environment of a job that deployed one environment to a stage with others. It refuses a name that the
// team chose, because keeping it would give away its credentials, and dropping it would remove its approvers.
func (u *update) fitEnvironment(job *yaml.Node, old, s stage) error {
	value := field(job, "environment")
	if value == nil || len(old.environments) != 1 || slices.Equal(old.environments, s.environments) {
		return nil
	}
	name := textOf(cmp.Or(field(value, "name"), value))
	prefix, isNamed := strings.CutSuffix(textOf(value), old.environments[0])
	switch {
	case isNamed && (prefix == u.Prefix || prefix == ""): // the file may be older than the prefix
		value.Value = prefix + s.selected()
		return nil
	case mentions(field(parseNode(u.existing), "jobs", old.id, "environment"), readsMatrix):
		return nil
	}
	return &AmbiguousEditError{
		fmt.Sprintf("the GitHub environment %q of the job %s may not suit its successor %s, which deploys %s", name, old.id, s.id, wording.Some(s.environments, 5)),
		"write its name with " + matrixValue + ", or remove that setting and add it again after the update"}
}

// firstDifference names a setting or a step in which two jobs differ, or returns "".
func firstDifference(a, b *yaml.Node) string {
	for _, key := range slices.Concat(keys(a), keys(b)) {
		ours, theirs := field(a, key), field(b, key)
		switch {
		case len(keys(ours))+len(keys(theirs)) > 0 && textOf(ours)+textOf(theirs) == "":
			if inner := firstDifference(ours, theirs); inner != "" {
				return key + "." + inner
			}
		case ours != nil && theirs != nil && sameValue(ours, theirs):
		case key == "steps":
			return differingStep(stepsOf(a), stepsOf(b))
		default:
			return key
		}
	}
	return ""
}

func differingStep(a, b []*yaml.Node) string {
	for _, step := range slices.Concat(a, b) {
		isSame := func(other *yaml.Node) bool { return sameValue(step, other) }
		if !slices.ContainsFunc(a, isSame) || !slices.ContainsFunc(b, isSame) {
			return "the step " + describeStep(step)
		}
	}
	return "the order of their steps"
}
