package builder

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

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
