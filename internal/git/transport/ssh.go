package transport

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-git/go-git/v5/plumbing/transport"
	gitssh "github.com/go-git/go-git/v5/plumbing/transport/ssh"
	"github.com/skeema/knownhosts"
	"golang.org/x/crypto/ssh"
	"golang.org/x/net/proxy"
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

// go-git dials SSH servers without a context, so an unresponsive server would hang the run. Its only hook is the proxy
// URL. Each session therefore names a pseudo-proxy whose connection closes with the session and reports to its monitor.

// dialScheme is the URL scheme of the pseudo-proxies. The host of such a URL is "s" followed by the number of the session.
const dialScheme = "gitopsctr-session"

// dialing maps session numbers to their contexts. It is global because the proxy package's registry of schemes is.
var dialing struct {
	once     sync.Once
	last     atomic.Uint64
	sessions sync.Map
}

// dialWithin binds go-git's connection to ctx. Call done after dialing.
func dialWithin(ctx context.Context, ep *transport.Endpoint) (done func()) {
	dialing.once.Do(func() {
		proxy.RegisterDialerType(dialScheme, func(u *url.URL, _ proxy.Dialer) (proxy.Dialer, error) {
			return sessionDialer(u.Hostname()), nil
		})
	})
	number := strconv.FormatUint(dialing.last.Add(1), 10)
	dialing.sessions.Store(number, ctx)
	ep.Proxy = transport.ProxyOptions{URL: dialScheme + "://s" + number}
	return func() { dialing.sessions.Delete(number) }
}

// A sessionDialer dials for one session. Its value is "s" followed by the session's number.
type sessionDialer string

var _ proxy.ContextDialer = sessionDialer("")

func (d sessionDialer) Dial(network, address string) (net.Conn, error) {
	return d.DialContext(context.Background(), network, address)
}

func (d sessionDialer) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	value, _ := dialing.sessions.Load(string(d[1:]))
	session, ok := value.(context.Context)
	if !ok {
		return nil, net.ErrClosed
	}
	dial, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(session, cancel)()
	conn, err := proxy.Dial(dial, network, address) // through ALL_PROXY where that is set
	if err != nil {
		return nil, err
	}
	c := &sessionConn{Conn: conn, monitor: monitorOf(session)}
	c.stop = context.AfterFunc(session, func() { _ = conn.Close() })
	return c, nil
}

// A sessionConn is a connection that reports its traffic to the session's monitor, and is closed when the session ends.
type sessionConn struct {
	net.Conn
	monitor *monitor
	stop    func() bool // cancels the automatic close
}

func (c *sessionConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	c.monitor.transferred(n)
	return n, err
}

func (c *sessionConn) Write(p []byte) (int, error) {
	n, err := c.Conn.Write(p)
	c.monitor.transferred(n)
	return n, err
}

func (c *sessionConn) Close() error {
	c.stop()
	return c.Conn.Close()
}
