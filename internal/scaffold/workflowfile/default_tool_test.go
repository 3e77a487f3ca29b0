package workflowfile

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// withDefaultTool returns a workflow in which each environment has a Unit that names no tool, in a directory of the environment's name.
func withDefaultTool(tool DefaultTool, stages ...[]string) Workflow {
	w := exampleWorkflow()
	w.DefaultTool = tool
	if stages != nil {
		w.Stages = stages
	}
	for _, name := range w.environments() {
		w.Needs[name] = Needs{Downloads: true, DefaultToolDirs: []string{name}}
	}
	return w
}

// withScript adds a Unit whose script runs a tool to an environment.
func withScript(w Workflow, environment string, program tool) Workflow {
	w.Needs[environment] = w.Needs[environment].with(Needs{Host: true, Toolchains: []Toolchain{{tool: program}}})
	return w
}

var (
	openTofu        = DefaultTool{Name: openTofuName}
	pinnedOpenTofu  = DefaultTool{openTofuName, "1.10.2"}
	latestTerraform = DefaultTool{Name: terraformName}
	pinnedTerraform = DefaultTool{terraformName, "1.9.8"}
)

func TestUpdateKeepsTheDefaultTool(t *testing.T) {
	t.Parallel()
	created := func(tool DefaultTool) string {
		text, _ := updated(t, withDefaultTool(tool), "")
		return text
	}
	const inputs = "          operation: deliver\n"
	for name, test := range map[string]struct {
		existing string
		want     DefaultTool
	}{
		"the container's":    {created(openTofu), openTofu},
		"a pinned OpenTofu":  {created(pinnedOpenTofu), pinnedOpenTofu},
		"the latest":         {created(latestTerraform), latestTerraform},
		"a pinned Terraform": {created(pinnedTerraform), pinnedTerraform},
		"an input":           {strings.ReplaceAll(created(openTofu), inputs, inputs+"          terraform-version: 1.9.8\n"), pinnedTerraform},
	} {
		// The evidence has changed, and there are new jobs.
		w := withDefaultTool(DefaultTool{terraformName, "1.13.0"}, []string{"dev"}, []string{"staging", "qa"}, []string{"production"}, []string{"dr"})
		text, _ := updated(t, w, test.existing)
		want := map[string][]DefaultTool{}
		for _, environment := range w.environments() {
			want[environment] = []DefaultTool{test.want}
		}
		if diff := cmp.Diff(want, w.DefaultToolsIn([]byte(text))); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func TestUpdateRefusesToChangeTheDefaultTool(t *testing.T) {
	t.Parallel()
	plain := func() Workflow { return withDefaultTool(openTofu) }
	named := exampleWorkflow
	for name, test := range map[string]struct {
		before, after Workflow
		// step is the team's, in every job.
		step    string
		refused []string
	}{
		"a script needs Terraform": {before: plain(), after: withScript(plain(), "production", terraformTool),
			refused: []string{"dev", "production", "staging"}}, // one job plans them all
		"the team's step reaches the host variant": {before: plain(), after: withScript(plain(), "dev", goTool),
			step: "uses: hashicorp/setup-terraform@v3", refused: []string{"dev", "production", "staging"}},
		"a second job needs Terraform": {before: withScript(plain(), "production", terraformTool),
			after: withScript(withScript(plain(), "production", terraformTool), "dev", terraformTool), refused: []string{"dev"}},
		"a script needs another tool": {before: plain(), after: withScript(plain(), "dev", goTool)},
		"the Units name their tool":   {before: named(), after: withScript(named(), "dev", terraformTool)},
		"the jobs differ as before":   {before: withScript(plain(), "dev", terraformTool), after: withScript(withScript(plain(), "dev", terraformTool), "dev", goTool)},
		"Terraform is the default":    {before: withDefaultTool(pinnedTerraform), after: withScript(plain(), "dev", terraformTool)},
		"a script needs OpenTofu too": {before: withDefaultTool(pinnedTerraform), after: withScript(plain(), "dev", openTofuTool)},
	} {
		existing, _ := updated(t, test.before, "")
		if test.step != "" {
			existing = strings.ReplaceAll(existing, "    steps:\n", "    steps:\n      - "+test.step+"\n")
		}
		_, _, err := test.after.Update([]byte(existing))
		var got []string
		if refusal, ok := errors.AsType[*ToolChangeError](err); ok {
			got = refusal.Dirs
		} else if err != nil {
			t.Fatal(err)
		}
		if !slices.Equal(test.refused, got) {
			t.Errorf("%s: want a refusal for %q, got %v", name, test.refused, err)
		}
	}
}
