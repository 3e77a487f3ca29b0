package transport

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"golang.org/x/net/html"

	"github.com/gitopsctr/gitopsctr/internal/base/retry"
)

// A monitor enforces the idle timeout of one session, so that a slow but steady transfer is never cut off. It also records
// the server's last error response, of which go-git reports too little.
type monitor struct {
	limit time.Duration
	timer *time.Timer

	mu       sync.Mutex
	response response
}

// A response is an HTTP error, or a web page in place of the Git protocol.
type response struct {
	status int           // 0 if there is none
	after  time.Duration // the requested wait, or 0
	page   string        // the start of the body, as plain text
	notGit bool          // the body is not in the Git protocol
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
	x := &monitor{limit: limit}
	x.timer = time.AfterFunc(limit, func() { cancel(&idleTimeoutError{limit}) })
	return context.WithValue(ctx, monitorKey{}, x), x, func() { x.timer.Stop(); cancel(nil) }
}

func monitorOf(ctx context.Context) *monitor {
	x, _ := ctx.Value(monitorKey{}).(*monitor)
	return x
}

// transferred resets the idle timer.
func (x *monitor) transferred(n int) {
	if x != nil && n > 0 {
		x.timer.Reset(x.limit)
	}
}

func (x *monitor) lastResponse() response {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.response
}

// reader and writer report their traffic to the monitor.
func (x *monitor) reader(r io.Reader) io.Reader { return monitoredReader{r, x} }
func (x *monitor) writer(w io.Writer) io.Writer { return monitoredWriter{w, x} }

type monitoredReader struct {
	io.Reader
	x *monitor
}

func (r monitoredReader) Read(p []byte) (int, error) {
	n, err := r.Reader.Read(p)
	r.x.transferred(n)
	return n, err
}

type monitoredWriter struct {
	io.Writer
	x *monitor
}

func (w monitoredWriter) Write(p []byte) (int, error) {
	n, err := w.Writer.Write(p)
	w.x.transferred(n)
	return n, err
}

type monitoredBody struct {
	io.Reader
	io.Closer
}

// monitoredTransport reports traffic to the monitor in each request's context.
type monitoredTransport struct{ next http.RoundTripper }

func (t monitoredTransport) RoundTrip(req *http.Request) (*http.Response, error) {
	x := monitorOf(req.Context())
	if x == nil {
		return t.next.RoundTrip(req)
	}
	if req.Body != nil {
		req = req.Clone(req.Context())
		req.Body = monitoredBody{x.reader(req.Body), req.Body}
	}
	resp, err := t.next.RoundTrip(req)
	if err != nil {
		return nil, err
	}
	x.transferred(1)
	body := x.reader(resp.Body)
	if page := isPage(resp); page || resp.StatusCode >= http.StatusBadRequest {
		start, _ := io.ReadAll(io.LimitReader(body, maxPage)) // a partial body is good enough
		body = io.MultiReader(strings.NewReader(string(start)), body)
		x.note(resp, page, string(start))
	}
	resp.Body = monitoredBody{body, resp.Body}
	return resp, nil
}

// maxPage limits the bytes that are read from an error page.
const maxPage = 16 << 10

// isPage reports whether a successful response is HTML or JSON instead of the Git protocol.
func isPage(resp *http.Response) bool {
	kind := resp.Header.Get("Content-Type")
	return resp.StatusCode == http.StatusOK && !strings.HasPrefix(kind, "application/x-git-") &&
		(strings.HasPrefix(kind, "text/html") || strings.HasPrefix(kind, "application/json") ||
			strings.HasPrefix(kind, "application/xhtml"))
}

func (x *monitor) note(resp *http.Response, page bool, text string) {
	kind := resp.Header.Get("Content-Type")
	if strings.HasPrefix(kind, "text/html") || strings.HasPrefix(strings.ToLower(strings.TrimSpace(text)), "<!doctype html") {
		text = visibleText(text)
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	x.response = response{status: resp.StatusCode, after: retryAfter(resp.Header, time.Now()),
		page: strings.Join(strings.Fields(text), " "), notGit: page}
	limited := resp.StatusCode == http.StatusForbidden || resp.StatusCode == http.StatusTooManyRequests
	if limited && x.response.after == 0 && strings.Contains(strings.ToLower(x.response.page), "secondary rate limit") {
		x.response.after = time.Minute // GitHub's documented minimum
	}
}

// retryAfter returns the wait from Retry-After or GitHub's rate limit headers, or 0.
func retryAfter(h http.Header, now time.Time) time.Duration {
	if wait, ok := retry.ParseAfter(h, now); ok {
		return wait
	}
	if h.Get("X-RateLimit-Remaining") == "0" {
		if at, err := strconv.ParseInt(h.Get("X-RateLimit-Reset"), 10, 64); err == nil {
			return max(time.Unix(at, 0).Sub(now), 0)
		}
	}
	return 0
}

// visibleText strips markup, scripts and styles from HTML.
func visibleText(page string) string {
	var b strings.Builder
	skipped := ""
	for z := html.NewTokenizer(strings.NewReader(page)); ; {
		switch z.Next() {
		case html.ErrorToken:
			return b.String()
		case html.StartTagToken:
			if name, _ := z.TagName(); skipped == "" && (string(name) == "script" || string(name) == "style") {
				skipped = string(name)
			}
		case html.EndTagToken:
			if name, _ := z.TagName(); string(name) == skipped {
				skipped = ""
			}
		case html.TextToken:
			if skipped == "" {
				b.Write(z.Text())
				b.WriteByte(' ')
			}
		}
	}
}

// A responseError adds the server's response to an error of go-git.
type responseError struct {
	response response
	cause    error
}

func (e *responseError) Error() string {
	text := e.cause.Error()
	if e.response.notGit {
		text = "the server answered with a page instead of Git's protocol"
	}
	if e.response.page != "" && !strings.Contains(text, e.response.page) {
		quoted := []rune(e.response.page)
		if len(quoted) > maxQuoted {
			quoted = append(quoted[:maxQuoted:maxQuoted], '…')
		}
		text += ": " + strconv.Quote(string(quoted))
	}
	return text
}

func (e *responseError) Unwrap() error { return e.cause }

// maxQuoted limits the characters that are quoted from an error page.
const maxQuoted = 200

// withResponse wraps err in a responseError if a response was recorded.
func withResponse(err error, output response) error {
	if output == (response{}) {
		return err
	}
	return &responseError{output, err}
}
