package plans

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/jsonstream"
)

// planWithFields reads a JSON plan that has these fields, with the details for a review.
func planWithFields(t *testing.T, fields string, mask *driver.Masker) *Plan {
	t.Helper()
	p := New()
	p.Detailed = true
	if err := p.Read(jsonstream.NewReader(strings.NewReader("{"+fields+"}")), mask); err != nil {
		t.Fatal(err)
	}
	return p
}

// updateOfResource, updateOfOutput and rootModule return fields of a JSON plan. The output is named "o".
func updateOfResource(change string) string {
	return `"resource_changes": [{"address": "a.b", "mode": "managed", "change": {"actions": ["update"], ` + change + "}}]"
}

func updateOfOutput(change string) string {
	return `"output_changes": {"o": {"actions": ["update"], ` + change + "}}"
}

func rootModule(fields string) string { return `"configuration": {"root_module": {` + fields + "}}" }

func collectedBy(p *Plan) Secrets {
	return Secrets{Values: slices.Concat(p.secrets.Values, p.marked.attributes.Values)}
}

// distinctSecrets returns the collected strings, sorted and separated by spaces.
func distinctSecrets(s Secrets) string {
	return strings.Join(slices.Compact(slices.Sorted(slices.Values(s.Values))), " ")
}

func TestSecretsOfAPlan(t *testing.T) {
	t.Parallel()
	const variables = `"variables": {"v": {"value": ["one", "two"]}, "other": {"value": "public"}}, `
	const sensitiveInput = `"variables": {"in": {"sensitive": true}}`
	// call calls a module with an expression for its variable "in".
	call := func(expression, module string) string {
		return `"module_calls": {"m": {"expressions": {"in": ` + expression + `}, "module": {` + module + "}}}"
	}
	for name, test := range map[string]struct{ plan, want string }{
		"no mark":                  {updateOfResource(`"after": {"a": "one"}, "after_sensitive": {}`), ""},
		"a mark that is false":     {updateOfResource(`"after": {"a": "one"}, "after_sensitive": {"a": false}`), ""},
		"one attribute":            {updateOfResource(`"after": {"a": "one", "b": "public"}, "after_sensitive": {"a": true}`), "one"},
		"the old value":            {updateOfResource(`"before": {"a": "one"}, "before_sensitive": {"a": true}, "after": {"a": "public"}`), "one"},
		"a whole block":            {updateOfResource(`"after": {"a": {"b": ["one", {"c": "two"}]}}, "after_sensitive": {"a": true}`), "one two"},
		"one item of a list":       {updateOfResource(`"after": {"a": ["public", "one", "public"]}, "after_sensitive": {"a": [false, true]}`), "one"},
		"an attribute of an item":  {updateOfResource(`"after": {"a": [{"b": "one", "c": "public"}]}, "after_sensitive": {"a": [{"b": true}]}`), "one"},
		"numbers and booleans":     {updateOfResource(`"after": {"a": 12345678, "b": true, "c": null}, "after_sensitive": true`), ""},
		"an unchanged resource":    {`"resource_changes": [{"change": {"actions": ["no-op"], "after": {"a": "one"}, "after_sensitive": {"a": true}}}]`, "one"},
		"an action":                {`"action_invocations": [{"config_values": {"a": "one", "b": "public"}, "config_sensitive": {"a": true}}]`, "one"},
		"a plain output":           {updateOfOutput(`"before": "one", "after": "two", "before_sensitive": false, "after_sensitive": false`), ""},
		"an output becomes secret": {updateOfOutput(`"before": "one", "after": "two", "after_sensitive": true`), "one two"},
		"an output was secret":     {updateOfOutput(`"before": "one", "after": "two", "before_sensitive": true`), "one two"},
		"a partly secret output":   {updateOfOutput(`"after": {"a": "one", "b": "two"}, "after_sensitive": {"a": true}`), "one two"},
		"a plain variable":         {variables + rootModule(`"variables": {"v": {"default": "x"}}`), ""},
		"a sensitive variable":     {variables + rootModule(`"variables": {"v": {"sensitive": true}, "other": {}}`), "one two"},
		"a constant for a module":  {rootModule(call(`{"constant_value": "one"}`, sensitiveInput)), "one"},
		"a variable for a module":  {variables + rootModule(call(`{"references": ["var.v[0]", "local.other"]}`, sensitiveInput)), "one two"},
		"a module's plain input":   {variables + rootModule(call(`{"references": ["var.v"]}`, `"variables": {"in": {}}`)), ""},
		"through two modules":      {variables + rootModule(call(`{"references": ["var.v"]}`, call(`{"references": ["var.in"]}`, sensitiveInput))), "one two"},
		"a change outside Git": {`"resource_drift": [{"change": {"actions": ["update"], "before": {"a": "one"}, "after": {"a": "two"},
			"before_sensitive": {"a": true}, "after_sensitive": {"a": true}}}]`, "one two"},
	} {
		secrets := collectedBy(planWithFields(t, test.plan, nil))
		if got := distinctSecrets(secrets); got != test.want {
			t.Errorf("%s: want the secrets %q, got %q", name, test.want, got)
		}
	}
}

