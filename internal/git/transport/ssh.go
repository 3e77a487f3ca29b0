package transport

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"
	"time"

	"github.com/go-git/go-git/v5/plumbing/transport"
	gitssh "github.com/go-git/go-git/v5/plumbing/transport/ssh"
	"github.com/skeema/knownhosts"
	"golang.org/x/crypto/ssh"
)

// An sshAuth authenticates to one ssh remote, and accepts only host keys that are known.
type sshAuth struct {
	gitssh.AuthMethod
	hosts   *knownhosts.HostKeyDB
	address string // host:port
	timeout time.Duration
}

var _ transport.AuthMethod = (*sshAuth)(nil)

func newSSHAuth(ep *transport.Endpoint, c Credentials, timeout time.Duration) (*sshAuth, error) {
	user := cmp.Or(ep.User, gitssh.DefaultUsername)
	hosts, err := gitssh.NewKnownHostsDb(c.KnownHostsFiles...)
	if err != nil {
		return nil, fmt.Errorf("known_hosts: %w", err)
	}
	a := &sshAuth{hosts: hosts, address: dialedAddress(ep), timeout: timeout}
	if c.SSHKeyFile == "" {
		agent, err := gitssh.NewSSHAgentAuth(user)
		if err != nil {
			return nil, fmt.Errorf("no SSH key file is given and the SSH agent cannot be used: %w", err)
		}
		agent.HostKeyCallback = hosts.HostKeyCallback()
		a.AuthMethod = agent
		return a, nil
	}
	key, err := gitssh.NewPublicKeysFromFile(user, c.SSHKeyFile, c.SSHKeyPassphrase)
	switch {
	case err != nil && c.SSHKeyPassphrase == "" && encrypted(c.SSHKeyFile):
		return nil, fmt.Errorf("SSH key file %s is encrypted, and no passphrase is given: set GITOPSCTR_SSH_KEY_PASSPHRASE, or load the key into an SSH agent", c.SSHKeyFile)
	case err != nil:
		return nil, fmt.Errorf("SSH key file %s cannot be used: %w", c.SSHKeyFile, err)
	}
	key.HostKeyCallback = hosts.HostKeyCallback()
	a.AuthMethod = key
	return a, nil
}

// dialedAddress returns the host and port to which go-git connects, and under which it looks up the host key. It follows an alias in
// ~/.ssh/config.
func dialedAddress(ep *transport.Endpoint) string {
	port := strconv.Itoa(cmp.Or(ep.Port, gitssh.DefaultPort))
	if host := gitssh.DefaultSSHConfig.Get(ep.Host, "Hostname"); host != "" {
		return net.JoinHostPort(host, cmp.Or(gitssh.DefaultSSHConfig.Get(ep.Host, "Port"), port))
	}
	return net.JoinHostPort(ep.Host, port)
}

// encrypted reports whether a private key needs a passphrase.
func encrypted(file string) bool {
	data, err := os.ReadFile(file)
	if err != nil {
		return false
	}
	var missing *ssh.PassphraseMissingError
	_, err = ssh.ParseRawPrivateKey(data)
	return errors.As(err, &missing)
}

// ClientConfig negotiates only the known host key algorithms and sets the dial timeout.
func (a *sshAuth) ClientConfig() (*ssh.ClientConfig, error) {
	cfg, err := a.AuthMethod.ClientConfig()
	if err != nil {
		return nil, err
	}
	cfg.HostKeyAlgorithms = a.hosts.HostKeyAlgorithms(a.address)
	cfg.Timeout = a.timeout
	return cfg, nil
}
