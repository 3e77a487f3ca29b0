package gitstate_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/cgi"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/git/storetest"
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

const canary = "ghs_canary0123456789"

// serve serves the repositories beside remote with Git's own HTTP server, to those who know the canary token. Each
// request goes through the filter, if there is one, before that.
func serve(t testing.TB, remote string, filter func(w http.ResponseWriter, r *http.Request, next http.Handler)) (url string) {
	t.Helper()
	server := httptest.NewServer(gitHandler(t, remote, filter))
	t.Cleanup(server.Close)
	return server.URL + "/" + filepath.Base(remote)
}

func gitHandler(t testing.TB, remote string, filter func(w http.ResponseWriter, r *http.Request, next http.Handler)) http.Handler {
	t.Helper()
	path, err := exec.Command("git", "--exec-path").Output()
	if err != nil {
		t.Fatal(err)
	}
	backend := &cgi.Handler{
		Path: filepath.Join(strings.TrimSpace(string(path)), "git-http-backend"),
		Env: []string{
			"GIT_PROJECT_ROOT=" + filepath.Dir(remote), "GIT_HTTP_EXPORT_ALL=1", "GIT_CONFIG_NOSYSTEM=1", "GIT_CONFIG_GLOBAL=/dev/null",
			"GIT_CONFIG_COUNT=1", "GIT_CONFIG_KEY_0=http.receivepack", "GIT_CONFIG_VALUE_0=true",
		},
		Stderr: io.Discard,
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if user, password, ok := r.BasicAuth(); !ok || user != "x-access-token" || password != canary {
			w.Header().Set("WWW-Authenticate", `Basic realm="git"`)
			http.Error(w, "Invalid username or token "+password, http.StatusUnauthorized)
			return
		}
		if filter != nil {
			filter(w, r, backend)
			return
		}
		backend.ServeHTTP(w, r)
	})
}

func tokenFor(url string) transport.Credentials {
	return transport.Credentials{Token: canary, TokenURLs: []string{url[:strings.LastIndex(url, "/")+1]}}
}

func TestHTTPWithToken(t *testing.T) {
	t.Parallel()
	remote, ids := storetest.SourceRemote(t, 70)
	url := serve(t, remote, nil)
	s := storetest.Open(t, gitstate.Options{RemoteURL: url, Credentials: tokenFor(url)})
	if got := storetest.Fetch(t, s, "main").Revision(); got != ids[69] {
		t.Errorf("main = %s, want %s", got, ids[69])
	}
	if ok, err := s.History.IsAncestor(t.Context(), ids[0], ids[69]); err != nil || !ok {
		t.Errorf("IsAncestor = %v, %v; want true", ok, err)
	}
	storetest.Publish(t, s, "b", "one", map[string]string{"f": "1"})
	// Another store publishes on top; ours fetches only the difference.
	storetest.Publish(t, storetest.Open(t, gitstate.Options{RemoteURL: url, Credentials: tokenFor(url)}), "b", "two", map[string]string{"g": "2"})
	storetest.Publish(t, s, "b", "three", map[string]string{"h": "3"})
	if diff := cmp.Diff(map[string]string{"f": "1", "g": "2", "h": "3"}, storetest.Contents(t, storetest.Fetch(t, s, "b"))); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	gittest.Run(t, remote, "fsck", "--strict", "--full")
}

func TestHTTPEmptyRepository(t *testing.T) {
	t.Parallel()
	url := serve(t, gittest.Bare(t), nil)
	s := storetest.Open(t, gitstate.Options{RemoteURL: url, Credentials: tokenFor(url)})
	r := storetest.Publish(t, s, "b", "first", map[string]string{"f": "1"})
	if got := storetest.Fetch(t, s, "b").Revision(); got != r.After.Revision() {
		t.Errorf("b = %s, want %s", got, r.After.Revision())
	}
}

