package workflows

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	entry "github.com/gitopsctr/gitopsctr/internal/cmd/action"
	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

var (
	yamlBlock = regexp.MustCompile("(?s)```yaml\n(.*?)```")
	// idleInput matches a warning about an input, and the refusal of one that the operation lacks.
	idleInput = regexp.MustCompile(`(?m)^::warning.*::input ".*|^::error.*::input ".*(cannot be used with|does not exist|is a flag).*`)
)

// Each step that users copy runs on each event of its workflow, whatever its conditions say. A fragment runs on the events of README.
func TestDocumentedStepsHaveNoIdleInput(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	files := []string{"../../README.md"}
	for _, pattern := range []string{"docs/*.md", "docs/guides/*.md", "examples/workflows/*.yml", "examples/shop/.github/workflows/*.yml"} {
		found, err := filepath.Glob("../../" + pattern)
		check(t, err)
		files = append(files, found...)
	}
	runs := map[string]int{}
	for _, file := range files {
		for _, w := range documentedWorkflows(t, file) {
			for _, e := range w.events() {
				for _, step := range w.steps {
					runs[strings.TrimPrefix(file, "../../")]++
					if found := idleInput.FindAllString(w.run(t, step, e), -1); found != nil {
						t.Errorf("%s, on %s %v: %s", file, e.name, e.form, strings.Join(found, "\n"))
					}
				}
			}
		}
	}
	for _, file := range []string{"README.md", "docs/guides/own-workflow.md", "examples/workflows/gitopsctr.yml"} {
		if runs[file] < 4 {
			t.Errorf("want a step of %s on at least four events, got %d runs", file, runs[file])
		}
	}
}

// A documentedWorkflow is a workflow, or a part of one, whose steps use the Action.
type documentedWorkflow struct {
	workflow
	steps []documentedStep
}

// A documentedStep has the inputs of a step, and the variables of its workflow and its job.
type documentedStep struct{ with, env map[string]string }

func documentedWorkflows(t *testing.T, file string) (found []documentedWorkflow) {
	t.Helper()
	texts := []string{readFile(t, file)}
	if filepath.Ext(file) == ".md" {
		blocks := yamlBlock.FindAllStringSubmatch(texts[0], -1)
		texts = nil
		for _, block := range blocks {
			texts = append(texts, block[1])
		}
	}
	for _, text := range texts {
		if !strings.Contains(text, "uses: gitopsctr/gitopsctr") {
			continue
		}
		var root yaml.Node
		check(t, yaml.Unmarshal([]byte(text), &root))
		w := documentedWorkflow{steps: stepsBelow(t, &root, nil)}
		if root.Content[0].Kind == yaml.MappingNode {
			var whole struct{ On yaml.Node } // a workflow would not decode the jobs of every page
			check(t, root.Decode(&whole))
			if whole.On.Kind == yaml.ScalarNode {
				w.On.Others = map[string]yaml.Node{whole.On.Value: {}}
			} else if !whole.On.IsZero() {
				check(t, whole.On.Decode(&w.On))
			}
		}
		found = append(found, w)
	}
	return found
}

// stepsBelow returns the steps that use the Action, wherever they are in a node. env has the variables of the enclosing nodes.
func stepsBelow(t *testing.T, node *yaml.Node, env map[string]string) (steps []documentedStep) {
	t.Helper()
	var own struct {
		Uses      string
		With, Env map[string]string
	}
	if node.Kind == yaml.MappingNode {
		check(t, node.Decode(&own))
	}
	all := map[string]string{}
	maps.Copy(all, env)
	maps.Copy(all, own.Env)
	if strings.HasPrefix(own.Uses, "gitopsctr/gitopsctr") {
		return []documentedStep{{own.With, all}}
	}
	for _, child := range node.Content {
		steps = append(steps, stepsBelow(t, child, all)...)
	}
	return steps
}

// events returns the events of the workflow. It has a manual run with the defaults of the form, and one that reapplies.
func (w documentedWorkflow) events() (events []event) {
	for name := range w.On.Others {
		events = append(events, event{name: name})
	}
	fields := w.On.Form.Inputs
	if len(events)+len(fields) == 0 {
		return []event{{name: "push"}, {name: "pull_request"}, {name: "schedule"}, {name: "workflow_dispatch"}}
	}
	defaults := map[string]string{}
	for name, field := range fields {
		defaults[name] = cmp.Or(field.Default, cmp.Or(field.Options...))
	}
	events = append(events, event{name: "workflow_dispatch", form: defaults})
	if _, reapplies := fields["reapply"]; reapplies {
		filled := maps.Clone(defaults)
		filled["units"], filled["reapply"] = "app", "true"
		events = append(events, event{name: "workflow_dispatch", form: filled})
	}
	return events
}

// run starts a step as the runner does, with the defaults of action.yml, and returns its log.
func (documentedWorkflow) run(t *testing.T, step documentedStep, e event) string {
	t.Helper()
	repository := contexts{"default_branch": "main", "full_name": labRepository}
	payload := contexts{"repository": repository, "inputs": e.form}
	if strings.HasPrefix(e.name, "pull_request") {
		payload["pull_request"] = contexts{"number": 1, "state": "open",
			"head": contexts{"ref": pullBranch, "sha": "head", "repo": repository}, "base": contexts{"ref": "main", "sha": "base", "repo": repository}}
	}
	values := contexts{"github": contexts{"event_name": e.name, "event": payload, "token": "token", "repository": labRepository},
		"inputs": e.form, "matrix": contexts{"environment": "dev", "units": "app"},
		"secrets": contexts{}, "vars": contexts{}, "needs": contexts{}, "steps": contexts{}, "env": contexts{}}
	variables := values.expandAll(t, step.env)
	values = values.with("env", maps.Clone(variables))
	for _, in := range params.Inputs {
		variables["INPUT_"+strings.ToUpper(in.Name)] = values.expand(t, in.Default)
	}
	for name, value := range values.expandAll(t, step.with) {
		variables["INPUT_"+strings.ToUpper(name)] = value
	}
	dir := t.TempDir()
	encoded, err := json.Marshal(payload)
	check(t, err)
	writeFile(t, filepath.Join(dir, "event"), string(encoded))
	maps.Copy(variables, map[string]string{"GITHUB_EVENT_NAME": e.name, "GITHUB_EVENT_PATH": filepath.Join(dir, "event"),
		"GITHUB_REF": "refs/heads/main", "GITHUB_SHA": "commit"})
	var log strings.Builder
	getenv := func(name string) string { return variables[name] }
	entry.Run(t.Context(), entry.Process{Getenv: getenv, Environ: assignments(variables), Dir: dir, Stdout: &log}, noRepository{})
	return log.String()
}

// noRepository fails every operation. A step has checked its inputs by then.
type noRepository struct{}

func (noRepository) Run(context.Context, entry.Request, report.Sink) (entry.Result, error) {
	return entry.Result{}, errors.New("this test has no repository")
}