func TestSensitiveOutputs(t *testing.T) {
	t.Parallel()
	const declared = `"outputs": {"o": {"sensitive": true}}`
	for name, test := range map[string]struct {
		change, module string
		// forReaders is the mark for the Units that read this state, which see the old value too.
		sensitive, forReaders bool
	}{
		"plain":                      {change: `"after": "x", "after_sensitive": false`, module: `"outputs": {"o": {}}`},
		"declared":                   {`"after": "x"`, declared, true, true},
		"by its value":               {`"after": "x", "after_sensitive": true`, "", true, true},
		"by a part of its value":     {`"after": [{"a": "x"}], "after_sensitive": [{"a": true}]`, "", true, true},
		"only before":                {`"before": "x", "after": "y", "before_sensitive": true`, "", false, true},
		"declared in a child module": {change: `"after": "x"`, module: `"module_calls": {"m": {"module": {` + declared + "}}}"},
	} {
		p := planWithFields(t, updateOfOutput(test.change)+", "+rootModule(test.module), nil)
		if got, forReaders := p.Sensitive("o"), p.PlannedState(nil).Changes[0].Sensitive; got != test.sensitive || forReaders != test.forReaders {
			t.Errorf("%s: want %t, and %t for readers; got %t and %t", name, test.sensitive, test.forReaders, got, forReaders)
		}
	}
}

// Such a value must be read after the apply, to be redacted, even if no Unit observes it.
func TestUnknownSensitiveOutputIsNotKnownFromThePlan(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ sensitive, unknown, want bool }{{true, true, false}, {true, false, true}, {false, true, true}} {
		p := planWithFields(t, updateOfOutput(fmt.Sprintf(`"after_unknown": %t`, test.unknown))+", "+
			rootModule(fmt.Sprintf(`"outputs": {"o": {"sensitive": %t}}`, test.sensitive)), nil)
		if got := p.KnowsOutputs(nil); got != test.want {
			t.Errorf("%+v: got %t", test, got)
		}
	}
}

func TestProposalsMarkSensitiveValues(t *testing.T) {
	t.Parallel()
	type fields = map[string]changeset.Value
	public, secret := changeset.String("x"), changeset.String("x").Sensitive()
	options := cmp.Options{cmp.AllowUnexported(changeset.Value{}), cmp.Comparer(document.Equal)}
	for name, test := range map[string]struct {
		change string
		want   changeset.Value
	}{
		"no mark":            {`"after": "x", "after_sensitive": false`, public},
		"all of it":          {`"after": {"a": "x"}, "after_sensitive": true`, changeset.Object(fields{"a": public}).Sensitive()},
		"one attribute":      {`"after": {"a": "x", "b": "x"}, "after_sensitive": {"a": true}`, changeset.Object(fields{"a": secret, "b": public})},
		"one item":           {`"after": ["x", "x", "x"], "after_sensitive": [false, true]`, changeset.List(public, secret, public)},
		"marked only before": {`"before": {"a": "y"}, "after": {"a": "x"}, "before_sensitive": {"a": true}`, changeset.Object(fields{"a": secret})},
		"unknown":            {`"after": {}, "after_unknown": {"a": true}, "after_sensitive": {"a": true}`, changeset.Object(fields{"a": changeset.Unknown()})},
	} {
		p := planWithFields(t, updateOfResource(test.change)+", "+updateOfOutput(test.change), nil)
		if diff := cmp.Diff(test.want, p.Resources[0].After, options); diff != "" {
			t.Errorf("%s: resource (-want +got):\n%s", name, diff)
		}
		for observed, value := range map[bool]changeset.Value{true: test.want, false: changeset.Unknown()} {
			want := changeset.Object(fields{"(action)": changeset.String("set"), "value": value})
			if diff := cmp.Diff(want, p.OutputChange("o", observed).After, options); diff != "" {
				t.Errorf("%s: output, observed %t (-want +got):\n%s", name, observed, diff)
			}
		}
	}
}

func TestReplacementNamesNoKeyOfAMap(t *testing.T) {
	t.Parallel()
	p := planWithFields(t, `"resource_changes": [{"address": "a.b", "change": {"actions": ["delete", "create"],
		"replace_paths": [["users", "a-secret-key"], ["name"], ["users", "another"]]}}]`, nil)
	if got := p.Listed["replace"][0].ForcedBy; got != "name, users" {
		t.Errorf("want only the attributes, got %q", got)
	}
}

