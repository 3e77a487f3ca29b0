//go:build !light

package scripts

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"log"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"

	ggcr "github.com/google/go-containerregistry/pkg/registry"
	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/bundle"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

func (r *contractRun) check(err error) {
	r.Helper()
	if err != nil {
		r.Fatal(err)
	}
}

// responseOf returns the body that a handler serves for a path.
func responseOf(h http.Handler, path string) string {
	response := httptest.NewRecorder()
	h.ServeHTTP(response, httptest.NewRequest(http.MethodGet, path, nil))
	return response.Body.String()
}

func (r *contractRun) localFile() func() string {
	return func() string {
		data, err := os.ReadFile(filepath.Join(r.vars["STATE"], "live"))
		return fmt.Sprint(string(data), err)
	}
}

func quietRegistry() http.Handler { return ggcr.New(ggcr.Logger(log.New(io.Discard, "", 0))) }

func (r *contractRun) registry() func() string {
	server := quietRegistry()
	r.vars["HOST"] = r.serveFaulty(server, `{"errors": [{"code": "UNSUPPORTED", "message": %q}]}`)
	return func() string {
		live := responseOf(server, "/v2/subject/tags/list")
		for _, tag := range regexp.MustCompile(`input-\w+`).FindAllString(live, -1) {
			live += responseOf(server, "/v2/subject/manifests/"+tag)
		}
		return live
	}
}

func (r *contractRun) bucket() func() string {
	memory := s3mem.New()
	r.check(memory.CreateBucket("site"))
	s3 := gofakes3.New(memory).Server()
	var cacheControl sync.Map // gofakes3 drops this header
	store := func(w http.ResponseWriter, request *http.Request) {
		if request.Method == http.MethodPut {
			cacheControl.Store(request.URL.Path, request.Header.Get("Cache-Control"))
		} else if value, ok := cacheControl.Load(request.URL.Path); ok {
			w.Header().Set("Cache-Control", fmt.Sprint(value))
		}
		s3.ServeHTTP(w, request)
	}
	cloudFront := "http://" + r.serve(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		if strings.Contains(request.URL.Path, "/invalidation") {
			_, _ = io.WriteString(w, "<Invalidation><Id>I1</Id><Status>Completed</Status></Invalidation>")
			return
		}
		request.URL.Path = "/site/" + cmp.Or(request.URL.Path[1:], "index.html")
		store(w, request)
	}))
	maps.Copy(r.vars, map[string]string{
		"BUNDLE": r.pushBundle(), "SITE": cloudFront, "AWS_ENDPOINT_URL_CLOUDFRONT": cloudFront,
		"AWS_ENDPOINT_URL":  "http://" + r.serveFaulty(http.HandlerFunc(store), "<Error><Code>InvalidRequest</Code><Message>%s</Message></Error>"),
		"AWS_ACCESS_KEY_ID": "access-key", "AWS_SECRET_ACCESS_KEY": "secret-key", "AWS_REGION": "us-east-1", "AWS_EC2_METADATA_DISABLED": "true",
	})
	return func() string { return responseOf(s3, "/site") }
}

// pushBundle publishes a bundle with one page and returns its URI.
func (r *contractRun) pushBundle() string {
	dir, archive := r.TempDir(), filepath.Join(r.TempDir(), "bundle")
	gittest.Write(r, filepath.Join(dir, "index.html"), "<!doctype html>\n")
	root, err := os.OpenRoot(dir)
	r.check(err)
	file, err := os.Create(archive)
	r.check(err)
	r.check(errors.Join(bundle.Pack(r.Context(), file, root), file.Close(), root.Close()))
	b, err := bundle.New(archive, bundle.Origin{})
	r.check(err)
	repository, err := registry.ParseRepository(r.serve(quietRegistry()) + "/bundle")
	r.check(err)
	session := registry.New(registry.Options{Env: []string{"HOME=" + dir}}).Open(false)
	session.LogIn(r.Context(), []registry.Repository{repository}, func(string) {})
	r.check(b.Push(r.Context(), session, repository, "only"))
	return repository.At(b.Digest())
}

func (r *contractRun) cluster() func() string {
	kubeconfig := hosttest.Kubeconfig(r)
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	r.check(err)
	server, err := url.Parse(config.Host)
	r.check(err)
	proxy := httputil.NewSingleHostReverseProxy(server)
	proxy.Transport, err = rest.TransportFor(config)
	r.check(err)
	r.vars["HOST"] = r.serveFaulty(proxy, `{"apiVersion": "v1", "kind": "Status", "status": "Failure", "code": 400, "message": %q}`)
	r.vars["NAME"] = "contract-" + strings.ToLower(rand.Text())
	return func() string { return responseOf(proxy, "/api/v1/namespaces/default/configmaps/"+r.vars["NAME"]) }
}
