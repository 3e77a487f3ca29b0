// Package helmclient connects Helm's library to a cluster, and reads the revisions that Helm stores there. It knows no Unit and no chart.
package helmclient

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"helm.sh/helm/v4/pkg/action"
	"helm.sh/helm/v4/pkg/chart/common"
	"helm.sh/helm/v4/pkg/kube"
	status "helm.sh/helm/v4/pkg/release/common"
	release "helm.sh/helm/v4/pkg/release/v1"
	releaseutil "helm.sh/helm/v4/pkg/release/v1/util"
	"helm.sh/helm/v4/pkg/storage"
	helmstorage "helm.sh/helm/v4/pkg/storage/driver"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	corev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"k8s.io/client-go/transport"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/deployers"
)

// recordGrace is how long Helm may still write its history after a cancellation, to record the revision as failed.
const recordGrace = 5 * time.Second

// A Client connects Helm to one namespace of a cluster.
//
// Helm's actions cannot be cancelled reliably: some ignore their context, and others return but go on working in a goroutine. So
// the client's HTTP transport fails all requests once the context has ended.
type Client struct {
	// Config is the configuration of Helm's actions.
	Config *action.Configuration
	core   corev1.CoreV1Interface
	// Objects reads and writes the release's objects.
	Objects *kube.Client
	// dryRun sends patches as dry runs, and refuses all other writes.
	dryRun *kube.Client
}

// New returns a Client whose requests end with ctx. Only the requests for Helm's history may continue, for recordGrace.
func New(ctx context.Context, c *cluster.Cluster, namespace string, log io.Writer) (*Client, error) {
	recording, stop := context.WithCancel(context.WithoutCancel(ctx))
	context.AfterFunc(ctx, func() { time.AfterFunc(recordGrace, stop) })
	forStorage, err := getter{c, namespace, until(recording)}.ToRESTConfig()
	if err != nil {
		return nil, err
	}
	core, err := corev1.NewForConfig(forStorage)
	if err != nil {
		return nil, err
	}
	forObjects := getter{c, namespace, until(ctx)}
	objects := kube.New(forObjects)
	config := action.NewConfiguration()
	config.RESTClientGetter = forObjects
	config.KubeClient = objects
	config.Releases = storage.Init(helmstorage.NewSecrets(core.Secrets(namespace)))
	config.HookOutputFunc = func(_, _, _ string) io.Writer { return log }
	return &Client{Config: config, core: core, Objects: objects, dryRun: kube.New(getter{c, namespace, transport.Wrappers(until(ctx), dryRun)})}, nil
}

// A Query selects the revisions in a namespace. The release's name and the status are optional filters.
type Query struct {
	deployers.Release
	Status status.Status
}

// Revisions returns the revisions that match q, newest first.
func (c *Client) Revisions(q Query) (revisions []*release.Release, _ error) {
	labels := map[string]string{"owner": "helm"}
	if q.Name != "" {
		labels["name"] = q.Name
	}
	if q.Status != "" {
		labels["status"] = q.Status.String()
	}
	stored, err := helmstorage.NewSecrets(c.core.Secrets(q.Namespace)).Query(labels)
	if err != nil && !errors.Is(err, helmstorage.ErrReleaseNotFound) {
		return nil, err
	}
	for _, s := range stored {
		revision, ok := s.(*release.Release)
		if !ok || revision.Info == nil {
			return nil, fmt.Errorf("a revision has the unsupported format %T", s)
		}
		revisions = append(revisions, revision)
	}
	releaseutil.Reverse(revisions, releaseutil.SortByRevision)
	return revisions, nil
}

// DryRunPatch returns the object as a client-side apply of body would leave it. original is the manifest that was applied before.
// The patch is a three-way merge even for a custom resource, for which Helm would ignore the live object.
func (c *Client) DryRunPatch(original, body *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	targets, err := Build(c.dryRun, body)
	if err != nil {
		return nil, err
	}
	from := *targets[0]
	from.Object = original
	_, err = c.dryRun.Update(kube.ResourceList{&from}, targets,
		kube.ClientUpdateOptionServerSideApply(false, false), kube.ClientUpdateOptionThreeWayMergeForUnstructured(true))
	if err != nil {
		return nil, err
	}
	if patched, ok := targets[0].Object.(*unstructured.Unstructured); ok {
		return patched, nil
	}
	return nil, fmt.Errorf("the server returned a %T", targets[0].Object)
}

// Build converts manifests to the form that Helm's client takes.
func Build(c *kube.Client, bodies ...*unstructured.Unstructured) (kube.ResourceList, error) {
	var text bytes.Buffer
	for _, body := range bodies {
		data, err := body.MarshalJSON()
		if err != nil {
			return nil, err
		}
		text.Write(data)
	}
	return c.Build(&text, false)
}

// Capabilities returns the Kubernetes version and the API versions that templates see as .Capabilities. It uses the cluster's
// cached API discovery, so they are as before the action.
func Capabilities(c *cluster.Cluster) (*common.Capabilities, error) {
	discovery, err := c.ToDiscoveryClient()
	if err != nil {
		return nil, err
	}
	version, err := discovery.ServerVersion()
	if err != nil {
		return nil, err
	}
	capabilities := common.DefaultCapabilities.Copy()
	capabilities.KubeVersion = common.KubeVersion{Version: version.GitVersion, Major: version.Major, Minor: version.Minor}
	capabilities.APIVersions, err = action.GetVersionSet(discovery)
	return capabilities, err
}

// A getter adapts a Cluster to Helm's RESTClientGetter. It sets the default namespace and wraps the HTTP transport.
type getter struct {
	*cluster.Cluster
	namespace string
	wrap      transport.WrapperFunc
}

func (g getter) ToRESTConfig() (*rest.Config, error) {
	config, err := g.Cluster.ToRESTConfig()
	if err != nil {
		return nil, err
	}
	config.Timeout = 0 // a timeout would end the watches with which Helm waits
	config.Wrap(g.wrap)
	return config, nil
}

func (g getter) ToRawKubeConfigLoader() clientcmd.ClientConfig {
	return clientcmd.NewDefaultClientConfig(clientcmdapi.Config{}, &clientcmd.ConfigOverrides{Context: clientcmdapi.Context{Namespace: g.namespace}})
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// until returns a transport wrapper that cancels running requests when ctx ends, and fails later ones.
func until(ctx context.Context) transport.WrapperFunc {
	return func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(r *http.Request) (*http.Response, error) {
			if ctx.Err() != nil {
				return nil, context.Cause(ctx)
			}
			bound, cancel := context.WithCancel(r.Context())
			context.AfterFunc(ctx, cancel)
			return next.RoundTrip(r.WithContext(bound))
		})
	}
}

// dryRun turns patches into dry runs and refuses other writes. Helm has no dry run for its client-side apply.
func dryRun(next http.RoundTripper) http.RoundTripper {
	return roundTripper(func(r *http.Request) (*http.Response, error) {
		if r.Method == http.MethodGet {
			return next.RoundTrip(r)
		}
		if r.Method != http.MethodPatch {
			return nil, fmt.Errorf("a preview sends no %s request", r.Method)
		}
		r = r.Clone(r.Context())
		query := r.URL.Query()
		query.Set("dryRun", metav1.DryRunAll)
		r.URL.RawQuery = query.Encode()
		return next.RoundTrip(r)
	})
}
