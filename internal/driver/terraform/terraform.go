// Package terraform is the driver of Terraform Units, for terraform and OpenTofu alike (specification, chapter G 2).
//
// It runs the tool's own commands on a private copy of the Unit's source, and keeps to what users of the tool know: their
// environment, backends and variables work as in a terminal. It refuses to know where the source and the desired
// document come from, and who publishes the evidence. Its central idea is the session: one Unit's directory, tool, variables and plan file
// for the length of one operation, in which every command is one step. What the tool marks as sensitive stays in the session.
package terraform

import (
	"context"
	"errors"
	"net/http"
	"path/filepath"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/pause"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// Options configure the driver; the zero value runs the "terraform" or "tofu" of an empty environment, that is: none.
type Options struct {
	// Env is the complete environment of the tool ("NAME=value"), already scrubbed (driver.Environment).
	Env []string
	// Tool is the program to use for every Unit, "" to choose. It wins over everything else.
	Tool string
	// TerraformVersion or TofuVersion is the exact version to use for every Unit, "" to choose; at most one is set.
	TerraformVersion, TofuVersion string
	// Installer fetches an exact version that is not in PATH; nil means that nothing is fetched.
	Installer Installer
	// PluginCacheDir is the absolute directory in which all Units share providers, unless Env sets TF_PLUGIN_CACHE_DIR.
	// "" is no cache.
	PluginCacheDir string
	Timeouts       driver.Timeouts
	// Mask hides secrets in the transcript, in plans and in errors.
	Mask *driver.Masker
	// HTTPClient does the HTTP checks; nil is a plain client. Redirects are never followed.
	HTTPClient *http.Client
	// Sleep waits between the tries of a check; nil waits for real.
	Sleep func(context.Context, time.Duration) error
}

// A Driver reconciles Terraform Units. It is safe for concurrent use with different Units.
type Driver struct {
	options   Options
	tools     *tools
	modules   config.Reader // what surveys read
	providers *providerCache
	// dataDir is held during a whole operation when the user's TF_DATA_DIR is one directory for all Units.
	dataDir *semaphore.Weighted
}

var (
	_ driver.Planner        = (*Driver)(nil)
	_ driver.Reconciler     = (*Driver)(nil)
	_ driver.Verifier       = (*Driver)(nil)
	_ driver.Destroyer      = (*Driver)(nil)
	_ driver.DestroyPlanner = (*Driver)(nil)
	_ driver.SecretLister   = (*Driver)(nil)
)

// New returns the driver.
func New(o Options) *Driver {
	if o.HTTPClient == nil {
		o.HTTPClient = &http.Client{}
	}
	if o.Sleep == nil {
		o.Sleep = pause.For
	}
	d := &Driver{options: o, tools: newTools(o), providers: newProviderCache(o.Env, o.PluginCacheDir)}
	if dir, _ := driver.Lookup(o.Env, "TF_DATA_DIR"); filepath.IsAbs(dir) {
		d.dataDir = semaphore.NewWeighted(1)
	}
	return d
}

// Kind returns "Terraform".
func (*Driver) Kind() string { return "Terraform" }

// Plan shows what Reconcile would do against the recorded state, without refreshing or locking it.
func (d *Driver) Plan(ctx context.Context, u driver.Unit) (driver.Plan, error) {
	s, err := d.open(ctx, u)
	if err != nil {
		return driver.Plan{}, err
	}
	defer s.close()
	p, err := s.initAndPlan(ctx, "-refresh=false", "-lock=false")
	if err != nil {
		return driver.Plan{}, err
	}
	text, err := s.showPlan(ctx)
	if err != nil {
		return driver.Plan{}, err
	}
	if err := errors.Join(s.checkObservable(p), s.checkMoved(ctx, p)); err != nil {
		return driver.Plan{}, err
	}
	known := s.warnOfSecrets(p.knownOutputs(s.spec.Observe))
	return driver.Plan{Changes: p.changes, Text: text, Warnings: s.warned.list(), Outputs: known}, nil
}

// PlanTeardown shows what Destroy would destroy of the recorded state, without refreshing or locking it.
func (d *Driver) PlanTeardown(ctx context.Context, u driver.Unit) (driver.Plan, error) {
	s, err := d.open(ctx, u)
	if err != nil {
		return driver.Plan{}, err
	}
	defer s.close()
	p, err := s.initAndPlan(ctx, "-destroy", "-refresh=false", "-lock=false")
	if err != nil {
		return driver.Plan{}, err
	}
	return driver.Plan{Changes: p.changes, Text: s.held.actions(), Warnings: s.warned.list()}, nil
}

// Reconcile plans, applies exactly that plan, reads the observed outputs and runs the HTTP checks. An output that must
// not be observed is refused before anything is applied.
func (d *Driver) Reconcile(ctx context.Context, u driver.Unit) (driver.Result, error) {
	s, err := d.open(ctx, u)
	if err != nil {
		return driver.Result{}, err
	}
	defer s.close()
	p, err := s.initAndPlan(ctx, s.lock()...)
	if err != nil {
		return driver.Result{}, err
	}
	if s.unit.ReportDir != "" {
		if _, err := s.showPlan(ctx); err != nil {
			return driver.Result{}, err
		}
	}
	if err := errors.Join(s.checkObservable(p), s.checkMoved(ctx, p)); err != nil {
		return driver.Result{}, err
	}
	if err := s.apply(ctx, p.changes); err != nil {
		return driver.Result{}, err
	}
	outputs, err := s.outputsAfterEffect(ctx)
	if err != nil {
		return driver.Result{}, err
	}
	if err := s.runChecks(ctx, outputs); err != nil {
		return driver.Result{}, err
	}
	return driver.Result{Changes: p.changes, Text: s.held.actions(), Warnings: s.warned.list(), Result: document.NewMap(
		document.NewField("applied", document.NewMap(
			document.NewField("sourceRevision", document.NewString(s.spec.SourceRevision)),
			document.NewField("path", document.NewString(s.spec.Path)),
		)),
		document.NewField("outputs", outputs.values()),
	)}, nil
}

// Verify compares the real resources with the Unit: drift is whatever a plan with refresh would change. A plan that has to
// read something again, data for a check for example, has changes for the tool although nothing differs.
func (d *Driver) Verify(ctx context.Context, u driver.Unit) (driver.Drift, error) {
	s, err := d.open(ctx, u)
	if err != nil {
		return driver.Drift{}, err
	}
	defer s.close()
	if err := s.init(ctx); err != nil {
		return driver.Drift{}, err
	}
	drifted, err := s.plan(ctx, append(s.lock(), "-detailed-exitcode")...)
	if err != nil {
		return driver.Drift{Warnings: s.warned.list()}, err
	}
	if !drifted {
		return s.presentOutputs(ctx)
	}
	p, err := s.readPlan(ctx)
	if err != nil {
		return driver.Drift{}, err
	}
	text, err := s.showPlan(ctx)
	if err != nil {
		return driver.Drift{}, err
	}
	return driver.Drift{Drifted: p.drifted(), Changes: p.changes, Text: text, Warnings: s.warned.list()}, nil
}

// presentOutputs is the drift of a Unit of which the tool would change nothing: somebody else may have changed what its outputs are.
func (s *session) presentOutputs(ctx context.Context) (driver.Drift, error) {
	drift := driver.Drift{}
	if len(s.spec.Observe) > 0 {
		outputs, err := s.outputs(ctx)
		if err != nil {
			return driver.Drift{Warnings: s.warned.list()}, err
		}
		drift.Outputs = outputs.values()
	}
	drift.Warnings = s.warned.list()
	return drift, nil
}

// Destroy destroys everything in the Unit's state and returns resourceUid and deletionGeneration.
func (d *Driver) Destroy(ctx context.Context, u driver.Unit) (*document.Node, error) {
	s, err := d.open(ctx, u)
	if err != nil {
		return nil, err
	}
	defer s.close()
	if err := s.init(ctx); err != nil {
		return nil, err
	}
	if err := s.destroy(ctx); err != nil {
		return nil, err
	}
	return document.NewMap(
		document.NewField("resourceUid", document.NewString(u.UID)),
		document.NewField("deletionGeneration", document.NewInt(u.DeletionGeneration)),
	), nil
}
