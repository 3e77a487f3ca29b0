package document

import (
	"fmt"
	"path"
	"strings"
)

// Format is the written form of a document. A document's format follows from its path (FormatOf), never from its bytes.
type Format string

// The two written forms.
const (
	YAML Format = "yaml"
	JSON Format = "json"
)

// FormatOf returns the format of a file by its suffix: ".json" in any case is JSON, anything else YAML (docs/spec/documents.md).
func FormatOf(file string) Format {
	if strings.EqualFold(path.Ext(file), ".json") {
		return JSON
	}
	return YAML
}

// Suffix returns the file suffix under which the format is written, ".yaml" or ".json".
func (f Format) Suffix() string {
	if f == JSON {
		return ".json"
	}
	return ".yaml"
}

// Encode writes n in format f. It refuses a document that could not be read back: one that exceeds a limit, is not a mapping,
// or has a non-finite number or a control character in $schema.
func Encode(f Format, n *Node) ([]byte, error) {
	if n == nil || n.Kind != Map {
		return nil, &Error{Message: "a document must be a mapping"}
	}
	if schema := n.Get(schemaKey); schema != nil && schema.Kind == String {
		if i := strings.IndexFunc(schema.Text, isControl); i >= 0 {
			return nil, &Error{
				Line: schema.Line, Column: schema.Column, Pointer: "/" + schemaKey,
				Message: "$schema holds a line break or control character",
				Fix:     "write the plain URL of the schema",
			}
		}
	}
	var invalid *Error
	new(trail).walk(n, func(at trail, n *Node) {
		if invalid == nil && !isFinite(n.Float()) {
			invalid = &Error{Pointer: at.pointer(), Message: "a number must be finite"}
		}
	})
	if invalid != nil {
		return nil, invalid
	}
	switch f {
	case JSON:
		return encodeWithinLimits(f, n, EncodeJSON)
	case YAML:
		return encodeWithinLimits(f, n, EncodeYAML)
	}
	return nil, fmt.Errorf("unknown document format %q", string(f))
}

// isControl reports whether r is unsafe in the schema comment.
func isControl(r rune) bool {
	switch r {
	case '\u2028', '\u2029', '\ufeff', 0xfffe, 0xffff:
		return true
	}
	return r < 0x20 || (r >= 0x7f && r < 0xa0)
}