// The server carries the push out and its answer is lost; somebody else may even have built on it since.
func TestLostAnswerIsFoundOut(t *testing.T) {
	t.Parallel()
	for name, drop := range map[string]func(w http.ResponseWriter, r *http.Request){
		"connection closed": func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) },
		"empty answer":      func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusOK) },
		"half an answer": func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "application/x-git-receive-pack-result")
			_, _ = io.WriteString(w, "0030\x01000eunpack ok\n")
		},
		"bad gateway": func(w http.ResponseWriter, _ *http.Request) { http.Error(w, "Bad Gateway", http.StatusBadGateway) },
		"timeout":     func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() },
	} {
		for _, builtOn := range []bool{false, true} {
			if builtOn && name == "timeout" {
				continue // would have to be slow to be reliable
			}
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				remote := gittest.Bare(t)
				other := storetest.Open(t, gitstate.Options{RemoteURL: remote})
				storetest.Publish(t, other, "b", "before", map[string]string{"f": "0"})
				var pushes atomic.Int32
				url := serve(t, remote, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
					if r.Method != http.MethodPost || !strings.HasSuffix(r.URL.Path, "git-receive-pack") || pushes.Add(1) > 1 {
						next.ServeHTTP(w, r)
						return
					}
					next.ServeHTTP(httptest.NewRecorder(), r)
					if builtOn {
						storetest.Publish(t, other, "b", "after", map[string]string{"g": "1"})
					}
					drop(w, r)
				})
				timeout := time.Minute
				if name == "timeout" {
					timeout = 6 * time.Second
				}
				s := storetest.Open(t, gitstate.Options{RemoteURL: url, Credentials: tokenFor(url), Timeout: timeout})
				r, err := s.Queue.Update(t.Context(), "b", storetest.Put("ours", map[string]string{"ours": "1"}))
				if err != nil {
					t.Fatal(err)
				}
				if pushes.Load() != 1 || r.Attempts != 1 {
					t.Errorf("pushes: want 1, got %d", pushes.Load())
				}
				if got := gittest.Run(t, remote, "log", "--format=%s", "--grep=ours", "b"); got != "ours" {
					t.Errorf("our commits in the history: %q", got)
				}
				if got := gittest.Run(t, remote, "log", "-1", "--format=%s", r.Commits[0]); got != "ours" {
					t.Errorf("published %q", got)
				}
			})
		}
	}
}

// A push that did not arrive, or only half of it, is made again, whether the server could tell or not.
func TestLostRequestIsRepeated(t *testing.T) {
	t.Parallel()
	half := func(r *http.Request) *http.Request {
		body, _ := io.ReadAll(r.Body) // what is missing is missed below
		r.Body, r.ContentLength = io.NopCloser(bytes.NewReader(body[:len(body)-100])), int64(len(body)-100)
		return r
	}
	for name, fail := range map[string]func(http.ResponseWriter, *http.Request, http.Handler){
		"nothing arrives": func(http.ResponseWriter, *http.Request, http.Handler) { panic(http.ErrAbortHandler) },
		"half of it arrives": func(_ http.ResponseWriter, r *http.Request, next http.Handler) {
			next.ServeHTTP(httptest.NewRecorder(), half(r))
			panic(http.ErrAbortHandler)
		},
		"half of it arrives, and the server says so": func(w http.ResponseWriter, r *http.Request, next http.Handler) { next.ServeHTTP(w, half(r)) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			remote := gittest.Bare(t)
			var pushes atomic.Int32
			url := serve(t, remote, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
				if r.Method == http.MethodPost && strings.HasSuffix(r.URL.Path, "git-receive-pack") && pushes.Add(1) == 1 {
					fail(w, r, next)
					return
				}
				next.ServeHTTP(w, r)
			})
			s := storetest.Open(t, gitstate.Options{RemoteURL: url, Credentials: tokenFor(url)})
			r, err := s.Queue.Update(t.Context(), "b", storetest.Put("ours", map[string]string{"f": "1"}))
			if err != nil || r.Attempts != 2 {
				t.Errorf("Update = %+v, %v; want success in 2 attempts", r, err)
			}
		})
	}
}

