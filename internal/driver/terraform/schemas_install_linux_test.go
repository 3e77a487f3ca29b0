package terraform_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/mod/sumdb/dirhash"

	"github.com/gitopsctr/gitopsctr/internal/base/cache"
	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/schemacache"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/tools"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

const petSource = "resource \"random_pet\" \"a\" {}\n"

// reusedLine is printed by init for a provider that it need not install.
var reusedLine = regexp.MustCompile(`Using previously-installed \S*hashicorp/(\w+ v\S+)`)

func reusedProviders(log *transcript) string {
	var reused []string
	for _, match := range reusedLine.FindAllStringSubmatch(log.String(), -1) {
		reused = append(reused, match[1])
	}
	slices.Sort(reused)
	return strings.Join(slices.Compact(reused), ", ") // Terraform 1.15 names a provider of both the configuration and the state twice
}

// exampleHost replaces Terraform's registry, whose addresses OpenTofu would rewrite in lock files and states.
const exampleHost = "example.test"

// exampleMirror is a recordingMirror for exampleHost.
func exampleMirror(t *testing.T, packages map[string]string) string {
	t.Helper()
	mirror := recordingMirror(t, packages)
	if err := os.Rename(filepath.Join(mirror, "registry.terraform.io"), filepath.Join(mirror, exampleHost)); err != nil {
		t.Fatal(err)
	}
	return mirror
}

func petState() string {
	return strings.ReplaceAll(stateWith(false), "registry.terraform.io", exampleHost)
}

// lockEntry returns the entry of a lock file for the package TYPE/VERSION of an exampleMirror.
func lockEntry(t *testing.T, mirror, name string) string {
	t.Helper()
	hash, err := dirhash.HashDir(onlyFile(t, mirror, "*", "*", name, "*"), "", dirhash.Hash1)
	if err != nil {
		t.Fatal(err)
	}
	providerType, version, _ := strings.Cut(name, "/")
	return fmt.Sprintf("provider \"%s/hashicorp/%s\" {\n  version = %q\n  hashes = [\n    %q,\n  ]\n}\n", exampleHost, providerType, version, hash)
}

// requiring returns the block that requires providers of an exampleMirror. Each is a type, which a constraint may follow.
func requiring(providers ...string) string {
	text := "terraform {\n  required_providers {\n"
	for _, provider := range providers {
		name, constraint, constrained := strings.Cut(provider, " ")
		if !constrained {
			constraint = ">= 1.0.0"
		}
		text += fmt.Sprintf("    %s = { source = \"%s/hashicorp/%[1]s\", version = %[3]q }\n", name, exampleHost, constraint)
	}
	return text + "  }\n}\n"
}

// lockedVersions returns the entries of a module's lock file, without their layout.
func lockedVersions(module string) (entries []string) {
	for _, entry := range config.ReadLockFile(filepath.Join(module, tools.LockFile)) {
		entries = append(entries, fmt.Sprint(entry.Address, " ", entry.Version, " ", slices.Sorted(slices.Values(entry.Hashes))))
	}
	return entries
}

// sharingDriver returns a driver with the caches of a real run, except that it also caches small schemas.
func sharingDriver(t *testing.T, tool string, env ...string) *terraform.Driver {
	t.Helper()
	return newDriver(t, func(o *terraform.Options) {
		o.Tool = tool
		o.Schemas = &schemacache.Cache{Dir: socketDir(t), TreatAsUntested: triesNewTools()}
		o.PluginCacheDir = t.TempDir()
		o.Cache = cache.Dir(t.TempDir())
		o.Env = slices.Concat(o.Env, []string{"STARTS=" + os.DevNull}, env)
	})
}

// initialize runs the init of a Unit and a command that starts no provider, and then deletes its checkout.
func initialize(t *testing.T, d *terraform.Driver, files map[string]string) {
	t.Helper()
	f := newFixture(t, files)
	u := f.with(plainSpec)
	if _, err := d.ReadOutputs(t.Context(), u); err != nil {
		t.Fatalf("%v:\n%s", err, f.Log)
	}
	for _, dir := range []string{u.Checkout.Dir, u.TempDir} {
		if err := os.RemoveAll(dir); err != nil {
			t.Fatal(err)
		}
	}
}

