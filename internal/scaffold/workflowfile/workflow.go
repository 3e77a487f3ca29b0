// Package workflowfile renders the CI workflow of a Project, and updates an existing one without losing the team's edits. It writes no
// files and runs nothing.
package workflowfile

import (
	"bytes"
	"cmp"
	_ "embed" // the template
	"path"
	"slices"
	"strings"
	"text/template"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

// A Workflow is the CI workflow of a Project, for GitHub Actions or the compatible runners of Gitea and Forgejo. It has these jobs:
//
//   - check plans pull requests and checks for drift.
//   - route starts the first stage that has work, or checks a manual run.
//   - plan-promotion plans a promotion for its approvers. It exists only if an environment takes promotions.
//   - start-promotion joins the plans of a stage. It exists only if such an environment shares its stage.
//   - One job per stage deploys that stage's environments, and then starts the next stage that has work.
//
// A stage is a group of environments that are deployed at the same time. The workflow repeats its steps in every job, because Gitea 1.25
// rejects YAML anchors across jobs. Package action implements the steps.
type Workflow struct {
	// Branch is the branch that is deployed.
	Branch string
	// Stages group the environments in the order of deployment. An environment may appear in several.
	Stages [][]string
	// Needs holds the tools and access that each environment requires, by its name.
	Needs map[string]Needs
	// Promoted are the targets of promotions.
	Promoted []string
	// Sources holds the environments that each target is promoted from.
	Sources Sources
	// SelfHosted is true for GitHub Enterprise Server, Gitea and Forgejo.
	SelfHosted bool
	// Gitea is true for Gitea and Forgejo.
	Gitea bool
	// Directory holds the Project; "" is the repository's root.
	Directory string
	// Prefix starts the names of GitHub environments, queues and caches, so that they differ from those of other Projects.
	Prefix string
	scaffold.Layout
	// Leases reports that effect leases keep concurrent runs apart.
	Leases bool
	// Action is the version of the gitopsctr Action that the user chose. With the zero value, an update keeps the existing file's
	// version, and a new file gets that of this binary's release.
	Action Action
	// DefaultTool is the tool that a new file gives the Units that name none; the zero value means OpenTofu. An update ignores it.
	DefaultTool DefaultTool

	// runtime is that of the existing file.
	runtime runtime
	// passesKubeconfig reports that the team's steps put the kubeconfig where the container finds it.
	passesKubeconfig bool
	// hasCacheStep reports that the existing file has the generated builder for a layer cache.
	hasCacheStep bool
	// keepsQueuedRuns reports that the team has set queue: max in the jobs of all stages.
	keepsQueuedRuns bool
	// omitted are the environments that the team has left out of the stages. onlyChecked are those of them that the job check still plans.
	omitted, onlyChecked []string
	// tests maps the ID of each generated job to the team's own jobs that it waits for.
	tests map[string][]string
	// choices are those of the existing form's field environment.
	choices []string
}

//go:embed workflow.yml.tmpl
var workflowTemplate string

// YAML renders the workflow.
func (w Workflow) YAML() ([]byte, error) {
	functions := template.FuncMap{"join": strings.Join, "stages": dispatch.FormatStages, "item": scaffold.FlowItem, "value": blockValue, "list": listEntry,
		"expression": expressionEntry, "condition": conditionEntry}
	t, err := template.New("workflow").Delims("<%", "%>").Funcs(functions).Parse(workflowTemplate)
	if err != nil {
		return nil, err
	}
	var text bytes.Buffer
	err = t.Execute(&text, w.data())
	return text.Bytes(), err
}

// environments lists each environment once, in the order of deployment.
func (w Workflow) environments() []string {
	return lists.Unique(slices.Concat(w.Stages...))
}

// checked lists the environments that the job check plans.
func (w Workflow) checked() []string { return append(w.environments(), w.onlyChecked...) }

// needs combines the needs of environments.
func (w Workflow) needs(environments ...string) (n Needs) {
	for _, name := range environments {
		n = n.with(w.Needs[name])
	}
	return n
}

// workflowData provides the values that the template reads.
type workflowData struct {
	Workflow
	Environments, Omitted []string
}

func (w Workflow) data() workflowData { return workflowData{w, w.environments(), w.omitted} }

// Uses returns the value of "uses" for the Action.
func (w workflowData) Uses() string { return cmp.Or(w.Action, defaultAction()).uses(w.Host()) }

// In returns the path of a file in the Project's directory.
func (w workflowData) In(name string) string { return path.Join(w.Directory, name) }

// Operations returns the choices of the form's field operation.
func (w workflowData) Operations() []string {
	return dispatch.Names(func(op dispatch.Operation) bool { return len(w.Promoted) > 0 || !op.Has(dispatch.Promotes) })
}