func TestValueThatASecretReplacesIsRedacted(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		before, after string
		redacted      bool
	}{
		"an attribute":      {`{"a": "old-value"}`, `{"a": "new-secret"}`, true},
		"a part of a URL":   {`{"a": "db://user:old-value@host"}`, `{"a": "db://user:new-secret@host"}`, true},
		"a reordered set":   {`[{"a": "old-value"}, {"a": "bystander"}]`, `[{"a": "bystander"}, {"a": "new-secret"}]`, true},
		"a plain new value": {`{"a": "old-value"}`, `{"a": "new-value"}`, false},
		"another attribute": {`{"a": "old-value"}`, `{"a": "old-value", "b": "new-secret"}`, false},
	} {
		want := map[bool]string{true: "*** bystander", false: "old-value bystander"}[test.redacted]
		change := `"before": ` + test.before + `, "after": ` + test.after
		for _, plan := range []string{updateOfResource(change), updateOfOutput(change)} {
			mask := driver.NewMasker("new-secret")
			planWithFields(t, plan, mask)
			if got := mask.String("old-value bystander"); got != want {
				t.Errorf("%s: want %q, got %q after %s", name, want, got, plan)
			}
		}
	}
}

func TestSecretsOfAShownState(t *testing.T) {
	t.Parallel()
	var got Marked
	err := got.readModule(jsonstream.NewReader(strings.NewReader(`{
		"resources": [{"values": {"a": "one", "b": "public"}, "sensitive_values": {"a": true}}, {"values": {"a": "public"}}],
		"child_modules": [{"child_modules": [{"resources": [{"values": {"a": ["two"]}, "sensitive_values": {"a": [true]}}]}]}]}`)))
	if distinctSecrets(got.attributes) != "one two" || err != nil {
		t.Errorf("want the marked values of all modules, got %q and %v", got.attributes.Values, err)
	}
}

func TestSecretsOfTheStateInAnEmptyPlan(t *testing.T) {
	t.Parallel()
	const attribute = `{"type": "get_attr", "value": "a"}`
	marked := func(value string, path ...string) string {
		return `"resources": [{"instances": [{"attributes": {"a": ` + value + `, "b": "public"}, "sensitive_attributes": [[` + strings.Join(path, ", ") + "]]}]}]"
	}
	index := func(key, kind string) string {
		return `{"type": "index", "value": {"value": ` + key + `, "type": "` + kind + `"}}`
	}
	for name, test := range map[string]struct{ state, want string }{
		"outputs":                {`"outputs": {"a": {"value": ["one"], "sensitive": true}, "b": {"value": "public"}}`, "one"},
		"an attribute":           {marked(`"one"`, attribute), "one"},
		"an item of a list":      {marked(`["public", "one"]`, attribute, index("1", "number")), "one"},
		"an entry of a map":      {marked(`{"k": "one", "l": "public"}`, attribute, index(`"k"`, "string")), "one"},
		"a dynamic value":        {marked(`{"value": "one", "type": "string"}`, attribute), "one"},
		"a part of such a value": {marked(`{"value": {"k": "one", "l": "public"}, "type": ["map", "string"]}`, attribute, index(`"k"`, "string")), "one"},
		"an item of such a list": {marked(`{"value": ["public", "one"], "type": ["list", "string"]}`, attribute, index("1", "number")), "one"},
		"a path to nothing":      {marked("null", attribute, index("1", "number")), ""},
	} {
		state, err := document.DecodeLenient("state.json", []byte("{"+test.state+"}"))
		if err != nil {
			t.Fatal(err)
		}
		if got := distinctSecrets(collectedBy((&States{refreshed: state}).EmptyPlan())); got != test.want {
			t.Errorf("%s: want the secrets %q, got %q", name, test.want, got)
		}
	}
}

func TestVariableWithCiphertextIsRefused(t *testing.T) {
	t.Parallel()
	const encrypted = "ENC[AES256_GCM,data:YWJj,iv:ZGVm,tag:Z2hp,type:str]"
	for value, refused := range map[string]bool{
		`"plain"`:                         false,
		`"` + encrypted + `"`:             true,
		`{"a": ["` + encrypted + `"]}`:    true,
		`"a: ` + encrypted + `\nsops:\n"`: false, // a whole file, which another program decrypts
	} {
		err := planWithFields(t, `"variables": {"v": {"value": `+value+"}}", nil).CheckCiphertext()
		if (err != nil) != refused || refused && !strings.Contains(err.Error(), `the variable "v" has SOPS ciphertext as its value`) {
			t.Errorf("%s: want refused %t, got %v", value, refused, err)
		}
	}
}
