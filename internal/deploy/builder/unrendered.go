package builder

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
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
