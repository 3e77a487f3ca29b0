package workflowfile

import (
	"strings"
	"testing"
)

func stagedWorkflow(stages string) Workflow {
	w := Workflow{Branch: "main"}
	for stage := range strings.FieldsSeq(stages) {
		w.Stages = append(w.Stages, strings.Split(stage, ","))
	}
	return w
}

func TestUpdateAddsOnlyNewEnvironments(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, generated, edited, suggested, want, omitted string }{
		{"an omission stays", "dev prod", "dev", "dev prod", "dev", "prod"},
		{"a new environment beside an omission", "dev prod", "dev", "dev qa prod", "dev qa", "prod"},
		{"the order stays", "dev eu,us", "dev us eu", "dev qa eu,us", "dev qa us eu", ""},
		{"a new region joins the last one", "dev eu,us", "dev us eu", "dev ap,eu,us", "dev us eu,ap", ""},
		{"new first stages", "eu,us", "us eu", "shared dev,lab eu,us", "shared dev,lab us eu", ""},
		{"a new environment follows all its predecessors", "dev qa", "qa dev", "dev qa,uat", "qa dev uat", ""},
		{"a removed environment", "dev qa eu,us", "dev qa us eu", "dev eu,us", "dev us eu", ""},
		{"a removed omission", "dev prod", "dev", "dev", "dev", ""},
		{"a new environment repeats a stage", "shared", "shared", "shared prod shared", "shared prod shared", ""},
		{"a dropped repetition", "shared prod shared", "shared prod", "shared prod shared", "shared prod", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			fresh, _ := updated(t, stagedWorkflow(c.generated), "")
			text, _ := updated(t, stagedWorkflow(c.suggested), edit(t, fresh, `"`+c.generated+`"`, `"`+c.edited+`"`))
			env := field(parseNode(text), "env")
			if got, omitted := textOf(field(env, "GITOPSCTR_STAGES")), textOf(field(env, "GITOPSCTR_OMITTED")); got != c.want || omitted != c.omitted {
				t.Errorf("want %q without %q, got %q without %q", c.want, c.omitted, got, omitted)
			}
		})
	}
}

func TestUpdateOnlyPlansAnOmittedEnvironment(t *testing.T) {
	t.Parallel()
	fresh, _ := updated(t, exampleWorkflow(), "")
	text, _ := updated(t, exampleWorkflow(), edit(t, fresh, "dev staging production", "dev staging"))
	wantInJob(t, text, "check", "[dev, staging, production]")

	text, _ = updated(t, exampleWorkflow(), edit(t, text, "[dev, staging, production]", "[dev, staging]"))
	if strings.Count(text, "production") != 1 || strings.Contains(text, "plan-promotion") {
		t.Errorf("want production only among the omissions:\n%s", text)
	}

	text, _ = updated(t, exampleWorkflow(), edit(t, text, `"dev staging"`, `"dev staging production"`))
	wantInJob(t, text, "deploy-production", "download-artifact")
	if strings.Contains(text, "GITOPSCTR_OMITTED") {
		t.Errorf("want no omission:\n%s", text)
	}

	if _, _, err := exampleWorkflow().Update([]byte(edit(t, fresh, "dev staging production", "dve"))); err == nil {
		t.Error("want an error for stages without an environment of the Project")
	}
}

func TestUpdateKeepsTheTeamsOutputs(t *testing.T) {
	t.Parallel()
	fresh, _ := updated(t, stagedWorkflow("dev qa prod"), "")
	existing := edit(t, fresh, "    outputs:\n      deploy-qa:", "    outputs:\n      deploy-url: ${{ steps.site.outputs.url }}\n      deploy-qa:",
		"  deploy-prod:\n", "  deploy-prod:\n    outputs:\n      result: ${{ steps.gitopsctr.outputs.result }}\n")

	text, _ := updated(t, stagedWorkflow("dev prod"), existing)

	wantInJob(t, text, "deploy-dev", "-deploy-qa", "deploy-prod: ${{ steps.gitopsctr.outputs.next == '2'", "steps.site.outputs.url")
	wantInJob(t, text, "deploy-prod", "steps.gitopsctr.outputs.result")
}

func TestDependabotAttemptsNoLogin(t *testing.T) {
	t.Parallel()
	w := exampleWorkflow()
	w.Needs["dev"] = Needs{Clouds: clouds[:1]}
	text, _ := updated(t, w, "")
	wantInJob(t, text, "check", "DOCUMENTS_ONLY: ", "dependabot[bot]", "env.DOCUMENTS_ONLY != 'true' && vars.AWS_ROLE",
		"documents-only: ${{ env.DOCUMENTS_ONLY }}")
}

func TestWorkflowWarnsWithoutLeases(t *testing.T) {
	t.Parallel()
	if got := stagedWorkflow("dev").Warnings(); len(got) != 1 || !strings.Contains(got[0], "cancel a queued rollback") {
		t.Errorf("want one warning about the queue, got %q", got)
	}
	if got := exampleWorkflow().Warnings(); got != nil {
		t.Errorf("want no warning with leases, got %q", got)
	}
}
