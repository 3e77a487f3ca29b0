package terraform_test

import (
	"errors"
	"fmt"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
)

// A moduleRepository is a Git repository with a module in the directory server. Its output release has the text of a file outside that
// directory, which the digest of the module does not cover.
type moduleRepository struct {
	t   *testing.T
	dir string
}

// sizeVariable is the input that the calls of a moduleRepository set.
const sizeVariable = `variable "size" {}`

func newModuleRepository(t *testing.T) moduleRepository {
	r := moduleRepository{t, t.TempDir()}
	r.commit("one", sizeVariable)
	return r
}

// commit publishes a release, with more text for the module.
func (r moduleRepository) commit(release, text string) {
	r.t.Helper()
	const script = `git init -qb main && mkdir -p server && printf %s "$1" > release && printf %s "$2" > server/main.tf &&
		git add . && git -c user.name=a -c user.email=a@example.test commit -qm "$1"`
	module := `output "release" { value = "${file("${path.module}/../release")} in ${path.module}" }` + "\n" + text
	command := exec.CommandContext(r.t.Context(), "sh", "-c", script, "sh", release, module)
	command.Dir = r.dir
	if output, err := command.CombinedOutput(); err != nil {
		r.t.Fatalf("%v: %s", err, output)
	}
}

func (r moduleRepository) source() string {
	return "git::file://" + r.dir + "//server?ref=main&depth=1"
}

func (r moduleRepository) call(label string) string {
	return fmt.Sprintf("module %q {\nsource = %q\nsize = 1\n}\n", label, r.source())
}

// A pinnedPlan is the result of a plan with pins.
type pinnedPlan struct {
	driver.Resolved
	// release is the planned output of that name.
	release  string
	warnings []string
	err      error
}

func planWithPins(t *testing.T, d *terraform.Driver, u driver.Unit, pins records.Versions) pinnedPlan {
	return planWithFloor(t, d, u, pins, records.Versions{})
}

// planWithFloor plans a Unit that runs the modules of own.
func planWithFloor(t *testing.T, d *terraform.Driver, u driver.Unit, pins, own records.Versions) (p pinnedPlan) {
	drivertest.Wire(&u, drivertest.Stubs{Pins: func() (driver.Pins, error) { return driver.Pins{Versions: pins, Floor: own.Modules}, nil }})
	drivertest.Wire(&u, drivertest.Stubs{Accept: func(r driver.Resolved) error {
		p.Resolved = r
		return nil
	}})
	plan, err := d.Plan(t.Context(), u)
	p.release, p.warnings, p.err = plan.Outputs.Get("release").Str(), plan.Warnings, err
	return p
}

// expect checks the output of a plan, and the paths of the modules that are older than the newest and that have missed their pins.
func (p pinnedPlan) expect(t *testing.T, release, older, missed string) {
	t.Helper()
	if p.err != nil {
		t.Fatal(p.err)
	}
	paths := func(modules []driver.ModuleDifference) string {
		var all []string
		for _, m := range modules {
			all = append(all, m.Path)
		}
		return strings.Join(all, " ")
	}
	if diff := cmp.Diff([]string{release, older, missed}, []string{p.release, paths(p.Older), paths(p.Missed)}); diff != "" {
		t.Errorf("the output, the older and the missed modules (-want +got):\n%s", diff)
	}
}

// rootCalling returns a root module with some calls. Its output release joins theirs, given their labels.
func rootCalling(t *testing.T, calls string, labels ...string) *fixture {
	output := fmt.Sprintf(`output "release" { value = "${module.%s.release}" }`, strings.Join(labels, ".release}, ${module."))
	return newFixture(t, map[string]string{"main.tf": backendBlock + calls + output})
}

const releaseSpec = "{backend: BACKEND, observeOutputs: [release]}"

// driverWithSettings returns a driver whose tool has a CLI configuration, and more environment variables.
func driverWithSettings(t *testing.T, tool, settings string, env ...string) *terraform.Driver {
	file := filepath.Join(t.TempDir(), "tfrc")
	if err := os.WriteFile(file, []byte(settings), 0o600); err != nil {
		t.Fatal(err)
	}
	return newDriver(t, func(o *terraform.Options) {
		o.Tool, o.Env = tool, slices.Concat(o.Env, env, []string{"TF_CLI_CONFIG_FILE=" + file})
	})
}

