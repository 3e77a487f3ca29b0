package terraform_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// catalogUnit is the configuration of a unit in a catalog, without a terraform block.
const catalogUnit = `
remote_state {
  backend  = "local"
  generate = { path = "backend.tf", if_exists = "overwrite" }
  config   = { path = values.state }
}
`

// publishCatalog commits a release of a repository that has the same unit at its top and in the directory unit, and moves the tag stable.
// That tag and the branch next follow main. The unit in the directory stored needs Terragrunt's content store.
func publishCatalog(t *testing.T, dir, release string) {
	t.Helper()
	module := fmt.Sprintf(`output "release" { value = %q }`, release)
	for name, text := range map[string]string{"main.tf": module, "terragrunt.hcl": catalogUnit, "unit/main.tf": module, "unit/terragrunt.hcl": catalogUnit,
		"stored/terragrunt.hcl": catalogUnit + "terraform {\nsource = \"..//unit\"\nupdate_source_with_cas = true\n}\n"} {
		if err := os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, command := range []string{"init -qb main", "add .", "-c user.name=a -c user.email=a@example.test commit -qm " + release, "tag -f stable", "branch -f next"} {
		gittest.Run(t, dir, strings.Fields(command)...)
	}
}

// unitFrom returns a Terragrunt unit with a source, and with more settings in its terraform block.
func unitFrom(settings string) func(t *testing.T, source string) driver.Unit {
	return func(t *testing.T, source string) driver.Unit {
		f := newTerragruntFixture(t, fmt.Sprintf("terraform {\nsource = %q\n%s\n}", source, settings))
		if err := os.Rename(filepath.Join(f.Module, "main.tf"), filepath.Join(f.Module, "own.tf")); err != nil {
			t.Fatal(err)
		}
		return f.with("{backend: {}, observeOutputs: [release], terragrunt: {}}")
	}
}

// stackFrom returns the unit that a stack generates from a source.
func stackFrom(t *testing.T, source string) driver.Unit { return stackWith(t, source) }

// stackWith is stackFrom for a stack with further blocks.
func stackWith(t *testing.T, source string, others ...string) driver.Unit {
	needProgram(t, "terragrunt")
	f := newFixture(t, nil)
	own := fmt.Sprintf("unit \"app\" {\nsource = %q\npath = \"app\"\nvalues = { state = %q }\n}\n", source, f.StateFile)
	f.write(map[string]string{"terragrunt.stack.hcl": own + strings.Join(others, "")})
	return f.with("{backend: {}, observeOutputs: [release], terragrunt: {unit: .terragrunt-stack/app}}")
}

// driverWithStore returns a driver whose Terragrunt uses its content store by default, as versions since 1.1 do. Its user has Git hooks
// and pulls with a rebase.
func driverWithStore(t *testing.T) *terraform.Driver {
	settings := filepath.Join(t.TempDir(), "gitconfig")
	if err := os.WriteFile(settings, []byte("[core]\nhooksPath = /absent\n[pull]\nrebase = true\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return newDriver(t, func(o *terraform.Options) {
		o.Env = append(o.Env, "TG_EXPERIMENT=cas", "XDG_CACHE_HOME="+t.TempDir(), "GIT_CONFIG_GLOBAL="+settings)
	})
}

func TestPinnedClonesOfTerragrunt(t *testing.T) {
	t.Parallel()
	hosttest.Long(t)
	const initHook = "before_hook \"login\" {\ncommands = [\"init\"]\nexecute = [\"true\"]\n}"
	for _, tt := range []struct {
		name, address string
		unit          func(*testing.T, string) driver.Unit
		full          bool
	}{
		{name: "a root with an init hook", address: "//unit?ref=next", unit: unitFrom(initHook)},
		{name: "a root without a ref", address: "//unit", unit: unitFrom(""), full: true},
		{name: "a shallow catalog at a tag", address: "//unit?ref=stable&depth=1", unit: stackFrom},
		{name: "a catalog at a tag", address: "//unit?ref=stable", unit: stackFrom, full: true},
		{name: "a catalog without a ref", address: "//unit", unit: stackFrom, full: true},
		{name: "a catalog that is one unit", address: "?ref=main&depth=1", unit: stackFrom, full: true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			if tt.full {
				hosttest.Full(t)
			}
			dir, d := t.TempDir(), driverWithStore(t)
			plan := func(pins, own records.Versions) pinnedPlan {
				p := planWithFloor(t, d, tt.unit(t, "git::file://"+dir+tt.address), pins, own)
				if p.err != nil || len(p.Modules) != 1 || len(p.warnings) > 0 {
					t.Fatalf("want one recorded source, got %v, %q and %v", p.Modules, p.warnings, p.err)
				}
				return p
			}
			var runs []records.Versions
			for _, release := range []string{"one", "two"} {
				publishCatalog(t, dir, release)
				runs = append(runs, plan(records.Versions{}, records.Versions{}).Versions)
			}
			publishCatalog(t, dir, "three")
			p := plan(runs[0], records.Versions{})
			if p.release != "one" || len(p.Older) != 1 || !strings.Contains(p.Older[0].Source, dir) || !cmp.Equal(runs[0], p.Versions) {
				t.Errorf("want the pinned release and the name of its source, got %+v", p)
			}
			if p := plan(runs[0], runs[1]); p.release != "two" || !cmp.Equal(runs[1], p.Versions) {
				t.Errorf("want the Unit's own release, got %+v", p)
			}
			if err := os.RemoveAll(filepath.Join(dir, ".git")); err != nil {
				t.Fatal(err)
			}
			publishCatalog(t, dir, "rewritten")
			if p := plan(runs[0], records.Versions{}); p.release != "rewritten" || len(p.Missed) != 1 {
				t.Errorf("want a missed pin, got %+v", p)
			}
		})
	}
}

