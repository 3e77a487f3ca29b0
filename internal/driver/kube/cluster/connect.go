package cluster

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/discovery/cached/memory"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/restmapper"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// requestTimeout bounds one request. Admission webhooks may take 30 seconds each.
const requestTimeout = 2 * time.Minute

// A Connector opens the clusters of a kubeconfig and caches their credentials. It is safe for concurrent use.
type Connector struct {
	// Env locates the kubeconfig and is passed to credential plugins.
	Env []string
	// Mask receives the tokens that plugins return.
	Mask *driver.Masker

	logins logins
}

// Connect returns the cluster of a kubeconfig context without contacting it. pointer is the field that names the context.
func (c *Connector) Connect(context, pointer string) (*Cluster, error) {
	config, namespace, err := c.restConfig(context, pointer)
	if err != nil {
		return nil, err
	}
	return open(config, context, namespace)
}

func open(config *rest.Config, name, namespace string) (*Cluster, error) {
	config.UserAgent = "gitopsctr"
	config.QPS = -1 // rely on the server's flow control; the default of 5 requests a second is too slow
	config.Timeout = requestTimeout
	config.WarningHandler = rest.NoWarnings{} // the default handler bypasses redaction
	warned := &warnings{objects: map[string][]string{}, returned: map[string]bool{}}
	config.Wrap(func(next http.RoundTripper) http.RoundTripper { return warningRecorder{next, warned} })
	client, err := rest.HTTPClientFor(config)
	if err != nil {
		return nil, Error("connect to the cluster "+name, err)
	}
	found, discoveryErr := discovery.NewDiscoveryClientForConfigAndClient(config, client)
	objects, dynamicErr := dynamic.NewForConfigAndClient(config, client)
	metadataOnly, metadataErr := metadata.NewForConfigAndClient(config, client)
	if err := cmp.Or(discoveryErr, dynamicErr, metadataErr); err != nil {
		return nil, Error("connect to the cluster "+name, err)
	}
	known := memory.NewMemCacheClient(found)
	return &Cluster{Namespace: namespace, Dynamic: objects, config: config, metadata: metadataOnly, discovery: known,
		mapper: restmapper.NewDeferredDiscoveryRESTMapper(known), warnings: warned}, nil
}

// ToRESTConfig returns a copy of the connection settings, so that other clients, such as Helm's, can use the same credentials.
func (c *Cluster) ToRESTConfig() (*rest.Config, error) { return rest.CopyConfig(c.config), nil }

// ToDiscoveryClient returns the cached API discovery, for other clients to share.
func (c *Cluster) ToDiscoveryClient() (discovery.CachedDiscoveryInterface, error) {
	return c.discovery, nil
}

// ToRESTMapper returns the cached mapping of kinds to resources, for other clients to share.
func (c *Cluster) ToRESTMapper() (meta.RESTMapper, error) { return c.mapper, nil }

// inCluster is the context name that selects the cluster in which this program runs as a pod. A Unit must name it explicitly. If it
// were the fallback for a missing context, a job without its login step would deploy to the cluster of the CI runners.
const inCluster = "in-cluster"

// restConfig returns the connection settings and the default namespace of a context. It reads the kubeconfig files as kubectl
// does.
func (c *Connector) restConfig(context, pointer string) (*rest.Config, string, error) {
	files := c.kubeconfigs()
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
			Fix:    "write the kubeconfig in an earlier step (for EKS: aws eks update-kubeconfig --alias " + context + "), or correct " + pointer}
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
	return out, namespace, c.logIn(out, context)
}

// podConfig returns the connection settings and the namespace of the service account of the pod that runs this program.
func podConfig(pointer string) (*rest.Config, string, error) {
	config, err := rest.InClusterConfig()
	if err != nil {
		return nil, "", &driver.Error{Op: "connect to the cluster", Pointer: pointer,
			Detail: "this is not a pod with a service account: " + err.Error(),
			Fix:    "run the job in the cluster, or write a kubeconfig with the context " + inCluster, Err: err}
	}
	namespace, err := os.ReadFile("/var/run/secrets/kubernetes.io/serviceaccount/namespace")
	if err != nil {
		return nil, "", &driver.Error{Op: "connect to the cluster", Detail: err.Error(), Err: err}
	}
	return config, strings.TrimSpace(string(namespace)), nil
}

// kubeconfigs returns the files that KUBECONFIG lists, or else ~/.kube/config.
func (c *Connector) kubeconfigs() []string {
	if list, _ := driver.Lookup(c.Env, "KUBECONFIG"); list != "" {
		return slices.DeleteFunc(filepath.SplitList(list), func(file string) bool { return file == "" })
	}
	home, _ := driver.Lookup(c.Env, driver.HomeVariable(c.Env))
	return []string{filepath.Join(home, ".kube", "config")}
}
