package terraform_test

import (
	"archive/zip"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
)

// A moduleServer is a registry with one release of one module, which it also serves as /module.zip.
type moduleServer struct {
	*httptest.Server
	minor atomic.Int32
}

func newModuleServer(t *testing.T) *moduleServer {
	t.Helper()
	s := &moduleServer{}
	s.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch filepath.Base(r.URL.Path) {
		case "versions":
			_, _ = fmt.Fprintf(w, `{"modules": [{"versions": [{"version": "5.%d.0"}]}]}`, s.minor.Load())
		case "download":
			w.Header().Set("X-Terraform-Get", s.URL+"/module.zip")
			w.WriteHeader(http.StatusNoContent)
		default:
			archive := zip.NewWriter(w)
			file, _ := archive.Create("main.tf")
			_, _ = fmt.Fprintf(file, `output "release" { value = %d }`, s.minor.Load())
			_ = archive.Close()
		}
	}))
	t.Cleanup(s.Close)
	return s
}

// resolvedBy plans a Unit, and returns the versions that the driver reports.
func resolvedBy(t *testing.T, d *terraform.Driver, u driver.Unit) (resolved driver.Resolved) {
	t.Helper()
	u.OnResolved = func(r driver.Resolved) error {
		resolved = r
		return nil
	}
	if _, err := d.Plan(t.Context(), u); err != nil {
		t.Fatal(err)
	}
	return resolved
}

func TestResolvedVersions(t *testing.T) {
	t.Parallel()
	hosttest.Long(t)
	server := newModuleServer(t)
	settings := filepath.Join(t.TempDir(), "tfrc")
	host := fmt.Sprintf("host \"modules.example.test\" {\nservices = { \"modules.v1\" = %q }\n}\n", server.URL+"/")
	if err := os.WriteFile(settings, []byte(host), 0o600); err != nil {
		t.Fatal(err)
	}
	d := newDriver(t, func(o *terraform.Options) { o.Env = append(o.Env, "TF_CLI_CONFIG_FILE="+settings) })
	resolve := func() map[string]string {
		f := newFixture(t, map[string]string{"main.tf": backendBlock + fmt.Sprintf("module \"archive\" { source = %q }\n", server.URL+"/module.zip") +
			"module \"listed\" {\nsource = \"modules.example.test/acme/server/aws\"\nversion = \"~> 5.0\"\n}\n"})
		return resolvedBy(t, d, f.with(plainSpec)).Modules
	}
	before := resolve()
	server.minor.Add(1)
	after := resolve()
	if before["listed"] != "5.0.0" || after["listed"] != "5.1.0" {
		t.Errorf("want the versions 5.0.0 and 5.1.0, got %v and %v", before, after)
	}
	if !strings.HasPrefix(after["archive"], "sha256:") || before["archive"] == after["archive"] {
		t.Errorf("want two digests, got %v and %v", before, after)
	}
}

func TestRefusedModuleFromGit(t *testing.T) {
	t.Parallel()
	hosttest.Long(t)
	library := t.TempDir()
	if err := os.WriteFile(filepath.Join(library, "main.tf"), []byte(`resource "terraform_data" "a" {}`), 0o600); err != nil {
		t.Fatal(err)
	}
	const script = "git init -qb main && git add . && git -c user.name=a -c user.email=a@example.test commit -qm one && git rev-parse HEAD"
	commit := exec.CommandContext(t.Context(), "sh", "-c", script)
	commit.Dir = library
	want, err := commit.Output()
	if err != nil {
		t.Fatal(err)
	}
	f := newFixture(t, map[string]string{"main.tf": backendBlock + fmt.Sprintf(`module "server" { source = "git::file://%s?ref=main" }`, library)})
	u := f.with(plainSpec)
	refused := errors.New("refused")
	u.OnResolved = func(r driver.Resolved) error {
		if r.Commits["server"] != strings.TrimSpace(string(want)) || r.ComputedSources {
			t.Errorf("want the commit %s of a literal source, got %+v", want, r)
		}
		return refused
	}
	if result, err := newDriver(t, nil).Reconcile(t.Context(), u); !errors.Is(err, refused) || result.Changes.Any() {
		t.Errorf("want the refusal and no changes, got %v and %+v", err, result.Changes)
	}
}

