package kubernetes

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/discovery/cached/memory"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/restmapper"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// requestTimeout bounds one request. Admission webhooks may take 30 seconds each.
const requestTimeout = 2 * time.Minute

// A cluster is an API server with what it knows of resource types.
type cluster struct {
	name      string // the kubeconfig context
	namespace string // where objects without a namespace go
	dynamic   dynamic.Interface
	discovery discovery.DiscoveryInterface
	mapper    *restmapper.DeferredDiscoveryRESTMapper
}

// connect finds the cluster of a kubeconfig context. Nothing is asked of it yet.
func (d *Driver) connect(context, pointer string) (*cluster, error) {
	config, namespace, err := d.restConfig(context, pointer)
	if err != nil {
		return nil, err
	}
	config.UserAgent = "gitopsctr"
	config.QPS = -1 // the server has its own ways to slow clients down, which are fair; 5 requests a second are not enough
	config.Timeout = requestTimeout
	config.WarningHandler = rest.NoWarnings{} // of deprecated versions, for each request: the plan has them once
	client, err := rest.HTTPClientFor(config)
	if err != nil {
		return nil, clusterError("connect to the cluster "+context, err)
	}
	found, err := discovery.NewDiscoveryClientForConfigAndClient(config, client)
	if err != nil {
		return nil, clusterError("connect to the cluster "+context, err)
	}
	objects, err := dynamic.NewForConfigAndClient(config, client)
	if err != nil {
		return nil, clusterError("connect to the cluster "+context, err)
	}
	known := memory.NewMemCacheClient(found)
	return &cluster{name: context, namespace: namespace, dynamic: objects, discovery: known,
		mapper: restmapper.NewDeferredDiscoveryRESTMapper(known)}, nil
}

// inCluster is the context of the cluster in which this process is a pod. It has to be asked for: a job whose login step is missing
// must not deliver to the cluster that runs the jobs.
const inCluster = "in-cluster"

// restConfig reads the kubeconfig files as kubectl does.
func (d *Driver) restConfig(context, pointer string) (*rest.Config, string, error) {
	files := d.kubeconfigs()
	rules := &clientcmd.ClientConfigLoadingRules{Precedence: files}
	all, err := rules.Load()
	if err != nil {
		return nil, "", &driver.Error{Op: "read the kubeconfig", Detail: err.Error(), Err: err}
	}
	if all.Contexts[context] == nil {
		if context == inCluster {
			return podConfig(pointer)
		}
		known := "there is none"
		if names := slices.Sorted(maps.Keys(all.Contexts)); len(names) > 0 {
			known = "known are " + wording.List(names)
		}
		return nil, "", &driver.Error{Op: "connect to the cluster", Pointer: pointer,
			Detail: fmt.Sprintf("%s has no context %q; %s", strings.Join(files, " and "), context, known),
			Fix:    "write the kubeconfig in a step before (for EKS: aws eks update-kubeconfig --alias " + context + "), or correct " + pointer}
	}
	config := clientcmd.NewNonInteractiveClientConfig(*all, context, &clientcmd.ConfigOverrides{}, rules)
	namespace, _, err := config.Namespace()
	if err != nil {
		return nil, "", &driver.Error{Op: "read the kubeconfig", Detail: err.Error(), Err: err}
	}
	out, err := config.ClientConfig()
	if err != nil {
		return nil, "", &driver.Error{Op: "read the kubeconfig context " + context, Detail: err.Error(), Err: err}
	}
	return out, namespace, d.logIn(out, context)
}

// podConfig is the access of a pod's service account to its own cluster.
func podConfig(pointer string) (*rest.Config, string, error) {
	config, err := rest.InClusterConfig()
	if err != nil {
		return nil, "", &driver.Error{Op: "connect to the cluster", Pointer: pointer,
			Detail: "this is no pod with a service account: " + err.Error(),
			Fix:    "run the job in the cluster, or write a kubeconfig with the context " + inCluster, Err: err}
	}
	namespace, err := os.ReadFile("/var/run/secrets/kubernetes.io/serviceaccount/namespace")
	if err != nil {
		return nil, "", &driver.Error{Op: "connect to the cluster", Detail: err.Error(), Err: err}
	}
	return config, strings.TrimSpace(string(namespace)), nil
}

