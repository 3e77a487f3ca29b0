package gitstate_test

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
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

// listen serves each connection until the test ends.
func listen(t *testing.T, serve func(net.Conn)) (address string) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			t.Cleanup(func() { _ = conn.Close() })
			go serve(conn)
		}
	}()
	return listener.Addr().String()
}

// What a faulty ssh server does to a run's first read and to its publication; that silence costs the limit for each time that the
// server is asked, and how often that is; that a cancelled run waits for nothing; and that the next run, with a server that works
// again, finds the branch as it has to be.
func TestFaultySSHServer(t *testing.T) {
	t.Parallel()
	keyFile := sshKey(t)
	private, err := os.ReadFile(keyFile)
	if err != nil {
		t.Fatal(err)
	}
	signer, err := ssh.ParsePrivateKey(private)
	if err != nil {
		t.Fatal(err)
	}
	cfg := &ssh.ServerConfig{NoClientAuth: true}
	cfg.AddHostKey(signer)
	silent := func(conn net.Conn) { _, _ = io.Copy(io.Discard, conn) }
	greets := func(conn net.Conn) {
		_, _ = io.WriteString(conn, "SSH-2.0-Test\r\n")
		silent(conn)
	}
	logsIn := func(conn net.Conn) {
		_, channels, requests, err := ssh.NewServerConn(conn, cfg)
		if err != nil {
			return
		}
		go ssh.DiscardRequests(requests)
		for c := range channels {
			_ = c // never accepted
		}
	}
	hangsUp := func(conn net.Conn) { _ = conn.Close() }
	const short, long = 300 * time.Millisecond, 5 * time.Second // the long one is for a server that then answers, on a busy machine too
	for name, tc := range map[string]struct {
		serve func(net.Conn)
		times int32          // that it serves so; 0: always
		limit time.Duration  // of silence
		kind  transport.Kind // of the error, "" for success
		says  string         // in it
		asked int32          // at most, by a read that fails
	}{
		"accepts and is silent":      {serve: silent, limit: short, kind: transport.Timeout, says: "the server was silent for 300ms", asked: 2},
		"greets and is silent":       {serve: greets, limit: short, kind: transport.Timeout, says: "the server was silent for 300ms", asked: 2},
		"logs in and is silent":      {serve: logsIn, limit: short, kind: transport.Timeout, says: "the server was silent for 300ms", asked: 2},
		"hangs up":                   {serve: hangsUp, limit: time.Minute, kind: transport.Unavailable, says: "check the network and the server's status", asked: 5},
		"accepts and is silent once": {serve: silent, times: 1, limit: long},
		"logs in and is silent once": {serve: logsIn, times: 1, limit: long},
		"hangs up once":              {serve: hangsUp, times: 1, limit: time.Minute},
	} {
		start := func(t *testing.T) (remote string, ids []string, o gitstate.Options, s *storetest.Store, fail func(bool), seen *atomic.Int32) {
			t.Helper()
			remote, ids = storetest.SourceRemote(t, 1)
			var faulty atomic.Bool
			seen = &atomic.Int32{}
			address := listen(t, func(conn net.Conn) {
				if faulty.Load() && (seen.Add(1) <= tc.times || tc.times == 0) {
					tc.serve(conn)
					return
				}
				serveSSH(conn, cfg)
			})
			known := filepath.Join(t.TempDir(), "known_hosts")
			gittest.Write(t, known, knownhosts.Line([]string{address}, signer.PublicKey())+"\n")
			o = gitstate.Options{RemoteURL: "ssh://git@" + address + remote, Credentials: transport.Credentials{SSHKeyFile: keyFile, KnownHostsFiles: []string{known}}}
			if tc.kind != "" {
				o.Retry.Attempts = 1
			}
			s = storetest.Open(t, o)
			storetest.Publish(t, s, "state", "m", map[string]string{"a": "1"})
			return remote, ids, o, s, faulty.Store, seen
		}
		for _, publishes := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s/publishes=%v", name, publishes), func(t *testing.T) {
				t.Parallel()
				remote, ids, o, s, fail, seen := start(t)
				gitstate.SetIdleTimeout(s.Store, tc.limit)
				fail(true)
				var err error
				most := tc.asked
				if publishes {
					most++ // the push; then the branch is read
					_, err = s.Queue.Update(t.Context(), "state", storetest.Put("m", map[string]string{"b": "2"}))
				} else {
					var head string
					if head, _, err = s.Remote.Head(t.Context(), "main"); err == nil && head != ids[0] {
						t.Errorf("head %s, want %s", head, ids[0])
					}
				}
				if kind := kindOf(err); kind != tc.kind || (err != nil) != (tc.kind != "") || err != nil && !publishes && !strings.Contains(err.Error(), tc.says) {
					t.Errorf("error of kind %q, want %q and %q: %v", kind, tc.kind, tc.says, err)
				}
				if got := seen.Load(); err != nil && got > most {
					t.Errorf("the server was asked %d times, want %d at most", got, most)
				}
				fail(false) // the next run
				storetest.Publish(t, storetest.Open(t, o), "state", "m", map[string]string{"b": "2"})
				if got := gittest.Run(t, remote, "show", "state:b"); got != "2" {
					t.Errorf("b = %q", got)
				}
			})
		}
		if tc.kind != transport.Timeout {
			continue
		}
		t.Run(name+"/cancelled", func(t *testing.T) {
			t.Parallel()
			_, _, _, s, fail, seen := start(t)
			gitstate.SetIdleTimeout(s.Store, 24*time.Hour)
			fail(true)
			ctx, cancel := context.WithTimeout(t.Context(), hosttest.Timeout)
			defer cancel()
			go func() {
				for seen.Load() == 0 && ctx.Err() == nil {
					time.Sleep(time.Millisecond)
				}
				cancel()
			}()
			if _, _, err := s.Remote.Head(ctx, "main"); !errors.Is(err, context.Canceled) {
				t.Errorf("read: %v", err)
			}
			if _, err := s.Queue.Update(ctx, "state", storetest.Put("m", map[string]string{"f": "1"})); !errors.Is(err, context.Canceled) {
				t.Errorf("publication: %v", err)
			}
		})
	}
}

