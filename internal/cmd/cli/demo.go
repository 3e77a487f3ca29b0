package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/examples"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// openTofu is the module whose binary the demo can install when there is neither terraform nor tofu.
const openTofu = "github.com/opentofu/opentofu/cmd/tofu@v1.12.6"

func newDemo(o *globalOptions) *cobra.Command {
	var dir string
	var installTofu bool
	c := &cobra.Command{
		Use:   "demo",
		Short: "Deploy an example repository offline",
		Long: `Demo creates an example repository and a bare remote in a new directory, and
deploys its dev environment with the terraform or tofu on PATH. It needs no
network, ignores your Terraform configuration and TF_ variables, and changes
nothing outside that directory. --verbose also prints Terraform's output.`,
		Example: `  gitopsctr demo
  gitopsctr demo --dir ./try`,
		RunE: func(c *cobra.Command, _ []string) error { return o.demo(c, dir, installTofu) },
	}
	c.Flags().StringVar(&dir, "dir", "", "empty or new directory for the example (default: a new temporary one)")
	c.Flags().BoolVar(&installTofu, "install-tofu", false, "when there is neither terraform nor tofu, build OpenTofu with go install")
	return c
}

func (o *globalOptions) demo(c *cobra.Command, dir string, installTofu bool) error {
	o.started = true
	ctx := c.Context()
	tool, err := o.demoTool(ctx, installTofu)
	if err != nil {
		return err
	}
	if dir, err = demoDirectory(dir); err != nil {
		return err
	}
	repository := filepath.Join(dir, "repository")
	if err := writeExample(repository, filepath.Join(dir, "state")); err != nil {
		return err
	}
	if err := o.demoGit(ctx, dir, repository); err != nil {
		return err
	}
	if o.io, err = withoutTerraformSettings(o.io, dir); err != nil {
		return err
	}
	o.settings.Directory = repository
	o.settings.Terraform = tool
	o.brief = true
	request := converge.Request{ApplyRequest: apply.Request{Target: environment.Target{Environment: "dev"},
		Authored: true, SourceRevision: "HEAD"}}
	err = o.run(c, nil, func(ctx context.Context, e *engine.Engine) (operation.Outcome, error) {
		return e.Converge(ctx, request)
	})
	if err != nil || o.structured() {
		return err
	}
	if err := o.printDemoSteps(repository); err != nil {
		return err
	}
	if code := Run(ctx, o.io, []string{"status", "--environment", "dev", "--repository", repository}, o.open, nil); code != ExitOK {
		return &exitError{code: code}
	}
	return nil
}

// printDemoSteps prints commands to try next. Its last line introduces the status output that the demo prints afterwards.
func (o *globalOptions) printDemoSteps(repository string) error {
	self, err := os.Executable()
	if err != nil || strings.Contains(self, "go-build") {
		self = "gitopsctr"
	}
	_, err = fmt.Fprintf(o.io.Out, `
The environment dev is deployed. Its desired state and Receipts are branches:

  cd %[1]s
  git -C ../remote.git log --oneline --all
  %[2]s get receipt app -e dev -o yaml

To deploy a change, edit infrastructure/main.tf and run:

  git commit --all --message "Change the network" && git push
  %[2]s converge

$ gitopsctr status -e dev
`, wording.ShellWord(repository), wording.ShellWord(self))
	return err
}

// withoutTerraformSettings returns a copy of s in which Terraform ignores the user's variables and CLI configuration. It writes an
// empty configuration into dir.
func withoutTerraformSettings(s *IO, dir string) (*IO, error) {
	configuration := filepath.Join(dir, "empty.tfrc")
	if err := os.WriteFile(configuration, nil, 0o644); err != nil {
		return nil, fmt.Errorf("write the Terraform configuration of the demo: %w", err)
	}
	isolated := *s
	isolated.Environ = slices.DeleteFunc(slices.Clone(s.Environ), func(entry string) bool { return strings.HasPrefix(entry, "TF_") })
	isolated.Environ = append(isolated.Environ, "TF_CLI_CONFIG_FILE="+configuration, "CHECKPOINT_DISABLE=1")
	return &isolated, nil
}

