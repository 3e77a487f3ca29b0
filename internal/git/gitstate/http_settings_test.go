package gitstate_test

import (
	"encoding/pem"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/git/storetest"
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// What Git does in the same clone: its settings for certificates and proxies count, or the error names them.
func TestGitsSettingsOfHTTP(t *testing.T) {
	t.Parallel()
	remote, ids := storetest.SourceRemote(t, 1)
	server := httptest.NewUnstartedServer(gitHandler(t, remote, nil))
	server.Config.ErrorLog = log.New(io.Discard, "", 0) // handshakes are meant to fail
	server.StartTLS()
	t.Cleanup(server.Close)
	url := server.URL + "/" + filepath.Base(remote)
	authority := filepath.Join(t.TempDir(), "ca.pem")
	gittest.Write(t, authority, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})))
	var proxied atomic.Int32
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		proxied.Add(1)
		if r.Header.Get("Proxy-Authorization") == "" {
			w.Header().Set("Proxy-Authenticate", "Basic")
			w.WriteHeader(http.StatusProxyAuthRequired)
			return
		}
		gitHandler(t, remote, nil).ServeHTTP(w, r)
	}))
	t.Cleanup(proxy.Close)
	atProxy := strings.Replace(proxy.URL, "http://", "http://user:sesame@", 1)
	for name, tc := range map[string]struct {
		url    string
		git    []string // name and value of settings
		web    transport.HTTPSettings
		says   []string // of an error; none: it works
		unsaid string
	}{
		"unknown authority":                     {url: url, says: []string{"unknown authority", "SSL_CERT_FILE", "http.sslCAInfo"}, unsaid: "not honoured"},
		"http.sslCAInfo":                        {url: url, git: []string{"http.sslCAInfo", authority}},
		"http.sslCAInfo for this server":        {url: url, git: []string{"http." + server.URL + "/.sslCAInfo", authority}},
		"http.sslCAInfo for another server":     {url: url, git: []string{"http.https://other.test/.sslCAInfo", authority}, says: []string{"unknown authority"}},
		"http.sslCAPath":                        {url: url, git: []string{"http.sslCAPath", filepath.Dir(authority)}},
		"GIT_SSL_CAINFO":                        {url: url, web: transport.HTTPSettings{CAFile: authority}},
		"GIT_SSL_CAINFO that is not there":      {url: url, web: transport.HTTPSettings{CAFile: authority + "x"}, says: []string{authority + "x", "GIT_SSL_CAINFO"}},
		"http.sslVerify=false":                  {url: url, git: []string{"http.sslVerify", "false"}, says: []string{"ignored Git settings: http.sslVerify=false"}},
		"GIT_SSL_NO_VERIFY":                     {url: url, web: transport.HTTPSettings{Unverified: true}, says: []string{"ignored Git settings: GIT_SSL_NO_VERIFY"}},
		"http.sslCert that is not there":        {url: url, git: []string{"http.sslCert", authority + "x"}, says: []string{"client certificate " + authority + "x"}},
		"http.proxy":                            {url: "http://git.test/" + filepath.Base(remote), git: []string{"http.proxy", atProxy}},
		"http.proxy without scheme":             {url: "http://git.test/" + filepath.Base(remote), git: []string{"http.proxy", strings.TrimPrefix(atProxy, "http://")}},
		"remote.origin.proxy":                   {url: "http://git.test/" + filepath.Base(remote), git: []string{"remote.origin.proxy", atProxy, "http.proxy", "http://127.0.0.1:1"}},
		"a proxy that asks for a password":      {url: "http://git.test/x.git", git: []string{"http.proxy", proxy.URL}, says: []string{"the proxy " + proxy.URL + " asks for", "http.proxy"}},
		"a proxy that asks, before https":       {url: "https://git.test/x.git", git: []string{"http.proxy", proxy.URL}, says: []string{"the proxy " + proxy.URL + " asks for"}},
		"a proxy whose password is wrong there": {url: "https://git.test/x.git", git: []string{"http.proxy", "http://127.0.0.1:port"}, says: []string{"http.proxy is not a proxy URL"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			clone := t.TempDir()
			gittest.Run(t, clone, "init", "--quiet")
			gittest.Run(t, clone, "remote", "add", "origin", tc.url)
			for i := 0; i+1 < len(tc.git); i += 2 {
				gittest.Run(t, clone, "config", tc.git[i], tc.git[i+1])
			}
			credentials := tokenFor(tc.url)
			credentials.Web = tc.web
			head, _, err := storetest.Open(t, gitstate.Options{Workspace: clone, Credentials: credentials}).Remote.Head(t.Context(), "main")
			if len(tc.says) == 0 && (err != nil || head != ids[0]) {
				t.Fatalf("Head = %q, %v; want %s", head, err, ids[0])
			}
			for _, part := range tc.says {
				if err == nil || !strings.Contains(err.Error(), part) {
					t.Errorf("the error does not say %q: %v", part, err)
				}
			}
			if err != nil && (strings.Contains(err.Error(), "sesame") || tc.unsaid != "" && strings.Contains(err.Error(), tc.unsaid)) {
				t.Errorf("the error says too much: %v", err)
			}
		})
	}
}