func TestSourcesThatNeedTheContentStore(t *testing.T) {
	t.Parallel()
	hosttest.Long(t)
	dir := t.TempDir()
	publishCatalog(t, dir, "one")
	gittest.Run(t, dir, "tag", "v1.0.0")
	withStore := unitFrom("update_source_with_cas = true")
	for _, tt := range []struct {
		name, address string
		unit          func(*testing.T, string) driver.Unit
		warns         bool
	}{
		{"a root that follows a branch", "//unit?ref=main", withStore, true},
		{"a root at a version", "//unit?ref=v1.0.0", withStore, false},
		{"a catalog that follows a branch", "//stored?ref=main", stackFrom, true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			p := planWithPins(t, driverWithStore(t), tt.unit(t, "git::file://"+dir+tt.address), records.Versions{})
			p.expect(t, "one", "", "")
			for path, m := range p.Modules {
				if m.Commit != "" {
					t.Errorf("want no commit for a download from the store, got that of %s", path)
				}
			}
			if warns := slices.ContainsFunc(p.warnings, func(w string) bool { return strings.Contains(w, dir+tt.address) }); warns != tt.warns {
				t.Errorf("want a warning: %t, got %q", tt.warns, p.warnings)
			}
		})
	}
}

// Without the store, Terragrunt refuses to generate the stack, and to read the outputs of the dependency.
func TestOtherBlocksThatNeedTheContentStore(t *testing.T) {
	t.Parallel()
	hosttest.Long(t)
	dir := t.TempDir()
	publishCatalog(t, dir, "one")
	const setting = "update_source_with_cas = true\n"
	stack := newFixture(t, nil)
	stack.write(map[string]string{"terragrunt.stack.hcl": fmt.Sprintf("unit \"app\" {\nsource = %q\npath = \"app\"\nvalues = { state = %q }\n%s}",
		"git::file://"+dir+"//unit?ref=main", stack.StateFile, setting)})
	reader := newTerragruntFixture(t, "dependency \"net\" { config_path = \"../net\" }\ninputs = { v = dependency.net.outputs.id }")
	reader.write(map[string]string{"../net/terragrunt.hcl": fmt.Sprintf("terraform {\nsource = %q\n%s}", "git::file://"+dir+"//unit?ref=main", setting),
		"../net/main.tf": "", "../net/backend.tf": fmt.Sprintf("terraform {\nbackend \"local\" { path = %q }\n}", filepath.Join(filepath.Dir(reader.StateFile), "net.tfstate"))})
	for name, u := range map[string]driver.Unit{
		"a unit block": stack.with("{backend: {}, observeOutputs: [], terragrunt: {unit: .terragrunt-stack/app}}"), "a dependency": reader.with(terragruntSpec),
	} {
		if _, err := driverWithStore(t).Plan(t.Context(), u); err != nil {
			t.Errorf("%s: want a plan, got %v", name, err)
		}
	}
}

// Terragrunt generates all units of a stack, so the pinned catalog must have those that were added since.
func TestStackWithAUnitThatThePinnedCatalogLacks(t *testing.T) {
	t.Parallel()
	hosttest.Long(t)
	dir, d := t.TempDir(), driverWithStore(t)
	publishCatalog(t, dir, "one")
	source := "git::file://" + dir + "//unit?ref=main"
	tested := planWithPins(t, d, stackFrom(t, source), records.Versions{})
	gittest.Run(t, dir, "mv", "unit", "added")
	publishCatalog(t, dir, "two")
	publishCatalog(t, dir, "three")
	var others []string
	for _, ref := range []string{"main", "stable"} {
		others = append(others, fmt.Sprintf("unit %q {\nsource = \"git::file://%s//added?ref=%[1]s\"\npath = %[1]q\n}\n", ref, dir))
	}
	planWithPins(t, d, stackWith(t, source, others...), tested.Versions).expect(t, "one", slices.Collect(maps.Keys(tested.Modules))[0], "")
}

// A hook may keep a clone in a cache, for later runs and for other programs.
func TestCloneOfAHookKeepsNoSettings(t *testing.T) {
	t.Parallel()
	hosttest.Long(t)
	dir, clone := t.TempDir(), t.TempDir()
	publishCatalog(t, dir, "one")
	hook := fmt.Sprintf("terraform {\nbefore_hook \"clone\" {\ncommands = [\"plan\"]\nexecute = [\"git\", \"clone\", %q, %q]\n}\n}", dir, clone)
	if _, err := driverWithStore(t).Plan(t.Context(), newTerragruntFixture(t, hook).with(terragruntSpec)); err != nil {
		t.Fatal(err)
	}
	if settings := gittest.Run(t, clone, "config", "--list"); strings.Contains(settings, "core.hookspath") || strings.Contains(settings, "pull.rebase") {
		t.Errorf("want only the user's settings, got\n%s", settings)
	}
}
