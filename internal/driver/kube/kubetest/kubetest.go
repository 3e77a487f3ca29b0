// Package kubetest is an API server in memory, for tables of rules that need no cluster. It has discovery, field ownership, dry runs,
// preconditions and finalizers.
//
// It has no schemas, defaults, watches or controllers: every list is one field, and an object keeps the status of its manifest. What
// depends on those is tested against a real server, in test/kube.
package kubetest

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// Namespace exists from the start. It is the default of all contexts, and of the manifests that a test passes to a Server.
const Namespace = "shop"

// A Server is one cluster. It is safe for concurrent use.
//
// Its methods name an object by its address, such as "ConfigMap shop/a", and a request by a verb and that address. The verbs are get,
// list, apply, create, patch and delete, and a dry run begins with "try", as in "try apply ConfigMap shop/a". A request for the
// server's types is "discover" and its path, as in "discover /apis/apps/v1".
type Server struct {
	t    testing.TB
	http *httptest.Server

	mu           sync.Mutex
	objects      map[manifest.Key]*unstructured.Unstructured
	version      int
	writes       []string
	interceptors []interceptor
}

type interceptor struct {
	prefix string
	do     func() error
}

// New starts a Server on loopback, until the end of the test.
func New(t testing.TB) *Server {
	s := &Server{t: t, objects: map[manifest.Key]*unstructured.Unstructured{}}
	s.http = httptest.NewServer(s)
	t.Cleanup(s.http.Close)
	for _, name := range []string{"default", "kube-system", Namespace} {
		s.Apply("admin", "{apiVersion: v1, kind: Namespace, metadata: {name: "+name+"}}")
	}
	return s
}

