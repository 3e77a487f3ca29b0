package resource

import "github.com/gitopsctr/gitopsctr/internal/api/document"

// TextValuesOf returns the mapping in a Unit's spec whose values the tool receives as text, or nil.
func TextValuesOf(kindName string, spec *document.Node) *document.Node {
	kind, _ := UnitKindOf(kindName)
	if kind.TextValues == "" {
		return nil
	}
	values, _ := spec.At(kind.TextValues) // the mapping is optional
	return values
}

// AsWritten returns a Unit's spec in which each text value has the text that its author wrote: 1.10 would otherwise arrive as 1.1.
// current is the desired spec, or nil. A value that it has already stays, so that an upgrade deploys nothing.
func AsWritten(kindName string, spec, current *document.Node) *document.Node {
	kind, _ := UnitKindOf(kindName)
	desired := TextValuesOf(kindName, current)
	for _, f := range TextValuesOf(kindName, spec).Fields() {
		if written := f.Value.AsWritten(); written != f.Value && !document.Equal(desired.Get(f.Key), f.Value) {
			spec = spec.WithAt(kind.TextValues+"/"+document.PointerToken(f.Key), written)
		}
	}
	return spec
}
