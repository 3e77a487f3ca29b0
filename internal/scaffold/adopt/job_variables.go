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
	// externalWorkflow matches the call of a reusable workflow, and terraformWord a text about the tools.
	externalWorkflow = regexp.MustCompile(`\buses:[ \t]*["']?([\w-][\w.-]*/[\w.-]+/\.\w+/workflows/[^\s@"']+)`)
	terraformWord    = regexp.MustCompile(`(?i)terraform|terragrunt|tofu`)
	// writesVariables matches a job that writes a var file or gives an action its contents, and assignedVariable a line of those.
	writesVariables  = regexp.MustCompile(`(>|\btee\b).*\.tfvars|\bvariables: *[|>]`)
	assignedVariable = regexp.MustCompile(`(?m)(?:^|["'{,])[ \t]*([\w-]+)(?:[ \t]*=|\\?":)`)
)

// reportJobVariables names the variables of new Units that get their values from the repository's workflows and scripts.
func (a *adoption) reportJobVariables() {
	for _, file := range a.jobFiles() {
		data, _ := a.tree.ReadFile(file) // a missing file sets nothing
		text := comment.ReplaceAllString(string(data), "")
		if terraformWord.MatchString(text) && slices.ContainsFunc(a.instances, func(in *instance) bool { return in.existing == nil }) {
			for _, match := range externalWorkflow.FindAllStringSubmatch(text, -1) {
				a.notes.add(noteExternalWorkflow, match[1])
			}
		}
		names := a.lacked(passedVariable, text, (*instance).mayDeclare)
		if writesVariables.MatchString(text) {
			names = append(names, a.lacked(assignedVariable, text, (*instance).declares)...)
		}
		if slices.Sort(names); len(names) > 0 {
			// One note per file, because a note shows only its first places.
			a.notes.add(fmt.Sprintf(noteSetByJob, wording.List(slices.Compact(names))), file)
		}
	}
}

// lacked returns the variables that a pattern finds in text, and that a new Unit accepts but does not set.
func (a *adoption) lacked(pattern *regexp.Regexp, text string, accepts func(*instance, string) bool) (names []string) {
	for _, match := range pattern.FindAllStringSubmatch(text, -1) {
		name := strings.Join(match[1:], "")
		if slices.ContainsFunc(a.instances, func(in *instance) bool { return in.existing == nil && accepts(in, name) && !in.sets(name) }) {
			names = append(names, name)
		}
	}
	return names
}

// mayDeclare also accepts any variable for a remote module.
func (in *instance) mayDeclare(variable string) bool {
	return in.moduleDir() == "" || in.declares(variable)
}

// sets reports whether the document has a value for a variable that an answer or Atlantis gave.
func (in *instance) sets(variable string) bool {
	return slices.ContainsFunc(in.variables, func(v scaffold.Variable) bool { return v.Name == variable && v.Value != nil })
}

// SuggestsJobVariable reports whether the note sends the user to the job for a value that may be an image or a version.
func (n Note) SuggestsJobVariable() bool {
	setByJob, _, _ := strings.Cut(noteSetByJob, "%s")
	return n.Text == noteMissingVariable || n.Text == noteJobVariables || strings.HasPrefix(n.Text, setByJob)
}
