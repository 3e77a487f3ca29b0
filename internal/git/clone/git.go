package clone

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// git runs a read-only Git command in the clone, without prompts, index refreshes, network access, hooks or a file system
// monitor. In an untrusted clone, callers must not use commands that run filters, such as "git status".
func (c *Clone) git(ctx context.Context, stdin []byte, args ...string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, "git", args...)
	cmd.Dir = c.root
	cmd.Env = c.environ
	safeDirectory := ""
	if c.untrusted {
		safeDirectory = c.root
		if args[0] == "credential" { // use the user's credential helpers, not the clone's
			cmd.Dir = "/"
			safeDirectory = ""
		}
	}
	cmd.Env = gitEnvironment(cmd.Environ(), safeDirectory)
	cmd.Stdin = bytes.NewReader(stdin)
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		return nil, fmt.Errorf("git %s: %w: %s", args[0], err, transport.RedactURLs(strings.TrimSpace(stderr.String())))
	}
	return out, nil
}

// gitEnvironment returns the environment for a read-only Git command. It removes the inherited variables that select another
// repository or override our restrictions, and adds our settings after those in GIT_CONFIG_COUNT. If safeDirectory is set, Git
// trusts that directory although another user owns it.
func gitEnvironment(inherited []string, safeDirectory string) []string {
	var env []string
	count := 0
	for _, v := range inherited {
		name, value, _ := strings.Cut(v, "=")
		switch name {
		case "GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_OBJECT_DIRECTORY", "GIT_COMMON_DIR", "GIT_PREFIX",
			"GIT_ALTERNATE_OBJECT_DIRECTORIES", "GIT_NAMESPACE", "GIT_TRACE", "GIT_TRACE_CURL", "GIT_OPTIONAL_LOCKS",
			"GIT_ALLOW_PROTOCOL", "GIT_PAGER":
			// These are dropped.
		case "GIT_CONFIG_COUNT":
			if _, err := fmt.Sscanf(value, "%d", &count); err != nil || count < 0 {
				count = 0
			}
		default:
			env = append(env, v)
		}
	}
	settings := [][2]string{{"core.fsmonitor", "false"}, {"core.hooksPath", os.DevNull}}
	if safeDirectory != "" {
		settings = append(settings, [2]string{"safe.directory", safeDirectory})
	}
	for _, setting := range settings {
		env = append(env, fmt.Sprintf("GIT_CONFIG_KEY_%d=%s", count, setting[0]),
			fmt.Sprintf("GIT_CONFIG_VALUE_%d=%s", count, setting[1]))
		count++
	}
	return append(env, fmt.Sprintf("GIT_CONFIG_COUNT=%d", count), "GIT_OPTIONAL_LOCKS=0", "GIT_ALLOW_PROTOCOL=none",
		"GIT_NO_LAZY_FETCH=1", "GIT_TERMINAL_PROMPT=0", "LC_ALL=C")
}
