package transport

import (
	"net/http"
	"strconv"
	"strings"
	"time"

	"golang.org/x/net/html"

	"github.com/gitopsctr/gitopsctr/internal/base/retry"
)

// A response is an HTTP error, or a web page in place of the Git protocol.
type response struct {
	status int           // 0 if there is none
	after  time.Duration // the requested wait, or 0
	page   string        // the start of the body, as plain text
	notGit bool          // the body is not in the Git protocol
}

// maxPage limits the bytes that are read from an error page.
const maxPage = 16 << 10

// isPage reports whether a successful response is HTML or JSON instead of the Git protocol.
func isPage(resp *http.Response) bool {
	if resp.StatusCode != http.StatusOK {
		return false
	}
	kind := resp.Header.Get("Content-Type")
	return strings.HasPrefix(kind, "text/html") || strings.HasPrefix(kind, "application/json") ||
		strings.HasPrefix(kind, "application/xhtml")
}

// note records an error response or a web page. text is the start of its body, and notGit is the result of isPage.
func (m *monitor) note(resp *http.Response, notGit bool, text string) {
	kind := resp.Header.Get("Content-Type")
	if strings.HasPrefix(kind, "text/html") || strings.HasPrefix(strings.ToLower(strings.TrimSpace(text)), "<!doctype html") {
		text = visibleText(text)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.response = response{status: resp.StatusCode, after: retryAfter(resp.Header, time.Now()),
		page: strings.Join(strings.Fields(text), " "), notGit: notGit}
	limited := resp.StatusCode == http.StatusForbidden || resp.StatusCode == http.StatusTooManyRequests
	if limited && m.response.after == 0 && strings.Contains(strings.ToLower(m.response.page), "secondary rate limit") {
		m.response.after = time.Minute // GitHub's documented minimum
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
	skipped := "" // the script or style element that is being skipped
	for tokenizer := html.NewTokenizer(strings.NewReader(page)); ; {
		switch tokenizer.Next() {
		case html.ErrorToken:
			return b.String()
		case html.StartTagToken:
			if name, _ := tokenizer.TagName(); skipped == "" && (string(name) == "script" || string(name) == "style") {
				skipped = string(name)
			}
		case html.EndTagToken:
			if name, _ := tokenizer.TagName(); string(name) == skipped {
				skipped = ""
			}
		case html.TextToken:
			if skipped == "" {
				b.Write(tokenizer.Text())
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
func withResponse(err error, recorded response) error {
	if recorded == (response{}) {
		return err
	}
	return &responseError{recorded, err}
}
