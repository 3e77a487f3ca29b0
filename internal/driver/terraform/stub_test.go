package terraform_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// A stub is a program in place of the tool. It writes its arguments down and answers what the test gave.
type stub struct {
	options terraform.Options
	dir     string
}

// newStub returns a stub with the structured plan and the outputs that it prints. A file "exit-SUBCOMMAND" in its
// directory holds the exit code of that subcommand, or "kill".
func newStub(t *testing.T, plan, outputs string) *stub {
	t.Helper()
	s := &stub{dir: t.TempDir()}
	s.file(t, "plan.json", plan)
	s.file(t, "outputs.json", outputs)
	path := filepath.Join(s.dir, "terraform")
	script := fmt.Sprintf(`#!/bin/sh
trap '' INT
if [ "$1" = init ]; then
  data="${TF_DATA_DIR:-.terraform}"
  mkdir -p "$data"
  echo '{"version": 3, "backend": {"type": "http", "config": {"address": "https://state.example.test/app"}}}' > "$data/terraform.tfstate"
fi
cd %q || exit 99
echo "$*" >> calls
env > env
cp env "env-$1"
for a in "$@"; do case $a in -out=*) echo plan > "${a#-out=}" ;; esac; done
case "$1 $*" in
"version "*) echo '{"terraform_version":"1.11.4"}' ;;
*-json*) if [ "$1" = show ]; then cat plan.json; else cat outputs.json; fi ;;
*) echo "$1 says hello" ;;
esac
if [ -f "exit-$1" ]; then
  code="$(cat "exit-$1")"
  if [ "$code" = kill ]; then kill -9 $$; fi
  exit "$code"
fi
`, s.dir)
	gittest.Program(t, path, script)
	s.options = terraform.Options{Tool: path, Env: baseEnv()}
	return s
}

func (s *stub) file(t *testing.T, name, text string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(s.dir, name), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// calls returns the command lines, with the given paths replaced by names.
func (s *stub) calls(t *testing.T, names map[string]string) []string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(s.dir, "calls"))
	if err != nil && !os.IsNotExist(err) {
		t.Fatal(err)
	}
	text := string(data)
	for path, name := range names {
		text = strings.ReplaceAll(text, path, name)
	}
	return strings.Split(strings.TrimSpace(text), "\n")
}

const emptyPlan = `{"format_version":"1.2"}`

func TestCommandLines(t *testing.T) {
	t.Parallel()
	const spec = `{backend: {path: a b, encrypt: true, retries: 5, ratio: 1.0}, variables: {password: ` + canary + `}, observeOutputs: []}`
	const initLine = "init -input=false -no-color -backend-config=path=a b -backend-config=encrypt=true -backend-config=retries=5 -backend-config=ratio=1.0 -var-file=TEMP/unit.tfvars.json"
	for name, test := range map[string]struct {
		run  func(*terraform.Driver, driver.Unit) error
		want []string
	}{
		"plan": {
			func(d *terraform.Driver, u driver.Unit) error { _, err := d.Plan(t.Context(), u); return err },
			[]string{initLine, "plan -input=false -no-color -detailed-exitcode -out=TEMP/plan.tfplan -var-file=TEMP/unit.tfvars.json -lock=false", "show -no-color -json TEMP/plan.tfplan"},
		},
		"reconcile": {
			func(d *terraform.Driver, u driver.Unit) error { _, err := d.Reconcile(t.Context(), u); return err },
			[]string{initLine, "plan -input=false -no-color -detailed-exitcode -out=TEMP/plan.tfplan -var-file=TEMP/unit.tfvars.json -lock-timeout=1m30s", "show -no-color -json TEMP/plan.tfplan", "apply -auto-approve -input=false -no-color -lock-timeout=1m30s TEMP/plan.tfplan"},
		},
		"verify": {
			func(d *terraform.Driver, u driver.Unit) error { _, err := d.Verify(t.Context(), u); return err },
			[]string{initLine, "plan -input=false -no-color -detailed-exitcode -out=TEMP/plan.tfplan -var-file=TEMP/unit.tfvars.json -refresh=true -lock=false", "show -no-color -json TEMP/plan.tfplan"},
		},
		"destroy": {
			func(d *terraform.Driver, u driver.Unit) error { _, err := d.Destroy(t.Context(), u); return err },
			[]string{initLine, "plan -input=false -no-color -detailed-exitcode -out=TEMP/plan.tfplan -var-file=TEMP/unit.tfvars.json -destroy -lock-timeout=1m30s", "show -no-color -json TEMP/plan.tfplan", "apply -auto-approve -input=false -no-color -lock-timeout=1m30s TEMP/plan.tfplan"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newStub(t, emptyPlan, "{}")
			s.options.Timeouts.Lock = 90e9
			s.options.Env = append(s.options.Env, "TF_WORKSPACE=blue", "TF_VAR_x=1")
			u := newFixture(t, nil).with(spec)
			if err := test.run(terraform.New(s.options), u); err != nil {
				t.Fatal(err)
			}
			got := s.calls(t, map[string]string{u.TempDir: "TEMP"})
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("commands (-want +got):\n%s", diff)
			}
			if strings.Contains(strings.Join(got, " "), canary) {
				t.Error("a variable is on a command line")
			}
			env, err := os.ReadFile(filepath.Join(s.dir, "env"))
			if err != nil {
				t.Fatal(err)
			}
			for _, want := range []string{"TF_WORKSPACE=blue", "TF_VAR_x=1", "TF_IN_AUTOMATION=1", "CHECKPOINT_DISABLE=1"} {
				if !strings.Contains("\n"+string(env), "\n"+want+"\n") {
					t.Errorf("the environment lacks %s", want)
				}
			}
		})
	}
}

