//go:build e2e

package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// A machine has the directories that GitHub's runner mounts into a container action. They belong to a user other than root.
type machine struct{ workspace, temp string }

func newMachine(t *testing.T, repo *gitDir) machine {
	t.Helper()
	m := machine{workspace: repo.path, temp: t.TempDir()}
	for _, name := range []string{"_github_home/.keep", "_github_workflow/.keep", "_runner_file_commands/output"} {
		gittest.Write(t, filepath.Join(m.temp, name), "")
	}
	if os.Getuid() == 0 {
		runCommand(t, "", "chown", "-hR", "1001:1001", m.workspace, m.temp)
	}
	return m
}

func (m machine) home() string    { return filepath.Join(m.temp, "_github_home") }
func (m machine) outputs() string { return filepath.Join(m.temp, "_runner_file_commands", "output") }

// dockerOptions are the options of the runner's docker run, without the Docker socket.
func (m machine) dockerOptions(env []string) []string {
	options := []string{"--network", "host", "--workdir", "/github/workspace", "--entrypoint", "/entrypoint.sh",
		"--volume", m.workspace + ":/github/workspace", "--env", "GITHUB_WORKSPACE=/github/workspace",
		"--volume", m.temp + ":/github/runner_temp", "--env", "RUNNER_TEMP=/github/runner_temp",
		"--volume", m.home() + ":/github/home", "--env", "HOME=/github/home",
		"--volume", filepath.Dir(m.outputs()) + ":/github/file_commands", "--env", "GITHUB_OUTPUT=/github/file_commands/output",
		"--volume", m.temp + "/_github_workflow:/github/workflow",
	}
	for _, variable := range env {
		options = append(options, "--env", variable)
	}
	return options
}

// hostStep is the runner's command for the host variant in the directory action.
func (m machine) hostStep(t *testing.T, action string, env []string) *exec.Cmd {
	cmd := exec.CommandContext(t.Context(), "node", filepath.Join(action, "main.mjs"))
	cmd.Dir = m.workspace
	cmd.Env = append([]string{"PATH=" + os.Getenv("PATH"), "HOME=" + t.TempDir(), "RUNNER_TEMP=" + m.temp,
		"GITHUB_WORKSPACE=" + m.workspace, "GITHUB_OUTPUT=" + m.outputs()}, env...)
	return cmd
}

// checkOwners fails if later steps could not read or delete a file.
func (m machine) checkOwners(t *testing.T) {
	t.Helper()
	if files := runCommand(t, "", "find", m.workspace, m.home(), "-user", "root"); files != "" {
		t.Errorf("these files belong to root:\n%s", files)
	}
}

// stepEnv is the environment of a step for a push to main.
func stepEnv(t *testing.T, repo *gitDir, r *remote) []string {
	t.Helper()
	return []string{
		"CI=true", "GITHUB_ACTIONS=true", "RUNNER_ENVIRONMENT=github-hosted",
		"GITHUB_SERVER_URL=" + r.url, "GITHUB_API_URL=" + r.url + apiPath, "GITHUB_REPOSITORY=acme/shop",
		"GITHUB_EVENT_NAME=push", "GITHUB_REF=refs/heads/main", "GITHUB_SHA=" + repo.git(t, "rev-parse", "HEAD"),
		"INPUT_ENVIRONMENT=dev", "INPUT_GITHUB-TOKEN=" + jobToken,
		"TF_HTTP_USERNAME=" + stateUser, "TF_HTTP_PASSWORD=" + statePassword,
	}
}

// pullRequestEvent writes the payload of a pull request for HEAD and returns its path.
func pullRequestEvent(t *testing.T, repo *gitDir) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "event.json")
	gittest.Write(t, file, `{"number": 1, "pull_request": {"number": 1,
		"base": {"ref": "main", "repo": {"full_name": "acme/shop"}},
		"head": {"ref": "topic", "sha": "`+repo.git(t, "rev-parse", "HEAD")+`", "repo": {"full_name": "acme/shop", "fork": false}}}}`)
	return file
}
