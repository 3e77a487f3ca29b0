package resource

import (
	"errors"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// BuildDesiredSpec builds a desired spec from an authored one whose references are resolved (docs/spec/g-drivers.md, section 1.3). source,
// resolvedInputs and materialization may be nil. Errors have pointers below /spec but no positions, because the values come from other
// documents.
func BuildDesiredSpec(kind string, authored *document.Node, source *Source, resolvedInputs,
	materialization *document.Node) (*document.Node, error) {
	shape := shapesOf(kind).desired
	out := document.NewMap()
	for _, f := range shape.fields {
		var value *document.Node
		switch f.name {
		case "source":
			if source != nil || f.presence != omitted {
				value = source.Node()
			}
		case "resolvedInputs":
			value = resolvedInputs
		case "materialization":
			value = materialization
		default:
			value = authored.Get(f.name)
		}
		if value == nil {
			if f.presence != optional {
				continue
			}
			value = document.NewNull()
		}
		out.Add(document.NewField(f.name, value))
	}
	if err := checkShape("", "/spec", shape, out); err != nil {
		var errs document.Errors
		if errors.As(err, &errs) {
			for _, failure := range errs {
				failure.Line, failure.Column = 0, 0
			}
		}
		return nil, err
	}
	return complete(shape, out), nil
}
