package terraform_test

import (
	"fmt"
	"path"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
)

// memory is a source tree in memory, each path of which is its own content.
type memory struct{ fstest.MapFS }

func (m memory) ID(name string) string { return fmt.Sprintf("%p %s", m.MapFS, name) }

func (m memory) Real(name string) (string, bool) {
	_, err := m.Stat(name)
	return path.Clean(name), err == nil
}

func treeOf(files map[string]string) memory {
	m := memory{fstest.MapFS{}}
	for name, text := range files {
		m.MapFS[name] = &fstest.MapFile{Data: []byte(text)}
	}
	return m
}

func analyzedSpec(t *testing.T, terraform string) *document.Node {
	t.Helper()
	n, err := document.Decode("unit.yaml", []byte("source: {path: app}\nterraform: "+terraform+"\n"))
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// settings is a backend block with one setting.
func settings(kind, setting string) string {
	return "terraform {\n  backend " + kind + " {\n    " + setting + "\n  }\n}\n"
}

func TestAnalyzeFaults(t *testing.T) {
	t.Parallel()
	const backend = "terraform {\n  backend \"http\" {}\n}\n"
	for name, test := range map[string]struct {
		files map[string]string
		spec  string
		env   []string
		want  []string // pointer: detail
	}{
		"all is well": {
			map[string]string{"app/main.tf": backend + `variable "a" {}` + "\n" + `output "b" { value = 1 }`}, `{backend: {address: "http://x/a"}, variables: {a: 1}, observeOutputs: [b]}`, nil, nil,
		},
		"nothing is written": {map[string]string{"app/main.tf": backend}, `{}`, nil, []string{
			"/terraform/backend: is missing",
		}},
		"undeclared names": {
			map[string]string{"app/main.tf": backend + `variable "node_count" {}`, "app/more.tf.json": `{"output": {"url": {"value": 1}}}`},
			`{backend: {}, variables: {nodeCount: 1, a/b: 2}, observeOutputs: [url, id]}`, nil, []string{
				`/terraform/variables/nodeCount: the root module in app declares no variable "nodeCount" (did you mean "node_count"?)`,
				`/terraform/variables/a~1b: the root module in app declares no variable "a/b" (it declares node_count)`,
				`/terraform/observeOutputs/1: the root module in app declares no output "id" (it declares url)`,
			},
		},
		"a reference in place of all variables is no name": {
			map[string]string{"app/main.tf": backend}, `{backend: {}, variables: {fromReceipt: {unit: x}}, observeOutputs: []}`, nil, nil,
		},
		"a file that cannot be read says nothing":     {map[string]string{"app/main.tf": backend, "app/bad.tf": `variable "x" {`}, `{backend: {}, variables: {a: 1}, observeOutputs: [b]}`, nil, nil},
		"a block that nobody knows says nothing":      {map[string]string{"app/main.tf": backend, "app/new.tf": `wibble "x" {}`}, `{backend: {}, variables: {a: 1}, observeOutputs: []}`, nil, nil},
		"a directory without files says nothing":      {map[string]string{"app/README": ""}, `{backend: {}, variables: {a: 1}, observeOutputs: []}`, nil, nil},
		"a directory that is not there says nothing":  {map[string]string{"web/main.tf": ""}, `{backend: {}, variables: {a: 1}, observeOutputs: []}`, nil, nil},
		"editors' leftovers are no files":             {map[string]string{"app/main.tf": backend, "app/.x.tf": "nonsense {", "app/y.tf~": "nonsense {"}, `{backend: {}, variables: {}, observeOutputs: []}`, nil, nil},
		"files that only OpenTofu reads, by OpenTofu": {map[string]string{"app/.opentofu-version": "1.9.0", "app/main.tofu": backend + `variable "a" {}`, "app/main.tf": "nonsense {"}, `{backend: {}, variables: {a: 1}, observeOutputs: []}`, nil, nil},
		"the same files, by Terraform":                {map[string]string{"app/main.tofu": `variable "a" {}`, "app/main.tf": backend}, `{backend: {}, variables: {a: 1}, observeOutputs: []}`, nil, []string{`/terraform/variables/a: the root module in app declares no variable "a", nor any other`}},
		"no backend block": {map[string]string{"app/main.tf": `variable "a" {}`}, `{backend: {bucket: b}, variables: {a: 1}, observeOutputs: []}`, nil, []string{
			"/terraform/backend: the root module has no backend block, so Terraform keeps the state in its working directory",
		}},
		"a relative path": {map[string]string{"app/main.tf": settings(`"local"`, `path = "../../x/a.tfstate"`)}, `{backend: {}, variables: {}, observeOutputs: []}`, nil, []string{
			`/terraform/backend: backend "local" has the relative path "../../x/a.tfstate", which is below the working directory`,
		}},
		"the document wins over the block": {map[string]string{"app/main.tf": settings(`"local"`, `path = "a"`)}, `{backend: {path: /srv/a}, variables: {}, observeOutputs: []}`, nil, nil},
		"the block's path":                 {map[string]string{"app/main.tf": settings(`"local"`, `path = "/srv/a"`)}, `{backend: {}, variables: {}, observeOutputs: []}`, nil, nil},
		"a workspace below the copy": {map[string]string{"app/main.tf": settings(`"local"`, `workspace_dir = "w"`)}, `{backend: {path: /srv/a}, variables: {}, observeOutputs: []}`, []string{"TF_WORKSPACE=blue"}, []string{
			`/terraform/backend: backend "local" has the relative workspace_dir "w", which is below the working directory`,
		}},
		"a workspace elsewhere":   {map[string]string{"app/main.tf": "terraform {\n  backend \"local\" {}\n}\n"}, `{backend: {workspace_dir: /srv/w}, variables: {}, observeOutputs: []}`, []string{"TF_WORKSPACE=blue"}, nil},
		"arguments of every init": {map[string]string{"app/main.tf": "terraform {\n  backend \"local\" {}\n}\n"}, `{backend: {}, variables: {}, observeOutputs: []}`, []string{"TF_CLI_ARGS_init=-upgrade -backend-config=path=/srv/a"}, nil},
		"a path that is computed": {map[string]string{"app/main.tf": "variable \"p\" {}\nterraform {\n  backend \"local\" {\n    path = var.p\n  }\n}"}, `{backend: {}, variables: {p: 1}, observeOutputs: []}`, nil, nil},
		"an override":             {map[string]string{"app/main.tf": backend, "app/override.tf": "terraform {\n  backend \"local\" {}\n}\n"}, `{backend: {}, variables: {}, observeOutputs: []}`, nil, []string{`/terraform/backend: backend "local" has no path, so the state is in the working directory`}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := terraform.New(terraform.Options{Env: append([]string{"PATH=/nowhere"}, test.env...)})
			var got []string
			for _, f := range d.Analyze(driver.Subject{Environment: "dev", Spec: analyzedSpec(t, test.spec), Tree: treeOf(test.files)}).Errors {
				detail, _, _ := strings.Cut(f.Detail, ": that is a private copy")
				got = append(got, f.Pointer+": "+detail)
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("faults (-want +got):\n%s", diff)
			}
		})
	}
}