// kindOf is the kind of an error of the remote, "" for any other.
func kindOf(err error) transport.Kind {
	var read *transport.FetchError
	var push *transport.PushError
	switch {
	case errors.As(err, &push):
		return push.Kind
	case errors.As(err, &read):
		return read.Kind
	}
	return ""
}

// A host key that changed, one that nobody knows, and an encrypted key are named as what they are.
func TestKeysOfSSH(t *testing.T) {
	t.Parallel()
	private, err := os.ReadFile(sshKey(t))
	if err != nil {
		t.Fatal(err)
	}
	signer, err := ssh.ParsePrivateKey(private)
	if err != nil {
		t.Fatal(err)
	}
	address := listen(t, func(conn net.Conn) {
		cfg := &ssh.ServerConfig{NoClientAuth: true}
		cfg.AddHostKey(signer)
		_, _, _, _ = ssh.NewServerConn(conn, cfg) // the client goes away
	})
	host, port, _ := net.SplitHostPort(address)
	other, err := os.ReadFile(sshKey(t))
	if err != nil {
		t.Fatal(err)
	}
	another, err := ssh.ParsePrivateKey(other)
	if err != nil {
		t.Fatal(err)
	}
	line := func(key ssh.PublicKey) string {
		return "# hosts\n[" + host + "]:" + port + " " + string(ssh.MarshalAuthorizedKey(key))
	}
	for name, tc := range map[string]struct {
		known, key string
		says       string // FILE is the known_hosts file
	}{
		"changed":   {line(another.PublicKey()), sshKey(t), "the server's host key differs from the one at FILE:2"},
		"unknown":   {"", sshKey(t), "the server's host key is not in any known_hosts file; add the key"},
		"encrypted": {line(signer.PublicKey()), encryptedKey(t), "is encrypted, and no passphrase is given: set GITOPSCTR_SSH_KEY_PASSPHRASE"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			known := filepath.Join(t.TempDir(), "known_hosts")
			gittest.Write(t, known, tc.known)
			s := storetest.Open(t, gitstate.Options{RemoteURL: "ssh://git@" + address + "/x.git", Credentials: transport.Credentials{SSHKeyFile: tc.key, KnownHostsFiles: []string{known}}})
			if _, err := s.Remote.Fetch(t.Context(), "main"); err == nil || !strings.Contains(err.Error(), strings.ReplaceAll(tc.says, "FILE", known)) {
				t.Errorf("the error does not say %q: %v", tc.says, err)
			}
		})
	}
}

