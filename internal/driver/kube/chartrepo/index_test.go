package chartrepo

import (
	"bytes"
	"compress/gzip"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/chart"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

const servedChart = "the archive of web"

// serveIndex serves a repository whose index lists web 1.0.0 with a digest.
func serveIndex(digest string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/index.yaml" {
			_, _ = fmt.Fprintf(w, "entries: {web: [{version: 1.0.0, urls: [web.tgz], digest: %q}]}", digest)
			return
		}
		_, _ = io.WriteString(w, servedChart)
	}
}

// checkFetch downloads web 1.0.0 with Helm's files in dir. It expects the chart, or else an error with the text failure.
func checkFetch(t *testing.T, dir, repository, failure string) {
	t.Helper()
	client := New(registry.Options{Env: []string{"HELM_CONFIG_HOME=" + dir}})
	got, err := client.Fetch(t.Context(), io.Discard, chart.Dependency{Name: "web", Version: "1.0.0", Repository: repository})
	if failure == "" && (err != nil || string(got[0].Data) != servedChart) {
		t.Errorf("want the chart, got %v and %v", got, err)
	}
	if failure != "" && (got != nil || !strings.Contains(fmt.Sprint(err), failure)) {
		t.Errorf("want an error with %q, got %v and %v", failure, got, err)
	}
}

func TestChartMustHaveTheDigestOfTheIndex(t *testing.T) {
	t.Parallel()
	right, wrong := document.SHA256Hex([]byte(servedChart)), document.SHA256Hex([]byte("another archive"))
	for name, test := range map[string]struct{ digest, failure string }{
		"the same digest":  {digest: right},
		"another spelling": {digest: "sha256:" + strings.ToUpper(right)},
		"no digest":        {},
		"another digest":   {wrong, "has the digest sha256:" + right + ", but the repository's index says sha256:" + wrong},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := httptest.NewServer(serveIndex(test.digest))
			defer server.Close()
			checkFetch(t, t.TempDir(), server.URL, test.failure)
		})
	}
}

// A web server or a bucket may derive the header from the ending .tgz.
func TestOnlyTheIndexIsDecompressed(t *testing.T) {
	t.Parallel()
	compressed := func(text string) []byte {
		var data bytes.Buffer
		w := gzip.NewWriter(&data)
		_, _ = io.WriteString(w, text)
		_ = w.Close()
		return data.Bytes()
	}
	archive := compressed(servedChart)
	files := map[string][]byte{"/web.tgz": archive,
		"/index.yaml": compressed("entries: {web: [{version: 1.0.0, urls: [moved.tgz], digest: '" + document.SHA256Hex(archive) + "'}]}")}
	host := serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if files[r.URL.Path] == nil {
			http.Redirect(w, r, "/web.tgz", http.StatusFound)
			return
		}
		w.Header().Set("Content-Encoding", "gzip")
		_, _ = w.Write(files[r.URL.Path])
	}))
	client := New(registry.Options{Env: []string{"HELM_CONFIG_HOME=" + t.TempDir()}})
	got, err := client.Fetch(t.Context(), io.Discard, chart.Dependency{Name: "web", Version: "1.0.0", Repository: "http://" + host})
	if err != nil || !bytes.Equal(got[0].Data, archive) {
		t.Errorf("want the archive as it was sent, got %v and %v", got, err)
	}
}

func TestCAFileOfARepositoryMustBePEM(t *testing.T) {
	t.Parallel()
	server := httptest.NewTLSServer(serveIndex(""))
	defer server.Close()
	der := server.Certificate().Raw
	for authority, failure := range map[string]string{
		string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})): "",
		string(der): "ca.crt has no certificate in PEM format",
	} {
		dir := t.TempDir()
		entry := fmt.Sprintf("repositories: [{url: %q, caFile: %q}]", server.URL, filepath.Join(dir, "ca.crt"))
		for name, text := range map[string]string{"ca.crt": authority, "repositories.yaml": entry} {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		checkFetch(t, dir, server.URL, failure)
	}
}

// An index may list a chart on any server. The requests of this test are never sent.
func TestCredentialsGoOnlyToTheirServer(t *testing.T) {
	t.Parallel()
	const own, withLogin, other = "https://charts.example.test", "https://user:from-url@charts.example.test", "https://cdn.example.test"
	const plain = "http://charts.example.test"
	ofUnit := []registry.Login{{Registry: "charts.example.test", Username: "user", Password: "from-unit"}}
	ofHelm := repositoryEntry{Username: "user", Password: "from-helm"}
	forAll := repositoryEntry{Username: "user", Password: "from-helm", PassCredentialsAll: true}
	for name, test := range map[string]struct {
		repository, address string
		logins              []registry.Login
		entry               repositoryEntry
		want                string
	}{
		"no login":                          {repository: own, address: own},
		"the login in the URL":              {repository: withLogin, address: own, want: "from-url"},
		"Helm's login before the URL's":     {repository: withLogin, address: own, entry: ofHelm, want: "from-helm"},
		"the Unit's login before Helm's":    {repository: withLogin, address: own, entry: ofHelm, logins: ofUnit, want: "from-unit"},
		"a chart on another server":         {repository: withLogin, address: other, entry: ofHelm, logins: ofUnit},
		"a chart on another port":           {repository: withLogin, address: own + ":8443", entry: ofHelm, logins: ofUnit},
		"a chart without TLS":               {repository: withLogin, address: plain, entry: ofHelm, logins: ofUnit},
		"a repository without TLS":          {repository: plain, address: plain, logins: ofUnit, want: "from-unit"},
		"pass_credentials_all":              {repository: own, address: other, entry: forAll, logins: ofUnit, want: "from-helm"},
		"the Unit's login for a chart only": {repository: other, address: own, entry: ofHelm, logins: ofUnit, want: "from-unit"},
	} {
		repository, err := url.Parse(test.repository)
		if err != nil {
			t.Fatal(err)
		}
		request := httptest.NewRequest(http.MethodGet, test.address+"/web.tgz", nil)
		(&repositories{logins: test.logins}).authorize(request, test.entry, repository, request.URL)
		if _, got, _ := request.BasicAuth(); got != test.want {
			t.Errorf("%s: want the password %q, got %q", name, test.want, got)
		}
	}
}

func TestChartsOfAUnitsLoginAreNotSharedWithOtherUnits(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, password, _ := r.BasicAuth(); password != "from-unit" {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		serveIndex("")(w, r)
	}))
	defer server.Close()
	shared := New(registry.Options{Env: []string{"HELM_CONFIG_HOME=" + t.TempDir()}})
	web := chart.Dependency{Name: "web", Version: "1.0.0", Repository: server.URL}
	logins := []registry.Login{{Registry: server.Listener.Addr().String(), Username: "user", Password: "from-unit"}}
	if _, err := shared.WithLogins(logins).Fetch(t.Context(), io.Discard, web); err != nil {
		t.Fatal(err)
	}
	if _, err := shared.Fetch(t.Context(), io.Discard, web); !strings.Contains(fmt.Sprint(err), "401 Unauthorized (access with: no credentials)") {
		t.Errorf("want a Unit without the login refused, got %v", err)
	}
}
