package chartrepo

import (
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	memory "github.com/google/go-containerregistry/pkg/registry"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"github.com/google/go-containerregistry/pkg/v1/types"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/chart"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// serve starts a server for the time of a test, and returns its host.
func serve(t *testing.T, handler http.Handler) string {
	t.Helper()
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return server.Listener.Addr().String()
}

// registryWith returns a registry that has the served chart under some names, and the digest of its manifest.
func registryWith(t *testing.T, references ...string) (http.Handler, string) {
	t.Helper()
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	store := memory.New(memory.Logger(log.New(io.Discard, "", 0)))
	host := serve(t, store)
	image, err := mutate.AppendLayers(mutate.MediaType(empty.Image, types.OCIManifestSchema1), static.NewLayer([]byte(servedChart), chartLayers[0]))
	must(err)
	for _, reference := range references {
		tag, err := name.NewTag(host + "/" + reference)
		must(err)
		must(remote.Write(tag, image))
	}
	digest, err := image.Digest()
	must(err)
	return store, digest.String()
}

// indexWith serves a repository whose index lists web 1.0.0 at an address.
func indexWith(address, digest string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		_, _ = fmt.Fprintf(w, "entries: {web: [{version: 1.0.0, urls: [%q], digest: %q}]}", address, digest)
	}
}

func TestIndexMayPointToARegistry(t *testing.T) {
	t.Parallel()
	store, ofManifest := registryWith(t, "vendor/web:1.0.0", "vendor/renamed:2.0.0_build")
	host := serve(t, store)
	ofArchive, wrong := document.SHA256Hex([]byte(servedChart)), document.SHA256Hex([]byte("another archive"))
	for title, test := range map[string]struct{ address, digest, failure string }{
		"the digest of the archive":  {address: "oci://HOST/vendor/web:1.0.0", digest: ofArchive},
		"the digest of the manifest": {address: "oci://HOST/vendor/web:1.0.0", digest: ofManifest},
		"another digest":             {"oci://HOST/vendor/web:1.0.0", wrong, "but the repository's index says sha256:" + wrong},
		"another name and tag":       {address: "oci://HOST/vendor/renamed:2.0.0+build"},
		"no tag":                     {address: "oci://HOST/vendor/web"},
		"a digest for a tag":         {address: "oci://HOST/vendor/renamed:gone@" + ofManifest},
		"a missing tag":              {"oci://HOST/vendor/web:1.0.1", "", "check the name and the version"},
		"no repository":              {"oci://HOST/Vendor/web:1.0.0", "", "contact the repository's operator"},
		"another scheme":             {"ftp://HOST/web.tgz", "", "no HTTP or OCI address"},
	} {
		t.Run(title, func(t *testing.T) {
			t.Parallel()
			checkFetch(t, t.TempDir(), "http://"+serve(t, indexWith(strings.Replace(test.address, "HOST", host, 1), test.digest)), test.failure)
		})
	}
}

func TestRegistryOfAnIndexGetsOnlyItsOwnLogin(t *testing.T) {
	t.Parallel()
	store, _ := registryWith(t, "vendor/web:1.0.0")
	host := serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch _, password, sent := r.BasicAuth(); {
		case password == "of-registry":
			store.ServeHTTP(w, r)
		case sent:
			t.Errorf("the registry got the password %q", password)
		default:
			w.Header().Set("WWW-Authenticate", `Basic realm="charts"`)
			w.WriteHeader(http.StatusUnauthorized)
		}
	}))
	repository := serve(t, indexWith("oci://"+host+"/vendor/web:1.0.0", ""))
	web := chart.Dependency{Name: "web", Version: "1.0.0", Repository: "http://user:from-url@" + repository}
	client := New(registry.Options{Env: []string{"HOME=" + t.TempDir()}})
	logins := []registry.Login{{Registry: repository, Username: "user", Password: "of-repository"}}
	_, err := client.WithLogins(logins).Fetch(t.Context(), io.Discard, web)
	if text := fmt.Sprint(err); !strings.Contains(text, "log in to "+host) || strings.Contains(text, "from-url") {
		t.Errorf("want the advice to log in to the registry, got %v", err)
	}
	logins = append(logins, registry.Login{Registry: host, Username: "user", Password: "of-registry"})
	if _, err := client.WithLogins(logins).Fetch(t.Context(), io.Discard, web); err != nil {
		t.Error(err)
	}
}

func TestMissingChartOfARegistry(t *testing.T) {
	t.Parallel()
	store, _ := registryWith(t, "vendor/web:0.9.0")
	for _, path := range []string{"/vendor", "/misspelt"} {
		checkFetch(t, t.TempDir(), "oci://"+serve(t, store)+path, "check the name and the version")
	}
}
