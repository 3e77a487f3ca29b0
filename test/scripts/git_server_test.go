package scripts

import (
	"errors"
	"net/http"
	"net/http/cgi"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"
)

// cmdGitServer serves $REMOTE over HTTP at $GIT_URL, with the capabilities of a forge. It appends a line to $STATE/requests for each request.
func cmdGitServer(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 0 {
		ts.Fatalf("usage: git-server")
	}
	remote, log := ts.Getenv("REMOTE"), filepath.Join(ts.Getenv("STATE"), "requests")
	tokenFile, privateFile := filepath.Join(ts.Getenv("STATE"), "push-token"), filepath.Join(ts.Getenv("STATE"), "private")
	git(ts, remote, "config", "uploadpack.allowFilter", "true")
	program, err := exec.LookPath("git")
	ts.Check(err)
	backend := &cgi.Handler{Path: program, Args: []string{"http-backend"},
		Env: []string{"GIT_PROJECT_ROOT=" + filepath.Dir(remote), "GIT_HTTP_EXPORT_ALL=1", "REMOTE_USER=test"}}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := appendLine(log, r.Method+" "+r.URL.Path); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		if lacksLogin(r, privateFile) {
			w.Header().Set("WWW-Authenticate", `Basic realm="Git"`)
			http.Error(w, "Access denied.", http.StatusUnauthorized)
			return
		}
		if !mayAccess(r, tokenFile) {
			http.Error(w, "You are not allowed to upload code.", http.StatusForbidden)
			return
		}
		backend.ServeHTTP(w, r)
	}))
	ts.Defer(server.Close)
	ts.Setenv("GIT_URL", server.URL+"/"+filepath.Base(remote))
}

// lacksLogin reports whether a request has no password, although privateFile exists.
func lacksLogin(r *http.Request, privateFile string) bool {
	_, err := os.Stat(privateFile)
	_, password, _ := r.BasicAuth()
	return err == nil && password == ""
}

// mayAccess reports whether a request only reads, or has the password in tokenFile. Without that file, anybody may push.
func mayAccess(r *http.Request, tokenFile string) bool {
	token, err := os.ReadFile(tokenFile)
	if err != nil || !strings.HasSuffix(r.URL.String(), "git-receive-pack") {
		return true
	}
	_, password, _ := r.BasicAuth()
	return password == strings.TrimSpace(string(token))
}

func appendLine(name, line string) error {
	f, err := os.OpenFile(name, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_, err = f.WriteString(line + "\n")
	return errors.Join(err, f.Close())
}
