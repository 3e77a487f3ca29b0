package manifests

import (
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
)

const argocdToken = "canary-of-argocd"

// An argocd is a server with one Application, shop/web below /cd, for the holder of the token. Answers follow one another; the last stays.
type argocd struct {
	*httptest.Server
	asked atomic.Int64
}

// healthy is an Application that has delivered a revision.
func healthy(revision string) string {
	return `200 {"spec": {"source": {"path": "materialized/web"}}, "status": {"sync": {"status": "Synced", "revision": "` + revision + `"}, "health": {"status": "Healthy"}}}`
}

func newArgoCD(t *testing.T, answers ...string) *argocd {
	t.Helper()
	a := &argocd{}
	a.Server = httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		code, text := http.StatusOK, ""
		switch {
		case r.Header.Get("Authorization") != "Bearer "+argocdToken:
			code, text = http.StatusUnauthorized, `{"error": "x", "code": 16, "message": "invalid session: token has expired"}`
		case r.Method != http.MethodGet || r.URL.Path != "/cd/api/v1/applications/web" || r.URL.Query().Get("appNamespace") != "shop":
			code, text = http.StatusForbidden, `{"code": 7, "message": "permission denied"}`
		default:
			n := min(int(a.asked.Add(1)), len(answers))
			_, err := fmt.Sscanf(answers[n-1], "%d", &code)
			if err != nil {
				panic(http.ErrAbortHandler) // the connection ends
			}
			_, text, _ = strings.Cut(answers[n-1], " ")
		}
		w.WriteHeader(code)
		_, _ = io.WriteString(w, text)
	}))
	a.Config.ErrorLog = log.New(io.Discard, "", 0) // of handshakes that are meant to fail
	a.StartTLS()
	t.Cleanup(a.Close)
	return a
}

// login is what "argocd login" writes, changed by replacements.
func (a *argocd) login(t *testing.T, replace ...string) []string {
	t.Helper()
	authority := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: a.Certificate().Raw})
	text := `contexts: [{name: ci, server: SERVER, user: robot}]
current-context: ci
servers: [{server: SERVER, grpc-web-root-path: /cd, certificate-authority-data: AUTHORITY}]
users: [{name: robot, auth-token: TOKEN}]
`
	text = strings.NewReplacer(replace...).Replace(text)
	text = strings.NewReplacer("SERVER", a.Listener.Addr().String(), "AUTHORITY", base64.StdEncoding.EncodeToString(authority), "TOKEN", argocdToken).Replace(text)
	dir := t.TempDir()
	check(t, os.WriteFile(filepath.Join(dir, "config"), []byte(text), 0o600))
	return []string{"ARGOCD_CONFIG_DIR=" + dir}
}

func observed(t *testing.T, log io.Writer) driver.Unit {
	t.Helper()
	spec, err := document.Decode("spec.yaml", []byte("delivery: {mode: external, observer: {type: argocd, access: api, application: web, applicationNamespace: shop, argocdContext: ci, timeoutSeconds: 60}}\n"))
	check(t, err)
	return drivertest.Unit(driver.Unit{Kind: Kind, QualifiedName: "web", Spec: spec, DesiredRevision: strings.Repeat("a", 40), Log: log})
}

