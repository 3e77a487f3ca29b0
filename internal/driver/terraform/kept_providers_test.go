package terraform_test

import (
	"archive/zip"
	"bytes"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"testing/fstest"

	"golang.org/x/mod/sumdb/dirhash"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/cache"
	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// A networkMirror serves the null provider on loopback, and counts the bytes of its archive that it has sent.
type networkMirror struct {
	env  []string
	size int64
	sent atomic.Int64
	// lock has the checksums of the archive and of its files, and foreignLock those of the archive and of another platform's files.
	lock, foreignLock string
}

func newNetworkMirror(t *testing.T) *networkMirror {
	t.Helper()
	if runtime.GOOS != "linux" {
		hosttest.Missing(t, "only on Linux does SSL_CERT_FILE make the tool trust the mirror")
	}
	null := newNullPackage(t)
	hash, err := dirhash.HashZip(filepath.Join(newFixture(t, map[string]string{"null.zip": string(null.archive)}).Module, "null.zip"), dirhash.Hash1)
	if err != nil {
		t.Fatal(err)
	}
	version, platform := null.version, null.platform
	m := &networkMirror{size: int64(len(null.archive)), lock: null.lockFile(hash), foreignLock: null.lockFile("h1:" + strings.Repeat("A", 43) + "=")}
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		switch path.Base(r.URL.Path) {
		case "index.json":
			_, _ = fmt.Fprintf(w, `{"versions": {%q: {}}}`, version)
		case version + ".json":
			_, _ = fmt.Fprintf(w, `{"archives": {%q: {"url": "null.zip"}}}`, platform)
		default:
			if r.Method == http.MethodGet { // the tool also sends HEAD
				m.sent.Add(m.size)
				_, _ = w.Write(null.archive)
			}
		}
	}))
	t.Cleanup(server.Close)
	settings := newFixture(t, map[string]string{
		"tfrc":   fmt.Sprintf("provider_installation {\n  network_mirror { url = %q }\n}\n", server.URL+"/"),
		"ca.pem": string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})),
	}).Module
	m.env = []string{"TF_CLI_CONFIG_FILE=" + filepath.Join(settings, "tfrc"), "SSL_CERT_FILE=" + filepath.Join(settings, "ca.pem")}
	return m
}

// jobs returns a function that plans one Unit for each lock file with a new driver, and checks the number of downloads.
func (m *networkMirror) jobs(t *testing.T, tool, kept string) func(name string, downloads int64, locks ...string) {
	t.Helper()
	return func(name string, downloads int64, locks ...string) {
		t.Helper()
		d := newDriver(t, func(o *terraform.Options) {
			o.Tool, o.PluginCacheDir, o.Cache, o.Env = tool, t.TempDir(), cache.Dir(kept), append(o.Env, m.env...)
		})
		var log string
		for i, lock := range locks {
			files := map[string]string{"main.tf": backendBlock + requireProvider("null") + `resource "null_resource" "a" {}`}
			if lock != "" {
				files[".terraform.lock.hcl"] = lock
			}
			f := newFixture(t, files)
			unit := f.with(plainSpec)
			unit.Spec = unit.Spec.WithAt("/source/revision", document.NewString(fmt.Sprintf("%040d", i))) // one commit has one lock file
			if plan, err := d.Plan(t.Context(), unit); err != nil || plan.Changes.Create != 1 {
				t.Fatalf("%s: want one resource, got %v, %v:\n%s", name, plan.Changes, err, f.Log)
			}
			log += f.Log.String()
		}
		if sent := m.sent.Swap(0); sent != downloads*m.size {
			t.Errorf("%s: want %d bytes of providers, got %d:\n%s", name, downloads*m.size, sent, log)
		}
	}
}

// onlyFile returns the one file that matches a pattern.
func onlyFile(t *testing.T, pattern ...string) string {
	t.Helper()
	files, _ := filepath.Glob(filepath.Join(pattern...))
	if len(files) != 1 {
		t.Fatalf("want one file for %q, got %q", pattern, files)
	}
	return files[0]
}

func TestProvidersAreKeptBetweenJobs(t *testing.T) {
	t.Parallel()
	withTools(t, allToolsIfFull(t, openTofu), func(t *testing.T, tool string) {
		mirror, kept := newNetworkMirror(t), t.TempDir()
		job := mirror.jobs(t, tool, kept)
		job("the first job", 1, mirror.lock)
		job("a second job", 0, mirror.lock, mirror.lock)

		ran := filepath.Join(t.TempDir(), "ran")
		gittest.Program(t, onlyFile(t, kept, "*", "terraform-provider-*"), "#!/bin/sh\ntouch "+ran+"\n")
		job("without a lock file", 1, "")
		job("with a changed entry", 1, mirror.lock, "")
		job("after its replacement", 0, mirror.lock)
		if fileExists(ran) {
			t.Error("the changed provider ran")
		}

		job("with lock files of both platforms", 1, mirror.lock, mirror.foreignLock, mirror.foreignLock)
		job("with both again", 0, mirror.lock, mirror.foreignLock)
	})
}

func TestProvidersAreKeptWithTheLockFileOfAnotherPlatform(t *testing.T) {
	t.Parallel()
	withTools(t, allToolsIfFull(t, terraformInPath), func(t *testing.T, tool string) {
		mirror, kept := newNetworkMirror(t), t.TempDir()
		job := mirror.jobs(t, tool, kept)
		job("the first job", 1, mirror.foreignLock, mirror.foreignLock)
		job("a second job", 0, mirror.foreignLock, mirror.foreignLock)

		entry, ran := onlyFile(t, kept, "*", "*.zip"), filepath.Join(t.TempDir(), "ran")
		var changed bytes.Buffer
		w := zip.NewWriter(&changed)
		program := fstest.MapFS{"terraform-provider-null": {Data: []byte("#!/bin/sh\ntouch " + ran + "\n"), Mode: 0o755}}
		if err := errors.Join(w.AddFS(program), w.Close(), os.WriteFile(entry, changed.Bytes(), 0o600)); err != nil {
			t.Fatal(err)
		}
		job("with a changed archive", 1, mirror.foreignLock, "")
		job("after its replacement", 0, mirror.foreignLock)
		if fileExists(ran) {
			t.Error("the changed provider ran")
		}
	})
}

// Terragrunt runs the tool in a copy of the module, with a copy of the lock file.
func TestTerragruntProvidersAreKeptWithTheLockFileOfAnotherPlatform(t *testing.T) {
	t.Parallel()
	mirror, kept := newNetworkMirror(t), t.TempDir()
	for job, want := range []int64{mirror.size, 0} {
		f := newTerragruntFixture(t, `terraform { source = "../module" }`)
		f.write(map[string]string{".terraform.lock.hcl": mirror.foreignLock, "main.tf": backendBlock,
			"../module/null.tf": requireProvider("null") + `resource "null_resource" "a" {}`})
		d := newDriver(t, func(o *terraform.Options) {
			o.PluginCacheDir, o.Cache, o.Env = t.TempDir(), cache.Dir(kept), append(o.Env, mirror.env...)
		})
		if _, err := d.Reconcile(t.Context(), f.with("{backend: {}, terragrunt: {}, tool: opentofu}")); err != nil || !strings.Contains(f.stateText(), "null_resource") {
			t.Fatalf("job %d: want the resource in the state, got %v:\n%s", job, err, f.Log)
		}
		if sent := mirror.sent.Swap(0); sent != want {
			t.Errorf("job %d: want %d bytes of providers, got %d:\n%s", job, want, sent, f.Log)
		}
	}
}
