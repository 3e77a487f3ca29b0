package manifests

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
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

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"github.com/google/go-containerregistry/pkg/v1/types"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/chart"
)

const password = "canary-of-the-charts"

// cacheChart is a packed chart, as "helm package" makes one.
func cacheChart(t *testing.T, version string) []byte {
	t.Helper()
	var packed bytes.Buffer
	compressed := gzip.NewWriter(&packed)
	archive := tar.NewWriter(compressed)
	for _, f := range []struct{ name, text string }{
		{"cache/Chart.yaml", "apiVersion: v2\nname: cache\nversion: " + version + "\n"},
		{"cache/values.yaml", "size: 1\n"},
		{"cache/templates/cache.yaml", "{apiVersion: v1, kind: ConfigMap, metadata: {name: cache}, data: {version: {{ .Chart.Version | quote }}, size: {{ .Values.size | quote }}}}\n"},
	} {
		check(t, archive.WriteHeader(&tar.Header{Name: f.name, Mode: 0o644, Size: int64(len(f.text))}))
		_, err := archive.Write([]byte(f.text))
		check(t, err)
	}
	check(t, archive.Close())
	check(t, compressed.Close())
	return packed.Bytes()
}

// guarded lets those pass who have the password, when there is one to have.
func guarded(secret string, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, got, _ := r.BasicAuth(); secret != "" && got != secret {
			w.Header().Set("WWW-Authenticate", `Basic realm="charts"`)
			http.Error(w, "who are you", http.StatusUnauthorized)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// renderShop renders a chart that needs the chart cache of a repository, and returns its manifest and version.
func renderShop(t *testing.T, repository, version, lock string, change ...func(*Options)) (manifest, renderer string, err error) {
	t.Helper()
	files := map[string]string{
		"Chart.yaml":          "apiVersion: v2\nname: shop\nversion: 1.0.0\ndependencies: [{name: cache, version: " + version + ", repository: '" + repository + "'}]\n",
		"values.yaml":         "cache: {size: 7}\n",
		"templates/shop.yaml": "{apiVersion: v1, kind: ConfigMap, metadata: {name: shop}}\n",
	}
	if lock != "" {
		files["Chart.lock"] = "digest: sha256:x\ndependencies: [{name: cache, version: " + lock + ", repository: '" + repository + "'}]\n"
	}
	mask := driver.NewMasker()
	payload, err := render(t, files, "{type: helm, releaseName: shop, namespace: shop, values: {}}", append(change, func(o *Options) { o.Mask = mask })...)
	if err != nil {
		return "", "", err
	}
	return string(payload.Files[manifestFile]), payload.Metadata.Get("version").Str(), nil
}

func wantCache(t *testing.T, manifest, renderer, version string, archive []byte) {
	t.Helper()
	if want := `data: {version: "` + version + `", size: "7"}`; !strings.Contains(manifest, want) {
		t.Errorf("want %s of the dependency, got\n%s", want, manifest)
	}
	if want := chart.Version + "+sdk cache-" + version + "@sha256:" + document.SHA256Hex(archive); renderer != want {
		t.Errorf("recorded version: want %s, got %s", want, renderer)
	}
}

// TestChartsOfRepository takes a dependency from an HTTP server with an index.
func TestChartsOfRepository(t *testing.T) {
	t.Parallel()
	archive := cacheChart(t, "2.0.1")
	digest := document.SHA256Hex(archive)
	for title, tc := range map[string]struct {
		version, lock string // "" for "2.0.1", and for none
		digest        string // in the index, "" for the right one
		secret        string // of the server, "" for none
		known         string // the password of repositories.yaml
		fails         string
	}{
		"exact version":         {},
		"range with a lock":     {version: "^2.0.0", lock: "2.0.1"},
		"range without a lock":  {version: "^2.0.0", fails: "it has no Chart.lock that pins the version of cache"},
		"lock of another range": {version: "^3.0.0", lock: "2.0.1", fails: "its Chart.lock does not match cache ^3.0.0"},
		"version is gone":       {version: "2.0.2", fails: "fetch the chart cache 2.0.2 from https://SERVER/charts: the repository's index does not have it"},
		"another digest":        {digest: strings.Repeat("0", 64), fails: "cache.tgz has the digest sha256:" + digest + ", but the repository's index says sha256:000"},
		"credentials":           {secret: password, known: password},
		"no credentials":        {secret: password, fails: "index.yaml: the server answered 401 Unauthorized (access with: no credentials); set chartLogins of a HelmRelease, or log in with helm repo add"},
		"wrong credentials":     {secret: password, known: "canary-of-others", fails: "(access with: the login of HOME/repositories.yaml); check that this login may read the chart"},
	} {
		t.Run(title, func(t *testing.T) {
			t.Parallel()
			mux := http.NewServeMux()
			server := httptest.NewTLSServer(guarded(tc.secret, mux))
			t.Cleanup(server.Close)
			mux.HandleFunc("/charts/index.yaml", func(w http.ResponseWriter, _ *http.Request) {
				_, _ = fmt.Fprintf(w, "apiVersion: v1\nentries: {cache: [{name: cache, version: 2.0.1, urls: [files/cache.tgz], digest: '%s'}]}\n", or(tc.digest, digest))
			})
			mux.HandleFunc("/charts/files/cache.tgz", func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(archive) })
			home := helmHome(t, server, tc.known)
			manifest, renderer, err := renderShop(t, server.URL+"/charts", or(tc.version, "2.0.1"), tc.lock, home.options)
			if tc.fails != "" {
				want := strings.NewReplacer("SERVER", server.Listener.Addr().String(), "HOME", home.dir).Replace(tc.fails)
				if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "canary") {
					t.Errorf("want %q, got %v", want, err)
				}
				return
			}
			check(t, err)
			wantCache(t, manifest, renderer, "2.0.1", archive)
		})
	}
}

