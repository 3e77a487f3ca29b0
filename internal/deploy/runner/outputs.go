package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/checkout"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/secrets"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/versions"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// errNoOutput marks an output that does not exist yet. A plan treats it as unknown.
var errNoOutput = errors.New("no such output")

// A missingOutputError is an errNoOutput with its own message.
type missingOutputError string

func (e missingOutputError) Error() string { return string(e) }
func (missingOutputError) Unwrap() error   { return errNoOutput }

// An outputReading reads the outputs of other Units for the fromOutput secrets of one Unit. Sensitive outputs are not stored in Git, so
// it may have to run the producer's tool to read them from the producer's state.
type outputReading struct {
	session     *Session
	environment string
	// consumers lists the Units whose secrets are being resolved, outermost first. Reading the state of one of them would be a cycle.
	consumers []string
	log       io.Writer
	// state is that of the session's environment when the task was made.
	state *observed.State
	// adopted are the AdoptedProducers of the task's Preview.
	adopted []string
}

// outputsFor returns the reader for the Unit of a task. In a plan, changing and missing outputs are unknown.
func (w *Session) outputsFor(t Task, log io.Writer, warn func(*report.Explanation)) secrets.OutputFunc {
	r := outputReading{session: w, environment: w.scope.Environment, log: log, state: t.view.State, adopted: t.preview().AdoptedProducers,
		consumers: []string{resource.ExternalName(w.scope.Environment, t.Unit.Name)}}
	return func(ctx context.Context, source resource.OutputSource) (secrets.Output, error) {
		present := source
		_, present.Unit = t.view.State.LocateProducer(source.Producer())
		output, err := r.read(ctx, present)
		output.Unknown = slices.Contains(t.preview().ChangingOutputs, source)
		if t.action == report.Plan && errors.Is(err, errNoOutput) {
			if !output.Unknown {
				warn(report.Explain("this Unit is planned with an unknown value, and its deployment will fail unless that is known by then").Quoting(err.Error()))
			}
			return secrets.Output{Unknown: true}, nil
		}
		if errors.Is(err, errNoOutput) && t.Unit.Metadata.Deletion != nil {
			err = fmt.Errorf("%w; the teardown needs it too, so declare it there until this Unit is gone", err)
		}
		return output, err
	}
}

// read returns an output from the producer's Receipt if that records it, and otherwise from its state.
func (r outputReading) read(ctx context.Context, source resource.OutputSource) (secrets.Output, error) {
	w := r.session
	r.environment = cmp.Or(source.Environment, r.environment)
	producer, err := w.executor.Environments.Deployed(ctx, w.scope, r.environment, source.Unit)
	if err != nil {
		return secrets.Output{}, fmt.Errorf("find the deployment of %s: %w", source.Producer(), err)
	}
	if producer == nil {
		producer = cmp.Or(r.underFormerName(ctx, source.Unit), r.beforeAdoption(source.Unit))
	}
	if producer == nil {
		return secrets.Output{}, missingOutputError(fmt.Sprintf("Unit %s is not deployed, so it has no output %q; converge it first",
			source.Producer(), source.Name))
	}
	if value := producer.Receipt.Result.Path("outputs", source.Name); !value.IsNull() {
		return secrets.Output{Value: value, Recorded: true}, nil
	}
	outputs, err := r.readState(ctx, source.Unit, producer)
	if err != nil {
		return secrets.Output{}, fmt.Errorf("read the outputs of %s: %w", source.Producer(), err)
	}
	if value := outputs.Get(source.Name); !value.IsNull() {
		return secrets.Output{Value: value}, nil
	}
	return secrets.Output{}, missingOutputError(fmt.Sprintf("Unit %s has no output %q, or it is null; its outputs are: %s",
		source.Producer(), source.Name, wording.OrNone(outputs.Keys())))
}

// underFormerName returns the last deployment of a renamed producer that has not run under its new name yet, or nil. Plans and
// teardowns come before that run.
func (r outputReading) underFormerName(ctx context.Context, name string) *environment.LastDeployment {
	if r.environment != r.session.scope.Environment {
		return nil
	}
	for _, former := range r.state.Predecessors(name) {
		receipt, _ := r.state.Receipt(former) // the producer's own status reports an invalid one
		if receipt == nil {
			continue
		}
		if unit := r.session.executor.Environments.UnitAt(ctx, receipt.DesiredRevision, former); unit != nil {
			return &environment.LastDeployment{Unit: unit, Receipt: receipt.Receipt, Version: former}
		}
	}
	return nil
}

