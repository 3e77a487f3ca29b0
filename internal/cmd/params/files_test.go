package params_test

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
)

var update = flag.Bool("update", false, "regenerate action.yml and docs/reference/action.md")

// TestFilesAreCurrent compares the action.yml of both variants and docs/reference/action.md with the table.
//
//	bash hack/generate.sh
func TestFilesAreCurrent(t *testing.T) {
	t.Parallel()
	for path, made := range map[string]func(old string) string{
		"../../../action.yml": actionFile, "../../../host/action.yml": actionFile, "../../../docs/reference/action.md": page,
	} {
		data, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		want := made(string(data))
		if *update {
			if err := os.WriteFile(path, []byte(want), 0o644); err != nil {
				t.Fatal(err)
			}
			continue
		}
		if diff := cmp.Diff(want, string(data)); diff != "" {
			t.Errorf("%s is not current; run: bash hack/generate.sh\n(-want +got):\n%s", path, diff)
		}
	}
}

// deprecatedGroup has the inputs that no operation uses. GitHub's runner warns about a step that sets one.
const deprecatedGroup = "Compatibility"

// actionFile replaces the inputs and outputs of an action.yml.
func actionFile(old string) string {
	head, _, _ := strings.Cut(old, "inputs:\n")
	_, tail, _ := strings.Cut(old, "\nruns:\n")
	b := &strings.Builder{}
	b.WriteString(head + "inputs:\n")
	for _, in := range params.Inputs {
		fmt.Fprintf(b, "  %s:\n%s    default: %s\n", in.Name, folded("description", in.Text), quoted(in.Default))
		if in.Group == deprecatedGroup {
			b.WriteString(folded("deprecationMessage", in.Text))
		}
	}
	b.WriteString("\noutputs:\n")
	for _, out := range params.Outputs {
		fmt.Fprintf(b, "  %s:\n%s", out.Name, folded("description", out.Text))
	}
	return b.String() + "\nruns:\n" + tail
}

func quoted(value string) string {
	if value == "" || value == "true" || value == "false" || value == "off" { // YAML 1.1 reads a plain off as false
		return `"` + value + `"`
	}
	return value
}

// folded renders a key with a folded scalar, which needs no escaping.
func folded(key, text string) string {
	b := &strings.Builder{}
	b.WriteString("    " + key + ": >-\n")
	line := "     "
	for word := range strings.FieldsSeq(text) {
		if len(line)+1+len(word) > 120 {
			b.WriteString(line + "\n")
			line = "     "
		}
		line += " " + word
	}
	return b.String() + line + "\n"
}

const mark = "<!-- Generated from internal/cmd/params. Do not edit below this line. -->\n"

// A section is a table of inputs on the Action's page.
type section struct {
	title, note string
	inputs      []string
}

var (
	mainInputs = section{title: "Main inputs", inputs: []string{
		"environment", "operation", "unit", "to-environment", "plan", "reviewed", "approve", "rollback-revision", "reason",
		"fail-on", "github-token", "working-directory",
	}}
	policyInputs = section{
		title:  "Inputs that a policy replaces",
		note:   "These bind only their own step. Prefer the Environment's [policy](../guides/review.md#environment-policy), which binds all.\n\n",
		inputs: []string{"reviewed-plan", "plan-check", "gate-covers", "equal-inputs", "require-proven-source"},
	}
	groupTitles = map[string]string{params.Common: "Other general inputs", deprecatedGroup: "Deprecated inputs"}
)

// sections returns the page's tables: the main inputs, the remaining ones by group, and the policy's before the last group.
func sections() []section {
	all := []section{mainInputs}
	for _, in := range params.Inputs {
		if slices.Contains(mainInputs.inputs, in.Name) || slices.Contains(policyInputs.inputs, in.Name) {
			continue
		}
		title, renamed := groupTitles[in.Group]
		if !renamed {
			title = in.Group + " inputs"
		}
		if all[len(all)-1].title != title {
			all = append(all, section{title: title})
		}
		last := &all[len(all)-1]
		last.inputs = append(last.inputs, in.Name)
	}
	return slices.Insert(all, len(all)-1, policyInputs)
}

func TestPageListsEachInputOnce(t *testing.T) {
	t.Parallel()
	var want, got []string
	for _, in := range params.Inputs {
		want = append(want, in.Name)
	}
	for _, s := range sections() {
		got = append(got, s.inputs...)
	}
	slices.Sort(want)
	slices.Sort(got)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("inputs (-want +got):\n%s", diff)
	}
}

// page appends the input and output tables to the page's introduction.
func page(old string) string {
	head, _, _ := strings.Cut(old, mark)
	b := &strings.Builder{}
	b.WriteString(head + mark)
	for _, s := range sections() {
		fmt.Fprintf(b, "\n## %s\n\n%s| Input | Operations | Description |\n| --- | --- | --- |\n", s.title, s.note)
		for _, name := range s.inputs {
			in := params.Named(name)
			if in.Default != "" {
				in.Text += " Default: `" + in.Default + "`."
			}
			if in.Flag != "" {
				in.Text += " CLI: `--" + in.Flag + "`."
			}
			fmt.Fprintf(b, "| `%s` | %s | %s |\n", in.Name, operationsOf(in), in.Text)
		}
	}
	b.WriteString("\n## Outputs\n\n| Output | Description |\n| --- | --- |\n")
	for _, out := range params.Outputs {
		fmt.Fprintf(b, "| `%s` | %s |\n", out.Name, out.Text)
	}
	return b.String()
}

func TestNamesAreDeclaredOnce(t *testing.T) {
	t.Parallel()
	inputs, outputs := map[string]bool{}, map[string]bool{}
	for _, in := range params.Inputs {
		if inputs[in.Name] || in.Text == "" {
			t.Errorf("input %s is declared twice, or has no text", in.Name)
		}
		inputs[in.Name] = true
	}
	for _, out := range params.Outputs {
		if outputs[out.Name] || out.Text == "" {
			t.Errorf("output %s is declared twice, or has no text", out.Name)
		}
		outputs[out.Name] = true
	}
}

func operationsOf(in params.Option) string {
	var with, without []string
	for _, op := range params.Operations {
		isAlias := in.Name == "environment" && op == params.Promote // the Action reads it as to-environment
		if in.InputOf(op) || isAlias {
			with = append(with, string(op))
		} else {
			without = append(without, string(op))
		}
	}
	switch {
	case len(with) == 0:
		return "none"
	case len(without) == 0:
		return "all"
	case len(without) < 5:
		return "all except " + strings.Join(without, ", ")
	}
	return strings.Join(with, ", ")
}
