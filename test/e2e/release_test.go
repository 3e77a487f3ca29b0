//go:build e2e

package e2e

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// A release is version v1.2.3 of the image's binary, served from loopback, and a clone with its release commit.
type release struct {
	clone                *gitDir
	url, archive, binary string
}

var releasedImage = "example.test/gitopsctr@sha256:" + strings.Repeat("0", 64)

func newRelease(t *testing.T) release {
	t.Helper()
	dir, name := t.TempDir(), "gitopsctr_1.2.3_linux_"+runtime.GOARCH+".tar.gz"
	server := httptest.NewServer(http.StripPrefix("/v1.2.3", http.FileServer(http.Dir(dir))))
	t.Cleanup(server.Close)
	rel := release{clone: &gitDir{path: t.TempDir()}, url: server.URL, archive: filepath.Join(dir, name), binary: imageBinary(t)}

	var archive bytes.Buffer
	compressed, err := gzip.NewWriterLevel(&archive, gzip.NoCompression)
	if err != nil {
		t.Fatal(err)
	}
	files := tar.NewWriter(compressed)
	if err := errors.Join(files.AddFS(os.DirFS(filepath.Dir(rel.binary))), files.Close(), compressed.Close(),
		os.WriteFile(rel.archive, archive.Bytes(), 0o644)); err != nil {
		t.Fatal(err)
	}
	checksums := filepath.Join(dir, "checksums.txt")
	gittest.Write(t, checksums, fmt.Sprintf("%x  %s\n", sha256.Sum256(archive.Bytes()), name))

	for _, file := range []string{"action.yml", "host/action.yml", "host/main.mjs", "hack/tag-release.sh", "hack/release/self-test.sh"} {
		rel.clone.write(t, file, readFile(t, filepath.Join(projectRoot, file)))
	}
	rel.clone.git(t, "init", "--quiet")
	gittest.Commit(t, rel.clone.path, "Add the Action")
	runCommand(t, rel.clone.path, "bash", "hack/tag-release.sh", "v1.2.3", releasedImage, checksums)
	return rel
}

func (rel release) hostAction() string { return filepath.Join(rel.clone.path, "host") }

// imageBinary copies gitopsctr from the image into a directory of its own.
func imageBinary(t *testing.T) string {
	t.Helper()
	_, image := images(t)
	dir := t.TempDir()
	runCommand(t, "", "docker", "run", "--rm", "--network", "none", "--volume", dir+":/out", "--entrypoint", "cp", image, "/usr/local/bin/gitopsctr", "/out")
	return filepath.Join(dir, "gitopsctr")
}

func TestReleasedRefsPinTheImage(t *testing.T) {
	hosttest.Full(t)
	rel := newRelease(t)
	for _, tag := range []string{"v1.2.3", "v1.2", "v1"} {
		if !strings.Contains(rel.clone.git(t, "show", tag+":action.yml"), "image: docker://"+releasedImage+"\n") {
			t.Errorf("%s does not use the image by digest", tag)
		}
	}
	cmd := exec.CommandContext(t.Context(), "bash", "hack/tag-release.sh", "v1.2.4", "example.test/gitopsctr:latest",
		filepath.Join(filepath.Dir(rel.archive), "checksums.txt"))
	cmd.Dir = rel.clone.path
	if out, err := cmd.CombinedOutput(); err == nil || !strings.Contains(string(out), "does not name the image by digest") {
		t.Errorf("want an image without a digest refused, got %v:\n%s", err, out)
	}
}

func TestInstalledProgramRunsTheDemo(t *testing.T) {
	hosttest.Full(t)
	root := absoluteRoot(t)
	for name, install := range map[string]func(t *testing.T, dir string){
		"archive": func(t *testing.T, dir string) {
			runCommand(t, dir, "env", "GITOPSCTR_RELEASES="+newRelease(t).url, "ASDF_INSTALL_TYPE=version", "ASDF_INSTALL_VERSION=1.2.3",
				"ASDF_DOWNLOAD_PATH="+dir, "bash", root+"/bin/download")
		},
		"Git URL": func(t *testing.T, dir string) {
			clone := t.TempDir()
			runCommand(t, "", "git", "clone", "--quiet", "--depth=1", "file://"+root, clone)
			runCommand(t, clone, "env", "GOBIN="+dir, "go", "install", ".")
			if err := os.RemoveAll(clone); err != nil {
				t.Fatal(err)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			install(t, dir)
			runCommand(t, dir, filepath.Join(dir, "gitopsctr"), "demo", "--dir", "demo")
			if states, err := filepath.Glob(dir + "/demo/state/*.tfstate"); err != nil || len(states) != 2 {
				t.Errorf("want the states of two Units, got %v, %v", states, err)
			}
		})
	}
}