// beforeAdoption returns a substitute for the deployment of an adopted producer, or nil for any other. Its planned document locates the state.
func (r outputReading) beforeAdoption(name string) *environment.LastDeployment {
	if r.environment != r.session.scope.Environment || !slices.Contains(r.adopted, name) {
		return nil
	}
	u := r.state.Unit(name)
	return &environment.LastDeployment{Unit: u.Unit, Receipt: &resource.Receipt{}, Version: u.Blob}
}

// stateOutputs are the outputs of one deployment. They are kept for the session, so that many consumers cost one tool run.
type stateOutputs struct {
	mu    sync.Mutex
	value *document.Node
}

// load returns the outputs. If they are not known yet, it calls read, unless that is nil.
func (o *stateOutputs) load(read func() (*document.Node, error)) (*document.Node, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.value == nil && read != nil {
		value, err := read()
		if err != nil {
			return nil, err
		}
		o.value = value
	}
	return o.value, nil
}

// readState returns all outputs in a producer's state. It calls the producer's driver in a checkout of the deployed source, with the
// producer's own variables and secrets. The result is cached for the session.
func (r outputReading) readState(ctx context.Context, name string, producer *environment.LastDeployment) (*document.Node, error) {
	w := r.session
	e := w.executor
	id := resource.ExternalName(r.environment, name)
	d := e.Drivers[producer.Unit.Kind]
	src := producer.Unit.Source()
	reader, ok := d.(driver.OutputReader)
	switch {
	case !ok || src == nil:
		return producer.Receipt.Result.Get("outputs"), nil // it has only recorded outputs
	case slices.Contains(r.consumers, id):
		return nil, errors.New("its deployed document needs an output of this Unit")
	}
	entry, _ := w.outputs.LoadOrStore(id+" "+producer.Version, &stateOutputs{})
	cached, _ := entry.(*stateOutputs)
	if outputs, err := cached.load(nil); outputs != nil { // already read
		return outputs, err
	}
	temp, err := e.tempDir("outputs-")
	if err != nil {
		return nil, err
	}
	defer removeTempDir(temp)
	ctx, files, err := w.checkouts.Open(ctx, checkout.Call{Kind: producer.Unit.Kind, Spec: producer.Unit.Spec, Source: src, TempDir: temp,
		Version: records.CurrentCheckout})
	if err != nil {
		return nil, fmt.Errorf("check out its source: %w", err)
	}
	defer files.Close()
	facts := driver.Facts{Environment: r.environment, QualifiedName: name, Kind: producer.Unit.Kind,
		UID: producer.Unit.Metadata.UID, Spec: producer.Unit.Spec, DesiredRevision: producer.Receipt.DesiredRevision,
		Previous: driver.Previous{Result: producer.Receipt.Result, Tool: versions.ResolvedIn(producer.Receipt).Tool},
		Checkout: files.Facts(""), TempDir: temp, Log: io.Discard}
	r.consumers = append(slices.Clip(r.consumers), id)
	// Resolve may read the outputs of further producers, so it runs before load locks the cache entry. Reading outputs may not need
	// all secrets, so its errors are reported only if the reading fails.
	access, sops, optional, required := e.Secrets.Resolve(ctx, facts, r.read, func(string) driver.SecretNeed { return driver.SecretOptional })
	unresolved := errors.Join(optional, required)
	u := driver.NewUnit(facts, access, sops, files, driver.NoHistory, driver.NoNeighborhood, driver.NoGuards, driver.NoReviewer,
		driver.NoVersions, driver.NoJournal, driver.NoScheduler)
	return cached.load(func() (outputs *document.Node, err error) {
		_, _ = fmt.Fprintln(r.log, "READ    the outputs of "+id)
		if err := files.Start(ctx, u); err != nil {
			return nil, errors.Join(err, unresolved)
		}
		outputs, err = reader.ReadOutputs(ctx, u)
		if err != nil {
			return nil, errors.Join(err, unresolved)
		}
		return outputs, nil
	})
}