func TestFirstInitReusesTheProviderOfAnUnpackedMirror(t *testing.T) {
	t.Parallel()
	mirror := exampleMirror(t, map[string]string{"random/1.0.0": "random"})
	d := sharingDriver(t, newTerraform(t), mirrorSetting(t, mirror))
	// The checksum of another platform sorts before all others. The tool rewrites a lock file whose checksums are not sorted.
	lock := strings.Replace(lockEntry(t, mirror, "random/1.0.0"), "[\n", "[\n    \"h1:"+strings.Repeat("+", 43)+"=\",\n", 1)
	f := newFixture(t, map[string]string{"main.tf": backendBlock + requiring("random") + petSource, tools.LockFile: lock})
	mustReconcile(t, d, f.with(plainSpec))
	if reusedProviders(f.Log) != "random v1.0.0" || f.resources() != 1 {
		t.Errorf("want one resource from the reused provider:\n%s", f.Log)
	}
	if diff := cmp.Diff(lock, readFile(t, filepath.Join(f.Module, tools.LockFile))); diff != "" {
		t.Errorf("lock file (-want +got):\n%s", diff)
	}
}

// The backend does not answer init until the provider has started.
func TestALargeSchemaLoadsDuringInit(t *testing.T) {
	t.Parallel()
	mirror := exampleMirror(t, map[string]string{"random/1.0.0": "random"})
	if err := os.Truncate(onlyFile(t, mirror, "*/*/*/*/*/terraform-provider-*"), 50<<20); err != nil {
		t.Fatal(err)
	}
	holding, release := context.WithCancel(t.Context())
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		<-holding.Done()
		_, _ = io.WriteString(w, petState())
	}))
	t.Cleanup(server.Close)
	f := newCacheFixture(t, newTerraform(t), 0, map[string]string{tools.LockFile: lockEntry(t, mirror, "random/1.0.0"),
		"main.tf": "terraform {\n  backend \"http\" {}\n}\n" + requiring("random")}, mirrorSetting(t, mirror))
	u := f.with(fmt.Sprintf("{backend: {address: %q}, variables: {}, observeOutputs: []}", server.URL))
	var planning sync.WaitGroup
	t.Cleanup(planning.Wait)
	planning.Go(func() {
		if plan, err := f.cached.Plan(t.Context(), u); err != nil || plan.Changes.Destroy != 1 {
			t.Errorf("want a plan that destroys the resource in the state, got %v:\n%s", err, f.Log)
		}
	})
	hosttest.Await(t, "the start of the provider", func() bool { return len(f.providerStarts()) > 0 })
	release()
	planning.Wait()
	f.expectStarts("cached schema", "cached plan")
}

func TestSchemaCacheServesAnUntestedRelease(t *testing.T) {
	t.Parallel()
	hosttest.Long(t)
	withCacheTools(t, bothProducts, func(t *testing.T, tool string) {
		mirror := exampleMirror(t, map[string]string{"random/1.0.0": "random"})
		files := map[string]string{"main.tf": backendBlock + requiring("random") + petSource + `resource "random_uuid" "b" {}`,
			tools.LockFile: lockEntry(t, mirror, "random/1.0.0"), "../../state/x.tfstate": petState()}
		f := newCacheFixture(t, tool, 0, files, mirrorSetting(t, mirror))
		f.cache.TreatAsUntested = true
		mustReconcile(t, f.cached, f.with(plainSpec))
		f.expectStarts("cached schema", "cached plan", "native apply")
		if reusedProviders(f.Log) != "random v1.0.0" || f.resources() != 2 {
			t.Errorf("want two resources from the reused provider:\n%s", f.Log)
		}
	})
}

// An initResult is everything that the init of a Unit can affect.
type initResult struct {
	Shown shownPlan
	Error string
	Lock  []string
}

// An installCase is a Unit that is planned after another one has installed the providers.
type installCase struct {
	lock, source string
	files        map[string]string
	env          []string
	// want is a part of the plan or the error, and reused lists the providers that init must not install.
	want, reused string
	// variant marks a case that holds no guard and only varies another one. It is left to a full run.
	variant bool
}

// plan returns the result of the case's Unit, and the providers that its init did not install.
func (c installCase) plan(t *testing.T, d *terraform.Driver) (result initResult, reused string) {
	t.Helper()
	f := newFixture(t, c.files)
	f.write(map[string]string{"main.tf": backendBlock + c.source})
	if c.lock != "" {
		f.write(map[string]string{tools.LockFile: c.lock})
	}
	u := f.with(plainSpec)
	u.Reviewer = &result.Shown
	plan, err := d.Plan(t.Context(), u)
	result.Shown.Plan = driver.Plan{Text: plan.Text, Changes: plan.Changes}
	if err != nil {
		_, diagnostics, _ := strings.Cut(f.Log.String(), "Error: ")
		result.Error = strings.Join(strings.Fields(diagnostics), " ")
	}
	result.Lock = lockedVersions(f.Module)
	return result, reusedProviders(f.Log)
}