func or(text, instead string) string {
	if text == "" {
		return instead
	}
	return text
}

// A home is where Helm keeps what "helm repo add" was told.
type home struct{ dir string }

func helmHome(t *testing.T, server *httptest.Server, secret string) home {
	t.Helper()
	h := home{t.TempDir()}
	authority := filepath.Join(h.dir, "ca.pem")
	check(t, os.WriteFile(authority, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}), 0o600))
	login := ""
	if secret != "" {
		login = ", username: robot, password: " + secret
	}
	check(t, os.WriteFile(filepath.Join(h.dir, "repositories.yaml"), []byte("repositories: [{name: a, url: "+server.URL+"/charts/, caFile: "+authority+login+"}]\n"), 0o600))
	return h
}

func (h home) options(o *Options) { o.Env = append(o.Env, "HELM_CONFIG_HOME="+h.dir, "HOME="+h.dir) }

// TestChartsElsewhereGetNoLogin: an index may send anywhere, credentials do not go along.
func TestChartsElsewhereGetNoLogin(t *testing.T) {
	t.Parallel()
	archive, sent := cacheChart(t, "2.0.1"), make(chan string, 1)
	files := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		sent <- r.Header.Get("Authorization")
		_, _ = w.Write(archive)
	}))
	t.Cleanup(files.Close)
	server := httptest.NewTLSServer(guarded(password, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = fmt.Fprintf(w, "entries: {cache: [{version: v2.0.1, urls: ['%s/cache.tgz']}]}\n", files.URL)
	})))
	t.Cleanup(server.Close)
	manifest, renderer, err := renderShop(t, server.URL+"/charts", "2.0.1", "", helmHome(t, server, password).options)
	check(t, err)
	wantCache(t, manifest, renderer, "2.0.1", archive)
	if got := <-sent; got != "" {
		t.Errorf("want no credentials sent, got %s", got)
	}
}

// TestChartsOfRegistry takes a dependency from an OCI registry.
func TestChartsOfRegistry(t *testing.T) {
	t.Parallel()
	const version = "2.0.1+build.5" // the tag has _ for +
	archive := cacheChart(t, version)
	for title, tc := range map[string]struct {
		secret, known string
		kind          types.MediaType
		tampered      bool
		version       string
		fails         string
	}{
		"public":            {},
		"credentials":       {secret: password, known: password},
		"wrong credentials": {secret: password, known: "canary-of-others", fails: "401 Unauthorized"},
		"no chart":          {kind: types.DockerLayer, fails: "the artifact is not a Helm chart"},
		"tampered":          {tampered: true, fails: "error verifying sha256 checksum"},
		"no such version":   {version: "2.0.2", fails: "pull the chart cache 2.0.2 from oci://HOST/acme: the registry answered 404"},
	} {
		t.Run(title, func(t *testing.T) {
			t.Parallel()
			store := registry.New(registry.Logger(log.New(io.Discard, "", 0)))
			server := httptest.NewServer(guarded(tc.secret, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if tc.tampered && r.Method == http.MethodGet && strings.HasSuffix(r.URL.Path, document.SHA256Hex(archive)) {
					_, _ = w.Write(append(archive[:len(archive)-1:len(archive)-1], archive[len(archive)-1]+1))
					return
				}
				store.ServeHTTP(w, r)
			})))
			t.Cleanup(server.Close)
			host := server.Listener.Addr().String()
			kind := tc.kind
			if kind == "" {
				kind = "application/vnd.cncf.helm.chart.content.v1.tar+gzip"
			}
			image, err := mutate.Append(mutate.MediaType(empty.Image, types.OCIManifestSchema1), mutate.Addendum{Layer: static.NewLayer(archive, kind), MediaType: kind})
			check(t, err)
			direct := httptest.NewServer(store) // the same store, without its guard
			t.Cleanup(direct.Close)
			tag, err := name.NewTag(direct.Listener.Addr().String()+"/acme/cache:2.0.1_build.5", name.StrictValidation)
			check(t, err)
			check(t, remote.Write(tag, image))

			dir := t.TempDir()
			if tc.known != "" {
				check(t, os.WriteFile(filepath.Join(dir, "config.json"), fmt.Appendf(nil, `{"auths": {%q: {"username": "robot", "password": %q}}}`, host, tc.known), 0o600))
			}
			manifest, renderer, err := renderShop(t, "oci://"+host+"/acme", or(tc.version, version), "", func(o *Options) { o.Env = []string{"DOCKER_CONFIG=" + dir, "HOME=" + dir} })
			if tc.fails != "" {
				if want := strings.ReplaceAll(tc.fails, "HOST", host); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "canary") {
					t.Errorf("want %q, got %v", want, err)
				}
				return
			}
			check(t, err)
			wantCache(t, manifest, renderer, version, archive)
		})
	}
}