func TestPinnedModules(t *testing.T) {
	t.Parallel()
	hosttest.Long(t)
	withTools(t, allToolsIfFull(t, openTofu, currentTerraform), func(t *testing.T, tool string) {
		server, repository := newModuleServer(t), newModuleRepository(t)
		d := driverWithSettings(t, tool, server.settings(), "TF_CLI_ARGS_init=-upgrade")
		plan := func(constraint string, pins records.Versions) pinnedPlan {
			calls := registryCall("listed", "server", constraint) + repository.call("first") + repository.call("second") +
				fmt.Sprintf("module \"archive\" { source = %q }\n", server.URL+"/module.zip")
			return planWithPins(t, d, rootCalling(t, calls, "listed", "first", "second", "archive").with(releaseSpec), pins)
		}
		const fromGit = "one in .terraform/modules/first/server, one in .terraform/modules/second/server"
		tested := plan(`"~> 5.0"`, records.Versions{})
		tested.expect(t, "5.0.0+5.0.0, "+fromGit+", 5.0.0", "", "")

		server.minor.Add(1)
		repository.commit("two", `variable "renamed" {}`)
		pinned := plan(`"~> 5.0"`, tested.Versions)
		pinned.expect(t, "5.0.0+5.0.0, "+fromGit+", 5.1.0", "first listed listed.disk second", "archive")
		tested.Modules["archive"] = pinned.Modules["archive"]
		if diff := cmp.Diff(tested.Versions, pinned.Versions); diff != "" {
			t.Errorf("the recorded versions (-want +got):\n%s", diff)
		}

		// The call of listed changes, and the pin of disk is withdrawn. Only a file beside the Git module differs.
		server.oldest.Add(1)
		repository.commit("three", sizeVariable)
		plan(`">= 5.0"`, tested.Versions).expect(t, "5.1.0+5.1.0, "+fromGit+", 5.1.0", "", "listed.disk")

		repository.commit("four", "this is not valid")
		plan(`"~> 5.0"`, tested.Versions).expect(t, "5.1.0+5.1.0, "+fromGit+", 5.1.0", "first second", "listed listed.disk")
	})
}

func TestOlderPinIsRaised(t *testing.T) {
	t.Parallel()
	hosttest.Long(t)
	server, repository := newModuleServer(t), newModuleRepository(t)
	d := driverWithSettings(t, hosttest.Tool(t, "terraform"), server.settings())
	plan := func(pins, own records.Versions) pinnedPlan {
		calls := registryCall("listed", "server", `"~> 5.0"`) + repository.call("first") + repository.call("second")
		return planWithFloor(t, d, rootCalling(t, calls, "listed", "first", "second").with(releaseSpec), pins, own)
	}
	var runs []records.Versions
	for _, next := range []string{"two", "three"} {
		runs = append(runs, plan(records.Versions{}, records.Versions{}).Versions)
		server.minor.Add(1)
		repository.commit(next, sizeVariable+" # "+next)
	}
	const second = "5.1.0+5.1.0, two in .terraform/modules/first/server, two in .terraform/modules/second/server"
	for _, pin := range []int{0, 1} {
		p := plan(runs[pin], runs[1-pin])
		p.expect(t, second, "first listed listed.disk second", "")
		if slices.ContainsFunc(p.Older, func(m driver.ModuleDifference) bool { return m.Raised != (pin == 0) }) {
			t.Errorf("want only the older pins to be raised, got %+v", p.Older)
		}
	}
}

