package gitstate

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

// An exchange is one session with the remote as the wire shows it. It ends the session when nothing has come or gone for the
// time limit: what arrives slowly but steadily is not cut, and what is silent holds nobody for longer. And it keeps what the
// server answered, where the client library tells too little of it.
type exchange struct {
	limit time.Duration
	timer *time.Timer

	mu     sync.Mutex
	answer answer
}

// An answer is what a server said last that was no success, or was not Git's protocol.
type answer struct {
	status int           // of HTTP, 0 for none
	after  time.Duration // that the server asks to wait, 0 when it does not
	page   string        // the text of a page that came instead of Git's protocol, or of a refusal; short
	notGit bool          // a page came where Git's protocol was to come
}

// A silenceError ends a session in which nothing came or went for the time limit.
type silenceError struct{ limit time.Duration }

func (e *silenceError) Error() string { return fmt.Sprintf("the server was silent for %s", e.limit) }

// Is makes it a passed deadline.
func (e *silenceError) Is(target error) bool { return target == context.DeadlineExceeded }

type exchangeKey struct{}

// watch begins an exchange. Its context ends with ctx, or after the limit of silence with a *silenceError as its cause.
func watch(ctx context.Context, limit time.Duration) (context.Context, *exchange, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	x := &exchange{limit: limit}
	x.timer = time.AfterFunc(limit, func() { cancel(&silenceError{limit}) })
	return context.WithValue(ctx, exchangeKey{}, x), x, func() { x.timer.Stop(); cancel(nil) }
}

func exchangeOf(ctx context.Context) *exchange {
	x, _ := ctx.Value(exchangeKey{}).(*exchange)
	return x
}

// moved tells that something came or went.
func (x *exchange) moved(n int) {
	if x != nil && n > 0 {
		x.timer.Reset(x.limit)
	}
}

// said is what the server answered.
func (x *exchange) said() answer {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.answer
}

// reader and writer tell the exchange what passes through.
func (x *exchange) reader(r io.Reader) io.Reader { return movingReader{r, x} }
func (x *exchange) writer(w io.Writer) io.Writer { return movingWriter{w, x} }

type movingReader struct {
	io.Reader
	x *exchange
}

func (r movingReader) Read(p []byte) (int, error) {
	n, err := r.Reader.Read(p)
	r.x.moved(n)
	return n, err
}

type movingWriter struct {
	io.Writer
	x *exchange
}

func (w movingWriter) Write(p []byte) (int, error) {
	n, err := w.Writer.Write(p)
	w.x.moved(n)
	return n, err
}

type movingBody struct {
	io.Reader
	io.Closer
}

// watched is an HTTP transport that tells the exchanges of its requests' contexts what passes.
type watched struct{ next http.RoundTripper }

func (t watched) RoundTrip(req *http.Request) (*http.Response, error) {
	x := exchangeOf(req.Context())
	if x == nil {
		return t.next.RoundTrip(req)
	}
	if req.Body != nil {
		req = req.Clone(req.Context())
		req.Body = movingBody{x.reader(req.Body), req.Body}
	}
	resp, err := t.next.RoundTrip(req)
	if err != nil {
		return nil, err
	}
	x.moved(1)
	body := x.reader(resp.Body)
	if page := isPage(resp); page || resp.StatusCode >= http.StatusBadRequest {
		start, _ := io.ReadAll(io.LimitReader(body, maxPage)) // what cannot be read is not quoted
		body = io.MultiReader(strings.NewReader(string(start)), body)
		x.note(resp, page, string(start))
	}
	resp.Body = movingBody{body, resp.Body}
	return resp, nil
}

// maxPage bounds how much of a page is looked at, in bytes.
const maxPage = 16 << 10

// isPage tells whether an answer is a success with something for people in it.
func isPage(resp *http.Response) bool {
	kind := resp.Header.Get("Content-Type")
	return resp.StatusCode == http.StatusOK && !strings.HasPrefix(kind, "application/x-git-") &&
		(strings.HasPrefix(kind, "text/html") || strings.HasPrefix(kind, "application/json") ||
			strings.HasPrefix(kind, "application/xhtml"))
}

func (x *exchange) note(resp *http.Response, page bool, text string) {
	kind := resp.Header.Get("Content-Type")
	if strings.HasPrefix(kind, "text/html") || strings.HasPrefix(strings.ToLower(strings.TrimSpace(text)), "<!doctype html") {
		text = visibleText(text)
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	x.answer = answer{status: resp.StatusCode, after: retryAfter(resp.Header, time.Now()),
		page: strings.Join(strings.Fields(text), " "), notGit: page}
	limited := resp.StatusCode == http.StatusForbidden || resp.StatusCode == http.StatusTooManyRequests
	if limited && x.answer.after == 0 && strings.Contains(strings.ToLower(x.answer.page), "secondary rate limit") {
		x.answer.after = time.Minute // GitHub's documented minimum
	}
}

// retryAfter is how long a server asks to wait (RFC 9110: seconds or a date; else GitHub's time of reset), 0 when it does not.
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

// visibleText is what a page says to people.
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

// A refusedError is an error of the client library beside what the server answered.
type refusedError struct {
	answer answer
	cause  error
}

func (e *refusedError) Error() string {
	text := e.cause.Error()
	if e.answer.notGit {
		text = "the server answered with a page instead of Git's protocol"
	}
	if e.answer.page != "" && !strings.Contains(text, e.answer.page) {
		quoted := []rune(e.answer.page)
		if len(quoted) > maxQuoted {
			quoted = append(quoted[:maxQuoted:maxQuoted], '…')
		}
		text += ": " + strconv.Quote(string(quoted))
	}
	return text
}

func (e *refusedError) Unwrap() error { return e.cause }

// maxQuoted bounds what is quoted of a page, in characters.
const maxQuoted = 200

// answeredError adds to an error what the server answered, if it is known.
func answeredError(err error, said answer) error {
	if said == (answer{}) {
		return err
	}
	return &refusedError{said, err}
}
