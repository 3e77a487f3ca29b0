package download_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/opentofu/tofudl/mockmirror"

	"github.com/gitopsctr/gitopsctr/internal/base/cache"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/download"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/tools"
)

// An archiveCounter counts the bytes of the archives that a client receives.
type archiveCounter struct{ bytes int }

func (c *archiveCounter) Write(p []byte) (int, error) {
	c.bytes += len(p)
	return len(p), nil
}

func (c *archiveCounter) RoundTrip(r *http.Request) (*http.Response, error) {
	response, err := http.DefaultTransport.RoundTrip(r)
	if err == nil && (strings.HasSuffix(r.URL.Path, ".zip") || strings.HasSuffix(r.URL.Path, ".tar.gz")) {
		response.Body = struct {
			io.Reader
			io.Closer
		}{io.TeeReader(response.Body, c), response.Body}
	}
	return response, err
}

func TestArchivesAreKeptBetweenJobs(t *testing.T) {
	t.Parallel()
	terraform, tofu := newSite(t, "the program"), mockmirror.NewFromBinary(t, []byte("the program"))
	server := httptest.NewServer(terraform)
	t.Cleanup(server.Close)
	for product, version := range map[tools.Product]string{tools.Terraform: "1.9.9", tools.OpenTofu: "1.0.0"} {
		kept := t.TempDir()
		job := func(name string, downloads bool) {
			t.Helper()
			counter := &archiveCounter{}
			r := download.Releases{Dir: filepath.Join(t.TempDir(), "tools"), Cache: cache.Dir(kept), HTTPClient: &http.Client{Transport: counter},
				Terraform: download.TerraformMirror{URL: server.URL, PublicKey: terraform.publicKey},
				OpenTofu:  download.OpenTofuMirror{APIURL: tofu.APIURL(), DownloadTemplate: tofu.DownloadMirrorURLTemplate(), PublicKey: tofu.GPGKey()}}
			path, err := r.Install(t.Context(), product, version)
			checkInstalled(t, r.Dir, path, err, "")
			if downloads != (counter.bytes > 0) {
				t.Errorf("%s, %s: got %d bytes of archives", product, name, counter.bytes)
			}
		}
		job("the first job", true)
		job("a second job", false)

		files, _ := filepath.Glob(filepath.Join(kept, "*", "*"))
		if len(files) != 1 {
			t.Fatalf("%s: want one kept archive, got %q", product, files)
		}
		for name, data := range newSite(t, "another program").files {
			if strings.HasSuffix(name, ".zip") {
				if err := os.WriteFile(files[0], data, 0o600); err != nil {
					t.Fatal(err)
				}
			}
		}
		job("with a changed entry", true)
		job("after its replacement", false)
	}
}