func TestPinnedModuleWhoseSourceNeedsTheVariablesOfInit(t *testing.T) {
	t.Parallel()
	hosttest.Long(t)
	repository := newModuleRepository(t)
	const flags = `-lock=false -var 'note=a b' -var-file="the ref.tfvars"`
	for tool, ref := range map[string]string{openTofu.path(t): "${var.ref}", hosttest.Tool(t, "terraform"): "main"} { // an older get has no variables
		env := []string{"TF_CLI_ARGS_init=" + flags, "TF_CLI_ARGS_plan=" + flags}
		if ref != "main" {
			env = append(env, "TF_CLI_ARGS_show=-var=ref=main")
		}
		d := driverWithSettings(t, tool, "", env...)
		plan := func(pins records.Versions) pinnedPlan {
			f := rootCalling(t, "variable \"ref\" {}\nvariable \"note\" {}\n"+strings.Replace(repository.call("m"), "ref=main", "ref="+ref, 1), "m")
			f.write(map[string]string{"the ref.tfvars": `ref = "main"`})
			return planWithPins(t, d, f.with(releaseSpec), pins)
		}
		plan(plan(records.Versions{}).Versions).expect(t, "one in .terraform/modules/m/server", "", "")
	}
}

func TestConstraintFromAVariableOverrulesItsPin(t *testing.T) {
	t.Parallel()
	hosttest.Long(t)
	server := newModuleServer(t)
	server.minor.Add(1)
	d := driverWithSettings(t, currentTerraform.path(t), server.settings())
	plan := func(version string, pins records.Versions) pinnedPlan {
		f := rootCalling(t, "variable \"pin\" {\ntype = string\nconst = true\n}\n"+registryCall("disk", "disk", "var.pin"), "disk")
		return planWithPins(t, d, f.with("{backend: BACKEND, observeOutputs: [release], variables: {pin: "+version+"}}"), pins)
	}
	plan("5.0.0", plan("5.1.0", records.Versions{}).Versions).expect(t, "5.0.0", "", "")
}

func TestPinnedSourceOfTerragrunt(t *testing.T) {
	t.Parallel()
	hosttest.Long(t)
	repository := newModuleRepository(t)
	plan := func(pins records.Versions) pinnedPlan {
		f := newTerragruntFixture(t, fmt.Sprintf("terraform { source = %q }\ninputs = { size = 1 }", repository.source()))
		if err := os.Rename(filepath.Join(f.Module, "main.tf"), filepath.Join(f.Module, "own.tf")); err != nil {
			t.Fatal(err)
		}
		return planWithPins(t, newDriver(t, nil), f.with("{backend: {}, observeOutputs: [release], terragrunt: {}}"), pins)
	}
	tested := plan(records.Versions{})
	root := tested.Modules[driver.RootModule]
	root.Version = "sha256:of-a-unit-that-adds-other-files"
	plan(records.Versions{Modules: map[string]records.ModuleVersion{driver.RootModule: root}}).expect(t, "one in .", "", "")
	repository.commit("two", `variable "required" {}`)
	pinned := plan(tested.Versions)
	pinned.expect(t, "one in .", driver.RootModule, "")
	if diff := cmp.Diff(tested.Versions, pinned.Versions); diff != "" {
		t.Errorf("the recorded versions (-want +got):\n%s", diff)
	}
}

// The tool is a script whose init installs other modules than it was given, as a later release of Terraform might.
func TestInitThatDropsThePins(t *testing.T) {
	t.Parallel()
	hosttest.Long(t)
	repository := newModuleRepository(t)
	unit := func() driver.Unit { return rootCalling(t, repository.call("m"), "m").with(releaseSpec) }
	tested := planWithPins(t, newDriver(t, nil), unit(), records.Versions{})
	repository.commit("two", sizeVariable+"\n"+`resource "terraform_data" "a" {}`)
	for name, init := range map[string]string{
		"it downloads them again": `rm -r .terraform/modules; "$tool" "$@"`,
		"it has no manifest":      `"$tool" "$@" && rm .terraform/modules/modules.json`,
	} {
		tool := filepath.Join(t.TempDir(), "terraform")
		script := fmt.Sprintf("#!/bin/sh\ntool=%q\n[ $1 = init ] || exec \"$tool\" \"$@\"\n%s\n", hosttest.Tool(t, "terraform"), init)
		if err := os.WriteFile(tool, []byte(script), 0o700); err != nil {
			t.Fatal(err)
		}
		u, refused := unit(), errors.New("refused")
		drivertest.Wire(&u, drivertest.Stubs{Pins: func() (driver.Pins, error) { return driver.Pins{Versions: tested.Versions}, nil }})
		drivertest.Wire(&u, drivertest.Stubs{Accept: func(r driver.Resolved) error {
			if len(r.Missed) == 0 {
				return nil
			}
			return refused
		}})
		result, err := newDriver(t, func(o *terraform.Options) { o.Tool = tool }).Reconcile(t.Context(), u)
		if !errors.Is(err, refused) || result.Changes.Any() {
			t.Errorf("%s: want the refusal and no changes, got %v and %+v", name, err, result.Changes)
		}
	}
}

