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

// dialScheme is the scheme of those proxies. The host is the number of the session.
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
		proxy.RegisterDialerType(dialScheme, func(u *url.URL, _ proxy.Dialer) (proxy.Dialer,
			error) {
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

func (d sessionDialer) DialContext(limited context.Context, network, address string) (net.Conn, error) {
	value, _ := dialing.sessions.Load(string(d[1:]))
	ctx, ok := value.(context.Context)
	if !ok {
		return nil, net.ErrClosed
	}
	dial, cancel := context.WithCancel(limited)
	defer cancel()
	defer context.AfterFunc(ctx, cancel)()
	conn, err := proxy.Dial(dial, network, address) // through ALL_PROXY where that is set
	if err != nil {
		return nil, err
	}
	c := &sessionConn{Conn: conn, x: monitorOf(ctx)}
	c.stop = context.AfterFunc(ctx, func() { _ = conn.Close() })
	return c, nil
}

// A sessionConn ends with its session.
type sessionConn struct {
	net.Conn
	x    *monitor
	stop func() bool
}

func (c *sessionConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	c.x.transferred(n)
	return n, err
}

func (c *sessionConn) Write(p []byte) (int, error) {
	n, err := c.Conn.Write(p)
	c.x.transferred(n)
	return n, err
}

func (c *sessionConn) Close() error {
	c.stop()
	return c.Conn.Close()
}

// within runs a call that takes no context, and returns early when ctx ends. A result that arrives afterwards goes to
// late.
func within[T any](ctx context.Context, call func() (T, error), late func(T)) (T, error) {
	type outcome struct {
		value T
		err   error
	}
	done := make(chan outcome, 1)
	go func() {
		value, err := call()
		done <- outcome{value, err}
	}()
	select {
	case o := <-done:
		return o.value, o.err
	case <-ctx.Done():
		go func() {
			if o := <-done; o.err == nil {
				late(o.value)
			}
		}()
		var none T
		return none, context.Cause(ctx)
	}
}
