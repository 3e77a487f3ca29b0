package gitstate_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/git/storetest"
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// What a faulty server does to a run's first read and to its publication, whose window is what evidence of an effect has; and
// that the next run, with a server that works again, finds the branch as it has to be.
func TestFaultyHTTPServer(t *testing.T) {
	t.Parallel()
	status := func(code int, header ...string) func(http.ResponseWriter, *http.Request) {
		return func(w http.ResponseWriter, _ *http.Request) {
			for i := 0; i+1 < len(header); i += 2 {
				w.Header().Set(header[i], header[i+1])
			}
			w.WriteHeader(code)
			_, _ = io.WriteString(w, "You have exceeded a secondary rate limit")
		}
	}
	page := func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
		_, _ = io.WriteString(w, "<!doctype html><style>b{}</style><h1>Sign in</h1><script>x()</script> to go on")
	}
	silent := func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }
	for name, tc := range map[string]struct {
		answer  func(http.ResponseWriter, *http.Request)
		times   int32          // that it answers so; 0: always
		read    transport.Kind // "" for success
		publish transport.Kind
		says    []string // of an error of the read
	}{
		"504 once":                       {answer: status(504), times: 1},
		"408 once":                       {answer: status(408), times: 1},
		"504 three times":                {answer: status(504), times: 3},
		"silent once":                    {answer: silent, times: 1},
		"silent":                         {answer: silent, read: transport.Timeout, publish: transport.Timeout, says: []string{"was silent for 300ms"}},
		"429 once":                       {answer: status(429, "Retry-After", "1"), times: 1},
		"403 with a rate limit once":     {answer: status(403, "Retry-After", "1"), times: 1},
		"403 that says rate limit":       {answer: status(403), read: transport.Limited, publish: transport.Limited, says: []string{"secondary rate limit", "rate limit is exceeded", "asks to wait 1m0s"}},
		"429 for an hour":                {answer: status(429, "Retry-After", "3600"), read: transport.Limited, publish: transport.Limited, says: []string{"asks to wait 1h0m0s"}},
		"413":                            {answer: status(413), read: transport.Quota, publish: transport.Quota, says: []string{"request is too large", "client_max_body_size"}},
		"a login page":                   {answer: page, read: transport.NotGit, publish: transport.NotGit, says: []string{`"Sign in to go on"`, "instead of Git's protocol", "login page"}},
		"a page of a gateway in trouble": {answer: page, times: 1, read: transport.NotGit},
	} {
		for _, publishes := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s/publishes=%v", name, publishes), func(t *testing.T) {
				t.Parallel()
				remote, ids := storetest.SourceRemote(t, 1)
				var faulty atomic.Bool
				var seen atomic.Int32
				url := serve(t, remote, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
					if faulty.Load() && (seen.Add(1) <= tc.times || tc.times == 0) {
						tc.answer(w, r)
						return
					}
					next.ServeHTTP(w, r)
				})
				o := gitstate.Options{RemoteURL: url, Credentials: tokenFor(url), Retry: gitstate.Retry{Window: 2 * time.Second}}
				if tc.times > 0 { // the server recovers, and the window must not close first on a busy machine
					o.Retry.Window = time.Minute
				}
				s := storetest.Open(t, o)
				storetest.Publish(t, s, "state", "m", map[string]string{"a": "1"})
				switch name {
				case "silent":
					gitstate.SetIdleTimeout(s.Store, 300*time.Millisecond)
				case "silent once": // and then answers, on a busy machine too
					gitstate.SetIdleTimeout(s.Store, 5*time.Second)
				}
				faulty.Store(true)
				var err error
				want := tc.read
				if publishes {
					want = tc.publish
					_, err = s.Queue.Update(t.Context(), "state", storetest.Put("m", map[string]string{"b": "2"}))
				} else {
					var head string
					if head, _, err = s.Remote.Head(t.Context(), "main"); err == nil && head != ids[0] {
						t.Errorf("head %s, want %s", head, ids[0])
					}
				}
				if kind := kindOf(err); kind != want || (err != nil) != (want != "") {
					t.Errorf("error of kind %q, want %q: %v", kind, want, err)
				}
				for _, part := range tc.says {
					if err != nil && !publishes && !strings.Contains(err.Error(), part) {
						t.Errorf("the error does not say %q: %v", part, err)
					}
				}
				faulty.Store(false) // the next run
				storetest.Publish(t, storetest.Open(t, o), "state", "m", map[string]string{"b": "2"})
				if got := gittest.Run(t, remote, "show", "state:b"); got != "2" {
					t.Errorf("b = %q", got)
				}
			})
		}
	}
}

// A pack that arrives slowly but steadily is not cut, however long it takes.
func TestSlowDownloadIsNotCut(t *testing.T) {
	t.Parallel()
	remote, ids := storetest.SourceRemote(t, 1)
	url := serve(t, remote, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if r.Method != http.MethodPost {
			next.ServeHTTP(w, r)
			return
		}
		whole := httptest.NewRecorder()
		next.ServeHTTP(whole, r)
		w.Header().Set("Content-Type", whole.Header().Get("Content-Type"))
		body := whole.Body.Bytes()
		for len(body) > 0 {
			n := min(len(body), len(body)/20+1)
			_, _ = w.Write(body[:n])
			_ = http.NewResponseController(w).Flush()
			body = body[n:]
			time.Sleep(100 * time.Millisecond)
		}
	})
	s := storetest.Open(t, gitstate.Options{RemoteURL: url, Credentials: tokenFor(url), Timeout: 3 * time.Second})
	if got := storetest.Fetch(t, s, "main").Revision(); got != ids[0] {
		t.Errorf("main = %s, want %s", got, ids[0])
	}
}

// A repository whose ids are of another kind is refused with that reason, whether it has commits or not.
func TestRepositoryWithSHA256(t *testing.T) {
	t.Parallel()
	remote, clone := filepath.Join(t.TempDir(), "r.git"), t.TempDir()
	gittest.Run(t, clone, "init", "--quiet", "--bare", "--object-format=sha256", remote)
	_, empty := storetest.Open(t, gitstate.Options{RemoteURL: remote}).Queue.Update(t.Context(), "state", storetest.Put("m", map[string]string{"b": "2"}))
	gittest.Run(t, clone, "init", "--quiet", "--object-format=sha256")
	gittest.Run(t, clone, "commit", "--quiet", "--allow-empty", "-m", "m")
	gittest.Run(t, clone, "push", "--quiet", remote, "HEAD:main")
	_, read := storetest.Open(t, gitstate.Options{RemoteURL: remote}).Remote.Fetch(t.Context(), "main")
	url := serve(t, remote, nil)
	_, served := storetest.Open(t, gitstate.Options{RemoteURL: url, Credentials: tokenFor(url)}).Remote.Fetch(t.Context(), "main")
	for name, err := range map[string]error{"publish": empty, "read": read, "read from a server": served} {
		if err == nil || !strings.Contains(err.Error(), "object format sha256, which is not supported") {
			t.Errorf("%s: %v", name, err)
		}
	}
}