// compare plans the case with d, and with a driver that has no cache of any kind.
func (c installCase) compare(t *testing.T, tool string, d *terraform.Driver, env ...string) {
	t.Helper()
	native := newDriver(t, func(o *terraform.Options) {
		o.Tool = tool
		o.Env = slices.Concat(o.Env, []string{"STARTS=" + os.DevNull}, env)
	})
	want, _ := c.plan(t, native)
	got, reused := c.plan(t, d)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("results (-native +cached):\n%s", diff)
	}
	if text := want.Shown.Plan.Text + want.Error; !strings.Contains(text, c.want) {
		t.Errorf("want %q in the result, got:\n%s", c.want, text)
	}
	if reused != c.reused {
		t.Errorf("want to reuse %q, got %q", c.reused, reused)
	}
}

func TestSchemaCacheKeepsResultsOfInit(t *testing.T) {
	t.Parallel()
	hosttest.Long(t)
	withCacheTools(t, onlyTerraform, func(t *testing.T, tool string) {
		mirror := exampleMirror(t, map[string]string{"random/1.0.0": "random", "random/2.0.0": "null", "null/1.0.0": "null", "local/1.0.0": "local"})
		lock := lockEntry(t, mirror, "random/1.0.0")
		newer := lockEntry(t, mirror, "random/2.0.0")
		both := lockEntry(t, mirror, "null/1.0.0") + lock
		pet := requiring("random") + petSource
		second := requiring("random") + `resource "null_resource" "a" { provider = random }`
		const (
			child   = `module "child" { source = "../child" }`
			created = "random_pet.a will be created"
			random  = "random v1.0.0"
		)
		for name, c := range map[string]installCase{
			"two providers":          {lock: both, source: requiring("random", "null") + petSource, want: created, reused: "null v1.0.0, " + random, variant: true},
			"unsatisfied constraint": {lock: lock, source: requiring("random >= 2.0.0"), want: "does not match configured version constraint"},
			"unsatisfied constraint of a child": {lock: lock, source: pet + child, want: "does not match configured version constraint",
				files: map[string]string{"../child/main.tf": requiring("random >= 2.0.0")}},
			"only in a child": {lock: lock, source: child, files: map[string]string{"../child/main.tf": pet}, want: created, reused: random, variant: true},
			"only in the state": {lock: lock, files: map[string]string{"../../state/x.tfstate": petState()},
				want: "random_pet.a will be destroyed", reused: random},
			"unused":           {lock: both, source: pet, want: created, reused: random},
			"one not locked":   {lock: lock, source: requiring("random", "local") + petSource, want: created, reused: random},
			"no lock file":     {source: requiring("random 1.0.0") + petSource, want: created},
			"two versions":     {lock: newer, source: second, want: "null_resource.a will be created", reused: "random v2.0.0"},
			"upgrade":          {lock: lock, source: second, env: []string{"TF_CLI_ARGS_init=-upgrade"}, want: "null_resource.a will be created"},
			"read-only":        {lock: lock, source: pet, env: []string{"TF_CLI_ARGS_init=-lockfile=readonly"}, want: created, reused: random, variant: true},
			"own plugin cache": {lock: lock, source: pet, env: []string{"TF_PLUGIN_CACHE_DIR=" + t.TempDir()}, want: created, reused: random, variant: true},
			"another checksum": {lock: strings.Replace(lockEntry(t, mirror, "null/1.0.0"), "/null", "/random", 1), source: pet, want: "checksums"},
		} {
			t.Run(name, func(t *testing.T) {
				if c.variant {
					hosttest.Full(t)
				}
				env := append([]string{mirrorSetting(t, mirror)}, c.env...)
				d := sharingDriver(t, tool, env...)
				initialize(t, d, map[string]string{"main.tf": backendBlock + requiring("random", "null"), tools.LockFile: both})
				if c.lock == newer {
					initialize(t, d, map[string]string{"main.tf": backendBlock + second, tools.LockFile: newer})
				}
				c.compare(t, tool, d, env...)
			})
		}
	})
}

// The Unit's own mirror has other files for the version, which its lock file refuses.
func TestSchemaCacheKeepsResultsOfAUnitsMirror(t *testing.T) {
	t.Parallel()
	hosttest.Long(t)
	withCacheTools(t, onlyTerraform, func(t *testing.T, tool string) {
		mirror := exampleMirror(t, map[string]string{"random/1.0.0": "random"})
		files := map[string]string{"main.tf": backendBlock + requiring("random"), tools.LockFile: lockEntry(t, mirror, "random/1.0.0")}
		d := sharingDriver(t, tool, mirrorSetting(t, mirror))
		initialize(t, d, files)
		f := newFixture(t, files)
		f.unit.Env = driver.Overrides{mirrorSetting(t, exampleMirror(t, map[string]string{"random/1.0.0": "null"}))}
		if _, err := d.Plan(t.Context(), f.with(plainSpec)); err == nil || !strings.Contains(f.Log.String(), "checksums") {
			t.Errorf("want the tool to refuse the package, got %v:\n%s", err, f.Log)
		}
	})
}

