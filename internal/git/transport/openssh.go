package transport

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/go-git/go-git/v5/plumbing/transport"
	gitssh "github.com/go-git/go-git/v5/plumbing/transport/ssh"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
)

// UserSSH holds the variables with which a user selects Git's SSH program.
type UserSSH struct {
	// Command is GIT_SSH_COMMAND, which is shell code. It takes precedence over core.sshCommand.
	Command string
	// Program is GIT_SSH, the path of a program. core.sshCommand takes precedence over it.
	Program string
}

// An openSSH runs the user's ssh for one repository, as Git does but without prompts.
type openSSH struct {
	program []string // the executable and its first arguments
	dir     string
	environ []string
	timeout time.Duration
	target  sshTarget
}

var hostnameSetting = regexp.MustCompile(`(?m)^hostname \S`)

// findOpenSSH returns the user's ssh for a target, or nil if it is missing or does not understand OpenSSH's options.
func findOpenSSH(ctx context.Context, target sshTarget, o Options) *openSSH {
	s := &openSSH{program: sshProgram(ctx, o), dir: o.Dir, environ: o.Environ, timeout: o.IdleTimeout, target: target}
	if o.Untrusted {
		s.dir = string(os.PathSeparator) // a relative path must not select a program of the clone's owner
	}
	out, err := s.command(ctx, append([]string{"-G"}, target.arguments()...)).Output() // prints the settings without connecting
	if err != nil || !hostnameSetting.Match(out) {
		return nil
	}
	return s
}

// sshProgram returns the start of the command line that Git would run. Further arguments are never interpreted by a shell.
func sshProgram(ctx context.Context, o Options) []string {
	command := o.Credentials.UserSSH.Command
	if command == "" && o.Git != nil {
		query := []string{"config", "core.sshCommand"}
		if o.Untrusted {
			query = []string{"config", "--global", "--includes", "core.sshCommand"}
		}
		out, _ := o.Git(ctx, nil, query...) // it fails if the setting or Git is missing
		command = strings.TrimSpace(string(out))
	}
	const shellSyntax = "|&;<>()$`\\\"' \t\n*?[#~=%"
	if strings.ContainsAny(command, shellSyntax) {
		return []string{"sh", "-c", command + ` "$@"`, "ssh"}
	}
	return []string{cmp.Or(command, o.Credentials.UserSSH.Program, "ssh")}
}

// command prepares a call of ssh, which is killed with its proxies when ctx ends.
func (s *openSSH) command(ctx context.Context, args []string) *exec.Cmd {
	options := []string{"-o", "BatchMode=yes", "-o", fmt.Sprintf("ConnectTimeout=%.0f", math.Ceil(s.timeout.Seconds()))}
	cmd := exec.CommandContext(ctx, s.program[0], slices.Concat(s.program[1:], options, args)...)
	cmd.Dir = s.dir
	cmd.Env = s.environ
	// The ssh for a jump host does not inherit BatchMode. These variables make its prompts fail.
	cmd.Env = append(cmd.Environ(), "SSH_ASKPASS=false", "SSH_ASKPASS_REQUIRE=force")
	cmd.SysProcAttr = platform.OwnGroup() // after Ctrl+C, the run still has results to publish
	cmd.Cancel = func() error {
		platform.KillGroup(cmd.Process.Pid)
		return nil
	}
	cmd.WaitDelay = time.Second // the master of a shared connection may keep standard error open
	return cmd
}

// An sshTarget is an address whose parts are safe to pass to ssh. Without a user or a port, the SSH configuration decides.
type sshTarget struct {
	user, host, path string
	port             int
}

// sshName matches the user and host names that can be neither an option nor shell code. Documents can name repositories, and ssh inserts
// both names into the shell commands of its configuration.
var sshName = regexp.MustCompile(`^[\w:][\w.:@+-]*$`)

// parseSSHTarget returns the target for an SSH address and its endpoint, or false if one of its parts is not safe.
func parseSSHTarget(address string, ep *transport.Endpoint) (sshTarget, bool) {
	t := sshTarget{user: ep.User, host: strings.Trim(ep.Host, "[]"), path: ep.Path, port: ep.Port}
	if !schemeOf.MatchString(address) && t.port == gitssh.DefaultPort {
		t.port = 0 // go-git adds the default port to host:path
	}
	if strings.HasPrefix(t.path, "/~") {
		t.path = t.path[1:] // relative to a home directory
	}
	safeUser := t.user == "" || sshName.MatchString(t.user)
	return t, safeUser && sshName.MatchString(t.host) && !strings.HasPrefix(t.path, "-")
}

// arguments returns the arguments of ssh that select the server and the user.
func (t sshTarget) arguments() []string {
	var args []string
	if t.port != 0 {
		args = append(args, "-p", strconv.Itoa(t.port))
	}
	if t.user != "" {
		return append(args, "--", t.user+"@"+t.host)
	}
	return append(args, "--", t.host)
}

// remoteCommand returns the command that starts a Git service on the server, quoted as git-shell expects.
func (t sshTarget) remoteCommand(service string) string {
	return service + " '" + strings.NewReplacer(`'`, `'\''`, `!`, `'\!'`).Replace(t.path) + "'"
}
