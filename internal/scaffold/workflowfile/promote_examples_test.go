package workflowfile

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

// GitHub refuses to start a workflow with an input or a choice that its form lacks.
func TestPromotionExamplesFitTheForm(t *testing.T) {
	t.Parallel()
	generated, err := exampleWorkflow().YAML()
	if err != nil {
		t.Fatal(err)
	}
	var workflow struct {
		On struct {
			Dispatch struct {
				Inputs map[string]struct{ Options []string }
			} `json:"workflow_dispatch"`
		} `json:"true"` // YAML 1.1 reads the key "on" as a boolean
	}
	if err := yaml.Unmarshal(generated, &workflow); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"promote-release.yml", "promote-deployed.yml"} {
		example, err := os.ReadFile("../../../examples/workflows/" + name)
		if err != nil {
			t.Fatal(err)
		}
		command := regexp.MustCompile(`gh workflow run gitopsctr.yml .*`).FindString(string(example))
		if !strings.Contains(command, " --ref ") {
			t.Errorf("%s: want --ref, because the job's token may not look up the default branch, got %q", name, command)
		}
		for _, field := range regexp.MustCompile(`-f "?([\w-]+)=([^\s"]+)`).FindAllStringSubmatch(command, -1) {
			input, known := workflow.On.Dispatch.Inputs[field[1]]
			if !known || (input.Options != nil && !slices.Contains(input.Options, field[2])) {
				t.Errorf("%s: the form does not accept %s=%s", name, field[1], field[2])
			}
		}
	}
}
