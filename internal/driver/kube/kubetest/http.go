package kubetest

import (
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	kubejson "k8s.io/apimachinery/pkg/util/json"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// A request is a decoded request for an object, or for a list if id has no name.
type request struct {
	verb              string
	id                manifest.ID
	manager, selector string
	dryRun, force     bool
	// body is the object, the merge patch or the options of a deletion. operations is the body of a JSON Patch.
	body       map[string]any
	operations []map[string]any
}

func (r request) String() string {
	if r.dryRun {
		return "try " + r.verb + " " + r.id.String()
	}
	return r.verb + " " + r.id.String()
}

// ServeHTTP implements http.Handler.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	response, err := s.respond(r)
	w.Header().Set("Content-Type", "application/json")
	if err != nil {
		failure, isStatus := errors.AsType[*apierrors.StatusError](err)
		if !isStatus {
			failure = apierrors.NewInternalError(err)
		}
		status := failure.Status()
		status.TypeMeta = metav1.TypeMeta{APIVersion: "v1", Kind: "Status"}
		w.WriteHeader(int(status.Code))
		response = status
	}
	_ = json.NewEncoder(w).Encode(response) // the client may be gone
}

func (s *Server) respond(raw *http.Request) (any, error) {
	s.mu.Lock()
	served := s.types()
	s.mu.Unlock()
	if listing := discover(served, raw.URL.Path); listing != nil {
		return listing, s.intercept(request{verb: "discover " + raw.URL.Path})
	}
	r, err := decode(served, raw)
	if err != nil {
		return nil, err
	}
	if err := s.intercept(r); err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.execute(r)
}

// decode reads a request for one of the served types.
func decode(served []resourceType, raw *http.Request) (r request, err error) {
	query := raw.URL.Query()
	r = request{manager: query.Get("fieldManager"), selector: query.Get("labelSelector"), dryRun: query.Has("dryRun"), force: query.Get("force") == "true"}
	var found bool
	if r.id, found = locate(served, raw.URL.Path); !found || query.Has("watch") {
		return r, apierrors.NewNotFound(schema.GroupResource{}, raw.URL.Path)
	}
	r.verb = map[string]string{http.MethodGet: "get", http.MethodPost: "create", http.MethodPatch: "patch", http.MethodDelete: "delete"}[raw.Method]
	var target any = &r.body
	switch patch := types.PatchType(raw.Header.Get("Content-Type")); {
	case r.verb == "get" && r.id.Name == "":
		r.verb = "list"
	case patch == types.ApplyYAMLPatchType:
		r.verb = "apply"
	case patch == types.JSONPatchType:
		target = &r.operations
	}
	data, err := io.ReadAll(raw.Body)
	if err != nil || len(data) == 0 {
		return r, err
	}
	err = kubejson.Unmarshal(data, target)
	if r.verb == "create" {
		r.id.Name = manifest.IDOf(objectOf(r.body)).Name
	}
	return r, err
}

// locate returns the object or collection that a path names.
func locate(served []resourceType, path string) (id manifest.ID, found bool) {
	for _, t := range served {
		rest, inGroup := strings.CutPrefix(path, t.prefix()+"/")
		parts := strings.Split(rest, "/")
		id = manifest.ID{APIVersion: t.apiVersion, Kind: t.kind}
		if len(parts) > 2 && parts[0] == "namespaces" {
			id.Namespace, parts = parts[1], parts[2:]
		}
		if inGroup && parts[0] == t.plural {
			id.Name = strings.Join(parts[1:], "/")
			return id, true
		}
	}
	return id, false
}

// A resourceType is one version of a kind that the server has.
type resourceType struct {
	apiVersion, kind, plural string
	namespaced               bool
}

var builtIn = []resourceType{
	{"v1", "Namespace", "namespaces", false},
	{"v1", "PersistentVolume", "persistentvolumes", false},
	{"v1", "PersistentVolumeClaim", "persistentvolumeclaims", true},
	{"v1", "ConfigMap", "configmaps", true},
	{"v1", "Secret", "secrets", true},
	{"v1", "Service", "services", true},
	{"v1", "ServiceAccount", "serviceaccounts", true},
	{"v1", "Pod", "pods", true},
	{"apps/v1", "Deployment", "deployments", true},
	{"apps/v1", "StatefulSet", "statefulsets", true},
	{"apps/v1", "DaemonSet", "daemonsets", true},
	{"batch/v1", "Job", "jobs", true},
	{"batch/v1", "CronJob", "cronjobs", true},
	{"v1", "ResourceQuota", "resourcequotas", true},
	{"autoscaling/v2", "HorizontalPodAutoscaler", "horizontalpodautoscalers", true},
	{"rbac.authorization.k8s.io/v1", "ClusterRole", "clusterroles", false},
	{"admissionregistration.k8s.io/v1", "ValidatingWebhookConfiguration", "validatingwebhookconfigurations", false},
	{"apiextensions.k8s.io/v1", "CustomResourceDefinition", "customresourcedefinitions", false},
}

// prefix returns the path of the type's group and version.
func (t resourceType) prefix() string {
	if t.apiVersion == "v1" {
		return "/api/v1"
	}
	return "/apis/" + t.apiVersion
}

// types returns the built-in types and those of the stored definitions.
func (s *Server) types() []resourceType {
	all := slices.Clone(builtIn)
	for _, o := range s.objects {
		if !manifest.IDOf(o).IsCRD() {
			continue
		}
		kind := manifest.DefinedKind(o)
		for _, version := range manifest.ServedVersions(o) {
			all = append(all, resourceType{kind.Group + "/" + version, kind.Kind, manifest.String(o, "spec", "names", "plural"),
				manifest.String(o, "spec", "scope") != "Cluster"})
		}
	}
	return all
}

func (s *Server) isNamespaced(id manifest.ID) bool {
	return slices.ContainsFunc(s.types(), func(t resourceType) bool { return t.kind == id.Kind && t.namespaced })
}

// discover returns the response for a path of the discovery API, or nil for any other path.
func discover(served []resourceType, path string) any {
	switch path {
	case "/api":
		return metav1.APIVersions{Versions: []string{"v1"}}
	case "/apis":
		return groupsOf(served)
	}
	var list metav1.APIResourceList
	for _, t := range served {
		if t.prefix() == path {
			list.GroupVersion = t.apiVersion
			list.APIResources = append(list.APIResources, metav1.APIResource{Name: t.plural, SingularName: strings.ToLower(t.kind), Kind: t.kind,
				Namespaced: t.namespaced, Verbs: []string{"get", "list", "create", "patch", "delete"}})
		}
	}
	if list.GroupVersion == "" {
		return nil
	}
	return list
}

func groupsOf(served []resourceType) (list metav1.APIGroupList) {
	for _, t := range served {
		name, version, qualified := strings.Cut(t.apiVersion, "/")
		if !qualified {
			continue
		}
		entry := metav1.GroupVersionForDiscovery{GroupVersion: t.apiVersion, Version: version}
		switch i := slices.IndexFunc(list.Groups, func(g metav1.APIGroup) bool { return g.Name == name }); {
		case i < 0:
			list.Groups = append(list.Groups, metav1.APIGroup{Name: name, Versions: []metav1.GroupVersionForDiscovery{entry}, PreferredVersion: entry})
		case !slices.Contains(list.Groups[i].Versions, entry):
			list.Groups[i].Versions = append(list.Groups[i].Versions, entry)
		}
	}
	return list
}
