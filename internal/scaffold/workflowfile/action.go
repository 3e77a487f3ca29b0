package workflowfile

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

// An Action is a published version of the gitopsctr Action, as a step's "uses" names it. Each version has two variants: OWNER/REPO@REF
// runs in a container, and OWNER/REPO/host@REF runs directly on the runner, where it can use the runner's tools and logins.
type Action struct {
	// repository is "OWNER/REPO". Gitea also takes a URL, and an existing file may name a directory, which has no ref.
	repository, ref string
	host            bool
}

var actionName = regexp.MustCompile(`^(https?://[\w.-]+(:\d+)?/)?\w[\w.-]*/[\w.-]+(/host)?@\w[\w./+-]*$`)

// ParseAction reads "OWNER/REPO@REF". It returns the zero Action for "".
func ParseAction(text string) (Action, error) {
	if text != "" && !actionName.MatchString(text) {
		return Action{}, fmt.Errorf("%q must have the form OWNER/REPO@REF, such as acme/gitopsctr@v1", text)
	}
	return splitUses(text), nil
}

func splitUses(uses string) (a Action) {
	a.repository, a.ref, _ = strings.Cut(uses, "@")
	if repository, found := strings.CutSuffix(a.repository, "/host"); found && strings.Contains(repository, "/") {
		a.repository = repository
		a.host = true
	}
	return a
}

// defaultAction returns the Action of this binary's release.
func defaultAction() Action {
	repository, ref := scaffold.Publisher("v1")
	return Action{repository: repository, ref: ref}
}

// uses returns the value of "uses" for the host or the container variant.
func (a Action) uses(host bool) string {
	name := a.repository
	if host {
		name += "/host"
	}
	if a.ref == "" {
		return name
	}
	return name + "@" + a.ref
}

// isDefault reports whether the Action is the zero value or a variant of the default.
func (a Action) isDefault() bool {
	return a == Action{} || a.uses(false) == defaultAction().uses(false)
}

// unpublished returns a warning if the Action is the default of a binary that no release built.
func (a Action) unpublished() []string {
	if scaffold.IsRelease() || !a.isDefault() {
		return nil
	}
	return []string{"this binary is not a release, and the workflow's Action " + defaultAction().uses(false) + " must be published first; " +
		"to use a fork, run gitopsctr create workflow --force --action OWNER/REPO@REF"}
}

// actionIn returns the Action of a workflow's generated jobs, or the zero Action.
func actionIn(jobs *yaml.Node) Action {
	for _, id := range slices.Concat([]string{routeJob, checkJob}, keys(jobs)) {
		if step := generatedStep(field(jobs, id)); step != nil {
			return splitUses(textOf(field(step, "uses")))
		}
	}
	return Action{}
}

// generatedStep returns the generated step that runs gitopsctr in a job, or nil. It is recognised by its inputs,
// because a fork of the Action can have any name.
func generatedStep(job *yaml.Node) *yaml.Node {
	for _, step := range stepsOf(job) {
		operation := textOf(field(step, "with", "operation"))
		if operation == "route" || deliversStage(step) || field(step, "with", "drift-issue") != nil {
			return step
		}
	}
	return nil
}

// deliversStage reports whether a step is the generated step that deploys a stage.
func deliversStage(step *yaml.Node) bool {
	return textOf(field(step, "with", "operation")) == "deliver"
}

// stepIn returns the generated step of a job, or else its first step that runs gitopsctr, or nil.
func (a Action) stepIn(job *yaml.Node) *yaml.Node {
	if step := generatedStep(job); step != nil {
		return step
	}
	for _, step := range stepsOf(job) {
		repository := splitUses(textOf(field(step, "uses"))).repository
		if repository == cmp.Or(a, defaultAction()).repository || strings.HasSuffix(repository, "/gitopsctr") {
			return step
		}
	}
	return nil
}
