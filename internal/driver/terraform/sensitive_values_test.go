package terraform

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/jsonstream"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/plans"
)

func decodeMapping(t *testing.T, text string) *document.Node {
	t.Helper()
	n, err := document.Decode("test.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return n
}

func TestSensitiveVariablesAreRedactedBeforeTheToolRuns(t *testing.T) {
	t.Parallel()
	const declarations = "variable \"secret\" { sensitive = true }\nvariable \"plain\" {}\n"
	for name, test := range map[string]struct {
		declaredIn, settings, varFile string
		env, flags                    []string
	}{
		"terraform.variables":  {settings: "variables: {secret: hidden-value, plain: shown-value}"},
		"a nested value":       {settings: "variables: {secret: {a: [hidden-value]}, plain: shown-value}"},
		"a var file":           {settings: "varFiles: [a.tfvars]", varFile: "secret = { a = \"hidden-value\" }\nplain = \"shown-value\"\n"},
		"TF_VAR_":              {env: []string{"TF_VAR_secret=hidden-value", "TF_VAR_plain=shown-value"}},
		"a list in TF_VAR_":    {env: []string{`TF_VAR_secret=["a", "hidden-value"]`, `TF_VAR_plain=["shown-value"]`}},
		"a flag of Terragrunt": {flags: []string{"-var=secret=hidden-value", "-var=plain=shown-value"}},
		"a file for only tofu": {declaredIn: "main.tofu", env: []string{"TF_VAR_secret=hidden-value", "TF_VAR_plain=shown-value"}},
	} {
		dir := t.TempDir()
		if test.declaredIn == "" {
			test.declaredIn = "main.tf"
		}
		for file, text := range map[string]string{test.declaredIn: declarations, "a.tfvars": test.varFile} {
			if err := os.WriteFile(filepath.Join(dir, file), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		c := &cli{options: &Options{Mask: driver.NewMasker()}, dir: dir, sourceDir: dir, env: test.env, extra: extraArguments{variables: test.flags},
			spec: document.As[spec](decodeMapping(t, "terraform: {"+test.settings+"}"))}
		c.maskVariables()
		if got := c.options.Mask.String("hidden-value shown-value"); got != "*** shown-value" {
			t.Errorf("%s: want only the sensitive value redacted, got %q", name, got)
		}
	}
}

func TestOnlyTheRootModuleAllowsSensitiveOutputs(t *testing.T) {
	t.Parallel()
	const line = "# gitopsctr:observe-sensitive a"
	for name, test := range map[string]struct {
		file, text string
		want       []string
	}{
		"one output":            {"main.tf", line, []string{"value-a"}},
		"two, with CRLF":        {"main.tf", "  // gitopsctr:observe-sensitive a, b\r\n", []string{"value-a", "value-b"}},
		"a Terragrunt unit":     {"terragrunt.hcl", line, []string{"value-a"}},
		"a mention in a remark": {"main.tf", "# do not add " + line, nil},
		"a child module":        {"child/main.tf", line, nil},
		"another kind of file":  {"README.md", line, nil},
	} {
		source := fstest.MapFS{"app/" + test.file: {Data: []byte(test.text)}}
		got, err := new(Driver).Secrets(source, decodeMapping(t, "source: {path: app}"), decodeMapping(t, "outputs: {a: value-a, b: value-b}"))
		if diff := cmp.Diff(test.want, got); diff != "" || err != nil {
			t.Errorf("%s: %v; recorded secrets (-want +got):\n%s", name, err, diff)
		}
	}
}

func TestSensitiveOutputIsObservedOnlyIfAllowed(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		sensitive bool
		allowed   []string
		recorded  string // the value in the last Receipt
		// hidden reports that the plans of consumers get a placeholder.
		refused, hidden bool
	}{
		"plain":                       {},
		"sensitive":                   {sensitive: true, refused: true, hidden: true},
		"another output is allowed":   {sensitive: true, allowed: []string{"other"}, refused: true, hidden: true},
		"allowed":                     {sensitive: true, allowed: []string{"o"}, hidden: true},
		"allowed, and changed":        {sensitive: true, allowed: []string{"o"}, recorded: "another", hidden: true},
		"allowed, and recorded as is": {sensitive: true, allowed: []string{"o"}, recorded: "the-value"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := plans.New()
			text := fmt.Sprintf(`{"output_changes": {"o": {"actions": ["update"], "after": "the-value"}},
				"configuration": {"root_module": {"outputs": {"o": {"sensitive": %t}}}}}`, test.sensitive)
			if err := p.Read(jsonstream.NewReader(strings.NewReader(text)), nil); err != nil {
				t.Fatal(err)
			}
			c := &cli{options: &Options{Mask: driver.NewMasker()}}
			c.unit.Previous.Result = decodeMapping(t, "outputs: {o: "+test.recorded+"}")
			ob := &observer{cli: c, names: []string{"o"}, allowed: test.allowed}

			_, afterApply := ob.currentOutputs(t.Context(), p)
			for _, err := range []error{ob.checkObservable(p), afterApply} {
				if (err != nil) != test.refused || test.refused && !strings.Contains(err.Error(), `the output "o" is sensitive`) {
					t.Errorf("want refused %t, got %v", test.refused, err)
				}
			}
			want := "the-value"
			if test.hidden {
				want = expression.Placeholder
			}
			if got := ob.plannedOutputs(t.Context(), p).Get("o").Str(); got != want {
				t.Errorf("want %q for consumers, got %q", want, got)
			}
		})
	}
}

func TestFieldNamesOfASensitiveVariableAreNotRedacted(t *testing.T) {
	t.Parallel()
	const value = `{"password": "lowercase", "items": ["listed", {"user_name": "nested"}, "second"], "key-4711": {}, "database": 1}`
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "main.tf"), []byte(`variable "login" { sensitive = true }`), 0o600); err != nil {
		t.Fatal(err)
	}
	masks := map[string]*driver.Masker{"plan": driver.NewMasker()}
	for syntax, text := range map[string]string{"JSON": value, "HCL": strings.ReplaceAll(value, ":", " =")} {
		masks[syntax] = driver.NewMasker()
		(&cli{options: &Options{Mask: masks[syntax]}, dir: dir, env: []string{"TF_VAR_login=" + text}}).maskVariables()
	}
	p := plans.New()
	plan := `{"variables": {"login": {"value": ` + value + `}}, "configuration": {"root_module": {"variables": {"login": {"sensitive": true}}}}}`
	if err := p.Read(jsonstream.NewReader(strings.NewReader(plan)), nil); err != nil {
		t.Fatal(err)
	}
	p.RegisterSecrets(masks["plan"])
	for from, mask := range masks {
		const names = "password user_name database "
		if want, got := names+"*** *** *** *** ***", mask.String(names+"lowercase listed nested second key-4711"); got != want {
			t.Errorf("%s: want %q, got %q", from, want, got)
		}
	}
}
