package gitstate_test

import (
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/knownhosts"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/git/storetest"
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// An sshAccount is a server, and the files with which OpenSSH reaches it by its address or as "work".
type sshAccount struct{ address, key, knownHosts, command string }

func newSSHAccount(t *testing.T) sshAccount {
	t.Helper()
	hosttest.Tool(t, "ssh")
	dir := t.TempDir()
	config := filepath.Join(dir, "config")
	a := sshAccount{key: sshKey(t), knownHosts: filepath.Join(dir, "known_hosts"), command: "ssh -F " + config}
	private, err := os.ReadFile(a.key)
	if err != nil {
		t.Fatal(err)
	}
	signer, err := ssh.ParsePrivateKey(private)
	if err != nil {
		t.Fatal(err)
	}
	address, hostKey := sshServer(t, signer.PublicKey())
	a.address = address
	host, port, _ := net.SplitHostPort(address)
	gittest.Write(t, a.knownHosts, knownhosts.Line([]string{address}, hostKey)+"\n")
	gittest.Write(t, config, fmt.Sprintf("IdentityAgent none\nIdentityFile %s\nUserKnownHostsFile %s\nHost work\nHostName %s\nPort %s\n",
		a.key, a.knownHosts, host, port))
	return a
}

// credentials give a key to the built-in client, in place of an agent, and a command to the user's ssh.
func (a sshAccount) credentials(key, command string) transport.Credentials {
	return transport.Credentials{SSHKeyFile: key, KnownHostsFiles: []string{a.knownHosts}, UserSSH: &transport.UserSSH{Command: command}}
}

func TestEitherSSHClientPublishes(t *testing.T) {
	t.Parallel()
	a := newSSHAccount(t)
	direct := "ssh://git@" + a.address
	for name, tc := range map[string]struct{ server, key, command string }{
		"no key":               {direct, os.DevNull, a.command},
		"refused key":          {direct, sshKey(t), a.command},
		"alias":                {"git@work:", os.DevNull, a.command},
		"ssh is not installed": {direct, a.key, filepath.Join(t.TempDir(), "ssh")},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			remote := filepath.Join(t.TempDir(), "it's $empty.git")
			gittest.Run(t, "", "init", "--quiet", "--bare", remote)
			o := gitstate.Options{RemoteURL: tc.server + remote, Credentials: a.credentials(tc.key, tc.command)}
			storetest.Publish(t, storetest.Open(t, o), "state", "m", map[string]string{"a": "1"})
			storetest.Publish(t, storetest.Open(t, o), "state", "m", map[string]string{"b": "2"})
			if got := gittest.Run(t, remote, "show", "state:a", "state:b"); got != "12" {
				t.Errorf("want both files, got %q", got)
			}
		})
	}
}

func TestFailuresOfTheUsersSSH(t *testing.T) {
	t.Parallel()
	a := newSSHAccount(t)
	remote, ids := storetest.SourceRemote(t, 2)
	gittest.Run(t, remote, "config", "uploadpack.allowAnySHA1InWant", "true")
	hooks := t.TempDir()
	gittest.Run(t, remote, "config", "core.hooksPath", hooks)
	gittest.Program(t, filepath.Join(hooks, "pre-receive"), "#!/bin/sh\necho not on Fridays\nexit 1\n")
	url := "ssh://git@" + a.address + remote
	for name, tc := range map[string]struct {
		url, options string
		kind         transport.Kind
		says         string
	}{
		"unknown host":  {url, " -o UserKnownHostsFile=/dev/null", transport.Auth, "Host key verification failed"},
		"refused key":   {url, " -o PubkeyAuthentication=no", transport.Auth, "ssh runs without prompts"},
		"no repository": {url + "x", "", transport.NotFound, "does not appear to be a git repository"},
		"hook":          {url, "", transport.HookDeclined, "not on Fridays"},
	} { // the built-in client has a valid key, but is not tried
		s := storetest.Open(t, gitstate.Options{RemoteURL: tc.url, Credentials: a.credentials(a.key, a.command+tc.options)})
		_, err := s.Queue.Update(t.Context(), "state", storetest.Put("m", map[string]string{"a": "1"}))
		if kindOf(err) != tc.kind || !strings.Contains(err.Error(), tc.says) {
			t.Errorf("%s: want %s and %q, got %s: %v", name, tc.kind, tc.says, kindOf(err), err)
		}
	}

	s := storetest.Open(t, gitstate.Options{Workspace: storetest.ShallowClone(t, remote), RemoteURL: url, Credentials: a.credentials(os.DevNull, a.command)})
	if _, err := s.SourceSnapshot(t.Context(), strings.Repeat("ab", 20)); !errors.Is(err, gitstate.ErrNoCommit) {
		t.Errorf("unknown commit: got %v", err)
	}
	if _, err := s.SourceSnapshot(t.Context(), ids[0]); err != nil {
		t.Errorf("earlier commit: %v", err)
	}

	// The built-in client would succeed, but must not bypass a proxy.
	s = storetest.Open(t, gitstate.Options{RemoteURL: url, Credentials: a.credentials(a.key, a.command+" -o 'ProxyCommand=sleep 3600'")})
	gitstate.SetIdleTimeout(s.Store, 300*time.Millisecond)
	if _, err := s.Remote.Fetch(t.Context(), "main"); kindOf(err) != transport.Timeout {
		t.Errorf("silent proxy: want a timeout, got %v", err)
	}

	// This proxy hangs up once.
	once := fmt.Sprintf(`f() { case "$*" in *upload-pack*) mkdir %s/failed 2>/dev/null && set -- -o ProxyCommand=true "$@";; esac; %s "$@"; }; f`,
		t.TempDir(), a.command)
	storetest.Fetch(t, storetest.Open(t, gitstate.Options{RemoteURL: "git@work:" + remote, Credentials: a.credentials(os.DevNull, once)}), "main")
}

func TestSSHCommandOfAnotherUserDoesNotRun(t *testing.T) {
	t.Parallel()
	hosttest.Root(t, "to make a clone of another user")
	a := newSSHAccount(t)
	remote, _ := storetest.SourceRemote(t, 1)
	global := filepath.Join(t.TempDir(), "gitconfig")
	gittest.Run(t, "", "config", "--file", global, "core.sshCommand", a.command)
	for owner, want := range map[int]bool{0: true, 54321: false} {
		clone, mark := t.TempDir(), filepath.Join(t.TempDir(), "ran")
		gittest.Clone(t, clone, "git@work:"+remote)
		gittest.Run(t, clone, "config", "core.sshCommand", "touch "+mark+"; "+a.command)
		if err := os.Chown(clone, owner, owner); err != nil {
			t.Fatal(err)
		}
		storetest.Fetch(t, storetest.Open(t, gitstate.Options{
			Workspace: clone, Environ: append(os.Environ(), "GIT_CONFIG_GLOBAL="+global), Credentials: a.credentials(os.DevNull, ""),
		}), "main")
		if _, err := os.Stat(mark); (err == nil) != want {
			t.Errorf("owner %d: want the clone's command to run: %t, got %v", owner, want, err)
		}
	}
}