func TestUnusableVersionFileIsWarnedOf(t *testing.T) {
	t.Parallel()
	const (
		inexact = `.terraform-version asks for Terraform "1.11", which is not an exact version`
		both    = "terraform tofu"
	)
	for name, test := range map[string]struct{ file, text, fields, installed, want string }{
		"only OpenTofu is installed": {".terraform-version", "1.11", "", "tofu", inexact + ", so Terraform must be in PATH"},
		"both are installed":         {".opentofu-version", "1.11", "", both, `OpenTofu "1.11", which is not an exact version, so OpenTofu must be in PATH`},
		"the Unit names the tool":    {".opentofu-version", "1.11", "tool: opentofu", both, "so OpenTofu must be in PATH"},
		"a Unit with Terragrunt":     {".terraform-version", "1.11", "terragrunt: {}", both, inexact + ", so Terraform must be in PATH"},
		"Terragrunt chooses":         {".tool-versions", "terraform 1.5.0\nopentofu 1.8.0", "terragrunt: {}", both, "lists both tools, so OpenTofu from PATH runs instead"},
		"none is installed":          {".tool-versions", "terraform 1.5.0\nopentofu 1.8.0", "", "", "lists both tools, so the tool from PATH"},
		"the module's own file":      {"app/.terraform-version", "1.11", "", both, "app/" + inexact + ";"},
		"an exact version":           {".terraform-version", "1.11.4", "", both, ""},
		"the file of the other tool": {".terraform-version", "1.11", "tool: opentofu", both, ""},
		"the Unit has a version":     {".terraform-version", "1.11", "tool: terraform, version: 1.11.4", both, ""},
	} {
		bin := t.TempDir()
		for p := range strings.FieldsSeq(test.installed) {
			program(t, bin, p, p, "1.5.0")
		}
		tree := treeOf(map[string]string{"app/main.tf": "", "app/terragrunt.hcl": "", test.file: test.text})
		d := terraform.New(terraform.Options{Env: []string{"PATH=" + bin}})
		got := ""
		for _, w := range d.Analyze(driver.Subject{Spec: analyzedSpec(t, "{backend: {}, "+test.fields+"}"), Tree: tree}).Warnings {
			got += w.Detail
		}
		if (got == "") != (test.want == "") || !strings.Contains(got, test.want) {
			t.Errorf("%s: want the warning %q, got %q", name, test.want, got)
		}
	}
}

