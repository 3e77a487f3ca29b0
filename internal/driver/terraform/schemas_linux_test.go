package terraform_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/schemacache"
)

func smallProviders(t *testing.T) string {
	t.Helper()
	return mirrorSetting(t, recordingMirror(t, map[string]string{"random/1.0.0": "random", "local/1.0.0": "local"}))
}

// stateWith returns a state with a random_pet, and optionally a random_integer.
func stateWith(integer bool) string {
	const resource = `{"mode": "managed", "type": %q, "name": "a", "provider": "provider[\"registry.terraform.io/hashicorp/random\"]",
		"instances": [{"schema_version": 0, "attributes": %s}]}`
	resources := fmt.Sprintf(resource, "random_pet", `{"id": "a-b", "length": 2, "separator": "-"}`)
	if integer {
		resources += "," + fmt.Sprintf(resource, "random_integer", `{"id": "1", "min": 1, "max": 2, "result": 1}`)
	}
	return `{"version": 4, "terraform_version": "1.5.0", "serial": 2, "lineage": "test", "outputs": {}, "resources": [` + resources + `]}`
}

func TestSchemaCacheKeepsPlans(t *testing.T) {
	t.Parallel()
	withCacheTools(t, bothProducts, func(t *testing.T, tool string) {
		providers := requireProvider("random") + `provider "random" { alias = "other" }` + "\n"
		f := newCacheFixture(t, tool, 0, map[string]string{"main.tf": backendBlock + providers + `
resource "random_pet" "old" {}
resource "random_uuid" "forgotten" {}
resource "random_shuffle" "only_in_state" { input = ["a"] }
`}, smallProviders(t))
		mustReconcile(t, f.cached, f.fresh())
		f.expectStarts("cached schema", "cached plan", "native apply")

		f.write(map[string]string{
			"main.tf": backendBlock + providers + `
module "child" { source = "../child" }
resource "random_pet" "new" { provider = random.other }
moved {
  from = random_pet.old
  to   = random_pet.new
}
removed {
  from = random_uuid.forgotten
  lifecycle { destroy = false }
}
import {
  to = random_integer.imported
  id = "3,1,5"
}
ephemeral "random_password" "p" { length = 8 }
output "late" { value = module.child.late }
output "early" { value = module.child.early }
`,
			"more.tf.json":     `{"resource": {"random_integer": {"imported": {"min": 1, "max": 4}}}}`,
			"more_override.tf": `resource "random_integer" "imported" { max = 5 }`,
			"only.tofu":        `resource "random_bytes" "b" { length = 1 }`,
			"../child/text":    "from-a-file",
			"../child/main.tf": `
terraform {
  required_providers {
    random = { source = "registry.terraform.io/hashicorp/random" }
    local  = { source = "registry.terraform.io/hashicorp/local" }
  }
}
data "local_file" "text" { filename = "${path.module}/text" }
resource "random_id" "id" { byte_length = 2 }
output "late" { value = random_id.id.hex }
output "early" { value = "${data.local_file.text.content} ${provider::local::direxists(path.module)}" }
`})
		f.spec = "{backend: BACKEND, variables: {}, observeOutputs: [late]}"
		f.comparePlans("has moved to random_pet.new", "random_uuid.forgotten will", "random_integer.imported will be imported",
			"random_shuffle.only_in_state will be destroyed", "module.child.random_id.id will be created", "from-a-file true")
		f.expectStarts("cached schema", "cached plan")
		result := mustReconcile(t, f.cached, f.fresh())
		f.expectStarts("cached plan", "native apply")
		if got := result.Result.Path("outputs", "late").Str(); len(got) != 4 {
			t.Errorf("want the output of the apply, got %q", got)
		}
		f.expectSettled()
	})
}

// Version 2 of the provider has no type in common with version 1, and the configuration of one Unit follows it.
func TestSchemaCacheFollowsProviderUpgrade(t *testing.T) {
	t.Parallel()
	withCacheTools(t, onlyOpenTofu, func(t *testing.T, tool string) {
		mirror := recordingMirror(t, map[string]string{"random/1.0.0": "null", "random/2.0.0": "random"})
		f := newCacheFixture(t, tool, 0, nil, mirrorSetting(t, mirror))
		configure := func(version, resourceType string) {
			providers := strings.Replace(requireProvider("random"), `" }`, `", version = "`+version+`" }`, 1)
			f.write(map[string]string{"main.tf": backendBlock + providers + `resource "` + resourceType + `" "a" { provider = random }`})
		}
		configure("1.0.0", "null_resource")
		f.show(f.cached)
		configure("2.0.0", "random_pet")
		f.comparePlans("random_pet.a will be created")
		f.expectStarts("cached schema", "cached plan")
		mustReconcile(t, f.cached, f.fresh())
		if f.resources() != 1 {
			t.Errorf("want one resource, got %v", f.state())
		}
	})
}

