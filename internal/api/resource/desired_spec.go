package resource

import (
	"errors"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// BuildDesiredSpec builds a desired spec from an authored one whose references are resolved (docs/spec/units.md). source, resolvedInputs
// and materialization may be nil. Errors have pointers below /spec but no positions, because the values come from other documents.
func BuildDesiredSpec(kind string, authored *document.Node, source *Source, resolvedInputs,
	materialization *document.Node) (*document.Node, error) {
	desired := shapesOf(kind).desired
	out := document.NewMap()
	for _, f := range desired.Fields {
		var value *document.Node
		switch f.Name {
		case "source":
			if source != nil || f.Presence != shape.IsOmitted {
				value = source.Node()
			}
		case "resolvedInputs":
			value = resolvedInputs
		case "materialization":
			value = materialization
		default:
			value = authored.Get(f.Name)
		}
		if value == nil {
			if f.Presence != shape.IsOptional {
				continue
			}
			value = document.NewNull()
		}
		out.Add(document.NewField(f.Name, value))
	}
	if err := shape.Check("", "/spec", desired, out); err != nil {
		if errs, ok := errors.AsType[document.Errors](err); ok {
			for _, failure := range errs {
				failure.Line, failure.Column = 0, 0
			}
		}
		return nil, err
	}
	return shape.Complete(desired, out), nil
}