func TestClaims(t *testing.T) {
	t.Parallel()
	type side struct {
		block, settings, environment string
	}
	for name, test := range map[string]struct {
		a, b side
		env  []string
		run  string
		want string // same, other, or none when b claims nothing
	}{
		"one key":                              {a: side{`"s3" {}`, "{bucket: b, key: k}", "dev"}, b: side{`"s3" {}`, "{bucket: b, key: k}", "dev"}, want: "same"},
		"another key":                          {a: side{`"s3" {}`, "{bucket: b, key: k}", "dev"}, b: side{`"s3" {}`, "{bucket: b, key: l}", "dev"}, want: "other"},
		"settings of the block":                {a: side{"\"s3\" {\n bucket = \"b\"\n}", "{key: k}", "dev"}, b: side{`"s3" {}`, "{bucket: b, key: k, region: x, encrypt: true}", "prod"}, want: "same"},
		"another endpoint":                     {a: side{`"s3" {}`, "{bucket: b, key: k, endpoint: 'https://one'}", "dev"}, b: side{`"s3" {}`, "{bucket: b, key: k}", "dev"}, want: "other"},
		"another kind of backend":              {a: side{`"gcs" {}`, "{bucket: b, prefix: k}", "dev"}, b: side{`"oss" {}`, "{bucket: b, prefix: k}", "dev"}, want: "other"},
		"equal prefixes":                       {a: side{`"gcs" {}`, "{bucket: b, prefix: /k/}", "dev"}, b: side{`"gcs" {}`, "{bucket: b, prefix: k//}", "dev"}, want: "same"},
		"equal paths":                          {a: side{`"local" {}`, "{path: /nowhere/a/../k}", "dev"}, b: side{`"local" {}`, "{path: /nowhere//k}", "dev"}, want: "same"},
		"equal addresses":                      {a: side{`"http" {}`, "{address: 'https://user:pw@State.example.test:443/k/'}", "dev"}, b: side{`"http" {}`, "{address: 'https://state.example.test/k'}", "dev"}, want: "same"},
		"an unknown backend, all settings":     {a: side{`"new" {}`, "{a: 1, b: 2}", "dev"}, b: side{`"new" {}`, "{b: 2, a: 1}", "dev"}, want: "same"},
		"an unknown backend, one less":         {a: side{`"new" {}`, "{a: 1, b: 2}", "dev"}, b: side{`"new" {}`, "{b: 2}", "dev"}, want: "other"},
		"a default":                            {a: side{`"kubernetes" {}`, "{secret_suffix: a, config_context: c}", "dev"}, b: side{`"kubernetes" {}`, "{secret_suffix: a, namespace: default, config_context: c}", "dev"}, want: "same"},
		"the job's cluster, one environment":   {a: side{`"kubernetes" {}`, "{secret_suffix: a}", "dev"}, b: side{`"kubernetes" {}`, "{secret_suffix: a}", "dev"}, want: "same"},
		"the job's cluster, two environments":  {a: side{`"kubernetes" {}`, "{secret_suffix: a}", "dev"}, b: side{`"kubernetes" {}`, "{secret_suffix: a}", "prod"}, want: "other"},
		"a default from the environment":       {a: side{`"http" {}`, "{}", "dev"}, b: side{`"http" {}`, "{address: 'http://x/a'}", "dev"}, env: []string{"TF_HTTP_ADDRESS=http://x/a"}, want: "same"},
		"one workspace for all":                {a: side{`"s3" {}`, "{bucket: b, key: k}", "dev"}, b: side{`"s3" {}`, "{bucket: b, key: k}", "prod"}, env: []string{"TF_WORKSPACE=shared"}, run: "dev", want: "same"},
		"the workspace of the run's own":       {a: side{`"s3" {}`, "{bucket: b, key: k}", "dev"}, b: side{`"s3" {}`, "{bucket: b, key: k}", "prod"}, env: []string{"TF_WORKSPACE=app-dev"}, run: "dev", want: "none"},
		"workspaces below different prefixes":  {a: side{`"s3" {}`, "{bucket: b, key: k}", "dev"}, b: side{`"s3" {}`, "{bucket: b, key: k, workspace_key_prefix: p}", "dev"}, env: []string{"TF_WORKSPACE=x"}, want: "other"},
		"prefixes without a workspace":         {a: side{`"s3" {}`, "{bucket: b, key: k}", "dev"}, b: side{`"s3" {}`, "{bucket: b, key: k, workspace_key_prefix: p}", "dev"}, want: "same"},
		"a nested block":                       {a: side{"\"remote\" {\n organization = \"o\"\n workspaces {\n  name = \"w\"\n }\n}", "{}", "dev"}, b: side{"\"remote\" {\n hostname = \"APP.terraform.io\"\n organization = \"o\"\n workspaces {\n  name = \"w\"\n }\n}", "{}", "prod"}, want: "same"},
		"a setting that nobody can read":       {a: side{`"s3" {}`, "{bucket: b, key: k}", "dev"}, b: side{"\"s3\" {\n bucket = var.b\n}", "{key: k}", "dev"}, want: "none"},
		"a setting that the document replaces": {a: side{`"s3" {}`, "{bucket: b, key: k}", "dev"}, b: side{"\"s3\" {\n bucket = var.b\n}", "{bucket: b, key: k}", "dev"}, want: "same"},
		"a file of settings": {
			a: side{`"s3" {}`, "{bucket: b, key: k}", "dev"}, b: side{`"s3" {}`, "{key: k}", "dev"}, env: []string{"TF_CLI_ARGS_init=-backend-config backend.hcl"}, want: "same",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := terraform.New(terraform.Options{Env: append([]string{"PATH=/nowhere"}, test.env...)})
			claim := func(s side) *driver.Claim {
				tree := treeOf(map[string]string{"app/main.tf": "terraform {\n backend " + s.block + "\n}\n", "app/backend.hcl": "bucket = \"b\"\n"})
				analysis := d.Analyze(driver.Subject{Environment: s.environment, Run: test.run, Tree: tree,
					Spec: analyzedSpec(t, "{backend: "+s.settings+", variables: {}, observeOutputs: []}")})
				if len(analysis.Errors) > 0 {
					t.Fatal(analysis.Errors[0])
				}
				return analysis.Claim
			}
			a, b := claim(test.a), claim(test.b)
			if a == nil {
				t.Fatal("the first claims nothing")
			}
			got := "none"
			if b != nil {
				if strings.Contains(b.Shown, "pw@") {
					t.Errorf("a password is shown: %s", b.Shown)
				}
				got = map[bool]string{true: "same", false: "other"}[a.Key == b.Key]
			}
			if got != test.want {
				t.Errorf("want %s, got %s (%s, %s)", test.want, got, a.Shown, b.Shown)
			}
		})
	}
}

