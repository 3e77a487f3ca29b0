// Package precheck stands in for the dry run of an object that a plan cannot send, mostly because its credentials may only read. It finds the
// commonest refusals: a manifest that does not fit the schema, a change to an immutable field of a built-in kind, and a shrunk claim.
//
// Its errors have the form of the server's, so that package judge treats them as those of a dry run. An object without an error may still be
// invalid: the package knows neither the rules for values nor admission policies.
package precheck

import (
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/openapi"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
)

// Schemas caches the OpenAPI schemas of a cluster, which every user may read. It is safe for concurrent use.
type Schemas struct {
	cluster *cluster.Cluster

	mu      sync.Mutex
	byGroup map[schema.GroupVersion]managedfields.TypeConverter
}

// NewSchemas returns the Schemas of a cluster, without reading any.
func NewSchemas(c *cluster.Cluster) *Schemas {
	return &Schemas{cluster: c, byGroup: map[schema.GroupVersion]managedfields.TypeConverter{}}
}

// Check returns the error with which a server-side apply refuses the fields of a manifest, or nil. If the server's schema cannot be read,
// it checks only the Types.
func (s *Schemas) Check(body *unstructured.Unstructured) error {
	kind := body.GroupVersionKind()
	if converter := s.converter(kind.GroupVersion()); converter != nil && describes(converter, kind) {
		if _, err := converter.ObjectToTyped(body); err != nil {
			return apierrors.NewBadRequest(cluster.WithoutValues(err.Error()))
		}
	}
	return Types(body)
}

// describes reports whether the schemas of an API version have a kind. The server publishes a new one only after a moment.
func describes(converter managedfields.TypeConverter, kind schema.GroupVersionKind) bool {
	empty := &unstructured.Unstructured{}
	empty.SetGroupVersionKind(kind)
	_, err := converter.ObjectToTyped(empty)
	return err == nil
}

// Types returns the error for a value of the wrong type, or nil. A client-side apply refuses only those, and drops unknown fields.
func Types(body *unstructured.Unstructured) error {
	typed, err := scheme.Scheme.New(body.GroupVersionKind())
	if err != nil { // of a custom resource, only the metadata is known
		typed = &metav1.PartialObjectMetadata{}
	}
	text, err := body.MarshalJSON()
	if err != nil {
		return err
	}
	if err := json.Unmarshal(text, typed); err != nil {
		return apierrors.NewBadRequest(err.Error())
	}
	return nil
}

// converter returns the schemas of one API version, or nil.
func (s *Schemas) converter(version schema.GroupVersion) managedfields.TypeConverter {
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, known := s.byGroup[version]; !known {
		s.byGroup[version] = s.download(version)
	}
	return s.byGroup[version]
}

func (s *Schemas) download(version schema.GroupVersion) managedfields.TypeConverter {
	discovery, err := s.cluster.ToDiscoveryClient()
	if err != nil {
		return nil
	}
	path := "apis/" + version.String()
	if version.Group == "" {
		path = "api/" + version.Version
	}
	all, err := discovery.OpenAPIV3().Paths()
	if err != nil || all[path] == nil {
		return nil
	}
	converter, err := openapi.NewTypeConverter(documents{path: all[path]}, false)
	if err != nil {
		return nil
	}
	return converter
}

// documents is an openapi.Client with some of a server's documents. All of them take many megabytes.
type documents map[string]openapi.GroupVersion

func (d documents) Paths() (map[string]openapi.GroupVersion, error) { return d, nil }
