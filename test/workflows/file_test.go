package workflows

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"
)

const (
	workflowFile = ".github/workflows/gitopsctr.yml"
	// actionRepository is the name under which the workflows refer to this repository.
	actionRepository = "example/gitopsctr"
)

var usedOutput = regexp.MustCompile(`steps\.gitopsctr\.outputs\.([\w-]+)`)

// A workflow has the parts of a generated workflow that decide how the Action is called.
type workflow struct {
	On struct {
		Form struct {
			Inputs map[string]struct {
				Default string
				Options []string
			}
		} `yaml:"workflow_dispatch"`
		Others map[string]yaml.Node `yaml:",inline"`
	}
	Env  map[string]string
	Jobs map[string]workflowJob
}

type workflowJob struct {
	Needs    []string
	If       string
	Strategy struct {
		Matrix struct{ Environment yaml.Node } // a list or an expression
	}
	Environment yaml.Node // a name, or a map with the name
	Env         map[string]string
	Outputs     map[string]string
	Steps       []workflowStep
}

// members returns the environments of the job's matrix, or one empty name if it has none.
func (j workflowJob) members(t *testing.T, values contexts) (environments []string) {
	t.Helper()
	switch node := j.Strategy.Matrix.Environment; {
	case node.IsZero():
		return []string{""}
	case node.Kind == yaml.ScalarNode:
		environments = values.list(t, node.Value)
	default:
		check(t, node.Decode(&environments))
	}
	if len(environments) == 0 {
		t.Fatal("GitHub refuses an empty matrix")
	}
	return environments
}

// gitHubEnvironment returns the name of the job's GitHub environment, which may contain expressions, or "".
func (j workflowJob) gitHubEnvironment(t *testing.T) string {
	t.Helper()
	if j.Environment.Kind != yaml.MappingNode {
		return j.Environment.Value
	}
	var environment struct{ Name string }
	check(t, j.Environment.Decode(&environment))
	return environment.Name
}

type workflowStep struct {
	ID, If, Uses, Run string
	With, Env         map[string]string
	ContinueOnError   bool `yaml:"continue-on-error"`
}

// An action has the inputs and outputs of an action.yml.
type action struct {
	Inputs  map[string]struct{ Default string }
	Outputs map[string]struct{}
}

// workflow reads the workflow in the clone.
func (l *lab) workflow() workflow {
	l.t.Helper()
	var w workflow
	check(l.t, yaml.Unmarshal([]byte(readFile(l.t, l.path("clone/"+workflowFile))), &w))
	return w
}

func (s workflowStep) usesGitopsctr() bool { return strings.HasPrefix(s.Uses, actionRepository) }

// currentAction reads the action.yml that the step gets when its ref moves to the current commit.
func (s workflowStep) currentAction(t *testing.T) action {
	t.Helper()
	dir, _, _ := strings.Cut(strings.TrimPrefix(s.Uses, actionRepository), "@")
	var a action
	check(t, yaml.Unmarshal([]byte(readFile(t, filepath.Join("../..", dir, "action.yml"))), &a))
	return a
}

// gitopsctrStep returns the step that calls the Action. Every generated job has one.
func (w workflow) gitopsctrStep(t *testing.T, job string) workflowStep {
	t.Helper()
	for _, step := range w.Jobs[job].Steps {
		if step.usesGitopsctr() {
			return step
		}
	}
	t.Fatalf("no step of job %s uses %s", job, actionRepository)
	return workflowStep{}
}

// wantDeclared checks that the current Action declares every input that the workflow sets and every output that it reads.
func (w workflow) wantDeclared(t *testing.T) {
	t.Helper()
	for id, job := range w.Jobs {
		step := w.gitopsctrStep(t, id)
		declared := step.currentAction(t)
		for name := range step.With {
			if _, ok := declared.Inputs[name]; !ok {
				t.Errorf("job %s: the Action has no input %s", id, name)
			}
		}
		for _, expression := range job.Outputs {
			for _, used := range usedOutput.FindAllStringSubmatch(expression, -1) {
				if _, ok := declared.Outputs[used[1]]; !ok {
					t.Errorf("job %s: the Action has no output %s", id, used[1])
				}
			}
		}
	}
}