func TestVerifyByExitCode(t *testing.T) {
	t.Parallel()
	const updates = `{"format_version":"1.2","resource_changes":[{"address":"x.y","change":{"actions":["update"]}}]}`
	const reads = `{"format_version":"1.2","resource_changes":[{"address":"data.x.y","mode":"data","change":{"actions":["read"]}}],` +
		`"output_changes":{"a":{"actions":["update"],"before":1,"after_unknown":true}}}`
	const output = `{"format_version":"1.2","output_changes":{"a":{"actions":["update"],"before":1,"after":2,"after_unknown":false}}}`
	for name, test := range map[string]struct{ code, plan, want string }{
		"no changes":                        {"0", emptyPlan, "clean"},
		"a resource differs":                {"2", updates, "drifted"},
		"a wrapper hides the exit code":     {"0", updates, "drifted"},
		"an output differs":                 {"2", output, "drifted"},
		"data is only read":                 {"2", reads, "clean"},
		"the tool fails":                    {"1", emptyPlan, "error"},
		"an exit code that means something": {"3", emptyPlan, "error"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			want := test.want
			s := newStub(t, test.plan, "{}")
			s.file(t, "exit-plan", test.code)
			got := "clean"
			drift, err := terraform.New(s.options).Verify(t.Context(), newFixture(t, nil).with("{backend: {}, variables: {}, observeOutputs: []}"))
			switch {
			case err != nil:
				got = "error"
				if e := driverError(t, err); !strings.Contains(e.Detail, "plan says hello") {
					t.Errorf("the error does not say what the tool said: %v", err)
				}
			case drift.Drifted:
				got = "drifted"
			}
			if got != want {
				t.Errorf("want %s, got %s", want, got)
			}
		})
	}
}

// The outcome of an apply that somebody killed is not known; that of one that ended with an error is.
func TestKilledApply(t *testing.T) {
	t.Parallel()
	s := newStub(t, emptyPlan, "{}")
	s.file(t, "exit-apply", "kill")
	_, err := terraform.New(s.options).Reconcile(t.Context(), newFixture(t, nil).with("{backend: {}, variables: {}, observeOutputs: []}"))
	if e := driverError(t, err); !e.EffectUnknown {
		t.Errorf("want the effect unknown, got %#v", e)
	}
}

// An apply that ends well although the run was cancelled meanwhile has an effect, so it gets its evidence.
func TestApplyThatOutrunsTheCancellationIsRecorded(t *testing.T) {
	t.Parallel()
	s := newStub(t, `{"format_version":"1.2","configuration":{"root_module":{"outputs":{"a":{}}}}}`, `{"a":{"sensitive":false,"value":1}}`)
	f := newFixture(t, nil)
	ctx, cancel := context.WithCancel(t.Context())
	f.Log.on, f.Log.do = "apply says hello", func(string) { cancel() }
	got, err := terraform.New(s.options).Reconcile(ctx, f.with("{backend: {}, variables: {}, observeOutputs: [a]}"))
	if err != nil {
		t.Fatal(err)
	}
	if want, got := `{"a":1}`, jsonOf(got.Result.Get("outputs")); got != want {
		t.Errorf("outputs: want %s, got %s", want, got)
	}
}

