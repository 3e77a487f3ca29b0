package demo

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// A Workspace is the demo's directory. It has a clone of an example, its bare remote, and the files that its Units deploy.
type Workspace struct {
	// Repository is the path of the clone.
	Repository string
	// Environ is an environment without the user's settings for Git and Terraform, and without the variables of a CI job.
	Environ []string

	dir        string
	example    Example
	gitProgram string
}

// Create sets up an example in dir, which must be empty or new. If dir is "", it uses a new temporary directory.
func Create(ctx context.Context, dir string, example Example, environ []string) (*Workspace, error) {
	git, err := driver.LookPath(environ, "git")
	if err != nil {
		return nil, errors.New("git is not on PATH; install it first")
	}
	if dir, err = emptyDirectory(dir); err != nil {
		return nil, err
	}
	state := filepath.Join(dir, "state")
	if err := os.Mkdir(state, 0o755); err != nil {
		return nil, err
	}
	emptyFile := filepath.Join(dir, "empty.tfrc")
	if err := os.WriteFile(emptyFile, nil, 0o644); err != nil {
		return nil, err
	}
	w := &Workspace{Repository: filepath.Join(dir, "repository"), Environ: isolate(environ, emptyFile), dir: dir, example: example, gitProgram: git}
	if err := example.write(w.Repository, state); err != nil {
		return nil, fmt.Errorf("write the example: %w", err)
	}
	if err := w.push(ctx); err != nil {
		return nil, err
	}
	return w, nil
}

// emptyDirectory creates the directory for [Create], and returns its absolute path.
func emptyDirectory(dir string) (string, error) {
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
		return "", err
	}
	if len(entries) > 0 {
		return "", fmt.Errorf("%s is not empty; name a new directory", absolute)
	}
	return absolute, nil
}

var (
	// ignoredPrefixes start the variables that configure Git, Terraform or gitopsctr, or that describe a CI job and its forge.
	ignoredPrefixes = []string{"GIT_", "TF_", "GITOPSCTR_", "GITHUB_", "GH_", "INPUT_", "ACTIONS_", "RUNNER_", "GITLAB_", "JENKINS_"}
	// locations are exceptions, which only say where this machine keeps programs and temporary files.
	locations = []string{"GIT_EXEC_PATH", "GITOPSCTR_CACHE_DIR", "GITOPSCTR_GITHUB_MIRROR", "RUNNER_TEMP"}
)

// isolate returns environ without the ignored variables, and with emptyFile as the configuration of Git and Terraform.
func isolate(environ []string, emptyFile string) []string {
	kept := slices.DeleteFunc(slices.Clone(environ), func(entry string) bool {
		name, _, _ := strings.Cut(entry, "=")
		ignored := slices.ContainsFunc(ignoredPrefixes, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
		return ignored && !slices.Contains(locations, name)
	})
	return append(kept, "GIT_CONFIG_GLOBAL="+emptyFile, "GIT_CONFIG_NOSYSTEM=1", "TF_CLI_CONFIG_FILE="+emptyFile, "CHECKPOINT_DISABLE=1")
}

// cloneSettings override the user's Git configuration in the clone, because the next steps run in the user's own environment. Git also
// has default paths for the user's attributes and ignore rules.
var cloneSettings = [][2]string{
	{"user.name", "demo"},
	{"user.email", "demo@example.test"},
	{"commit.gpgSign", "false"},
	{"push.gpgSign", "false"},
	{"push.default", "upstream"},
	{"protocol.file.allow", "always"},
	{"core.autocrlf", "false"},
	{"core.hooksPath", ".git/hooks"},
	{"core.attributesFile", ".git/info/attributes"},
	{"core.excludesFile", ".git/info/exclude"},
}

// push creates the remote, and pushes the example's files to it as the first commit. Documents name commits by SHA-1, which may not be
// Git's default.
func (w *Workspace) push(ctx context.Context) error {
	remote := w.remote()
	commands := [][]string{
		{"init", "--bare", "--object-format=sha1", "--initial-branch=main", remote},
		{"config", "--file", filepath.Join(remote, "config"), "core.hooksPath", "hooks"},
		{"init", "--object-format=sha1", "--initial-branch=main"},
	}
	for _, setting := range cloneSettings {
		commands = append(commands, []string{"config", setting[0], setting[1]})
	}
	commands = append(commands,
		[]string{"remote", "add", "origin", remote},
		[]string{"add", "--all"},
		[]string{"commit", "--message=Describe the environment dev"},
		[]string{"push", "--set-upstream", "origin", "main"},
	)
	return w.gitAll(ctx, commands)
}

func (w *Workspace) remote() string { return filepath.Join(w.dir, "remote.git") }

// gitAll runs Git commands in the clone, until one fails.
func (w *Workspace) gitAll(ctx context.Context, commands [][]string) error {
	for _, args := range commands {
		if _, err := w.git(ctx, args...); err != nil {
			return err
		}
	}
	return nil
}

// git runs a Git command in the clone, and returns its output.
func (w *Workspace) git(ctx context.Context, args ...string) (string, error) {
	var stderr strings.Builder
	c := exec.CommandContext(ctx, w.gitProgram, args...)
	c.Dir = w.Repository
	c.Env = w.Environ
	c.Stderr = &stderr
	out, err := c.Output()
	if err != nil {
		return "", fmt.Errorf("git %s: %w: %s", strings.Join(args, " "), err, strings.TrimSpace(stderr.String()))
	}
	return strings.TrimSpace(string(out)), nil
}