// Connector returns a Connector whose kubeconfig has a context for each server.
func Connector(t testing.TB, contexts map[string]*Server) *cluster.Connector {
	t.Helper()
	var clusters, entries string
	for name, s := range contexts {
		clusters += fmt.Sprintf("{name: %s, cluster: {server: %q}}, ", name, s.http.URL)
		entries += fmt.Sprintf("{name: %s, context: {cluster: %[1]s, namespace: %s}}, ", name, Namespace)
	}
	file := filepath.Join(t.TempDir(), "kubeconfig")
	if err := os.WriteFile(file, []byte("apiVersion: v1\nkind: Config\nclusters: ["+clusters+"]\ncontexts: ["+entries+"]\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return &cluster.Connector{Env: []string{"KUBECONFIG=" + file}, Mask: driver.NewMasker()}
}

// Parse returns the objects of YAML documents.
func Parse(t testing.TB, manifests string) manifest.Objects {
	t.Helper()
	objects, err := manifest.Read(map[string][]byte{"test.yaml": []byte("---\n" + manifests)})
	if err != nil {
		t.Fatal(err)
	}
	return objects
}

// Apply writes manifests as kubectl apply --server-side --force-conflicts does.
func (s *Server) Apply(manager, manifests string) { s.write("apply", manager, manifests) }

// Edit merges manifests into their objects, as a client-side write does. It creates an object that does not exist.
func (s *Server) Edit(manager, manifests string) { s.write("patch", manager, manifests) }

func (s *Server) write(verb, manager, manifests string) {
	s.t.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, o := range Parse(s.t, manifests) {
		if o.Namespace == "" && s.isNamespaced(o.ID) {
			o.Namespace = Namespace
		}
		r := request{verb: verb, id: o.ID, manager: manager, force: true, body: o.Body().Object}
		if verb == "patch" && s.objects[o.Key()] == nil {
			r.verb = "create"
		}
		if _, err := s.store(r); err != nil {
			s.t.Errorf("%s: %v", r, err)
		}
	}
}

// StoreRelease stores the first revision of a release as Helm does, with further labels. It creates none of its objects.
func (s *Server) StoreRelease(name, status, labels, manifests string) {
	s.t.Helper()
	record, err := json.Marshal(map[string]any{"name": name, "namespace": Namespace, "manifest": manifests, "info": map[string]any{"status": status}})
	if err != nil {
		s.t.Fatal(err)
	}
	s.Apply("helm", fmt.Sprintf("{apiVersion: v1, kind: Secret, stringData: {release: %q}, "+
		"metadata: {name: sh.helm.release.v1.%s.v1, labels: {owner: helm, name: %[2]s, status: %s, %s}}}",
		base64.StdEncoding.EncodeToString(record), name, status, labels))
}

// Get returns a copy of an object, or nil.
func (s *Server) Get(address string) *unstructured.Unstructured {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.find(address).DeepCopy()
}

// Delete deletes an object. One with finalizers stays as terminating, until the next call.
func (s *Server) Delete(address string) {
	s.t.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	switch live := s.find(address); {
	case live == nil:
		s.t.Errorf("%s does not exist", address)
	case live.GetDeletionTimestamp() != nil:
		delete(s.objects, manifest.IDOf(live).Key())
	default:
		s.remove(live)
	}
}

func (s *Server) find(address string) *unstructured.Unstructured {
	for live := range maps.Values(s.objects) {
		if manifest.IDOf(live).String() == address {
			return live
		}
	}
	return nil
}

// Writes returns the successful writes of clients since the last call, in order and without dry runs. A deletion that keeps the
// object's dependents has the verb "orphan".
func (s *Server) Writes() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	writes := s.writes
	s.writes = nil
	return writes
}

// On calls do before each request that begins with the words of prefix. If do returns an error, that is the response. do may use the Server.
func (s *Server) On(prefix string, do func() error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.interceptors = append(s.interceptors, interceptor{prefix, do})
}

// Fail answers the requests that begin with prefix with an error.
func (s *Server) Fail(prefix string, err error) { s.On(prefix, func() error { return err }) }

// FailNth answers only the nth of the requests that begin with one of the prefixes with ErrInternal. The result reports whether it has come.
func (s *Server) FailNth(n int, prefixes ...string) (failed func() bool) {
	var seen atomic.Int64
	for _, prefix := range prefixes {
		s.On(prefix, func() error {
			if seen.Add(1) == int64(n) {
				return ErrInternal
			}
			return nil
		})
	}
	return func() bool { return seen.Load() >= int64(n) }
}

func (s *Server) intercept(r request) error {
	s.mu.Lock()
	all := slices.Clone(s.interceptors)
	s.mu.Unlock()
	for _, i := range all {
		if rest, found := strings.CutPrefix(r.String()+" ", i.prefix); !found || !strings.ContainsAny(rest[:1], " /") {
			continue
		}
		if err := i.do(); err != nil {
			return err
		}
	}
	return nil
}

// Errors in the words of a real server.
var (
	ErrDenied    = apierrors.NewForbidden(schema.GroupResource{Resource: "objects"}, "a", errors.New("the user cannot use resource objects"))
	ErrInvalid   = invalid("the value is malformed")
	ErrImmutable = invalid("field is immutable")
	ErrPolicy    = apierrors.NewBadRequest(`admission webhook "policy" denied the request`)
	ErrQuota     = apierrors.NewForbidden(schema.GroupResource{Resource: "objects"}, "a", errors.New("exceeded quota: objects"))
	ErrInternal  = apierrors.NewInternalError(errors.New("the database is unavailable"))
)

func invalid(message string) error {
	return apierrors.NewInvalid(schema.GroupKind{Kind: "Object"}, "a", field.ErrorList{field.Invalid(field.NewPath("spec"), "x", message)})
}

// JobReading returns the manifest of a Job whose pods read a ConfigMap. metadata begins with its name. condition is the type of a true
// condition, such as Complete.
func JobReading(configMap, metadata, condition string) string {
	return fmt.Sprintf("---\n{apiVersion: batch/v1, kind: Job, metadata: {name: %s}, status: {conditions: [{type: %s, status: 'True'}]}, "+
		"spec: {template: {spec: {containers: [{envFrom: [{configMapRef: {name: %s}}]}]}}}}\n", metadata, condition, configMap)
}