func TestSchemaCacheKeepsResultsOfDownloads(t *testing.T) {
	t.Parallel()
	hosttest.Long(t)
	withCacheTools(t, onlyTerraform, func(t *testing.T, tool string) {
		mirror := newNetworkMirror(t)
		source := requireProvider("null") + `resource "null_resource" "a" {}`
		for name, lock := range map[string]string{"this platform": mirror.lock, "another platform": mirror.foreignLock} {
			t.Run(name, func(t *testing.T) {
				d := sharingDriver(t, tool, mirror.env...)
				initialize(t, d, map[string]string{"main.tf": backendBlock + source, tools.LockFile: lock})
				version := regexp.MustCompile(`version = "(.*)"`).FindStringSubmatch(lock)[1]
				installCase{lock: lock, source: source, want: "null_resource.a will be created", reused: "null v" + version}.compare(t, tool, d, mirror.env...)
			})
		}
	})
}

func TestSchemaCacheLeavesVerificationToEffects(t *testing.T) {
	t.Parallel()
	hosttest.Long(t)
	withCacheTools(t, onlyTerraform, func(t *testing.T, tool string) {
		for _, operation := range []string{"apply", "teardown", "exec"} {
			t.Run(operation, func(t *testing.T) {
				mirror := exampleMirror(t, map[string]string{"random/1.0.0": "random"})
				d := sharingDriver(t, tool, mirrorSetting(t, mirror))
				files := map[string]string{"main.tf": backendBlock + requiring("random") + petSource + `resource "random_pet" "b" {}`,
					tools.LockFile: lockEntry(t, mirror, "random/1.0.0"), "../../state/x.tfstate": petState()}
				initialize(t, d, files)
				f := newFixture(t, files)
				u := f.with(plainSpec)
				// The package changes before the schema cache looks at it, so only the tool's own checksum can notice.
				f.Log.on = "successfully initialized"
				f.Log.do = onceLine(func() {
					program := onlyFile(t, mirror, "*/*/*/*/*/terraform-provider-*")
					gittest.Program(t, program, readFile(t, program)+"# changed\n")
				})
				var err error
				switch operation {
				case "apply":
					_, err = d.Reconcile(t.Context(), u)
				case "teardown":
					_, err = d.Destroy(t.Context(), u)
				case "exec":
					_, err = d.RunTool(t.Context(), u, driver.Invocation{Args: []string{"refresh"}, Stdout: io.Discard, Stderr: f.Log})
				}
				refused := strings.Contains(f.Log.String(), "checksums") && f.stateText() == petState()
				if !refused || reusedProviders(f.Log) == "" {
					t.Errorf("want the tool to refuse the reused package, got %v:\n%s", err, f.Log)
				}
			})
		}
	})
}

// The dependency has no remote_state block, so Terragrunt initializes its module to read the outputs. The unit and the next Unit reuse
// the provider of that init.
func TestSchemaCacheInstallsAProviderOnceForTerragrunt(t *testing.T) {
	t.Parallel()
	hosttest.Long(t)
	withCacheTools(t, onlyTerraform, func(t *testing.T, tool string) {
		mirror := exampleMirror(t, map[string]string{"random/1.0.0": "random"})
		lock := lockEntry(t, mirror, "random/1.0.0")
		d := sharingDriver(t, tool, mirrorSetting(t, mirror))
		for range 2 {
			f := newTerragruntFixture(t, dependencyOn("../net")+"inputs = { v = dependency.d.outputs.id }\n")
			f.write(map[string]string{"pet.tf": requiring("random") + `resource "random_pet" "a" { prefix = var.v }`, tools.LockFile: lock,
				"../net/terragrunt.hcl": "", "../net/" + tools.LockFile: lock, "../net/main.tf": requiring("random") +
					fmt.Sprintf("terraform {\n  backend \"local\" { path = %q }\n}\n", filepath.Join(filepath.Dir(f.StateFile), "net.tfstate"))})
			mustReconcile(t, d, f.with(terragruntSpec))
			if reusedProviders(f.Log) != "random v1.0.0" || !strings.Contains(f.stateText(), `"real-id-`) {
				t.Errorf("want a resource from the reused provider:\n%s", f.Log)
			}
			if diff := cmp.Diff(lock, readFile(t, filepath.Join(f.Module, tools.LockFile))); diff != "" {
				t.Errorf("lock file (-want +got):\n%s", diff)
			}
		}
	})
}
