package terraform_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
)

// The provisioner changes a file that an output reads, as a provider may return another value than it planned.
func TestPlannedOutputsEqualTheStoredOnes(t *testing.T) {
	t.Parallel()
	const module = `
variable "run" {}
resource "terraform_data" "a" {
  triggers_replace = var.run
  provisioner "local-exec" { command = "echo applied > file" }
}
output "o" {
  value = {
    file    = file("file")
    numbers = [0.1, 1 / 3, 1e30, 9007199254740993, -0.5]
    set     = toset(["b", "<a>"])
    nested  = { z = null, a = tomap({}), "é" = [true] }
  }
}
`
	withEachTool(t, func(t *testing.T, tool string) {
		f := newFixture(t, nil)
		d := newDriver(t, func(o *terraform.Options) { o.Tool = tool })
		for _, run := range []string{"new", "unchanged"} {
			f.write(map[string]string{"main.tf": backendBlock + module, "file": "planned"})
			result := mustReconcile(t, d, f.with("{backend: BACKEND, variables: {run: "+run+"}, observeOutputs: [o]}"))
			output := exec.Command(tool, "output", "-json")
			output.Dir, output.Env = f.Module, realEnv(t)
			printed, err := output.Output()
			if err != nil {
				t.Fatal(err)
			}
			stored, err := document.DecodeLenient("output.json", printed)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(orderedJSON(stored.Path("o", "value")), orderedJSON(result.Result.Path("outputs", "o"))); diff != "" {
				t.Errorf("%s output (-stored +recorded):\n%s", run, diff)
			}
		}
	})
}

func TestOutputRunsOnlyForValuesThatThePlanLacks(t *testing.T) {
	t.Parallel()
	const (
		known   = `{"actions":["create"],"after":"planned","after_unknown":false}`
		unknown = `{"actions":["create"],"after_unknown":true}`
		partly  = `{"actions":["create"],"after":{"x":1},"after_unknown":{"y":true}}`
	)
	for name, test := range map[string]struct {
		observed, other string
		sensitive       bool
		env, want       string
	}{
		"known":                       {observed: known, other: known, want: "planned"},
		"unknown":                     {observed: unknown, other: known, want: "stored"},
		"partly known":                {observed: partly, other: known, want: "stored"},
		"another is unknown":          {observed: known, other: unknown, want: "planned"},
		"a known secret":              {observed: known, other: known, sensitive: true, want: "planned"},
		"a secret is still to redact": {observed: known, other: unknown, sensitive: true, want: "stored"},
		"a targeted apply":            {observed: known, other: known, env: "TF_CLI_ARGS_plan=-target=x.y", want: "stored"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newStub(t, fmt.Sprintf(`{"output_changes":{"a":%s,"b":%s},"configuration":{"root_module":{"outputs":{"a":{},"b":{"sensitive":%t}}}}}`,
				test.observed, test.other, test.sensitive), `{"a":{"sensitive":false,"value":"stored"}}`)
			s.options.Env = append(s.options.Env, strings.Fields(test.env)...)
			u := newFixture(t, nil).with("{backend: {}, variables: {}, observeOutputs: [a]}")
			u.Mode.Redeploy = true
			if got := mustReconcile(t, terraform.New(s.options), u).Result.Path("outputs", "a").Str(); got != test.want {
				t.Errorf("want the %s value, got %q", test.want, got)
			}
			if _, err := os.Stat(filepath.Join(s.dir, "env-output")); (err == nil) != (test.want == "stored") {
				t.Errorf("want the %s value, but the commands are %q", test.want, s.calls(t, nil))
			}
		})
	}
}
