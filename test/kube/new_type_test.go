package kube

import (
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"

	kubecluster "github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// A laggingDiscovery lists the types from before a definition was applied, for a number of requests after that. A real server does
// so for a moment, although the definition is established.
type laggingDiscovery struct {
	next http.Handler

	mu      sync.Mutex
	types   *httptest.ResponseRecorder
	defined bool
	lag     int
}

func (l *laggingDiscovery) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	response := l.staleResponse(r)
	if response == nil {
		l.next.ServeHTTP(w, r)
		return
	}
	maps.Copy(w.Header(), response.Header())
	_, _ = w.Write(response.Body.Bytes())
}

func (l *laggingDiscovery) staleResponse(r *http.Request) *httptest.ResponseRecorder {
	l.mu.Lock()
	defer l.mu.Unlock()
	writes := r.Method != http.MethodGet && !r.URL.Query().Has("dryRun")
	switch {
	case writes && strings.Contains(r.URL.Path, "/customresourcedefinitions"):
		l.defined = true
		return nil
	case r.URL.Path != "/apis", l.lag == 0:
		return nil
	case l.defined:
		l.lag--
	default:
		l.types = httptest.NewRecorder()
		l.next.ServeHTTP(l.types, r)
	}
	return l.types
}

// awaitThing waits for a definition that the test has applied itself.
func (c *cluster) awaitThing() {
	c.t.Helper()
	access, err := (&kubecluster.Connector{Env: c.options.Env, Mask: c.options.Mask}).Connect("admin", "")
	check(c.t, err)
	crd := manifest.ID{APIVersion: "apiextensions.k8s.io/v1", Kind: "CustomResourceDefinition", Name: c.fill("things.NS.example.test")}
	check(c.t, access.AwaitType(c.t.Context(), crd, 5*time.Minute))
}

func TestNewTypeIsListedLate(t *testing.T) {
	t.Parallel()
	definition, object := thingCRD("extra", "v1"), thing("a", "v1", "size: 1")
	for kind, declare := range map[string]func(*repository){
		manifestsKind: func(r *repository) { r.plain("app", definition+object, direct) },
		releaseKind: func(r *repository) {
			r.shopChart(object)
			r.write("chart/crds/things.yaml", definition)
			r.shop("wait: false")
		},
	} {
		t.Run(kind, func(t *testing.T) {
			r := newRepository(t)
			discovery := &laggingDiscovery{lag: 4}
			r.kubeconfig = r.behind(func(next http.Handler) http.Handler {
				discovery.next = next
				return discovery
			})
			declare(r)
			r.converge(0)
			r.wantOnly(schema.GroupVersionResource{Group: r.fill("NS.example.test"), Version: "v1", Resource: "things"}, "a")
			discovery.mu.Lock()
			defer discovery.mu.Unlock()
			if discovery.lag > 0 {
				t.Errorf("want every stale list served, got %d left", discovery.lag)
			}
		})
	}
}

func TestRejectedTypeEndsTheWait(t *testing.T) {
	c := newCluster(t)
	c.deliver(c.unit(thingCRD("extra", "v1"), direct, nil))
	sameKind := strings.ReplaceAll(thingCRD("extra", "v1"), "things", "others")
	c.refused(c.unit(sameKind, direct, nil), "others.NS.example.test", "it has failed", "already in use")
}
