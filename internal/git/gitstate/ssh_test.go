package gitstate_test

import (
	"crypto/ed25519"
	"crypto/rand"
	"encoding/pem"
	"errors"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"golang.org/x/crypto/ssh"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/git/storetest"
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// sshServer runs what clients with the user key ask for in a shell, and returns its address and host key.
func sshServer(t *testing.T, user ssh.PublicKey) (address string, host ssh.PublicKey) {
	t.Helper()
	_, private, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	signer, err := ssh.NewSignerFromKey(private)
	if err != nil {
		t.Fatal(err)
	}
	cfg := &ssh.ServerConfig{PublicKeyCallback: func(_ ssh.ConnMetadata, key ssh.PublicKey) (*ssh.Permissions, error) {
		if string(key.Marshal()) != string(user.Marshal()) {
			return nil, errors.New("unknown key")
		}
		return nil, nil
	}}
	cfg.AddHostKey(signer)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var wg sync.WaitGroup
	t.Cleanup(func() {
		_ = listener.Close()
		wg.Wait()
	})
	wg.Go(func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			wg.Go(func() { serveSSH(conn, cfg) })
		}
	})
	return listener.Addr().String(), signer.PublicKey()
}

func serveSSH(conn net.Conn, cfg *ssh.ServerConfig) {
	defer func() { _ = conn.Close() }()
	_, channels, requests, err := ssh.NewServerConn(conn, cfg)
	if err != nil {
		return
	}
	go ssh.DiscardRequests(requests)
	for newChannel := range channels {
		channel, requests, err := newChannel.Accept()
		if err != nil {
			return
		}
		for r := range requests {
			var payload struct{ Command string }
			if r.Type != "exec" || ssh.Unmarshal(r.Payload, &payload) != nil {
				_ = r.Reply(false, nil)
				continue
			}
			_ = r.Reply(true, nil)
			cmd := exec.Command("sh", "-c", payload.Command)
			cmd.Stdout, cmd.Stderr = channel, channel.Stderr()
			stdin, err := cmd.StdinPipe() // unlike Stdin, it does not make Run wait for the client
			if err != nil {
				return
			}
			go func() {
				_, _ = io.Copy(stdin, channel)
				_ = stdin.Close()
			}()
			_ = cmd.Run()
			_, _ = channel.SendRequest("exit-status", false, ssh.Marshal(struct{ Status uint32 }{0}))
			_ = channel.Close()
		}
	}
}

// newUserKey returns the file of a new private key, and its public key.
func newUserKey(t *testing.T) (string, ssh.PublicKey) {
	t.Helper()
	public, private, err := ed25519.GenerateKey(rand.Reader)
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
	key, err := ssh.NewPublicKey(public)
	if err != nil {
		t.Fatal(err)
	}
	return path, key
}

// knownHosts returns a file that lists the key of one server.
func knownHosts(t *testing.T, address string, key ssh.PublicKey) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "known_hosts")
	host, port, _ := strings.Cut(address, ":")
	gittest.Write(t, path, "["+host+"]:"+port+" "+string(ssh.MarshalAuthorizedKey(key)))
	return path
}

func TestSSH(t *testing.T) {
	t.Parallel()
	remote, ids := storetest.SourceRemote(t, 2)
	keyFile, key := newUserKey(t)
	otherFile, otherKey := newUserKey(t)
	address, host := sshServer(t, key)
	known, wrong := knownHosts(t, address, host), knownHosts(t, address, otherKey)

	url := "ssh://git@" + address + remote
	s := storetest.Open(t, gitstate.Options{RemoteURL: url, Credentials: transport.Credentials{SSHKeyFile: keyFile, KnownHostsFiles: []string{known}}})
	if got := storetest.Fetch(t, s, "main").Revision(); got != ids[1] {
		t.Errorf("main = %s, want %s", got, ids[1])
	}
	storetest.Publish(t, s, "state", "m", map[string]string{"f": "1"})
	r := storetest.Publish(t, s, "state", "m", map[string]string{"f": "2"})
	if got := gittest.Run(t, remote, "rev-parse", "state"); got != r.After.Revision() {
		t.Errorf("state = %s, want %s", got, r.After.Revision())
	}

	for title, c := range map[string]transport.Credentials{
		"unknown user": {SSHKeyFile: otherFile, KnownHostsFiles: []string{known}},
		"wrong host":   {SSHKeyFile: keyFile, KnownHostsFiles: []string{wrong}},
	} {
		_, err := storetest.Open(t, gitstate.Options{RemoteURL: url, Credentials: c}).Remote.Fetch(t.Context(), "main")
		var fault *transport.FetchError
		if !errors.As(err, &fault) || fault.Kind != transport.Auth {
			t.Errorf("%s: error = %v, want Auth", title, err)
		}
	}
	_, err := storetest.Open(t, gitstate.Options{RemoteURL: url + "x", Credentials: transport.Credentials{SSHKeyFile: keyFile, KnownHostsFiles: []string{known}}}).
		Remote.Fetch(t.Context(), "main")
	var fault *transport.FetchError
	if !errors.As(err, &fault) || fault.Kind != transport.NotFound {
		t.Errorf("no such repository: error = %v, want NotFound", err)
	}
}