func TestHTTPRefusals(t *testing.T) {
	t.Parallel()
	status := func(code int, body string) func(http.ResponseWriter, *http.Request, http.Handler) {
		return func(w http.ResponseWriter, r *http.Request, next http.Handler) {
			if strings.Contains(r.URL.String(), "receive-pack") {
				http.Error(w, body, code)
				return
			}
			next.ServeHTTP(w, r)
		}
	}
	for name, c := range map[string]struct {
		filter func(http.ResponseWriter, *http.Request, http.Handler)
		token  string
		want   transport.Kind
	}{
		"no permission": {status(403, "Permission to acme/deploy.git denied to github-actions[bot]."), canary, transport.Denied},
		"archived":      {status(403, "This repository was archived so it is read-only."), canary, transport.Denied},
		"hidden":        {status(404, "Repository not found."), canary, transport.NotFound},
		"too large":     {status(413, ""), canary, transport.Quota},
		"unavailable":   {status(503, "try again"), canary, transport.Unavailable},
		"too many":      {status(429, ""), canary, transport.Limited},
		"wrong token":   {nil, canary + "x", transport.Auth},
		"upload forbidden": {func(w http.ResponseWriter, r *http.Request, next http.Handler) {
			if r.Method == http.MethodPost {
				status(403, "Forbidden")(w, r, next)
				return
			}
			next.ServeHTTP(w, r)
		}, canary, transport.Denied},
		"odd status code": {status(418, "teapot"), canary, transport.Other},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			remote := gittest.Bare(t)
			var sent atomic.Int32
			url := serve(t, remote, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
				sent.Add(1)
				c.filter(w, r, next)
			})
			s := storetest.Open(t, gitstate.Options{
				RemoteURL:   strings.Replace(url, "http://", "http://someone:"+canary+"pw@", 1),
				Credentials: transport.Credentials{Token: c.token, TokenURLs: []string{url}},
				Retry:       gitstate.Retry{Attempts: 2},
			})
			head := next(t, s, gitstate.EmptySnapshot(), map[string]string{"f": "1"})
			_, err := s.Publisher.Publish(t.Context(), "b", head.Revision(), "")
			var refusal *transport.PushError
			if !errors.As(err, &refusal) || refusal.Kind != c.want {
				t.Fatalf("error = %v, want %s", err, c.want)
			}
			noSecrets(t, err)
			if c.want != transport.Other && refusal.Fix == "" {
				t.Error("the error names no remedy")
			}
		})
	}
}

func noSecrets(t *testing.T, err error) {
	t.Helper()
	for ; err != nil; err = errors.Unwrap(err) {
		for _, secret := range []string{canary, "someone", "eC1hY2Nlc3MtdG9rZW4"} {
			if strings.Contains(err.Error(), secret) {
				t.Errorf("%q occurs in %q", secret, err)
			}
		}
	}
}

func TestFetchErrors(t *testing.T) {
	t.Parallel()
	url := serve(t, gittest.Bare(t), nil)
	closed := httptest.NewServer(nil)
	closed.Close()
	slow := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }))
	defer slow.Close()
	for name, c := range map[string]struct {
		url  string
		want transport.Kind
	}{
		"no repository":        {filepath.Join(t.TempDir(), "nowhere"), transport.NotFound},
		"not found":            {url + "x", transport.NotFound},
		"nobody listens":       {closed.URL + "/x.git", transport.Unavailable},
		"no answer":            {slow.URL + "/x.git", transport.Timeout},
		"other server's token": {strings.Replace(url, "127.0.0.1", "localhost", 1), transport.Auth},
	} {
		idleTimeout := time.Minute
		if c.want == transport.Timeout {
			idleTimeout = 300 * time.Millisecond
		}
		s := storetest.Open(t, gitstate.Options{
			RemoteURL: c.url, Timeout: idleTimeout, Credentials: transport.Credentials{Token: canary, TokenURLs: []string{url[:len(url)-len("remote.git")]}},
		})
		_, err := s.Remote.Fetch(t.Context(), "b")
		var fault *transport.FetchError
		if !errors.As(err, &fault) || fault.Kind != c.want || fault.Fix == "" {
			t.Errorf("%s: error = %v, want %s", name, err, c.want)
			continue
		}
		noSecrets(t, err)
		if timeout := errors.Is(err, context.DeadlineExceeded); timeout != (c.want == transport.Timeout) {
			t.Errorf("%s: is a deadline error: %v", name, timeout)
		}
	}
}

func TestCancelledFetch(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	slow := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { cancel(); <-r.Context().Done() }))
	defer slow.Close()
	s := storetest.Open(t, gitstate.Options{RemoteURL: slow.URL + "/x.git"})
	if _, err := s.Remote.Fetch(ctx, "b"); !errors.Is(err, context.Canceled) {
		t.Errorf("error = %v, want context.Canceled", err)
	}
}