// TestArgoCDServer waits for an Application by the API of the Argo CD server.
func TestArgoCDServer(t *testing.T) {
	t.Parallel()
	revision := strings.Repeat("a", 40)
	progressing := strings.Replace(healthy(revision), "Healthy", "Progressing", 1)
	for name, tc := range map[string]struct {
		answers []string
		login   []string // replacements in the configuration
		env     []string
		fails   string
	}{
		"delivered":                      {answers: []string{healthy(revision)}},
		"not there yet, then delivered":  {answers: []string{`404 {"message": "not found"}`, progressing, healthy(revision)}},
		"server is restarted meanwhile":  {answers: []string{progressing, "gone", "503 busy", healthy(revision)}},
		"server is broken":               {answers: []string{`500 {"message": "no database"}`}, fails: "the server answered 500 Internal Server Error: no database"},
		"answer is no JSON":              {answers: []string{"200 <html>"}, fails: "its JSON cannot be read"},
		"unknown health":                 {answers: []string{strings.Replace(healthy(revision), "Healthy", "Fine", 1)}, fails: `"Fine" is not a known health status`},
		"degraded":                       {answers: []string{strings.Replace(healthy(revision), "Healthy", "Degraded", 1)}, fails: "it is degraded"},
		"token has expired":              {login: []string{"TOKEN", "canary-of-last-year"}, fails: "401 Unauthorized: invalid session: token has expired; log in again"},
		"token of the environment":       {answers: []string{healthy(revision)}, login: []string{"TOKEN", "canary-of-last-year"}, env: []string{"ARGOCD_AUTH_TOKEN=" + argocdToken}},
		"account may not, or no such":    {login: []string{"/cd", "/"}, fails: "403 Forbidden: permission denied; check that the Application exists"},
		"certificate of nobody":          {login: []string{", certificate-authority-data: AUTHORITY", ""}, fails: "certificate signed by unknown authority"},
		"certificate of nobody, allowed": {answers: []string{healthy(revision)}, login: []string{"certificate-authority-data: AUTHORITY", "insecure: true"}},
		"context unknown":                {login: []string{"name: ci", "name: other"}, fails: `has no context "ci"; log in with argocd login --name ci`},
		"context without server":         {login: []string{"certificate-authority-data: AUTHORITY", "core: true"}, fails: "use access: kubernetes"},
		"no configuration":               {env: []string{"ARGOCD_CONFIG_DIR=/nowhere"}, fails: "/nowhere/config does not exist; log in with argocd login in an earlier step, or set ARGOCD_SERVER and ARGOCD_AUTH_TOKEN"},
		"configuration is broken":        {login: []string{"users: ", "users: {"}, fails: "config cannot be read as YAML"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := newArgoCD(t, tc.answers...)
			env := append(server.login(t, tc.login...), tc.env...) // the last one counts
			var log strings.Builder
			result, err := New(Options{Env: env, Mask: driver.NewMasker(), ObserveEvery: time.Millisecond}).Reconcile(t.Context(), observed(t, &log))
			if tc.fails != "" {
				if err == nil || !strings.Contains(err.Error(), tc.fails) || strings.Contains(err.Error()+log.String(), "canary") {
					t.Errorf("want %q, got %v", tc.fails, err)
				}
				return
			}
			check(t, err)
			if got := result.Result.Path("observed", "desiredRevision").Str(); got != revision {
				t.Errorf("evidence: want %s, got %s", revision, got)
			}
			if got := int(server.asked.Load()); got != len(tc.answers) {
				t.Errorf("want %d requests, got %d:\n%s", len(tc.answers), got, &log)
			}
		})
	}
}

// TestArgoCDOfTheEnvironment needs no configuration of the argocd command.
func TestArgoCDOfTheEnvironment(t *testing.T) {
	t.Parallel()
	server := newArgoCD(t, healthy("x"))
	env := []string{"ARGOCD_CONFIG_DIR=/nowhere", "ARGOCD_SERVER=" + server.Listener.Addr().String(), "ARGOCD_AUTH_TOKEN=" + argocdToken}
	_, err := New(Options{Env: env, Mask: driver.NewMasker()}).Verify(t.Context(), observed(t, io.Discard))
	if err == nil || !strings.Contains(err.Error(), "certificate signed by unknown authority") { // the job names it with SSL_CERT_FILE
		t.Errorf("want the server asked, got %v", err)
	}
}

func TestApplicationNameIsOnePathSegment(t *testing.T) {
	t.Parallel()
	server := newArgoCD(t, healthy(strings.Repeat("a", 40)))
	read, err := New(Options{Env: server.login(t), Mask: driver.NewMasker()}).overAPI("ci", "other/../web", "shop")
	check(t, err)
	if _, err := read(t.Context()); err == nil || server.asked.Load() > 0 {
		t.Errorf("want no reading of the Application web, got %d: %v", server.asked.Load(), err)
	}
}
