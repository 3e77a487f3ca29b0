package install

import (
	"crypto/sha256"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/gitopsctr/gitopsctr/internal/base/cache"
	"github.com/gitopsctr/gitopsctr/internal/base/platform"
)

const content = "#!/bin/sh\n"

var tool = Program{Name: "tool", Repository: "acme/tool", Tag: "v1.2.3", Asset: "tool_linux", Checksums: "SUMS"}

// serve publishes the assets of tool's release, and counts the requests.
func serve(t *testing.T, assets map[string]string) (string, *atomic.Int32) {
	t.Helper()
	requests := &atomic.Int32{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		body, ok := assets[strings.TrimPrefix(r.URL.Path, "/acme/tool/releases/download/v1.2.3/")]
		if !ok {
			w.WriteHeader(http.StatusNotFound)
		}
		_, _ = io.WriteString(w, body)
	}))
	t.Cleanup(server.Close)
	return server.URL, requests
}

func checksum(data, name string) string {
	return fmt.Sprintf("%x  %s\n", sha256.Sum256([]byte(data)), name)
}

func TestConcurrentCallersShareOneVerifiedDownload(t *testing.T) {
	t.Parallel()
	site, requests := serve(t, map[string]string{"tool_linux": content, "SUMS": checksum("other", "tool_linux.zip") + checksum(content, "tool_linux")})
	installer := NewInstaller(t.TempDir(), site+"/")
	var callers errgroup.Group
	for range 3 {
		callers.Go(func() error {
			path, err := installer.Install(t.Context(), tool)
			if data, _ := os.ReadFile(path); string(data) != content || !platform.IsProgram(path) {
				t.Errorf("%q is not the executable program: %q", path, data)
			}
			return err
		})
	}
	if err := callers.Wait(); err != nil || requests.Load() != 2 {
		t.Errorf("want two requests and no error, got %d and %v", requests.Load(), err)
	}
}

func TestAnUnverifiedProgramIsNotInstalled(t *testing.T) {
	t.Parallel()
	for want, assets := range map[string]map[string]string{
		"but SUMS lists":                 {"tool_linux": "corrupt", "SUMS": checksum(content, "tool_linux")},
		"has no checksum for tool_linux": {"tool_linux": content, "SUMS": checksum(content, "tool_darwin")},
		"SUMS: 404":                      {"tool_linux": content},
		"tool_linux: 404":                {"SUMS": checksum(content, "tool_linux")},
	} {
		site, _ := serve(t, assets)
		dir := t.TempDir()
		_, err := NewInstaller(dir, strings.Replace(site, "//", "//user:hunter2@", 1)).Install(t.Context(), tool)
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("want an error with %q and without the password, got %v", want, err)
		}
		if left, _ := os.ReadDir(dir); len(left) > 0 {
			t.Errorf("%s: left %v behind", want, left)
		}
	}
}

func TestProgramsAreKeptBetweenJobs(t *testing.T) {
	t.Parallel()
	site, requests := serve(t, map[string]string{"tool_linux": content, "SUMS": checksum(content, "tool_linux")})
	kept := t.TempDir()
	job := func(name string, want int32) {
		t.Helper()
		installer := NewInstaller(t.TempDir(), site)
		installer.Cache = cache.Dir(kept)
		path, err := installer.Install(t.Context(), tool)
		data, _ := os.ReadFile(path)
		files, _ := os.ReadDir(filepath.Dir(path))
		if got := requests.Swap(0); err != nil || string(data) != content || !platform.IsProgram(path) || len(files) != 1 || got != want {
			t.Errorf("%s: want the program alone after %d requests, got %q among %v after %d: %v", name, want, data, files, got, err)
		}
	}
	job("the first job", 2)
	job("a second job reads only the checksums", 1)
	for _, name := range []string{"tool" + platform.ProgramSuffix, "git"} {
		if err := os.WriteFile(filepath.Join(kept, "tool_linux_v1.2.3", name), []byte("changed"), 0o700); err != nil {
			t.Fatal(err)
		}
		job("with a changed "+name, 2)
		job("after its replacement", 1)
	}
}
