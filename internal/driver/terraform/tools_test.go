package terraform_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/tools"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// installer hands out programs and notes what it was asked for.
type installer struct {
	mu     sync.Mutex
	path   string
	err    error
	during func()
	asked  []string
}

func (i *installer) Install(_ context.Context, product tools.Product, version string) (string, error) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.asked = append(i.asked, string(product)+" "+version)
	if i.during != nil {
		i.during()
	}
	return i.path, i.err
}

// program writes an executable that tells its name and version, and fails in init with its name.
func program(t *testing.T, dir, name, label, version string) string {
	t.Helper()
	path := filepath.Join(dir, name)
	script := "#!/bin/sh\nif [ \"$1\" = version ]; then echo '{\"terraform_version\":\"" + version + "\"}'; else echo 'I am " + label + "'; exit 1; fi\n"
	gittest.Program(t, path, script)
	return path
}

func TestChoiceOfTheTool(t *testing.T) {
	t.Parallel()
	type in struct {
		path    []string // programs in PATH, of version 1.5.0
		files   map[string]string
		options terraform.Options
		fields  string // of spec.terraform
		fetch   bool
		refuse  error
	}
	for name, test := range map[string]struct {
		in
		want        string // who ran, or a part of the error
		wantFetched []string
	}{
		"terraform from PATH":                {in{path: []string{"terraform", "tofu"}}, "I am terraform in PATH", nil},
		"else tofu from PATH":                {in{path: []string{"tofu"}}, "I am tofu in PATH", nil},
		"else nothing":                       {in{}, "terraform: neither terraform nor tofu was found in PATH; install one", nil},
		"the source's file wins over PATH":   {in{path: []string{"terraform"}, files: map[string]string{".opentofu-version": "# pinned\n\nv1.8.0\r\n"}, fetch: true}, "I am fetched", []string{"tofu 1.8.0"}},
		"the file's version in PATH":         {in{path: []string{"terraform"}, files: map[string]string{".terraform-version": "1.5.0"}, fetch: true}, "I am terraform in PATH", nil},
		"an input wins over the file":        {in{path: []string{"terraform"}, files: map[string]string{".terraform-version": "1.5.0"}, options: terraform.Options{TofuVersion: "1.8.1"}, fetch: true}, "I am fetched", []string{"tofu 1.8.1"}},
		"a given program wins over pins":     {in{path: []string{"terraform", "tofu"}, files: map[string]string{".terraform-version": "latest"}, options: terraform.Options{Tool: "tofu", TerraformVersion: "1.5.0"}}, "I am tofu in PATH", nil},
		"a given program that is not there":  {in{options: terraform.Options{Tool: "tofu"}}, "terraform: tofu: executable file not found in $PATH", nil},
		"a file in a parent directory":       {in{path: []string{"terraform", "tofu"}, fetch: true, files: map[string]string{"../.opentofu-version": "1.5.0"}}, "I am tofu in PATH", nil},
		"the nearest file wins":              {in{path: []string{"terraform", "tofu"}, fetch: true, files: map[string]string{"../.terraform-version": "1.5.0", ".tool-versions": "nodejs 22\nopentofu 1.8.0 1.7.0 # pinned"}}, "I am fetched", []string{"tofu 1.8.0"}},
		"a byte order mark and CRLF":         {in{fetch: true, files: map[string]string{"../.tool-versions": "\uFEFFterraform 1.6.0\r\nnodejs 22\r\n"}}, "I am fetched", []string{"terraform 1.6.0"}},
		"the same in the module's own file":  {in{fetch: true, files: map[string]string{".opentofu-version": "\uFEFF1.8.0\r\n"}}, "I am fetched", []string{"tofu 1.8.0"}},
		"UTF-16, as PowerShell writes it":    {in{fetch: true, files: map[string]string{"../.terraform-version": "\xff\xfe1\x00.\x006\x00.\x000\x00\r\x00\n\x00"}}, "I am fetched", []string{"terraform 1.6.0"}},
		"a range in a parent directory":      {in{path: []string{"terraform", "tofu"}, fetch: true, files: map[string]string{"../.terraform-version": "latest"}}, "I am terraform in PATH", nil},
		"that range names its product":       {in{path: []string{"terraform", "tofu"}, fetch: true, files: map[string]string{"../.opentofu-version": "latest"}}, "I am tofu in PATH", nil},
		"so does one in .tool-versions":      {in{path: []string{"terraform", "tofu"}, fetch: true, files: map[string]string{".tool-versions": "opentofu latest"}}, "I am tofu in PATH", nil},
		"that product is missing":            {in{path: []string{"tofu"}, fetch: true, files: map[string]string{"../.terraform-version": "1.5"}}, `.terraform-version asks for Terraform "1.5", which is not an exact version, and terraform was not found in PATH; write a version`, nil},
		"the Unit picks from .tool-versions": {in{path: []string{"terraform", "tofu"}, fetch: true, fields: "tool: opentofu, ", files: map[string]string{"../.tool-versions": "terraform 1.5.0\nopentofu 1.8.0"}}, "I am fetched", []string{"tofu 1.8.0"}},
		"the Unit's tool wins over the run":  {in{path: []string{"terraform", "tofu"}, fetch: true, fields: "tool: opentofu, ", options: terraform.Options{Tool: "terraform"}}, "I am tofu in PATH", nil},
		"the Unit's version wins too":        {in{path: []string{"terraform", "tofu"}, fetch: true, fields: "tool: terraform, version: 1.6.0, ", options: terraform.Options{TerraformVersion: "1.5.0"}}, "I am fetched", []string{"terraform 1.6.0"}},
		"a version without a tool":           {in{path: []string{"terraform", "tofu"}, fetch: true, fields: "version: 1.6.0, "}, "needs terraform.tool", nil},
		"two inputs":                         {in{options: terraform.Options{TerraformVersion: "1.5.0", TofuVersion: "1.8.0"}}, "both the input terraform-version and the input opentofu-version are given", nil},
		"two files":                          {in{files: map[string]string{".terraform-version": "1.5.0", ".opentofu-version": "1.8.0"}}, "both infra/.terraform-version and infra/.opentofu-version are given", nil},
		"a range":                            {in{files: map[string]string{".terraform-version": "latest:^1.5"}}, `infra/.terraform-version asks for Terraform "latest:^1.5", which is not an exact version`, nil},
		"an empty file":                      {in{files: map[string]string{".terraform-version": "\n"}}, `infra/.terraform-version asks for Terraform "", which is not an exact version`, nil},
		"another version, nothing fetched":   {in{path: []string{"terraform"}, files: map[string]string{".terraform-version": "1.6.0"}}, "infra/.terraform-version asks for version 1.6.0; PATH has 1.5.0, and downloads are disabled; put that version in PATH", nil},
		"a refused download":                 {in{options: terraform.Options{TerraformVersion: "1.9.9"}, fetch: true, refuse: errors.New("checksum mismatch")}, "cannot download terraform 1.9.9, which the input terraform-version asks for: checksum mismatch; put that version in PATH, or use an image that carries it", []string{"terraform 1.9.9"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			bin := t.TempDir()
			for _, p := range test.path {
				program(t, bin, p, p+" in PATH", "1.5.0")
			}
			i := &installer{path: program(t, t.TempDir(), "fetched", "fetched", ""), err: test.refuse}
			o := test.options
			o.Env = []string{"PATH=" + bin}
			if test.fetch {
				o.Installer = i
			}
			d := terraform.New(o)
			f := newFixture(t, test.files)
			// Twice: what was learnt or fetched is not asked for again.
			for range 2 {
				_, err := d.Plan(t.Context(), f.with("{"+test.fields+"backend: {}, variables: {}, observeOutputs: []}"))
				if e := driverError(t, err); !strings.Contains(e.Error(), test.want) {
					t.Errorf("want %q, got %v", test.want, e)
				}
			}
			if diff := cmp.Diff(test.wantFetched, i.asked); diff != "" {
				t.Errorf("fetched (-want +got):\n%s", diff)
			}
		})
	}
}

