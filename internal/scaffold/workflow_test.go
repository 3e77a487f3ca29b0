package scaffold

import (
	"flag"
	"os"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"
)

var update = flag.Bool("update", false, "rewrite the example workflow")

func TestExampleWorkflowIsCurrent(t *testing.T) {
	t.Parallel()
	const file = "../../examples/workflows/gitopsctr.yml"
	want, err := Workflow{Branch: "main", Stages: [][]string{{"dev"}, {"staging"}, {"production"}}}.YAML()
	if err == nil && *update {
		err = os.WriteFile(file, want, 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
	got, err := os.ReadFile(file)
	if diff := cmp.Diff(string(want), string(got)); err != nil || diff != "" {
		t.Errorf("run this test with -update: %v (-want +got):\n%s", err, diff)
	}
}

func TestWorkflowChainsItsStages(t *testing.T) {
	t.Parallel()
	text, err := Workflow{Branch: "it's,{1}", Stages: [][]string{{"check"}, {"no", "007"}, {"check"}}}.YAML()
	if err != nil {
		t.Fatal(err)
	}
	var workflow struct {
		Jobs map[string]struct {
			Needs    string
			Strategy struct{ Matrix struct{ Environment []any } }
		}
	}
	if err := yaml.Unmarshal(text, &workflow); err != nil {
		t.Fatal(err)
	}
	got := map[string][]any{}
	for id, job := range workflow.Jobs {
		got[id] = append([]any{job.Needs}, job.Strategy.Matrix.Environment...)
	}
	want := map[string][]any{"check": {"", "check", "no", "007"}, "manual": {""},
		"deploy-check": {""}, "stage-2": {"deploy-check", "no", "007"}, "stage-3": {"stage-2"}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("preceding job and matrix (-want +got):\n%s", diff)
	}
}
