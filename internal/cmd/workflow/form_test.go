package workflow

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"go.yaml.in/yaml/v3"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

func TestFormPassesTheSelectionOfAHold(t *testing.T) {
	t.Parallel()
	for operation, c := range map[string]struct{ field, input, unused string }{
		"hold":      {"reason", "reason", "revision"},
		"lift-hold": {"revision", "hold", "approve"},
	} {
		f := submit("operation=" + operation + " environment=prod unit=dns service=orders " + c.field + "=value")
		if err := checkForm(f); err != nil {
			t.Errorf("%s: %v", operation, err)
		}
		want := []Preset{{"operation": operation, "environment": "prod", "units": "dns", "services": "orders", c.input: "value", "approve": ""}}
		if diff := cmp.Diff(want, deploymentPresets(f, "prod")); diff != "" {
			t.Errorf("%s (-want +got):\n%s", operation, diff)
		}
		if checkForm(f.With(dispatch.Field(c.unused), "abc")) == nil {
			t.Errorf("%s accepts a %s", operation, c.unused)
		}
	}
}

func TestFormRenamesOnlyItsOwnOptions(t *testing.T) {
	t.Parallel()
	advising := func(option string) error {
		return report.Explain("`%s` fails", "--unit").Advising("use %s", report.Option(option)).Err()
	}
	for _, c := range []struct {
		err  error
		want string
	}{
		{&params.InputError{Input: "services", Problem: `is "--unit"`, Fix: "correct it"}, `the field "service" is "--unit"; correct it`},
		{&params.InputError{Input: "max-parallel", Problem: `is "x"`}, `input "max-parallel" is "x"`},
		{advising("from-environment"), `--unit fails; use the field "from"`},
		{advising("service"), `--unit fails; use the field "service"`},
		{advising("lift-hold"), `--unit fails; use --lift-hold`},
	} {
		if got := problemsInForm(c.err, dispatch.Run{})[0].String(); got != c.want {
			t.Errorf("want %s, got %s", c.want, got)
		}
	}
}

// commandsOnly are the remedies that have no entry in the form, and why.
var commandsOnly = map[remedy.Operation]string{
	remedy.Opaque:      "it is the text of a plan that another release has saved",
	remedy.ShowLeases:  "only logs have it; a page offers ReleaseLease",
	remedy.ShowOutputs: "only the CLI advises it, and outputs may be secret",
}

// Pages advise these entries, so the generated form must have them, and the job must accept them. internal/architecture lists the advice that
// is no remedy.Remedy.
func TestEveryRemedyIsAnEntryOfTheForm(t *testing.T) {
	t.Parallel()
	generated, fields := generatedForm(t)
	for op := remedy.Opaque; (remedy.Remedy{Operation: op}).Purpose() != ""; op++ {
		r := remedy.Remedy{Operation: op, Holds: []string{"1a"}, Units: []string{"a"}, Services: []string{"b"}, Covered: []string{"a"},
			Revision: "v1", Reason: "errors", Kind: "stack", Name: "a", Token: "lease-1", ID: "7"}
		run := r.Form()
		if run.IsZero() != (commandsOnly[op] != "") {
			t.Errorf("%s: got the run %v, and the exception %q", r.Command(), run, commandsOnly[op])
		}
		if run.IsZero() {
			continue
		}
		for _, entry := range run.Entries() {
			if !slices.Contains(fields, entry.Field) {
				t.Errorf("%s: the form has no field %s", r.Command(), entry.Field)
			}
		}
		if err := checkForm(run.In("dev")); err != nil || generated.Lacks(run.Operation()) {
			t.Errorf("%s: the form does not take %v: %v", r.Command(), run, err)
		}
	}
	if len(fields) > 10 || len(generated.Operations) != len(dispatch.All()) {
		t.Errorf("want at most ten fields, and all operations; got %v and %v", fields, generated.Operations)
	}
}

// submit returns a form with some entries, each as NAME=VALUE. An underscore stands for a space.
func submit(entries string) dispatch.Run {
	values := map[dispatch.Field]string{"environment": "dev"}
	for entry := range strings.FieldsSeq(entries) {
		name, value, _ := strings.Cut(entry, "=")
		values[dispatch.Field(name)] = strings.ReplaceAll(value, "_", " ")
	}
	run := dispatch.New(dispatch.Operation(values["operation"]), values["environment"])
	for _, field := range dispatch.Fields() {
		run = run.With(field, values[field])
	}
	return run
}

