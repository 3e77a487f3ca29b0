// Package helm is the driver of HelmRelease Units. Helm's own actions install, upgrade, roll back and uninstall; the driver chooses the
// action, previews it and decides who may run it.
//
// The state is Helm's release history in the cluster. A revision's description names the chart that it deployed, and its labels
// name the Unit. Nothing rendered reaches Git.
//
// Each call of the driver has its own file: reconcile.go, plan.go, verify.go and teardown.go. A reconcile passes values through these
// stages, and a plan or a drift check stops before the last:
//
//   - connect returns the liveRelease, which has the history.
//   - A chooser returns the intent: the step, which is the Helm action that the Unit needs, with its chart and values.
//   - A previewer returns the preview: the intent with its objects and its effects, which are the step's change to each object.
//   - A validator asks whether the server accepts those changes, an advisor returns the warnings, and a reviewer has them approved.
//   - A deployer runs the step.
package helm

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"strings"
	"sync"

	"github.com/go-logr/logr"
	"helm.sh/helm/v4/pkg/kube"
	"k8s.io/klog/v2"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/chartrepo"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/deployers"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/transcript"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// Kind is the Unit kind of this driver.
const Kind = deployers.ReleaseKind

// fieldManager is the field manager of the helm command. Sharing it lets an operator run helm on the same release without
// conflicts.
const fieldManager = "helm"

// Options configure the driver.
type Options struct {
	// Env is the environment of credential plugins ("NAME=value"), already filtered. It also locates the kubeconfig.
	Env []string
	// DeleteObjects makes "delete" the deletion policy of Units that set none.
	DeleteObjects bool
	// Logins are credentials for registries of charts, besides those of the docker configuration.
	Logins []registry.Login
	// Mask hides secrets in the transcript and in errors.
	Mask *driver.Masker
}

// A Driver deploys HelmRelease Units. It is safe for concurrent use with different Units.
type Driver struct {
	options  Options
	clusters *cluster.Connector
	charts   *chartrepo.Client
}

var (
	_ driver.Adopter        = (*Driver)(nil)
	_ driver.Verifier       = (*Driver)(nil)
	_ driver.Destroyer      = (*Driver)(nil)
	_ driver.DestroyPlanner = (*Driver)(nil)
)

// New returns the driver.
func New(o Options) *Driver {
	configureLibraries()
	return &Driver{options: o, clusters: &cluster.Connector{Env: o.Env, Mask: o.Mask},
		charts: chartrepo.New(registry.Options{Env: o.Env, Logins: o.Logins, Mask: o.Mask})}
}

// configureLibraries sets Helm's global variables: the field manager and the loggers. Logs are discarded, because they print
// values and would bypass redaction.
var configureLibraries = sync.OnceFunc(func() {
	kube.ManagedFieldsManager = fieldManager
	slog.SetDefault(slog.New(slog.DiscardHandler))
	klog.SetLogger(logr.Discard())
})

// Kind returns "HelmRelease".
func (*Driver) Kind() string { return Kind }

// Capabilities implements driver.Driver.
func (*Driver) Capabilities() driver.Capabilities {
	return driver.Capabilities{AnnouncesChanges: true, ProposesChanges: true, ReadsPending: true, PrintsFloats: true}
}

// SecretNeed implements driver.SecretSelector. A teardown reads the stored release, not the chart or the values.
func (*Driver) SecretNeed(op driver.Operation, u driver.Unit, pointer string) driver.SecretNeed {
	connects := strings.HasPrefix(pointer, "/secretEnv/") || strings.HasPrefix(pointer, clusterPointer+"/")
	if op.TearsDown() && (!connects || decodeSpec(u.Spec).DeletionPolicy.Or(true) != resource.DeleteResources) {
		return driver.SecretUnused
	}
	return driver.SecretRequired
}

// Plan previews Reconcile.
func (d *Driver) Plan(ctx context.Context, u driver.Unit) (driver.Plan, error) {
	return run(ctx, d, u, planRelease)
}

// Reconcile installs, upgrades or rolls back the release.
func (d *Driver) Reconcile(ctx context.Context, u driver.Unit) (driver.Result, error) {
	return run(ctx, d, u, reconcileRelease)
}

// Verify compares the release with the Unit, and the live objects with the release.
func (d *Driver) Verify(ctx context.Context, u driver.Unit) (driver.Drift, error) {
	return run(ctx, d, u, verifyRelease)
}

// Destroy uninstalls the release or leaves it installed, as the Unit's deletion policy says.
func (d *Driver) Destroy(ctx context.Context, u driver.Unit) (*document.Node, error) {
	return run(ctx, d, u, destroyRelease)
}

// PlanTeardown previews Destroy.
func (d *Driver) PlanTeardown(ctx context.Context, u driver.Unit) (driver.Plan, error) {
	return run(ctx, d, u, planDestruction)
}

// A method is the implementation of one of the driver's methods.
type method[T any] func(ctx context.Context, d *Driver, u driver.Unit, out output) (T, error)

// run checks the Unit's spec, calls a method with a new output, and redacts its error.
func run[T any](ctx context.Context, d *Driver, u driver.Unit, do method[T]) (none T, _ error) {
	if len(u.Env) > 0 { // such a Unit shares no cached credentials with others
		options := d.options
		options.Env = u.Env.Apply(options.Env)
		d = New(options)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if err := decodeSpec(u.Spec).check(u.Spec); err != nil {
		return none, err
	}
	out := newOutput(u.Log)
	result, err := do(ctx, d, u, out)
	if failure, ok := errors.AsType[*driver.Error](err); ok {
		failure.Detail = out.secrets.redactError(failure.Detail)
	}
	return result, err
}

// connect returns the release of a Unit in its cluster.
func (d *Driver) connect(ctx context.Context, u driver.Unit, secrets *redactor) (*liveRelease, error) {
	return newRelease(u, secrets).connect(ctx, d.clusters, u)
}

// An output is the transcript of one call, with the secrets that it must not show.
type output struct {
	*transcript.Transcript
	secrets *redactor
}

func newOutput(log io.Writer) output {
	secrets := &redactor{}
	return output{&transcript.Transcript{Output: log, RedactError: secrets.redactError}, secrets}
}

// passOnWarnings adds the server's new warnings to the transcript. c may be nil.
func (out output) passOnWarnings(c *cluster.Cluster) {
	if c == nil {
		return
	}
	for _, warning := range c.NewWarnings() {
		out.WarnAll(out.secrets.redactError(warning))
	}
}