// demoTool finds terraform or tofu, or builds OpenTofu when asked to.
func (o *globalOptions) demoTool(ctx context.Context, install bool) (string, error) {
	for _, name := range []string{"terraform", "tofu"} {
		if path, err := driver.LookPath(o.io.Environ, name); err == nil {
			return path, nil
		}
	}
	goTool, err := driver.LookPath(o.io.Environ, "go")
	if err != nil {
		return "", errors.New("neither terraform nor tofu is on PATH; install one of them (OpenTofu: its own packages, or the Go toolchain and `go install " + openTofu + "`)")
	}
	if !install {
		return "", errors.New("neither terraform nor tofu is on PATH; run this again with --install-tofu to build OpenTofu by `go install " + openTofu + "` (some minutes), or install one of them")
	}
	_, _ = fmt.Fprintf(o.io.Err, "    INSTALL  go install %s (this takes some minutes)\n", openTofu)
	build := exec.CommandContext(ctx, goTool, "install", openTofu)
	build.Env = o.io.Environ
	build.Stdout = o.io.Err
	build.Stderr = o.io.Err
	if err := build.Run(); err != nil {
		return "", fmt.Errorf("go install %s: %w", openTofu, err)
	}
	where, err := exec.CommandContext(ctx, goTool, "env", "GOBIN", "GOPATH").Output()
	if err != nil {
		return "", fmt.Errorf("go env: %w", err)
	}
	lines := strings.Split(string(where), "\n")
	if lines[0] != "" {
		return filepath.Join(lines[0], "tofu"), nil
	}
	return filepath.Join(lines[1], "bin", "tofu"), nil
}

// demoDirectory creates the demo's directory and returns its path. A given dir must be empty or new.
func demoDirectory(dir string) (string, error) {
	if dir == "" {
		return os.MkdirTemp("", "gitopsctr-demo-")
	}
	absolute, err := filepath.Abs(dir)
	if err != nil {
		return "", err
	}
	if err := os.MkdirAll(absolute, 0o755); err != nil {
		return "", fmt.Errorf("make the directory: %w", err)
	}
	entries, err := os.ReadDir(absolute)
	if err != nil {
		return absolute, err
	}
	if len(entries) > 0 {
		return absolute, fmt.Errorf("%s is not empty; name a new directory", absolute)
	}
	return absolute, nil
}

// writeExample writes the quickstart repository. state is the directory for its Terraform states.
func writeExample(repository, state string) error {
	if err := os.MkdirAll(state, 0o755); err != nil {
		return err
	}
	files, err := fs.Sub(examples.Quickstart, "quickstart")
	if err != nil {
		return err
	}
	return fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		target := filepath.Join(repository, filepath.FromSlash(name))
		if entry.IsDir() {
			return os.MkdirAll(target, 0o755)
		}
		data, err := fs.ReadFile(files, name)
		if err != nil {
			return err
		}
		return os.WriteFile(target, []byte(strings.ReplaceAll(string(data), examples.StatePlaceholder, state)), 0o644)
	})
}

// demoGit makes the repository and its bare remote.
func (o *globalOptions) demoGit(ctx context.Context, dir, repository string) error {
	git, err := driver.LookPath(o.io.Environ, "git")
	if err != nil {
		return errors.New("git is not on PATH; install it first")
	}
	author := []string{"-c", "user.name=demo", "-c", "user.email=demo@example.test", "-c", "commit.gpgsign=false"}
	for _, args := range [][]string{
		{"init", "--quiet", "--bare", filepath.Join(dir, "remote.git")},
		{"init", "--quiet", "--initial-branch=main", repository},
		{"-C", repository, "remote", "add", "origin", filepath.Join(dir, "remote.git")},
		{"-C", repository, "add", "--all"},
		append(append([]string{"-C", repository}, author...), "commit", "--quiet", "--message=Describe the environment dev"),
		{"-C", repository, "push", "--quiet", "--set-upstream", "origin", "main"},
	} {
		c := exec.CommandContext(ctx, git, args...)
		c.Env = o.io.Environ
		c.Stdout = io.Discard
		var stderr strings.Builder
		c.Stderr = &stderr
		if err := c.Run(); err != nil {
			return fmt.Errorf("git %s: %w: %s", args[0], err, strings.TrimSpace(stderr.String()))
		}
	}
	return nil
}
