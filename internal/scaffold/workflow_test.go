package scaffold

import (
	"flag"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"
)

var update = flag.Bool("update", false, "rewrite the example workflows")

func TestExampleWorkflowIsCurrent(t *testing.T) {
	t.Parallel()
	const checkout = "      - {uses: actions/checkout@v7, with: {persist-credentials: false}}\n"
	for file, example := range map[string]struct {
		stages [][]string
		edits  []string
	}{
		"workflows/gitopsctr.yml": {stages: [][]string{{"dev"}, {"staging"}, {"production"}}},
		// The shop's README lists these edits.
		"shop/.github/workflows/gitopsctr.yml": {stages: [][]string{{"shared"}, {"dev"}, {"production"}}, edits: []string{
			"gitopsctr/gitopsctr@", "gitopsctr/gitopsctr/host@",
			checkout, checkout + "      - {uses: hashicorp/setup-terraform@v3, with: {terraform_wrapper: false}}\n",
			"\njobs:\n", "\nenv:\n  DB_ADMIN_PASSWORD: ${{ secrets.DB_ADMIN_PASSWORD }}\n\njobs:\n",
		}},
	} {
		file = "../../examples/" + file
		generated, err := Workflow{Branch: "main", Stages: example.stages}.YAML()
		want := strings.NewReplacer(example.edits...).Replace(string(generated))
		if err == nil && *update {
			err = os.WriteFile(file, []byte(want), 0o644)
		}
		if err != nil {
			t.Fatal(err)
		}
		got, err := os.ReadFile(file)
		if diff := cmp.Diff(want, string(got)); err != nil || diff != "" {
			t.Errorf("%s: run this test with -update: %v (-want +got):\n%s", file, err, diff)
		}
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