func TestRemoteRunMissesItsPins(t *testing.T) {
	t.Parallel()
	hosttest.Long(t)
	server := httptest.NewServer(&hcpServer{planLog: "No changes.\n"})
	defer server.Close()
	modules := newModuleServer(t)
	modules.minor.Add(1)
	host := strings.Replace(server.URL, "http://127.0.0.1", "localhost", 1)
	f := newFixture(t, map[string]string{"main.tf": registryCall("disk", "disk", `"~> 5.0"`) +
		fmt.Sprintf("terraform {\ncloud {\nhostname = %q\norganization = \"acme\"\nworkspaces { name = \"app\" }\n}\n}\n", host)})
	settings := fmt.Sprintf("host %q {\nservices = { \"tfe.v2\" = %q }\n}\ncredentials %[1]q { token = \"test\" }\n", host, server.URL+"/api/v2/")
	d := driverWithSettings(t, hosttest.Tool(t, "terraform"), settings+modules.settings())
	pins := records.Versions{Modules: map[string]records.ModuleVersion{"disk": {Version: "5.0.0"}}}
	p := planWithPins(t, d, f.with("{backend: {}, observeOutputs: []}"), pins)
	p.expect(t, "", "", "disk")
	if got := p.Modules["disk"].Version; got != "5.1.0" {
		t.Errorf("want the newest version in the record, got %s", got)
	}
}

// The provider cannot start, so this also shows that a failed plan reports its versions.
func TestPinnedProviders(t *testing.T) {
	t.Parallel()
	hosttest.Long(t)
	const address = "providers.example.test/acme/stub"
	for name, tt := range map[string]struct {
		pin, locked, flags string
		// want is "" if the tool rejects the pin.
		want string
	}{
		"no pin":                   {want: "1.3.0"},
		"a pin":                    {pin: "1.2.0", want: "1.2.0"},
		"a lock file":              {pin: "1.2.0", locked: "1.1.0", want: "1.1.0"},
		"an upgrade":               {pin: "1.2.0", locked: "1.1.0", flags: "-upgrade", want: "1.2.0"},
		"a pin that is gone":       {pin: "1.2.5"},
		"a pin outside the ranges": {pin: "1.0.0"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			files := map[string]string{"main.tf": backendBlock +
				fmt.Sprintf("terraform {\nrequired_providers {\nstub = { source = %q, version = \"~> 1.1\" }\n}\n}\nresource \"stub_a\" \"a\" {}", address)}
			for _, version := range []string{"1.0.0", "1.1.0", "1.2.0", "1.3.0"} {
				files["mirror/"+address+"/"+version+"/"+runtime.GOOS+"_"+runtime.GOARCH+"/terraform-provider-stub"] = ""
			}
			if tt.locked != "" {
				files[".terraform.lock.hcl"] = fmt.Sprintf("provider %q { version = %q }", address, tt.locked)
			}
			var pins records.Versions
			if tt.pin != "" {
				pins.Providers = map[string]string{address: tt.pin, "providers.example.test/acme/unused": "1.0.0"}
			}
			d := newDriver(t, func(o *terraform.Options) { o.Env = append(o.Env, "TF_CLI_ARGS_init=-plugin-dir=mirror "+tt.flags) })
			p := planWithPins(t, d, newFixture(t, files).with(plainSpec), pins)
			rejected := errors.Is(p.err, driver.ErrProvidersRejected)
			if p.Providers[address] != tt.want || len(p.Providers) > 1 || rejected != (tt.want == "") {
				t.Errorf("want only the version %q, got %v and %v", tt.want, p.Providers, p.err)
			}
		})
	}
}