// An ssh program with its own key and host keys, which actions/checkout configures, is not used; the error says what to name
// instead.
func TestSSHCommandIsNamed(t *testing.T) {
	t.Parallel()
	address, _ := sshServer(t, nil)
	clone := t.TempDir()
	gittest.Run(t, clone, "init", "--quiet")
	gittest.Run(t, clone, "remote", "add", "origin", "ssh://git@"+address+"/x.git")
	gittest.Run(t, clone, "config", "core.sshCommand", "ssh -i /sesame")
	_, err := storetest.Open(t, gitstate.Options{Workspace: clone, Credentials: transport.Credentials{SSHKeyFile: sshKey(t), SSHVariables: []string{"GIT_SSH"}}}).Remote.Fetch(t.Context(), "main")
	want := "ignored Git settings: GIT_SSH, core.sshCommand (name the key that it uses in GITOPSCTR_SSH_KEY, and its known_hosts file in GITOPSCTR_SSH_KNOWN_HOSTS)"
	if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "sesame") {
		t.Errorf("error = %v, want %q", err, want)
	}
}

// The repository of another user is refused by Git, here or on the server; the error names the place where that is put right.
func TestRepositoryOfAnotherUser(t *testing.T) {
	t.Parallel()
	hosttest.Root(t, "to make a repository of another user")
	remote, _ := storetest.SourceRemote(t, 1)
	if err := filepath.WalkDir(remote, func(path string, _ fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		return os.Lchown(path, 54321, 54321)
	}); err != nil {
		t.Fatal(err)
	}
	keyFile := sshKey(t)
	private, err := os.ReadFile(keyFile)
	if err != nil {
		t.Fatal(err)
	}
	signer, err := ssh.ParsePrivateKey(private)
	if err != nil {
		t.Fatal(err)
	}
	address, host := sshServer(t, signer.PublicKey())
	known := filepath.Join(t.TempDir(), "known_hosts")
	gittest.Write(t, known, knownhosts.Line([]string{address}, host)+"\n")
	for url, says := range map[string]string{
		remote:                          "that repository belongs to another user; run as that user, or trust it: git config --global --add safe.directory " + remote,
		"ssh://git@" + address + remote: "on the server, that repository is not owned by the login user",
	} {
		_, err := storetest.Open(t, gitstate.Options{RemoteURL: url, Credentials: transport.Credentials{SSHKeyFile: keyFile, KnownHostsFiles: []string{known}}}).Remote.Fetch(t.Context(), "main")
		if err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("%s: error = %v, want %q", url, err, says)
		}
	}
}

func encryptedKey(t *testing.T) string {
	t.Helper()
	_, private, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	block, err := ssh.MarshalPrivateKeyWithPassphrase(private, "", []byte("sesame"))
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "key")
	gittest.Write(t, path, string(pem.EncodeToMemory(block)))
	return path
}

func sshKey(t *testing.T) string {
	t.Helper()
	_, private, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	block, err := ssh.MarshalPrivateKey(private, "")
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "key")
	if err := os.WriteFile(path, pem.EncodeToMemory(block), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}
