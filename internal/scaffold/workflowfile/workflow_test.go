package workflowfile

import (
	"flag"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

var updateExample = flag.Bool("update", false, "rewrite the example workflow")

// exampleWorkflow is for Terraform in three environments, the last of which takes promotions.
func exampleWorkflow() Workflow {
	terraform := Needs{Downloads: true}
	return Workflow{Branch: "main", Stages: [][]string{{"dev"}, {"staging"}, {"production"}}, Promoted: []string{"production"}, Leases: true,
		Needs:  map[string]Needs{"dev": terraform, "staging": terraform, "production": terraform},
		Layout: scaffold.Layout{EnvironmentsPath: "deployment/environments", StackTemplatesPath: "deployment/stack-templates"}}
}

func TestExampleWorkflowIsCurrent(t *testing.T) {
	t.Parallel()
	const file = "../../../examples/workflows/gitopsctr.yml"
	want, err := exampleWorkflow().YAML()
	if err == nil && *updateExample {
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

// largeWorkflow uses every part of the template.
func largeWorkflow() Workflow {
	w := exampleWorkflow()
	w.Directory, w.Prefix = "platform", "platform-"
	w.Stages = [][]string{{"shared"}, {"dev"}, {"qa"}, {"staging"}, {"pre-production"}, {"production", "production-eu", "production-us"}}
	var toolchains []Toolchain
	for _, s := range setups {
		toolchains = append(toolchains, Toolchain{tool: s.tool})
	}
	w.Needs["production"] = Needs{Host: true, Toolchains: toolchains, Secrets: []string{"DATABASE_PASSWORD"}, Clouds: clouds, Packages: "write"}
	return w
}

func TestWorkflowStaysReadable(t *testing.T) {
	t.Parallel()
	gitea := largeWorkflow()
	gitea.SelfHosted, gitea.Gitea = true, true
	for _, w := range []Workflow{exampleWorkflow(), largeWorkflow(), gitea} {
		fresh, _ := updated(t, w, "")
		tested, _ := updated(t, w, withSmokeTest(t, fresh, ""))
		for line := range strings.Lines(fresh + tested) {
			if len(line) > lineWidth+10 || flowMapping.MatchString(line) || numberedCondition.MatchString(line) {
				t.Errorf("the line is too long, or has a flow mapping or a condition on a stage's number: %s", line)
			}
		}
		for id, job := range jobsOf(t, w) {
			if slices.ContainsFunc(job.Steps, func(s step) bool { return s.Name == "" }) {
				t.Errorf("%s has a step without a name: %v", id, job.Steps)
			}
		}
	}
}

var (
	flowMapping       = regexp.MustCompile(`(: |- )\{`)
	numberedCondition = regexp.MustCompile(`needs\.\S+.*'\d+'`)
)

func TestWorkflowWarnsAboutASharedGitHubEnvironment(t *testing.T) {
	t.Parallel()
	if got := (Workflow{Stages: [][]string{{"dev", "dev-plan", "qa-plan"}}, Leases: true}).Warnings(); len(got) != 1 || !strings.Contains(got[0], "dev-plan") {
		t.Errorf("want one warning about dev-plan, got %q", got)
	}
}

func TestWorkflowChainsItsStages(t *testing.T) {
	t.Parallel()
	text, err := Workflow{Branch: "it's,{1}", Stages: [][]string{{"check"}, {"no", "007"}, {"check"}}, Gitea: true}.YAML()
	if err != nil {
		t.Fatal(err)
	}
	var workflow struct {
		Jobs map[string]struct {
			Needs    []any
			Strategy struct{ Matrix struct{ Environment []any } }
		}
	}
	if err := yaml.Unmarshal(text, &workflow); err != nil {
		t.Fatal(err)
	}
	got := map[string][]any{}
	for id, job := range workflow.Jobs {
		got[id] = append(job.Needs, job.Strategy.Matrix.Environment...)
	}
	want := map[string][]any{"check": {"check", "no", "007"}, "route": nil,
		"deploy-check": {"route"}, "stage-2": {"route", "deploy-check", "no", "007"}, "stage-3": {"route", "deploy-check", "stage-2"}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("needs and matrix (-want +got):\n%s", diff)
	}
}