// Another run adds a type to the state while the plan waits for the lock.
func TestSchemaCacheNoticesAStateThatChanged(t *testing.T) {
	t.Parallel()
	expectRepetition := func(t *testing.T, tool, args, cause string) error {
		var locked atomic.Bool
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Method == "LOCK" {
				locked.Store(true)
			}
			_, _ = io.WriteString(w, stateWith(locked.Load()))
		}))
		defer server.Close()
		source := "terraform {\n  backend \"http\" {}\n}\n" + requireProvider("random") + `resource "random_pet" "a" {}`
		f := newCacheFixture(t, tool, 0, map[string]string{"main.tf": source}, smallProviders(t), "TF_CLI_ARGS_plan="+args)
		f.spec = fmt.Sprintf("{backend: {address: %q, lock_address: %[1]q, unlock_address: %[1]q}, variables: {}, observeOutputs: []}", server.URL)
		_, err := f.cached.Reconcile(t.Context(), f.fresh())
		if !strings.Contains(f.Log.String(), cause) {
			t.Errorf("want a native plan because %s, got %v:\n%s", cause, err, f.Log)
		}
		return err
	}
	withCacheTools(t, bothProducts, func(t *testing.T, tool string) { // with -target, the tool does not fail
		err := expectRepetition(t, tool, "-target=random_pet.a", "the plan lacked the schema of random_integer")
		if err == nil || !strings.Contains(err.Error(), "succeeded, but did not cover the whole Unit") {
			t.Errorf("want a partial apply, got %v", err)
		}
	})
	if err := expectRepetition(t, newTerraform(t), "", "the plan's error may depend on it"); err != nil {
		t.Error(err)
	}
}

func TestSchemaCacheReportsNativeErrors(t *testing.T) {
	t.Parallel()
	withCacheTools(t, bothProducts, func(t *testing.T, tool string) {
		f := newCacheFixture(t, tool, 0, nil, smallProviders(t))
		for _, test := range []struct {
			source, want string
			repeats      bool
		}{
			{`resource "random_string" "a" { length = -1 }`, "must be at least 1", isUntested(t, tool)},
			{`resource "random_pets" "a" { provider = random }`, `"random_pet"?`, true},
		} {
			f.write(map[string]string{"main.tf": backendBlock + requireProvider("random") + test.source})
			_, want := f.native.Plan(t.Context(), f.fresh())
			_, got := f.cached.Plan(t.Context(), f.fresh())
			if want == nil || got == nil || got.Error() != want.Error() || !strings.Contains(got.Error(), test.want) {
				t.Errorf("want %v, got %v", want, got)
			}
			if strings.Contains(f.Log.String(), repeated) != test.repeats {
				t.Errorf("want repetition to be %t:\n%s", test.repeats, f.Log)
			}
		}
	})
}

// interruptPlan runs a Reconcile whose provider reads a pipe, and calls interrupt during that read. Later reads find a plain file.
func interruptPlan(ctx context.Context, t *testing.T, tool string, interrupt func(*cacheFixture)) (*cacheFixture, error) {
	t.Helper()
	pipe := makePipe(t)
	f := newCacheFixture(t, tool, 0, map[string]string{"main.tf": backendBlock + requireProvider("local") +
		fmt.Sprintf("data \"local_file\" \"a\" { filename = %q }\nresource \"terraform_data\" \"a\" {}", pipe)}, smallProviders(t))
	u := f.fresh()
	go func() {
		writer, err := os.OpenFile(pipe, os.O_WRONLY, 0) // returns when the provider reads
		if err := errors.Join(err, os.Remove(pipe), os.WriteFile(pipe, nil, 0o600)); err != nil {
			t.Error(err)
		}
		interrupt(f)
		_ = writer.Close()
	}()
	_, err := f.cached.Reconcile(ctx, u)
	return f, err
}

func TestSchemaCacheSurvivesACrashingProvider(t *testing.T) {
	t.Parallel()
	withCacheTools(t, bothProducts, func(t *testing.T, tool string) {
		f, err := interruptPlan(t.Context(), t, tool, func(f *cacheFixture) {
			starts := f.providerStarts()
			_ = syscall.Kill(starts[len(starts)-1].pid, syscall.SIGKILL)
		})
		if err != nil || f.resources() != 2 {
			t.Fatalf("want an apply, got %v:\n%s", err, f.Log)
		}
		f.expectStarts("cached schema", "cached plan", "native plan", "native show", "native apply")
	})
}

