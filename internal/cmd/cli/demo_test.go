package cli

import (
	"context"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ProtonMail/gopenpgp/v2/crypto"
	"github.com/opentofu/tofudl"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/cmd/action"
	"github.com/gitopsctr/gitopsctr/internal/cmd/cli/demo"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/download"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// It is not parallel: a fork while the download is open for writing would make its start fail with "text file busy".
func TestDemoDownloadsTofu(t *testing.T) {
	tool := hosttest.Tool(t, "tofu")
	mirror := serveTofu(t, "#!/bin/sh\nexec "+wording.ShellWord(tool)+" \"$@\"\n")
	bin := t.TempDir()
	mustSucceed(t, os.Symlink(hosttest.Tool(t, "git"), filepath.Join(bin, "git")))
	run := func(mirror download.OpenTofuMirror, want int, args ...string) string {
		t.Helper()
		var stdout, stderr strings.Builder
		s := &IO{In: strings.NewReader(""), Out: &stdout, Err: &stderr, Environ: []string{"PATH=" + bin, "HOME=" + bin, "CHECKPOINT_DISABLE=1"}, Getwd: os.Getwd}
		if got := Run(t.Context(), s, args, openWithMirror(t, mirror), runAction); got != want {
			t.Fatalf("%v: want exit code %d, got %d:\n%s%s", args, want, got, &stdout, &stderr)
		}
		return stderr.String()
	}

	dir := t.TempDir()
	run(mirror, ExitOK, "demo", "--install-tofu", "--dir", dir)
	state, err := os.ReadFile(filepath.Join(dir, "state", "app.tfstate"))
	if err != nil || !strings.Contains(string(state), "talks to https://api.dev.example.test") {
		t.Errorf("want app deployed with the infrastructure's URL, got %s, %v", state, err)
	}
	// The user's later commands need no flag to find the tool.
	run(mirror, ExitOK, "verify", "--unit", "app", "--repository", filepath.Join(dir, "repository"))

	mirror.PublicKey = "" // the vendor's key, which did not sign this release
	if log := run(mirror, ExitFailure, "demo", "--install-tofu", "--dir", t.TempDir()); !strings.Contains(strings.ToLower(log), "signature") {
		t.Errorf("want the signature refused, got:\n%s", log)
	}
}

// runAction is the Action's entry point, without a forge.
func runAction(ctx context.Context, s *IO, open Open) int {
	process := action.Process{Getenv: s.Getenv, Environ: s.Environ, Dir: s.Getenv("GITHUB_WORKSPACE"), Stdout: s.Out}
	return action.Run(ctx, process, action.Engine{
		Open: func(ctx context.Context, req action.Request, sink report.Sink) (*engine.Engine, func() error, error) {
			return open(ctx, s, Settings{Settings: req.Settings, Sink: sink, Job: req.Job()})
		},
	})
}

// serveTofu starts a mirror on loopback that has program as the demo's release of OpenTofu.
func serveTofu(t *testing.T, program string) download.OpenTofuMirror {
	t.Helper()
	key, err := crypto.GenerateKey("mirror", "mirror@example.test", "x25519", 0)
	mustSucceed(t, err)
	publicKey, err := key.GetArmoredPublicKey()
	mustSucceed(t, err)
	storage, err := tofudl.NewFilesystemStorage(t.TempDir())
	mustSucceed(t, err)
	site, err := tofudl.NewMirror(tofudl.MirrorConfig{}, storage, nil)
	mustSucceed(t, err)
	release, err := tofudl.NewReleaseBuilder(key)
	mustSucceed(t, err)
	mustSucceed(t, release.PackageBinary(tofudl.PlatformAuto, tofudl.ArchitectureAuto, []byte(program), map[string][]byte{}))
	mustSucceed(t, release.Build(t.Context(), demo.TofuVersion, site))

	server := httptest.NewServer(site)
	t.Cleanup(server.Close)
	return download.OpenTofuMirror{
		APIURL:           server.URL + "/api.json",
		DownloadTemplate: server.URL + "/v{{ .Version }}/{{ .Artifact }}",
		PublicKey:        publicKey,
	}
}

// openWithMirror opens engines whose Terraform driver downloads OpenTofu from mirror.
func openWithMirror(t *testing.T, mirror download.OpenTofuMirror) Open {
	return func(ctx context.Context, s *IO, settings Settings) (*engine.Engine, func() error, error) {
		installer := download.Releases{Dir: t.TempDir(), OpenTofu: mirror}
		e, err := engine.Open(ctx, engine.Config{
			Repository: settings.Directory, Directory: settings.Directory,
			Git: gitstate.Options{Environ: s.Environ}, Sink: settings.Sink, Job: settings.Job,
			Settings: runner.Settings{
				Temp: t.TempDir(), LockDir: t.TempDir(), Env: s.Environ,
				Drivers: driver.NewRegistry(terraform.New(terraform.Options{Env: s.Environ, Tool: settings.Terraform, Installer: installer})),
			},
		})
		if err != nil {
			return nil, nil, err
		}
		return e, e.Close, nil
	}
}

func mustSucceed(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
