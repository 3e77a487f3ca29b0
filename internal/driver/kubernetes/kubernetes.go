// Package kubernetes is the driver of KubernetesManifests Units (specification, chapter G 5): it renders a Helm chart or plain
// manifests while the desired state advances, and delivers the rendered bytes to a cluster.
//
// Its central idea is that what is applied was published before: the cluster is given the payload of the desired ref, byte for byte,
// and nothing is rendered when a Unit is reconciled, verified, planned again or rolled back.
package kubernetes

import (
	"context"
	"sync"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/klog/v2"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// Kind is the Unit kind of this driver.
const Kind = "KubernetesManifests"

// Options configure the driver.
type Options struct {
	// Program is the path of this program, which renders charts as a process of its own: it is started with RenderArgument.
	Program string
	// Env is the environment of credential plugins ("NAME=value"), already scrubbed: it says where the kubeconfig is.
	Env []string
	// RenderTimeout bounds one rendering; 0 is five minutes, of which a chart needs one second.
	RenderTimeout time.Duration
	// DeleteObjects lets a deletion remove what was applied from the cluster; otherwise a deleted Unit waits.
	DeleteObjects bool
	// ObserveEvery is the time between two looks at an Argo CD Application; 0 is five seconds.
	ObserveEvery time.Duration
	// Logins are credentials for registries of charts, besides those of the docker configuration.
	Logins []registry.Login
	// Mask hides secrets in the transcript and in errors.
	Mask *driver.Masker
}

// A Driver renders and delivers KubernetesManifests Units. It is safe for concurrent use with different Units.
type Driver struct {
	options  Options
	registry *registry.Client
	logins   logins
	charts   charts
}

var (
	_ driver.Materializer = (*Driver)(nil)
	_ driver.Checker      = (*Driver)(nil)
)

// New returns the driver.
func New(o Options) *Driver {
	if o.RenderTimeout == 0 {
		o.RenderTimeout = 5 * time.Minute
	}
	quiet()
	return &Driver{options: o, registry: registry.New(registry.Options{Env: o.Env, Logins: o.Logins, Mask: o.Mask})}
}

// quiet keeps the libraries from writing to standard error, past everything that guards a job's log. What they say there is in their
// errors too.
var quiet = sync.OnceFunc(func() { klog.SetLogger(logr.Discard()) })

// Kind returns "KubernetesManifests".
func (*Driver) Kind() string { return Kind }

// Materialize renders the Unit's payload: the chart's manifest, or copies of manifest files.
func (d *Driver) Materialize(ctx context.Context, r driver.Rendering) (driver.Payload, error) {
	how := r.Spec.Get("materialize")
	var files map[string][]byte
	var version string
	var err error
	if how.Get("type").Str() == "helm" {
		files, version, err = d.renderChart(ctx, r)
	} else {
		files, err = copyManifests(r)
	}
	if err != nil {
		return driver.Payload{}, err
	}
	found, err := readObjects(files)
	if err != nil {
		return driver.Payload{}, err
	}
	allowed := how.Get("allowSecrets")
	if err := found.check(allowed != nil && allowed.Bool); err != nil {
		return driver.Payload{}, err
	}
	return driver.Payload{Files: files, MediaType: mediaType, Metadata: metadata(how.Get("type").Str(), version, found.inventory())}, nil
}