// kubeconfigs are the files of KUBECONFIG, or the one of the home directory.
func (d *Driver) kubeconfigs() []string {
	if list, _ := driver.Lookup(d.options.Env, "KUBECONFIG"); list != "" {
		return slices.DeleteFunc(filepath.SplitList(list), func(file string) bool { return file == "" })
	}
	home, _ := driver.Lookup(d.options.Env, "HOME")
	return []string{filepath.Join(home, ".kube", "config")}
}

// resource is where objects of a kind are on the server. A type that is not known is looked for once more: it may have been made
// a moment ago.
func (c *cluster) resource(id identity) (dynamic.ResourceInterface, identity, error) {
	gvk := id.gvk()
	mapping, err := c.mapper.RESTMapping(gvk.GroupKind(), gvk.Version)
	if served := c.served(id); meta.IsNoMatchError(err) && served != id {
		err = &versionError{served.APIVersion, err}
	}
	if err != nil {
		return nil, id, err
	}
	if mapping.Scope.Name() == meta.RESTScopeNameRoot {
		id.Namespace = ""
		return c.dynamic.Resource(mapping.Resource), id, nil
	}
	if id.Namespace == "" {
		id.Namespace = c.namespace
	}
	return c.dynamic.Resource(mapping.Resource).Namespace(id.Namespace), id, nil
}

// served is an identity in a version that the server has, when it has no longer that one: versions end, and objects stay.
func (c *cluster) served(id identity) identity {
	gvk := id.gvk()
	if _, err := c.mapper.RESTMapping(gvk.GroupKind(), gvk.Version); !meta.IsNoMatchError(err) {
		return id
	}
	if mapping, err := c.mapper.RESTMapping(gvk.GroupKind()); err == nil {
		id.APIVersion = mapping.GroupVersionKind.GroupVersion().String()
	}
	return id
}

// A versionError tells that the server has a type in another version only.
type versionError struct {
	version string
	err     error
}

func (e *versionError) Error() string { return e.err.Error() }
func (e *versionError) Unwrap() error { return e.err }

// get returns an object, nil when it does not exist, or when its type does not.
func (c *cluster) get(ctx context.Context, id identity) (*unstructured.Unstructured, error) {
	resource, _, err := c.resource(id)
	if meta.IsNoMatchError(err) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	object, err := resource.Get(ctx, id.Name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	return object, err
}

// clusterError says what an API server answered and what to do about it.
func clusterError(op string, err error) *driver.Error {
	e := &driver.Error{Op: op, Detail: err.Error(), Err: err}
	var status apierrors.APIStatus
	var request *url.Error
	if errors.As(err, &request) { // its address says nothing to people
		e.Detail = request.Err.Error()
		if at, err := url.Parse(request.URL); err == nil {
			e.Detail = at.Host + ": " + e.Detail
		}
	}
	var version *versionError
	switch {
	case errors.As(err, &version):
		e.Fix = "write apiVersion " + version.version + ", in which this cluster has it; many charts have a value for that"
	case certificateFault(err):
		e.Fix = "give the context the certificate authority of its cluster (certificate-authority-data in the kubeconfig)"
	case apierrors.IsForbidden(err):
		e.Fix = "let the role of this context do that: server-side apply needs get, create and patch, pruning needs delete"
	case apierrors.IsUnauthorized(err):
		e.Detail, e.Fix = "the server does not accept the credentials of the context",
			"renew them; a token of a cloud is valid for some minutes only"
	case meta.IsNoMatchError(err):
		e.Fix = "install what defines this type first, in a Unit that this one depends on, or add its CustomResourceDefinition to the manifests"
	case errors.As(err, &status) && status.Status().Code == http.StatusNotFound &&
		strings.HasPrefix(status.Status().Message, "namespaces "):
		e.Fix = "add the Namespace to the manifests, or create it first"
	case apierrors.IsInvalid(err), apierrors.IsBadRequest(err):
		e.Fix = "correct the manifest"
	case !errors.As(err, &status):
		e.Fix = "see whether the cluster can be reached from here, then run again; what was applied already is not done twice"
	}
	return e
}

func certificateFault(err error) bool {
	var fault *tls.CertificateVerificationError
	return errors.As(err, &fault)
}
