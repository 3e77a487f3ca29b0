package terraform_test

import (
	"archive/zip"
	"cmp"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
)

// A moduleServer is a registry with the releases 5.0.0 to 5.MINOR.0 of the modules server and disk. Each server calls disk with a range. The
// server also offers the newest disk as /module.zip.
type moduleServer struct {
	*httptest.Server
	minor atomic.Int32
	// oldest is the first minor version that is not withdrawn.
	oldest atomic.Int32
}

func newModuleServer(t *testing.T) *moduleServer {
	t.Helper()
	s := &moduleServer{}
	mux := http.NewServeMux()
	mux.HandleFunc("/acme/{name}/aws/versions", func(w http.ResponseWriter, _ *http.Request) {
		var versions []string
		for minor := s.oldest.Load(); minor <= s.minor.Load(); minor++ {
			versions = append(versions, fmt.Sprintf(`{"version": "5.%d.0"}`, minor))
		}
		_, _ = fmt.Fprintf(w, `{"modules": [{"versions": [%s]}]}`, strings.Join(versions, ","))
	})
	mux.HandleFunc("/acme/{name}/aws/{version}/download", func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("X-Terraform-Get", fmt.Sprintf("%s/module.zip?name=%s&release=%s", s.URL, r.PathValue("name"), r.PathValue("version")))
		w.WriteHeader(http.StatusNoContent)
	})
	mux.HandleFunc("/module.zip", func(w http.ResponseWriter, r *http.Request) {
		release := cmp.Or(r.FormValue("release"), fmt.Sprintf("5.%d.0", s.minor.Load()))
		archive := zip.NewWriter(w)
		file, _ := archive.Create("main.tf")
		if r.FormValue("name") == "server" {
			release += "+${module.disk.release}"
			_, _ = io.WriteString(file, registryCall("disk", "disk", `"~> 5.0"`))
		}
		_, _ = fmt.Fprintf(file, `output "release" { value = "%s" }`, release)
		_ = archive.Close()
	})
	s.Server = httptest.NewServer(mux)
	t.Cleanup(s.Close)
	return s
}

// registryCall returns a module block for a module of a moduleServer. constraint is an expression.
func registryCall(label, module, constraint string) string {
	return fmt.Sprintf("module %q {\nsource = \"modules.example.test/acme/%s/aws\"\nversion = %s\n}\n", label, module, constraint)
}

// settings returns the block of a CLI configuration that leads to the server.
func (s *moduleServer) settings() string {
	return fmt.Sprintf("host \"modules.example.test\" {\nservices = { \"modules.v1\" = %q }\n}\n", s.URL+"/")
}

// resolvedBy plans a Unit, and returns the versions that the driver reports.
func resolvedBy(t *testing.T, d *terraform.Driver, u driver.Unit) (resolved driver.Resolved) {
	t.Helper()
	drivertest.Wire(&u, drivertest.Stubs{Accept: func(r driver.Resolved) error {
		resolved = r
		return nil
	}})
	if _, err := d.Plan(t.Context(), u); err != nil {
		t.Fatal(err)
	}
	return resolved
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
		return resolvedBy(t, newDriver(t, nil), f.with(terragruntSpec)).Modules[driver.RootModule].Version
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
