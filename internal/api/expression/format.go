package expression

import (
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// The field format puts the value of a reference into a string. Receipts, artifacts, plans and fallbacks have the plain value, and a
// resolved spec has the formatted one. A value that cannot be formatted counts as missing, like an output that was removed.

// ValueIn returns the value that the reference gives its field, from the result or the artifact of its producer.
func (r *Reference) ValueIn(produced *document.Node) (*document.Node, error) {
	if readsArtifact := r.Name != ""; readsArtifact {
		produced = resource.ArtifactFor(produced, r.Pointer)
	}
	value, err := valueAt(produced, r.Pointer)
	if err != nil {
		return nil, err
	}
	return r.formatted(value)
}

// Refuses reports whether the reference has a format, and the value is not a string, a number or a boolean.
func (r *Reference) Refuses(value *document.Node) bool {
	return r.Format != "" && (value.IsNull() || value.Kind == document.List || value.Kind == document.Map)
}

// formatted applies the format of the reference, if any, to a plain value. A Placeholder stays as it is, because drivers recognize an
// unknown value only as a whole.
func (r *Reference) formatted(value *document.Node) (*document.Node, error) {
	switch {
	case r.Format == "", value.Str() == Placeholder:
		return value, nil
	case r.Refuses(value):
		return nil, &missingValueError{error: fmt.Errorf("format needs a string, a number or a boolean, not %s", kindOf(value)),
			fix: "point to such a value, or remove format"}
	}
	text := value.TextOrJSON()
	growth := int64(strings.Count(r.Format, resource.FormatSlot)) * int64(len(text)-len(resource.FormatSlot))
	if int64(len(r.Format))+growth > document.MaxSize { // measured first, because the string may not fit into memory
		return nil, formatSizeError()
	}
	return document.NewString(strings.ReplaceAll(r.Format, resource.FormatSlot, text)), nil
}

// formatSizeError returns the error for formatted values that no document can hold.
func formatSizeError() error {
	return &missingValueError{error: fmt.Errorf("format expands the Unit to more than %d MiB", document.MaxSize>>20),
		fix: "repeat the value less often, or move it into a file of the Unit's source"}
}