func TestLocalModulesBesideTheSource(t *testing.T) {
	t.Parallel()
	tree := treeOf(map[string]string{
		"app/main.tf":          "module \"a\" {\n  source = \"../modules/a\"\n}\nmodule \"own\" {\n  source = \"./own\"\n}\nmodule \"far\" {\n  source = \"hashicorp/consul/aws\"\n}\nmodule \"out\" {\n  source = \"../../elsewhere\"\n}",
		"app/own/main.tf":      "module \"b\" {\n  source = \"../../modules/b\"\n}",
		"modules/a/main.tf":    "module \"c\" {\n  source = \"../c\"\n}\nmodule \"a\" {\n  source = \"../b/../a\"\n}",
		"modules/b/main.tf":    "",
		"modules/c/x.tf.json":  `{"module": {"root": {"source": "../../app"}}}`,
		"modules/other/x.tf":   "",
		"modules/c/broken.tf~": "{",
	})
	d := terraform.New(terraform.Options{Env: []string{"PATH=/nowhere"}})
	got := d.Analyze(driver.Subject{Environment: "dev", Tree: tree, Spec: analyzedSpec(t, "{backend: {}, variables: {}, observeOutputs: []}")}).ExternalInputs()
	want := []driver.Part{
		{Path: "modules/a", Name: "local module ../modules/a"},
		{Path: "modules/b", Name: "local module ../modules/b"},
		{Path: "modules/c", Name: "local module ../modules/c"},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("beside (-want +got):\n%s", diff)
	}
}
