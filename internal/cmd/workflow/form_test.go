package workflow

import (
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
)

func TestFormPassesTheSelectionOfAHold(t *testing.T) {
	t.Parallel()
	for operation, c := range map[string]struct{ field, input, unused string }{
		"hold":      {"reason", "reason", "revision"},
		"lift-hold": {"revision", "hold", "approve"},
	} {
		f := submit("operation=" + operation + " environment=prod unit=dns stack=orders " + c.field + "=value")
		if err := checkForm(f, dispatch.Definition{}); err != nil {
			t.Errorf("%s: %v", operation, err)
		}
		want := []Preset{{"operation": operation, "environment": "prod", "units": "dns", "stacks": "orders", c.input: "value", "approve": ""}}
		if diff := cmp.Diff(want, deploymentPresets(f, "prod")); diff != "" {
			t.Errorf("%s (-want +got):\n%s", operation, diff)
		}
		if checkForm(f.With(dispatch.Field(c.unused), "abc"), dispatch.Definition{}) == nil {
			t.Errorf("%s accepts a %s", operation, c.unused)
		}
	}
}

func TestFormRenamesOnlyItsOwnOptions(t *testing.T) {
	t.Parallel()
	earlier := dispatch.Definition{Fields: []dispatch.Field{"stack"}}
	advising := func(option string) error {
		return report.Explain("`%s` fails", "--unit").Advising("use %s", report.Option(option)).Err()
	}
	for _, c := range []struct {
		err  error
		form dispatch.Definition
		want string
	}{
		{&params.InputError{Input: "stacks", Problem: `is "--unit"`, Fix: "correct it"}, dispatch.Definition{}, `the field "service" is "--unit"; correct it`},
		{&params.InputError{Input: "stacks", Problem: "is empty"}, earlier, `the field "stack" is empty`},
		{&params.InputError{Input: "max-parallel", Problem: `is "x"`}, dispatch.Definition{}, `input "max-parallel" is "x"`},
		{advising("from-environment"), dispatch.Definition{}, `--unit fails; use the field "from"`},
		{advising("service"), earlier, `--unit fails; use the field "stack"`},
		{advising("lift-hold"), dispatch.Definition{}, `--unit fails; use --lift-hold`},
	} {
		if got := problemsInForm(c.err, dispatch.Run{}, c.form)[0].String(); got != c.want {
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
	generated := generatedForm(t)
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
			if !slices.Contains(generated.Fields, entry.Field) {
				t.Errorf("%s: the form has no field %s", r.Command(), entry.Field)
			}
		}
		if err := checkForm(run.In("dev"), generated); err != nil || generated.Lacks(run.Operation()) {
			t.Errorf("%s: the form does not take %v: %v", r.Command(), run, err)
		}
	}
	if len(generated.Fields) > 10 || len(generated.Operations) != len(dispatch.All()) {
		t.Errorf("want at most ten fields, and all operations; got %+v", generated)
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

func generatedForm(t *testing.T) (generated dispatch.Definition) {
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
		generated.Fields = append(generated.Fields, name)
	}
	generated.Operations = workflow.On.Dispatch.Inputs["operation"].Options
	return generated
}

func TestFormChecksItsFields(t *testing.T) {
	t.Parallel()
	earlier := dispatch.Definition{Operations: []dispatch.Operation{"converge"}, Fields: []dispatch.Field{"stack"}}
	extended := dispatch.Definition{Operations: []dispatch.Operation{"converge"}, Fields: []dispatch.Field{"stack", "service", "id"}, OwnServiceField: true}
	both := dispatch.Definition{Fields: []dispatch.Field{"stack", "service"}}
	for _, c := range []struct {
		definition   dispatch.Definition
		fields, want string
	}{
		{dispatch.Definition{}, "operation=hold service=a", ""},
		{earlier, "operation=hold stack=a", ""},
		{dispatch.Definition{}, "operation=converge service=a reason=routine", ""},
		{dispatch.Definition{}, "operation=recover service=a", `"service" is not used`},
		{dispatch.Definition{}, "operation=lift-hold id=1a", ""},
		{dispatch.Definition{}, "operation=reapply", `"unit" or service must name`},
		{dispatch.Definition{}, "operation=reapply unit=a service=b", "set exactly one"},
		{dispatch.Definition{}, "operation=status environment=all_stages reason=routine", ""},
		{dispatch.Definition{}, "operation=converge environment=all_stages service=a", "choose an environment"},
		{dispatch.Definition{}, "operation=converge environment=all_stages approve=a:1", "choose an environment"},
		{dispatch.Definition{}, "operation=rollback environment=all_stages", "choose an environment"},
		{dispatch.Definition{}, "operation=cancel-delete", `"unit" or service must name`},
		{earlier, "operation=delete", `"unit" or stack must name`},
		{dispatch.Definition{}, "operation=delete unit=a id=aws_instance.a", `"id" is not used`},
		{dispatch.Definition{}, "operation=replace-resource unit=a", `"id" is required`},
		{dispatch.Definition{}, "operation=release-lease unit=a", `"id" is required`},
		{dispatch.Definition{}, "operation=confirm-state-stored", `"unit" is required`},
		{dispatch.Definition{}, "operation=promote from=dev@", `"from" is "dev@", which names no release`},
		{dispatch.Definition{}, "operation=plan-promotion environment=stage_of_eu from=@", "names no release"},
		{dispatch.Definition{}, "operation=promote from=dev", ""},
		{dispatch.Definition{}, "operation=promote from=@v2", ""},
		{dispatch.Definition{}, "operation=promote from=dev@shop@1.2", ""},
		{dispatch.Definition{}, "operation=promote approve=yes", `"yes" is not an approval code`},
		{dispatch.Definition{}, "operation=promote environment=stage_of_eu approve=db:0123456789abcdef,db", `"db" is not an approval code`},
		{dispatch.Definition{}, "operation=promote approve=keep-resources", "is not an approval code"},
		{dispatch.Definition{}, "operation=promote approve=db:0123456789abcdef,_shop/db:0123456789abcdef", ""},
		{dispatch.Definition{}, "operation=delete unit=a approve=keep-resources", ""},
		{extended, "operation=converge service=own id=own", ""},
		{extended, "operation=hold service=own stack=a", ""},
		{both, "operation=recover service=a", `"service" is not used`},
		{both, "operation=hold service=a stack=a", ""},
		{both, "operation=hold service=a stack=b", `"stack" is "b", but the field service is "a"`},
	} {
		err := checkForm(c.definition.Generated(submit(c.fields)), c.definition)
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: want %q, got %v", c.fields, c.want, err)
		}
	}
}