func TestSpecsThatCannotRun(t *testing.T) {
	t.Parallel()
	const terraformSpec = "{backend: {}, variables: {}, observeOutputs: [a], checks: null}"
	for name, test := range map[string]struct{ spec, wantPointer string }{
		"no source":               {"source: null\nterraform: " + terraformSpec, "/source"},
		"an empty path":           {"source: {path: ''}\nterraform: " + terraformSpec, "/source/path"},
		"a path out of the tree":  {"source: {path: ../x}\nterraform: " + terraformSpec, "/source/path"},
		"an absolute path":        {"source: {path: /etc}\nterraform: " + terraformSpec, "/source/path"},
		"no such directory":       {"source: {path: absent}\nterraform: " + terraformSpec, "/source/path"},
		"no terraform":            {"source: {path: infra}\nterraform: null", "/terraform"},
		"no backend":              {"source: {path: infra}\nterraform: {backend: null, variables: {}, observeOutputs: []}", "/terraform/backend"},
		"a null backend setting":  {"source: {path: infra}\nterraform: {backend: {a/b: null}, variables: {}, observeOutputs: []}", "/terraform/backend/a~1b"},
		"a check of nothing":      {"source: {path: infra}\nterraform: {backend: {}, variables: {}, observeOutputs: [a], checks: [{type: http, urlOutput: a}, {type: http, urlOutput: b}]}", "/terraform/checks/1/urlOutput"},
		"a check of another sort": {"source: {path: infra}\nterraform: {backend: {}, variables: {}, observeOutputs: [a], checks: [{type: tcp, urlOutput: a}]}", "/terraform/checks/0/type"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newStub(t, emptyPlan, "{}")
			u := newFixture(t, nil).with("{}")
			spec, err := document.Decode("spec.yaml", []byte(test.spec))
			if err != nil {
				t.Fatal(err)
			}
			u.Spec = spec
			_, err = terraform.New(s.options).Reconcile(t.Context(), u)
			if e := driverError(t, err); e.Pointer != test.wantPointer || e.Fix == "" {
				t.Errorf("want an error at %s with a fix, got %#v", test.wantPointer, e)
			}
			if calls := s.calls(t, nil); calls[0] != "" {
				t.Errorf("the tool ran: %q", calls)
			}
		})
	}
}

// The values of variables that the root module calls sensitive are hidden before the tool says a word, whatever file says so.
func TestSensitiveVariablesAreHidden(t *testing.T) {
	t.Parallel()
	const sensitive, plain = "variable \"password\" {\n  sensitive = true\n}\n", "variable \"password\" {}\n"
	for name, test := range map[string]struct {
		tool  string
		files map[string]string
		want  bool
	}{
		"declared so":                          {"terraform", map[string]string{"main.tf": sensitive}, true},
		"not declared so":                      {"terraform", map[string]string{"main.tf": plain}, false},
		"overridden without a word of it":      {"terraform", map[string]string{"main.tf": sensitive, "override.tf": "variable \"password\" {\n  default = 1\n}\n"}, true},
		"declared so in a file of OpenTofu":    {"tofu", map[string]string{"main.tf": plain, "main.tofu": sensitive}, true},
		"the same, under another name":         {"tf", map[string]string{"main.tf": plain, "main.tofu": sensitive}, true},
		"declared so for Terraform alone":      {"tf", map[string]string{"main.tf": sensitive, "main.tofu": plain}, true},
		"declared so before a mistake":         {"terraform", map[string]string{"main.tf": sensitive + "output {"}, true},
		"declared so beside a file of nothing": {"terraform", map[string]string{"main.tf": sensitive, "other.tf": "= ="}, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newStub(t, emptyPlan, "{}")
			program := filepath.Join(t.TempDir(), test.tool)
			if err := os.Symlink(s.options.Tool, program); err != nil {
				t.Fatal(err)
			}
			s.options.Tool, s.options.Mask = program, driver.NewMasker()
			u := newFixture(t, test.files).with("{backend: {}, variables: {password: " + canary + "}, observeOutputs: []}")
			if _, err := terraform.New(s.options).Plan(t.Context(), u); err != nil {
				t.Fatal(err)
			}
			if hidden := !strings.Contains(s.options.Mask.String("it is "+canary), canary); hidden != test.want {
				t.Errorf("want hidden = %v, got %v", test.want, hidden)
			}
		})
	}
}