func TestSchemaCacheDoesNotRepeatACancelledPlan(t *testing.T) {
	t.Parallel()
	withCacheTools(t, onlyTerraform, func(t *testing.T, tool string) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		f, err := interruptPlan(ctx, t, tool, func(*cacheFixture) { cancel() })
		if !errors.Is(err, context.Canceled) || f.resources() != 0 || strings.Contains(f.Log.String(), repeated) {
			t.Errorf("want a cancellation, got %v:\n%s", err, f.Log)
		}
		f.expectStarts("cached schema", "cached plan")
	})
}

func TestSchemaCacheLeavesDevOverridesAlone(t *testing.T) {
	t.Parallel()
	withCacheTools(t, bothProducts, func(t *testing.T, tool string) {
		mirror := recordingMirror(t, map[string]string{"random/1.0.0": "random"})
		dirs, _ := filepath.Glob(filepath.Join(mirror, "*/*/random/*/*"))
		f := newCacheFixture(t, tool, 0, map[string]string{
			"main.tf": backendBlock + requireProvider("random") + `resource "random_pet" "a" {}`,
			"tfrc": fmt.Sprintf("provider_installation {\n  dev_overrides {\n    \"registry.terraform.io/hashicorp/random\" = %q\n  }\n"+
				"  filesystem_mirror { path = %q }\n}\n", dirs[0], mirror),
		}, "TF_CLI_CONFIG_FILE=tfrc")
		if _, err := f.cached.Plan(t.Context(), f.fresh()); err != nil {
			t.Fatal(err)
		}
		f.expectStarts("native plan", "native show")
	})
}

func onePet(t *testing.T, tool, more string, env ...string) *cacheFixture {
	t.Helper()
	return newCacheFixture(t, tool, 0, map[string]string{"main.tf": backendBlock + requireProvider("random") + "resource \"random_pet\" \"a\" {}\n" + more},
		append(env, smallProviders(t))...)
}

func TestSchemaCacheStartsOneProviderToValidateAndPlan(t *testing.T) {
	t.Parallel()
	withCacheTools(t, bothProducts, func(t *testing.T, tool string) {
		f := onePet(t, tool, "")
		f.show(f.cached)
		f.expectStarts("cached schema", "cached plan")
		if starts := f.providerStarts(); len(starts) != 2 {
			t.Errorf("want one start for the schema and one for the plan, got %v", starts)
		}
	})
}

func TestSchemaCacheRepeatsThePlanOfAFailedShow(t *testing.T) {
	t.Parallel()
	f := onePet(t, newTerraform(t), "", "TF_CLI_ARGS_show=-unknown")
	if _, err := f.cached.Plan(t.Context(), f.fresh()); err == nil || errors.Is(err, schemacache.ErrRepeat) {
		t.Errorf("want the native error, got %v", err)
	}
	f.expectStarts("cached schema", "cached plan", "native plan")
}

func TestSchemaCacheLeavesExecAndDestroyNative(t *testing.T) {
	t.Parallel()
	f := onePet(t, newTerraform(t), "")
	if code, err := f.cached.RunTool(t.Context(), f.fresh(), driver.Invocation{Args: []string{"plan"}, Stdout: io.Discard, Stderr: io.Discard}); code != 0 || err != nil {
		t.Fatal(code, err)
	}
	f.expectStarts("native plan")
	mustReconcile(t, f.cached, f.fresh())
	if _, err := f.cached.Destroy(t.Context(), f.fresh()); err != nil || f.resources() != 0 {
		t.Fatal(err, f.state())
	}
	f.expectStarts("cached plan", "native apply")
}

func TestSchemaCacheServesEncryptedPlans(t *testing.T) {
	t.Parallel()
	f := onePet(t, hosttest.Tool(t, "tofu"), `terraform {
  encryption {
    key_provider "pbkdf2" "k" {
      passphrase    = "a-passphrase-for-the-test"
      iterations    = 200000
      hash_function = "sha256"
    }
    method "aes_gcm" "m" { keys = key_provider.pbkdf2.k }
    plan { method = method.aes_gcm.m }
  }
}`)
	mustReconcile(t, f.cached, f.fresh())
	if strings.Contains(f.Log.String(), repeated) || f.resources() != 1 {
		t.Errorf("want one plan and its apply:\n%s", f.Log)
	}
}

func TestSchemaCacheLeavesRemoteRunsAlone(t *testing.T) {
	t.Parallel()
	// The tool reads the backend of a remote run from the network, so only the driver's record of it is replaced.
	f := onePet(t, newTerraform(t), "")
	u := f.fresh()
	f.Log.on = "successfully initialized"
	f.Log.do = onceLine(func() {
		f.write(map[string]string{".terraform/terraform.tfstate": `{"version": 3, "backend": {"type": "remote", "config": {}}}`})
	})
	if _, err := f.cached.Plan(t.Context(), u); err == nil || !strings.Contains(err.Error(), "Backend initialization required") {
		t.Errorf("want the plan to start and reject the backend, got %v", err)
	}
	f.expectStarts()
}