// The provider cannot start, so this also shows that a failed plan reports its versions.
func TestResolvedProviderWithoutALockFile(t *testing.T) {
	t.Parallel()
	hosttest.Long(t)
	const address = "providers.example.test/acme/stub"
	f := newFixture(t, map[string]string{
		"main.tf": backendBlock + fmt.Sprintf("terraform {\nrequired_providers {\nstub = { source = %q }\n}\n}\nresource \"stub_a\" \"a\" {}", address),
		"mirror/" + address + "/1.2.3/" + runtime.GOOS + "_" + runtime.GOARCH + "/terraform-provider-stub": "",
	})
	d := newDriver(t, func(o *terraform.Options) { o.Env = append(o.Env, "TF_CLI_ARGS_init=-plugin-dir=mirror") })
	u := f.with(plainSpec)
	var got driver.Resolved
	u.OnResolved = func(r driver.Resolved) error {
		got = r
		return nil
	}
	if _, err := d.Plan(t.Context(), u); err == nil || got.Providers[address] != "1.2.3" {
		t.Errorf("want version 1.2.3 and a failed plan, got %v and %v", got, err)
	}
}

func TestResolvedSourceOfTerragrunt(t *testing.T) {
	t.Parallel()
	hosttest.Long(t)
	server := newModuleServer(t)
	remote := fmt.Sprintf("source = %q", server.URL+"/module.zip")
	// Each call has another backend, another generated file and another file of its own, as environments do.
	resolve := func(settings string) string {
		f := newTerragruntFixture(t, "terraform {\n"+settings+"\n}\n"+`
remote_state {
  backend  = "local"
  config   = { path = "STATES/x.tfstate" }
  generate = { path = "backend.tf", if_exists = "overwrite" }
}
generate "note" {
  path      = "note.tf"
  if_exists = "overwrite"
  contents  = "# STATES"
}`)
		if err := os.Rename(filepath.Join(f.Module, "main.tf"), filepath.Join(f.Module, "unused.txt")); err != nil {
			t.Fatal(err)
		}
		f.write(map[string]string{"own.tf": "# " + f.Module, "../local/main.tf": ""})
		return resolvedBy(t, newDriver(t, nil), f.with(terragruntSpec)).Modules[driver.RootModule]
	}
	first := resolve(remote)
	if again := resolve(remote); first == "" || again != first {
		t.Errorf("want one digest for an unchanged module, got %q and %q", first, again)
	}
	server.minor.Add(1)
	if changed := resolve(remote); changed == "" || changed == first {
		t.Errorf("want another digest than %q for a changed module, got %q", first, changed)
	}
	for _, settings := range []string{`source = "..//local"`, remote + "\nbefore_hook \"a\" {\ncommands = [\"init\"]\nexecute = [\"true\"]\n}"} {
		if got := resolve(settings); got != "" {
			t.Errorf("%s: want no digest, got %q", settings, got)
		}
	}
}

func TestPrivateModuleHasARemedy(t *testing.T) {
	t.Parallel()
	hosttest.Long(t)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasPrefix(r.URL.Path, "/private") {
			http.Error(w, "", http.StatusInternalServerError)
			return
		}
		w.Header().Set("WWW-Authenticate", `Basic realm="git"`)
		w.WriteHeader(http.StatusUnauthorized)
		_, _ = io.WriteString(w, "log in")
	}))
	t.Cleanup(server.Close)
	source := func(repository string) string { return fmt.Sprintf("source = %q", "git::"+server.URL+"/"+repository) }
	call := func(repository string) driver.Unit {
		return newFixture(t, map[string]string{"main.tf": backendBlock + `module "m" { ` + source(repository) + " }"}).with(plainSpec)
	}
	d := newDriver(t, func(o *terraform.Options) {
		o.Env = append(o.Env, "GIT_TERMINAL_PROMPT=0", "GIT_CONFIG_GLOBAL="+os.DevNull)
	})
	for name, c := range map[string]struct {
		unit driver.Unit
		want bool
	}{
		"a module":               {call("private.git"), true},
		"a source of Terragrunt": {newTerragruntFixture(t, "terraform { "+source("private.git")+" }").with(terragruntSpec), true},
		"a server that fails":    {call("broken.git"), false},
	} {
		_, err := d.Plan(t.Context(), c.unit)
		if err == nil || strings.Contains(err.Error(), "Git has no credentials for that repository") != c.want {
			t.Errorf("%s: want an error with the remedy: %t, got %v", name, c.want, err)
		}
	}
}
