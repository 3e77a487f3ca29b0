package transport

import (
	"context"
	"net"
	"net/url"
	"strconv"
	"sync"
	"sync/atomic"

	"github.com/go-git/go-git/v5/plumbing/transport"
	"golang.org/x/net/proxy"
)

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
