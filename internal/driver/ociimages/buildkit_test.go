//go:build buildkit

package ociimages_test

import (
	"archive/tar"
	"bytes"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// newBuildKit starts a BuildKit without any cache, as another machine would have it, and returns the environment in which buildx uses it.
func newBuildKit(t *testing.T, builder string) []string {
	t.Helper()
	client, buildx, daemon := hosttest.Tool(t, "docker"), hosttest.Tool(t, "docker-buildx"), hosttest.Tool(t, "buildkitd")
	if os.Getuid() != 0 {
		hosttest.Missing(t, "only root can start a buildkitd of its own")
	}
	dir, err := os.MkdirTemp("", "buildkit-") //nolint:usetesting // a longer name is none for a socket
	if err != nil {
		t.Fatal(err)
	}
	socket, config := "unix://"+filepath.Join(dir, "sock"), filepath.Join(dir, "docker")
	var log bytes.Buffer
	c := exec.Command(daemon, "--root", filepath.Join(dir, "root"), "--addr", socket, "--oci-worker-snapshotter=native", "--containerd-worker=false")
	c.Stdout, c.Stderr, c.Dir = &log, &log, dir
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = c.Process.Signal(os.Interrupt)
		_ = c.Wait() // it says that it was interrupted
		if err := os.RemoveAll(dir); err != nil {
			t.Error(err)
		}
	})
	if err := os.MkdirAll(filepath.Join(config, "cli-plugins"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(buildx, filepath.Join(config, "cli-plugins", "docker-buildx")); err != nil {
		t.Fatal(err)
	}
	env := slices.Concat(driver.Environment(os.Environ()), []string{"DOCKER_CONFIG=" + config, "DOCKER_BUILDKIT=1", "PATH=" + filepath.Dir(client) + ":" + os.Getenv("PATH")})
	for until := time.Now().Add(5 * time.Minute); ; time.Sleep(200 * time.Millisecond) {
		out, err := docker(env, "buildx", "create", "--use", "--name", builder, "--driver", "remote", socket)
		if err == nil {
			out, err = docker(env, "buildx", "inspect", "--bootstrap")
		}
		if err == nil && strings.Contains(out, "BuildKit") {
			return env
		}
		_, _ = docker(env, "buildx", "rm", builder)
		if time.Now().After(until) {
			t.Fatalf("buildkitd does not answer: %v %s\n%s", err, out, log.String())
		}
	}
}

// TestBuildKitGivesTheSameImageOnAnotherMachine covers what RUN steps write, the time of it included.
func TestBuildKitGivesTheSameImageOnAnotherMachine(t *testing.T) {
	t.Parallel()
	var digests []string
	program := buildMaker(t) // it contains the path of its temporary directory
	for _, machine := range []string{"one", "another"} {
		f, s := newFixture(t, nil), newServer(t, nil)
		f.Options.Env = newBuildKit(t, machine)
		f.writeRunningSource(program)
		u := f.with("{a: {type: registry, repository: " + s.Host + "/a}}")
		u.Checkout.Time = time.Unix(1700000000, 0)
		f.uris(u)
		if got := newestFile(t, s.ref("a")); !got.Equal(u.Checkout.Time) {
			t.Errorf("want the date of the commit, %s, as the newest in the image, got %s", u.Checkout.Time, got)
		}
		digests = append(digests, s.digest("a", authn.Anonymous))
		if !strings.Contains(f.Log.String(), "with docker buildx") {
			t.Errorf("want buildx to build:\n%s", f.Log)
		}
	}
	if digests[0] == "" || digests[0] != digests[1] {
		t.Errorf("want one digest, got %v", digests)
	}
}

// newestFile returns the latest modification time in an image.
func newestFile(t *testing.T, ref name.Reference) (newest time.Time) {
	t.Helper()
	image, err := remote.Image(ref)
	if err != nil {
		t.Fatal(err)
	}
	content := mutate.Extract(image)
	defer func() { _ = content.Close() }()
	for files := tar.NewReader(content); ; {
		header, err := files.Next()
		if errors.Is(err, io.EOF) {
			return newest
		} else if err != nil {
			t.Fatal(err)
		}
		if header.ModTime.After(newest) {
			newest = header.ModTime
		}
	}
}
