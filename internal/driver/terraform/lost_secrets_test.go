package terraform

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/plans"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

func TestRunsThatLackADeployedSecret(t *testing.T) {
	t.Parallel()
	type counts = map[string]int64
	const (
		module     = "variable \"v\" {}\nvariable \"marked\" { sensitive = true }\nvariable \"passing\" { ephemeral = true }\n"
		declared   = "secretEnv: {TF_VAR_v: KEY}"
		terragrunt = "terraform: {terragrunt: {}}"
		twoUsers   = `v = [{password = "first-secret"}, {password = "second-secret"}]`
	)
	for name, test := range map[string]struct {
		// workflow is a variable that the workflow sets from a secret, and uncounted the spec of a run without counts.
		env, flag, varFile, spec, workflow, earlierWorkflow, uncounted string
		committed, dirty                                               bool
		before, want                                                   counts
		lost                                                           string
	}{
		"no secret":                        {env: "TF_VAR_v=setting"},
		"a secret":                         {env: "TF_VAR_v=a:first-secret", before: counts{"v": 1}, want: counts{"v": 1}},
		"a flag of Terragrunt":             {flag: "-var=v=first-secret", want: counts{"v": 1}},
		"a decrypted var file":             {varFile: twoUsers, want: counts{"v": 2}},
		"a committed var file":             {varFile: twoUsers, committed: true},
		"a secret of the workflow":         {env: "TF_VAR_v=unredacted", workflow: "TF_VAR_v", want: counts{"v": 1}},
		"variables that leave no secret":   {env: "TF_VAR_marked=first-secret TF_VAR_passing=first-secret TF_VAR_undeclared=first-secret"},
		"a variable that became sensitive": {env: "TF_VAR_marked=first-secret", before: counts{"marked": 1}},

		"an empty variable":          {env: "TF_VAR_v=", before: counts{"v": 1}, lost: "v"},
		"a run outside the workflow": {env: "TF_VAR_v=unredacted", before: counts{"v": 1}, want: counts{"v": 1}, lost: "v"},
		"a removed variable":         {before: counts{"gone": 1}, lost: "gone"},
		"one of two secrets":         {varFile: `v = [{password = "first-secret"}]`, before: counts{"v": 2}, want: counts{"v": 1}, lost: "v"},

		"no count, and the same secretEnv":            {env: "TF_VAR_v=first-secret", spec: declared, uncounted: declared, want: counts{"v": 1}},
		"no count, and less secretEnv":                {uncounted: declared, lost: "v"},
		"no count, and no provider's token":           {uncounted: "secretEnv: {API_TOKEN: KEY}"},
		"no count, and less for Terragrunt":           {spec: terragrunt, uncounted: "secretEnv: {MAIL: KEY}", lost: "MAIL"},
		"no count, and an empty workflow secret":      {workflow: "TF_VAR_v", want: counts{}, lost: "v"},
		"no count, and a sensitive variable":          {workflow: "TF_VAR_marked", want: counts{}},
		"no count, and a removed variable":            {workflow: "TF_VAR_former", want: counts{}, lost: "former"},
		"no count, and a line that left the workflow": {earlierWorkflow: "TF_VAR_former TF_VAR_other", lost: "former"},
		"no count, and another Unit's variable":       {workflow: "TF_VAR_other", want: counts{}},
		"a workflow secret that is always empty":      {workflow: "TF_VAR_v", before: counts{}, want: counts{}},
		"a failed run may have had it":                {workflow: "TF_VAR_v", before: counts{}, dirty: true, want: counts{}, lost: "v"},
		"secretEnv for a sensitive variable":          {env: "TF_VAR_marked=first-secret", spec: "secretEnv: {TF_VAR_marked: KEY}", want: counts{}},
	} {
		dir := t.TempDir()
		gittest.Write(t, filepath.Join(dir, "main.tf"), module)
		gittest.Write(t, filepath.Join(dir, "a.auto.tfvars"), test.varFile)
		u := drivertest.Unit(driver.Unit{Spec: decodeMapping(t, "{"+test.spec+"}"), Checkout: driver.Checkout{Dir: dir}})
		if test.workflow != "" {
			u.WorkflowSecrets = []string{test.workflow}
		}
		drivertest.Wire(&u, drivertest.Stubs{Commit: func() (fs.FS, error) {
			if test.committed {
				return os.DirFS(dir), nil
			}
			return fstest.MapFS{"a.auto.tfvars": {Data: []byte("ciphertext")}}, nil
		}})
		u.Previous = driver.Previous{Dirty: test.dirty, Secrets: driver.SecretHistory{Counts: test.before}}
		drivertest.Wire(&u, drivertest.Stubs{UncountedRuns: func() []driver.EarlierRun {
			earlier := func() (fs.FS, error) { return fstest.MapFS{"main.tf": {Data: []byte(`variable "former" {}`)}}, nil }
			return []driver.EarlierRun{{Spec: decodeMapping(t, "{"+test.uncounted+"}"), Commit: earlier, WorkflowSecrets: strings.Fields(test.earlierWorkflow)}}
		}})
		env := strings.Fields(test.env)
		c := &cli{options: &Options{Mask: driver.NewMasker("first-secret", "second-secret"), Env: env}, unit: u, spec: document.As[spec](u.Spec),
			dir: dir, env: env, module: config.ReadModule(os.DirFS(dir), ".", false), extra: extraArguments{variables: strings.Fields(test.flag)}}
		got := c.compareSecrets()
		if diff := cmp.Diff(test.want, got.counts); diff != "" {
			t.Errorf("%s: counts (-want +got):\n%s", name, diff)
		}
		if lost := strings.Join(got.lost, " "); lost != test.lost {
			t.Errorf("%s: want %q lost, got %q", name, test.lost, lost)
		}
	}
}

func TestPartialApplyKeepsEarlierSecretCounts(t *testing.T) {
	t.Parallel()
	secrets, before := secretComparison{counts: map[string]int64{"a": 1, "b": 1}}, map[string]int64{"a": 2, "c": 1}
	for partial, want := range map[string]map[string]int64{"": secrets.counts, targeting: {"a": 2, "b": 1, "c": 1}} {
		if diff := cmp.Diff(want, secrets.recorded(&plans.Plan{Partial: partial}, before)); diff != "" {
			t.Errorf("partial %q (-want +got):\n%s", partial, diff)
		}
	}
}

// A tool that ends without a diagnostic, as after a timeout, has the end of its plan quoted.
func TestErrorOfARunThatLacksASecretQuotesNoOldValue(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	c := &cli{options: &Options{}, dir: dir, module: &config.Module{}}
	c.tool.Path = filepath.Join(dir, "terraform")
	gittest.Program(t, c.tool.Path, "#!/bin/sh\necho 'Changes to Outputs:'; echo '  ~ key = \"live-key\" -> \"new\"'; exit 1\n")
	_, err := c.run(t.Context(), step{name: "plan", quiet: true, hideOld: true})
	if err == nil || !strings.Contains(err.Error(), `key = "***" -> "new"`) || strings.Contains(err.Error(), "live-key") {
		t.Errorf("want an error with only the new value, got %v", err)
	}
}