// TestChartsOfNobody: servers that do not answer, and repositories that are none.
func TestChartsOfNobody(t *testing.T) {
	t.Parallel()
	gone := httptest.NewServer(http.NotFoundHandler())
	gone.Close()
	host := gone.Listener.Addr().String()
	for repository, want := range map[string]string{
		gone.URL + "/charts":                    host + " cannot be reached: ",
		"http://robot:" + password + "@" + host: "fetch the chart cache 1.0.0 from http://" + host + ": " + host + " cannot be reached",
		"oci://" + host + "/acme":               "see that " + host + " can be reached from here",
		"oci://acme":                            "its repository \"acme/cache\" names no registry",
		"ftp://" + host:                         "its repository is not the URL of a chart repository or a registry",
		"file://../cache":                       "the dependency file://../cache: it is not in the repository",
		"@stable":                               "it has no Chart.lock that pins the version of cache",
	} {
		_, _, err := renderShop(t, repository, "1.0.0", "")
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), password) {
			t.Errorf("%s: want %q, got %v", repository, want, err)
		}
	}
}

// TestChartsAreFetchedOnce for all Units of a run.
func TestChartsAreFetchedOnce(t *testing.T) {
	t.Parallel()
	var asked atomic.Int64
	archive := cacheChart(t, "2.0.1")
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		asked.Add(1)
		if strings.HasSuffix(r.URL.Path, "/index.yaml") {
			_, _ = io.WriteString(w, "entries: {cache: [{version: 2.0.1, urls: [cache.tgz]}]}\n")
			return
		}
		_, _ = w.Write(archive)
	}))
	t.Cleanup(server.Close)
	d := New(Options{Env: []string{"HOME=" + t.TempDir()}})
	for range 3 {
		found, err := d.fetchCharts(t.Context(), driver.Rendering{Log: io.Discard}, "render", []chart.Dependency{{Name: "cache", Version: "2.0.1", Repository: server.URL}})
		check(t, err)
		if !bytes.Equal(found[0].Data, archive) {
			t.Error("want the chart")
		}
	}
	if got := asked.Load(); got != 2 {
		t.Errorf("want the index and the chart asked for once, got %d requests", got)
	}
}

// TestStrangersFetchNothing: what a stranger's chart names is not asked.
func TestStrangersFetchNothing(t *testing.T) {
	t.Parallel()
	asked := 0
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { asked++ }))
	t.Cleanup(server.Close)
	source := t.TempDir()
	check(t, os.WriteFile(filepath.Join(source, "Chart.yaml"), []byte("apiVersion: v2\nname: shop\nversion: 1.0.0\ndependencies: [{name: cache, version: 1.0.0, repository: '"+server.URL+"'}]\n"), 0o644))
	spec, err := document.Decode("spec.yaml", []byte("source: {path: .}\nmaterialize: {type: helm, releaseName: shop, namespace: shop, values: {}}\n"))
	check(t, err)
	program, err := os.Executable()
	check(t, err)
	_, err = New(Options{Program: program}).Materialize(t.Context(), driver.Rendering{Spec: spec, SourceDir: source, TempDir: t.TempDir(), Log: io.Discard, Untrusted: &driver.UntrustedSource{Reason: "the pull request comes from a fork"}})
	if err == nil || !strings.Contains(err.Error(), "nothing is downloaded for untrusted code: the pull request comes from a fork") || asked != 0 {
		t.Errorf("want it refused and the server not asked, got %v, %d requests", err, asked)
	}
}
