package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/checkout"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/neighbors"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Renderer renders the payloads of a candidate. A run builds many candidates, so it caches each Unit's last payload.
type Renderer struct {
	executor    *Executor
	environment string
	untrusted   *driver.UntrustedSource
	sources     *checkout.Sources

	mu   sync.Mutex
	last map[string]rendered
}

// rendered is the result of a Unit's last rendering.
type rendered struct {
	spec    *document.Node
	payload desired.Payload
	err     error
}

// NewRenderer returns the renderer of one apply. untrusted is nil for trusted sources; trees are the
// sources, by revision.
func (e *Executor) NewRenderer(s *environment.Scope, untrusted *driver.UntrustedSource,
	trees func(ctx context.Context, revision string) (*source.Index, error)) *Renderer {
	return &Renderer{executor: e, environment: s.Environment, untrusted: untrusted, sources: e.sources(s, trees), last: map[string]rendered{}}
}

// Materializes implements desired.Materializer.
func (r *Renderer) Materializes(kind string) bool {
	return r.executor.Drivers.Materializer(kind) != nil
}

// Materialize implements desired.Materializer.
func (r *Renderer) Materialize(ctx context.Context, request desired.Rendering) (desired.Payload, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if known, ok := r.last[request.Unit]; ok && document.Equal(known.spec, request.Spec) {
		return known.payload, known.err
	}
	payload, err := r.render(ctx, request)
	if err != nil {
		err = renderError(request, &report.ToolError{Err: err, At: locateIn(ctx, r.sources, request.Source, err.Error())})
		r.last[request.Unit] = rendered{spec: request.Spec, err: err}
		return desired.Payload{}, err
	}
	for _, warning := range payload.Warnings {
		r.executor.Emit(report.Quote(warning).UnitProblem(report.Warning, request.Unit))
	}
	out := desired.Payload{Files: payload.Files, MediaType: payload.MediaType, Metadata: payload.Metadata}
	r.last[request.Unit] = rendered{spec: request.Spec, payload: out}
	return out, nil
}

// render calls the driver in private directories, and removes them again.
func (r *Renderer) render(ctx context.Context, request desired.Rendering) (driver.Payload, error) {
	e := r.executor
	temp, err := e.tempDir("render-")
	if err != nil {
		return driver.Payload{}, err
	}
	defer removeTempDir(temp)
	log := &lineLog{emit: func(line string) { e.Emit(report.UnitOutput{Unit: request.Unit, Line: line}) }}
	defer log.flush()
	task := driver.Rendering{Spec: request.Spec, TempDir: temp, Log: e.Masker.Writer(log), Published: request.Published,
		HasPrecedent: request.HasPrecedent, Untrusted: r.untrusted}
	if request.Proposed != nil {
		task.Proposed = func(ctx context.Context) ([]map[string][]byte, error) { return request.Proposed(ctx, request.Unit) }
	}
	if r.untrusted == nil {
		// A job that only publishes need not have the secrets for delivery, so missing ones are left out.
		task.Env, _ = driver.ResolveOverrides(resource.SettingsOf(request.Spec), e.Env, e.Masker)
	}
	if src := request.Source; src != nil {
		_, files, err := r.sources.Open(ctx, checkout.Call{Kind: request.Kind, Spec: request.Spec, Source: src, TempDir: temp,
			Version: records.CurrentCheckout,
			Warn:    func(x *report.Explanation) { e.Emit(x.UnitProblem(report.Warning, request.Unit)) }})
		if err != nil {
			return driver.Payload{}, fmt.Errorf("check out its source: %w", err)
		}
		defer files.Close()
		if err := files.CheckWorktree(ctx); err != nil {
			return driver.Payload{}, err
		}
		task.SourceDir = files.Dir()
	}
	return e.Drivers.Materializer(request.Kind).Materialize(ctx, task)
}

// renderError turns a driver's error with a pointer into an error of the Unit's document.
func renderError(request desired.Rendering, err error) error {
	var failure *driver.Error
	if !errors.As(err, &failure) || failure.Pointer == "" {
		return fmt.Errorf("render its payload: %w", err)
	}
	message := cmp.Or(failure.Detail, "render the payload of Unit "+request.Unit+": "+failure.Error())
	return &document.Error{Pointer: "/spec" + failure.Pointer, Message: message, Fix: failure.Fix}
}

// MayReceive implements desired.Input.MayReceive.
func (r *Renderer) MayReceive(ctx context.Context, u desired.Rendering, namespace, name string) bool {
	return neighbors.NameSearch{Sources: r.sources}.MayReceive(ctx, u, namespace, name)
}

// Unpublished returns the drafts of the neighbors.UnpublishedDocuments of a source commit, or none if that is "".
func (r *Renderer) Unpublished(ctx context.Context, view *environment.View, commit string) (drafts []*observed.Unit) {
	if r.executor.Unpublished == nil || commit == "" {
		return nil
	}
	found := r.executor.Unpublished(ctx, view, commit)
	for _, d := range found.Units {
		u, _ := found.Draft(d, view.State.Unit(d.Name()))
		drafts = append(drafts, u)
	}
	return drafts
}
