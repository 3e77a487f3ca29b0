package markdown

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

// The tool colours its symbols and no text of a value, so its colours say which lines differ.
func TestPageMarksTheLinesThatTheToolColours(t *testing.T) {
	t.Parallel()
	hosttest.Long(t)
	colour := regexp.MustCompile(`\x1b\[\d+m`)
	colouredSymbol := regexp.MustCompile(`^( |\x1b\[0m)*\x1b\[3\dm[-+~]`)
	var before, after []any
	for seed := range hosttest.Sized[uint64](t, 0, 6, 40) {
		old, next := reporttest.EditedValue(seed)
		before, after = append(before, old), append(after, next)
	}
	for _, name := range []string{"terraform", "tofu"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			_, plan, _ := strings.Cut(colouredPlan(t, hosttest.Tool(t, name), before, after), "will perform the following actions:\n")
			var want, got []string
			for line := range strings.Lines(plan) {
				if colouredSymbol.MatchString(line) {
					want = append(want, strings.Join(strings.Fields(colour.ReplaceAllString(line, "")), " "))
				}
			}
			page := summaryOf(planRun(plannedUnit("app", driver.Changes{Update: 1}, colour.ReplaceAllString(plan, ""))), Options{})
			for _, line := range reporttest.MarkedLines(page) {
				got = append(got, strings.Join(strings.Fields(strings.Replace(line[:1], "!", "~", 1)+line[1:]), " "))
			}
			slices.Sort(want)
			slices.Sort(got)
			if diff := cmp.Diff(want, got); diff != "" || len(want) == 0 {
				t.Errorf("%d marked lines (-want +got):\n%s", len(want), diff)
			}
		})
	}
}

// colouredPlan returns the tool's plan from one list of values to another.
func colouredPlan(t *testing.T, tool string, before, after []any) string {
	t.Helper()
	const module = `
variable "values" {}
resource "terraform_data" "updated" {
  count = length(var.values)
  input = var.values[count.index]
}
resource "terraform_data" "replaced" {
  count            = length(var.values)
  triggers_replace = [yamlencode(var.values[count.index]), jsonencode(var.values[count.index])][count.index % 2]
}
output "first" { value = var.values[0] }
`
	dir := t.TempDir()
	run := func(values []any, arguments ...string) string {
		variables, err := json.Marshal(map[string]any{"values": values})
		if err != nil {
			t.Fatal(err)
		}
		for file, content := range map[string][]byte{"main.tf": []byte(module), "terraform.tfvars.json": variables} {
			if err := os.WriteFile(filepath.Join(dir, file), content, 0o600); err != nil {
				t.Fatal(err)
			}
		}
		command := exec.CommandContext(t.Context(), tool, arguments...)
		command.Dir, command.Env = dir, []string{"HOME=" + dir, "CHECKPOINT_DISABLE=1", hosttest.LazyGC, hosttest.OneProcessor()}
		output, err := command.CombinedOutput()
		if err != nil {
			t.Fatalf("%v:\n%s", err, output)
		}
		return string(output)
	}
	run(before, "apply", "-auto-approve")
	return run(after, "plan")
}

func TestOutputOfAScriptIsNoDiff(t *testing.T) {
	t.Parallel()
	const output = "pending:\n  - 002_orders\n- 003_users\n  # a.b will be destroyed\n"
	u := plannedUnit("migrate", driver.Changes{Update: 1}, output)
	u.Kind = "Command"
	if page := Comment(planRun(u), Options{}); !strings.Contains(page, "```text\n"+output+"```\n") {
		t.Errorf("want the output as it is, got:\n%s", page)
	}
}

// Markdown joins adjacent lists, so the planned changes would appear below "Changed outside Git".
func TestPlannedChangesPrecedeOutsideChanges(t *testing.T) {
	t.Parallel()
	changes := driver.Changes{Replace: 1, Resources: []driver.ResourceChange{{Address: "a.new", Action: "replace"}},
		External: []driver.ResourceChange{{Address: "a.gone", Action: "destroy"}}}
	for _, plan := range []string{"", strings.Repeat("  + a\n", openLines+1)} {
		u := plannedUnit("app", changes, plan)
		u.Forecast.Diff = ""
		if page := Comment(planRun(u), Options{}); !strings.Contains(page, "- replace `a.new`\n\nChanged outside Git:") {
			t.Errorf("want two separate lists, got:\n%s", page)
		}
	}
}
