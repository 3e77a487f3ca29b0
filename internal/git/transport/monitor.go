package transport

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"time"
)

// A monitor enforces the idle timeout of one session, so that a slow but steady transfer is never cut off. It also records the
// server's last error response, because go-git's errors include too little of it.
type monitor struct {
	limit time.Duration
	timer *time.Timer

	mu       sync.Mutex
	response response
}

// An idleTimeoutError ends a session that transferred nothing within the limit.
type idleTimeoutError struct{ limit time.Duration }

func (e *idleTimeoutError) Error() string {
	return fmt.Sprintf("the server was silent for %s", e.limit)
}

// Is matches context.DeadlineExceeded.
func (e *idleTimeoutError) Is(target error) bool { return target == context.DeadlineExceeded }

type monitorKey struct{}

// watch starts a monitor. On an idle timeout the returned context ends with an *idleTimeoutError.
func watch(ctx context.Context, limit time.Duration) (context.Context, *monitor, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	m := &monitor{limit: limit}
	m.timer = time.AfterFunc(limit, func() { cancel(&idleTimeoutError{limit}) })
	return context.WithValue(ctx, monitorKey{}, m), m, func() { m.timer.Stop(); cancel(nil) }
}

// monitorOf returns the monitor of a session's context, or nil.
func monitorOf(ctx context.Context) *monitor {
	m, _ := ctx.Value(monitorKey{}).(*monitor)
	return m
}

// transferred reports a transfer of n bytes, which resets the idle timer unless n is 0. The receiver may be nil.
func (m *monitor) transferred(n int) {
	if m != nil && n > 0 {
		m.timer.Reset(m.limit)
	}
}

func (m *monitor) lastResponse() response {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.response
}

// reader and writer report their traffic to the monitor.
func (m *monitor) reader(r io.Reader) io.Reader { return monitoredReader{r, m} }
func (m *monitor) writer(w io.Writer) io.Writer { return monitoredWriter{w, m} }

type monitoredReader struct {
	io.Reader
	monitor *monitor
}

func (r monitoredReader) Read(p []byte) (int, error) {
	n, err := r.Reader.Read(p)
	r.monitor.transferred(n)
	return n, err
}

type monitoredWriter struct {
	io.Writer
	monitor *monitor
}

func (w monitoredWriter) Write(p []byte) (int, error) {
	n, err := w.Writer.Write(p)
	w.monitor.transferred(n)
	return n, err
}

type monitoredBody struct {
	io.Reader
	io.Closer
}

// monitoredTransport reports traffic to the monitor in each request's context.
type monitoredTransport struct{ next http.RoundTripper }

func (t monitoredTransport) RoundTrip(req *http.Request) (*http.Response, error) {
	m := monitorOf(req.Context())
	if m == nil {
		return t.next.RoundTrip(req)
	}
	if req.Body != nil {
		req = req.Clone(req.Context())
		req.Body = monitoredBody{m.reader(req.Body), req.Body}
	}
	resp, err := t.next.RoundTrip(req)
	if err != nil {
		return nil, err
	}
	m.transferred(1) // the response's header counts as traffic
	body := m.reader(resp.Body)
	if page := isPage(resp); page || resp.StatusCode >= http.StatusBadRequest {
		start, _ := io.ReadAll(io.LimitReader(body, maxPage)) // a partial body is good enough
		body = io.MultiReader(strings.NewReader(string(start)), body)
		m.note(resp, page, string(start))
	}
	resp.Body = monitoredBody{body, resp.Body}
	return resp, nil
}