// What actions/checkout leaves in the clone, and credential helpers, serve people who run the command line.
func TestHTTPGitFallback(t *testing.T) {
	t.Parallel()
	remote, ids := storetest.SourceRemote(t, 1)
	url := serve(t, remote, nil)
	for name, config := range map[string][]string{
		"extra header": {"http." + url[:len(url)-len("remote.git")] + ".extraheader", "AUTHORIZATION: basic eC1hY2Nlc3MtdG9rZW46Z2hzX2NhbmFyeTAxMjM0NTY3ODk="},
		"helper":       {"credential.helper", "!f() { test \"$1\" = get && echo username=x-access-token && echo password=" + canary + "; }; f"},
	} {
		clone := filepath.Join(t.TempDir(), "clone")
		gittest.Run(t, ".", "init", "--quiet", clone)
		gittest.Run(t, clone, "remote", "add", "origin", url)
		gittest.Run(t, clone, append([]string{"config"}, config...)...)
		s := storetest.Open(t, gitstate.Options{Workspace: clone, Credentials: transport.Credentials{GitFallback: true}})
		if got := storetest.Fetch(t, s, "main").Revision(); got != ids[0] {
			t.Errorf("%s: main = %s, want %s", name, got, ids[0])
		}
		storetest.Publish(t, s, "b", "m", map[string]string{"f": name})
		_, err := storetest.Open(t, gitstate.Options{Workspace: clone}).Remote.Fetch(t.Context(), "main")
		var fault *transport.FetchError
		if !errors.As(err, &fault) || fault.Kind != transport.Auth {
			t.Errorf("%s, not allowed: error = %v, want Auth", name, err)
		}
		noSecrets(t, err)
	}
}

// Headers that Git's configuration sends go with every request, a gateway before the server may ask for them: all that Git
// sends, in its order, to this server, and none of them is in an error.
func TestExtraHeaders(t *testing.T) {
	t.Parallel()
	remote, ids := storetest.SourceRemote(t, 1)
	url := serve(t, remote, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if got := strings.Join(r.Header.Values("X-Gateway"), ","); got != "general,exact" || r.Header.Get("X-Gateway-Secret") != "sesame-open" || r.Header.Get("X-Other") != "" || r.Header.Get("X-Late")+r.Header.Get("X-Dropped") != "" {
			http.Error(w, "sign in at the gateway, not with "+r.Header.Get("X-Gateway-Secret"), http.StatusForbidden)
			return
		}
		next.ServeHTTP(w, r)
	})
	server := url[:len(url)-len("remote.git")]
	clone := filepath.Join(t.TempDir(), "clone")
	gittest.Run(t, ".", "init", "--quiet", clone)
	gittest.Run(t, clone, "remote", "add", "origin", url)
	settings, err := os.OpenFile(filepath.Join(clone, ".git", "config"), os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	_, err = fmt.Fprintf(settings, `
[http]
	extraHeader = X-Dropped: by the empty value
	extraHeader =
	extraHeader = X-Gateway: general
[http "%[1]s"]
	extraHeader = AUTHORIZATION: basic eC1hY2Nlc3MtdG9rZW46Z2hzX2NhbmFyeTAxMjM0NTY3ODk=
	extraHeader = X-Gateway: exact
	extraHeader = X-Gateway-Secret: sesame-open
[http "https://other.test/"]
	extraHeader = X-Other: 1
[http]
	extraHeader = X-Late: less exact than those before it
`, server)
	if err = errors.Join(err, settings.Close()); err != nil {
		t.Fatal(err)
	}
	// Git agrees.
	if got := gittest.Run(t, clone, "ls-remote", "origin", "main"); !strings.HasPrefix(got, ids[0]) {
		t.Errorf("git ls-remote = %q", got)
	}
	for name, credentials := range map[string]transport.Credentials{"alone": {}, "beside a token": tokenFor(url)} {
		credentials.GitFallback = true
		s := storetest.Open(t, gitstate.Options{Workspace: clone, Credentials: credentials})
		if got := storetest.Fetch(t, s, "main").Revision(); got != ids[0] {
			t.Errorf("%s: main = %s, want %s", name, got, ids[0])
		}
		storetest.Publish(t, s, "b", "m", map[string]string{"f": name})
	}
	gittest.Run(t, clone, "config", "--add", "http."+server+".extraHeader", "X-Late: 1")
	_, err = storetest.Open(t, gitstate.Options{Workspace: clone, Credentials: transport.Credentials{GitFallback: true}}).Remote.Fetch(t.Context(), "main")
	if err == nil || !strings.Contains(err.Error(), "sign in at the gateway, not with ***") {
		t.Errorf("error = %v", err)
	}
}
