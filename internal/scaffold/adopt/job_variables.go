package adopt

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

const noteExternalWorkflow = "init cannot read this workflow of another repository. " +
	"If it passes variables, var files, backend settings or a workspace, give them to init as flags"

const noteSetByJob = "sets Terraform variables that the Units do not, so those may deploy defaults instead: %s. " +
	"Pass --var [ROOT:]NAME=VALUE, or set TF_VAR_NAME in the gitopsctr job, where a new value starts no run"

var (
	// passedVariable matches TF_VAR_name and -var name=.
	passedVariable = regexp.MustCompile(`\bTF_VAR_([\w-]+)|-var[ =]+[\\"']*([\w-]+)=`)
	// externalWorkflow matches the call of a reusable workflow in another repository.
	externalWorkflow = regexp.MustCompile(`\buses:[ \t]*["']?([\w-][\w.-]*/[\w.-]+/\.\w+/workflows/[^\s@"']+)`)
	terraformWord    = regexp.MustCompile(`(?i)terraform|terragrunt|tofu`)
	// writesVariables matches a job that writes a var file, or passes the contents of one to an action.
	writesVariables = regexp.MustCompile(`(>|\btee\b).*\.tfvars|\bvariables: *[|>]`)
	// assignedVariable matches an assignment in a var file, in HCL or JSON.
	assignedVariable = regexp.MustCompile(`(?m)(?:^|["'{,])[ \t]*([\w-]+)(?:[ \t]*=|\\?":)`)
)

// reportJobVariables notes the Terraform variables that the repository's workflows and scripts set, and the new Units do not.
func (a *adoption) reportJobVariables() {
	for _, file := range a.jobFiles() {
		data, _ := a.tree.ReadFile(file) // a missing file sets nothing
		text := comment.ReplaceAllString(string(data), "")
		if terraformWord.MatchString(text) && slices.ContainsFunc(a.instances, func(in *instance) bool { return in.existing == nil }) {
			for _, match := range externalWorkflow.FindAllStringSubmatch(text, -1) {
				a.notes.Add(noteExternalWorkflow, match[1])
			}
		}
		names := a.unsetVariables(passedVariable, text, (*instance).mayDeclare)
		if writesVariables.MatchString(text) {
			names = append(names, a.unsetVariables(assignedVariable, text, (*instance).declares)...)
		}
		slices.Sort(names)
		if len(names) > 0 {
			// One note per file, because a note shows only its first places.
			a.notes.Add(fmt.Sprintf(noteSetByJob, wording.List(slices.Compact(names))), file)
		}
	}
}

// unsetVariables returns the variables that a pattern finds in text, and that a new Unit accepts but does not set.
func (a *adoption) unsetVariables(pattern *regexp.Regexp, text string, accepts func(*instance, string) bool) (names []string) {
	for _, match := range pattern.FindAllStringSubmatch(text, -1) {
		name := strings.Join(match[1:], "")
		if slices.ContainsFunc(a.instances, func(in *instance) bool { return in.existing == nil && accepts(in, name) && !in.sets(name) }) {
			names = append(names, name)
		}
	}
	return names
}

// mayDeclare reports whether the instance's module declares the variable. A remote module cannot be read, so it may declare any.
func (in *instance) mayDeclare(variable string) bool {
	return in.moduleDir() == "" || in.declares(variable)
}

// sets reports whether the instance's document has a value for the variable.
func (in *instance) sets(variable string) bool {
	return slices.ContainsFunc(in.variables, func(v scaffold.Variable) bool { return v.Name == variable && v.Value != nil })
}

// SuggestsJobVariable reports whether the note advises setting a variable in the CI job. Such a variable may hold an image or a
// version.
func SuggestsJobVariable(n scaffold.Note) bool {
	setByJob, _, _ := strings.Cut(noteSetByJob, "%s")
	return n.Text == noteMissingVariable || n.Text == noteJobVariables || strings.HasPrefix(n.Text, setByJob)
}
