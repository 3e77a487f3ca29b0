// Package manifests is the driver of KubernetesManifests Units. It renders a Helm chart, a kustomization or plain manifests onto the
// desired branch. Package delivery, or Argo CD, deploys that payload.
//
// Only published manifests are applied: nothing is rendered when a Unit is reconciled, verified or rolled back.
package manifests

import (
	"cmp"
	"sync"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/klog/v2"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/chartrepo"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// Kind is the Unit kind of this driver.
const Kind = "KubernetesManifests"

// Options configure the driver.
type Options struct {
	// Program is the path of this program, which renders charts in a child process started with RenderArgument.
	Program string
	// Env is the environment of credential plugins ("NAME=value"), already filtered. It also locates the kubeconfig.
	Env []string
	// RenderTimeout bounds one rendering; 0 is five minutes.
	RenderTimeout time.Duration
	// DeleteObjects makes "delete" the deletion policy of Units that set none.
	DeleteObjects bool
	// ObserveEvery is the polling interval for an Argo CD Application; 0 is five seconds.
	ObserveEvery time.Duration
	// Logins are credentials for registries of charts, besides those of the docker configuration.
	Logins []registry.Login
	// Mask hides secrets in the transcript and in errors.
	Mask *driver.Masker
}

// A Driver renders and delivers KubernetesManifests Units. It is safe for concurrent use with different Units.
type Driver struct {
	options  Options
	clusters *cluster.Connector
	charts   *chartrepo.Client
}

var _ driver.Materializer = (*Driver)(nil)

// New returns the driver.
func New(o Options) *Driver {
	o.RenderTimeout = cmp.Or(o.RenderTimeout, 5*time.Minute)
	o.ObserveEvery = cmp.Or(o.ObserveEvery, observeEvery)
	quiet()
	return &Driver{options: o, clusters: &cluster.Connector{Env: o.Env, Mask: o.Mask},
		charts: chartrepo.New(registry.Options{Env: o.Env, Logins: o.Logins, Mask: o.Mask})}
}

// withEnv returns a driver that uses a Unit's own environment variables. If there are any, it shares no cached credentials with
// other Units.
func (d *Driver) withEnv(env driver.Overrides) *Driver {
	if len(env) == 0 {
		return d
	}
	options := d.options
	options.Env = env.Apply(options.Env)
	return New(options)
}

// quiet keeps the libraries from writing to standard error, which would bypass redaction.
var quiet = sync.OnceFunc(func() { klog.SetLogger(logr.Discard()) })

// Kind returns "KubernetesManifests".
func (*Driver) Kind() string { return Kind }

// Capabilities implements driver.Driver.
func (*Driver) Capabilities() driver.Capabilities {
	return driver.Capabilities{AnnouncesChanges: true, ProposesChanges: true, ReadsPending: true, PrintsFloats: true}
}
