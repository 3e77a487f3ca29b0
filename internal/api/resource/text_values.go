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

// AsWritten returns a Unit's spec in which the numbers among its text values (see TextValuesOf) are the strings that their author wrote.
// Otherwise the tool would receive 1.10 as 1.1.
//
// current is the Unit's desired spec, or nil. Earlier releases stored such values as numbers. If current has the same number, it is kept,
// so that an upgrade of gitopsctr deploys nothing.
func AsWritten(kindName string, spec, current *document.Node) *document.Node {
	kind, _ := UnitKindOf(kindName)
	desired := TextValuesOf(kindName, current)
	for _, f := range TextValuesOf(kindName, spec).Fields() {
		written := f.Value.AsWritten()
		storedAsNumber := document.Equal(desired.Get(f.Key), f.Value)
		if written != f.Value && !storedAsNumber {
			spec = spec.WithAt(kind.TextValues+"/"+document.PointerToken(f.Key), written)
		}
	}
	return spec
}