func TestFetchIsTriedAgainAfterACancelledRun(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	i := &installer{err: errors.New("cut off"), during: cancel}
	d := terraform.New(terraform.Options{Env: []string{"PATH=/nowhere"}, TerraformVersion: "1.9.9", Installer: i})
	f := newFixture(t, nil)
	for _, ctx := range []context.Context{ctx, t.Context(), t.Context()} {
		if _, err := d.Plan(ctx, f.with("{backend: {}, variables: {}, observeOutputs: []}")); err == nil {
			t.Error("want an error")
		}
	}
	if diff := cmp.Diff([]string{"terraform 1.9.9", "terraform 1.9.9"}, i.asked); diff != "" {
		t.Errorf("fetched (-want +got):\n%s", diff)
	}
}

// TestOtherToolIsNamed: a module that terraform was used for is not run by OpenTofu without a word, nor the other way round.
func TestOtherToolIsNamed(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ lockOf, runs, want string }{
		{"terraform", "terraform", ""},
		{"opentofu", "tofu", ""},
		{"example", "tofu", ""},
		{"terraform", "tofu", "OpenTofu runs a module whose lock file was written by terraform"},
		{"opentofu", "terraform", "terraform runs a module whose lock file was written by OpenTofu"},
	} {
		t.Run(test.lockOf+" "+test.runs, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t, map[string]string{"main.tf": backendBlock, ".terraform.lock.hcl": "# kept by init\nprovider \"registry." + test.lockOf + ".test/acme/x\" {\n}\n"})
			s := newStub(t, `{"format_version":"1.2","terraform_version":"1.11.4"}`, "{}")
			tool := filepath.Join(filepath.Dir(s.options.Tool), test.runs)
			if err := os.Rename(s.options.Tool, tool); err != nil {
				t.Fatal(err)
			}
			s.options.Tool = tool
			plan, err := terraform.New(s.options).Plan(t.Context(), f.with("{backend: {}, variables: {}, observeOutputs: []}"))
			if err != nil {
				t.Fatal(err)
			}
			if got := strings.Join(plan.Warnings, "\n"); !strings.HasPrefix(got, test.want) || (got == "") != (test.want == "") {
				t.Errorf("want a warning %q, got %q", test.want, got)
			}
		})
	}
}