func generatedForm(t *testing.T) (generated dispatch.Definition, fields []dispatch.Field) {
	t.Helper()
	text, err := os.ReadFile("../../../examples/workflows/gitopsctr.yml")
	if err != nil {
		t.Fatal(err)
	}
	var workflow struct {
		On struct {
			Dispatch struct {
				Inputs map[dispatch.Field]struct{ Options []dispatch.Operation }
			} `yaml:"workflow_dispatch"`
		}
	}
	if err := yaml.Unmarshal(text, &workflow); err != nil {
		t.Fatal(err)
	}
	for name := range workflow.On.Dispatch.Inputs {
		fields = append(fields, name)
	}
	generated.Operations = workflow.On.Dispatch.Inputs["operation"].Options
	return generated, fields
}

func TestFormChecksItsFields(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ fields, want string }{
		{"operation=hold service=a", ""},
		{"operation=converge service=a reason=routine", ""},
		{"operation=recover service=a", `"service" is not used`},
		{"operation=lift-hold id=1a", ""},
		{"operation=reapply", `"unit" or service must name`},
		{"operation=reapply unit=a service=b", "set exactly one"},
		{"operation=status environment=all_stages reason=routine", ""},
		{"operation=converge environment=all_stages service=a", "choose an environment"},
		{"operation=converge environment=all_stages approve=a:1", "choose an environment"},
		{"operation=rollback environment=all_stages", "choose an environment"},
		{"operation=cancel-delete", `"unit" or service must name`},
		{"operation=delete unit=a id=aws_instance.a", `"id" is not used`},
		{"operation=replace-resource unit=a", `"id" is required`},
		{"operation=release-lease unit=a", `"id" is required`},
		{"operation=confirm-state-stored", `"unit" is required`},
		{"operation=promote from=dev@", `"from" is "dev@", which names no release`},
		{"operation=plan-promotion environment=stage_of_eu from=@", "names no release"},
		{"operation=promote from=dev", ""},
		{"operation=promote from=@v2", ""},
		{"operation=promote from=dev@shop@1.2", ""},
		{"operation=promote approve=yes", `"yes" is not an approval code`},
		{"operation=promote environment=stage_of_eu approve=db:0123456789abcdef,db", `"db" is not an approval code`},
		{"operation=promote approve=keep-resources", "is not an approval code"},
		{"operation=promote approve=db:0123456789abcdef,_shop/db:0123456789abcdef", ""},
		{"operation=delete unit=a approve=keep-resources", ""},
	} {
		err := checkForm(submit(c.fields))
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: want %q, got %v", c.fields, c.want, err)
		}
	}
}

func TestEachJobRefusesAWorkflowThatItWouldMisread(t *testing.T) {
	t.Parallel()
	const (
		renamed = "stack must be named service; rename it in the workflow's file"
		unbound = "does not pass previewed-effects on to its jobs; remove its file, run gitopsctr create workflow," // --force refuses that file
	)
	for name, c := range map[string]struct {
		job  Job
		want string
	}{
		"a value of stack, without the file": {Job{Form: submit("operation=rollback stack=orders revision=v1 reason=errors")}, renamed},
		"a value for a stage":                {Job{Form: submit("operation=hold environment=stage_of_eu stack=orders")}, renamed},
		"a field service of the team":        {Job{Form: submit("operation=converge service=own"), Definition: dispatch.Definition{HasStackField: true}}, renamed},
		"a push with that form":              {Job{Definition: dispatch.Definition{HasStackField: true}}, renamed},
		"no preview binds the job":           {Job{Form: submit("operation=lift-hold"), Definition: dispatch.Definition{Unbound: true}}, unbound},
	} {
		c.job.WorkflowOf = func(string) markdown.Workflow { return markdown.Workflow{} }
		for _, run := range []func(context.Context, Job, Runner) Decision{Route, Deliver} {
			d := run(t.Context(), c.job, onlyLogs{})
			if got := fmt.Sprint(d.Problems); d.Exit == params.ExitOK || d.Next.Stage != 0 || !strings.Contains(got, c.want) {
				t.Errorf("%s: want a failure with %q, got exit %d and %s", name, c.want, d.Exit, got)
			}
		}
	}
}

// onlyLogs panics if a job starts any operation.
type onlyLogs struct{ Runner }

func (onlyLogs) Log(report.Note) {}
