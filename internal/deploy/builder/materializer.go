package builder

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// materializer returns the renderer of payloads, or a stand-in for candidates that are only inspected.
func (b *Builder) materializer(view *environment.View) desired.Materializer {
	if b.reader.Inspecting {
		return unrendered{b.reader.Drivers}
	}
	return withPrecedents{b.renderer(), view}
}

// unrendered is a Materializer that runs no tool, and returns a placeholder as the payload. A build renders only the Units whose
// documents change anyway, so the placeholder makes no further Unit look changed.
type unrendered struct{ drivers driver.Registry }

// Materializes implements desired.Materializer.
func (u unrendered) Materializes(kind string) bool { return u.drivers.Materializer(kind) != nil }

// Materialize implements desired.Materializer.
func (unrendered) Materialize(context.Context, desired.Rendering) (desired.Payload, error) {
	metadata := document.NewMap(document.NewField("renderer", document.NewString("none")), document.NewField("inventory", document.NewList()))
	return desired.Payload{Files: map[string][]byte{"unrendered": nil}, MediaType: "text/plain", Metadata: metadata}, nil
}

// withPrecedents is a Materializer whose drivers can search the payloads of all environments.
type withPrecedents struct {
	desired.Materializer
	view *environment.View
}

// Materialize implements desired.Materializer. A Unit is the same application if it has the same local name or source path.
func (m withPrecedents) Materialize(ctx context.Context, r desired.Rendering) (desired.Payload, error) {
	sourcePath := r.Spec.Path("source", "path").Str()
	r.HasPrecedent = func(ctx context.Context, matches func(*document.Node, map[string][]byte) bool) (bool, error) {
		return m.view.HasPrecedent(ctx, func(p environment.Precedent) bool {
			hasSameSource := sourcePath != "" && p.Desired.Spec.Path("source", "path").Str() == sourcePath
			isRelated := hasSameSource || resource.LocalName(p.Name) == resource.LocalName(r.Unit)
			if !isRelated || p.Desired.Kind != r.Kind || !p.Desired.HasPayload() {
				return false
			}
			files, err := p.Payload()
			return err == nil && matches(p.Desired.Spec, files)
		})
	}
	return m.Materializer.Materialize(ctx, r)
}
