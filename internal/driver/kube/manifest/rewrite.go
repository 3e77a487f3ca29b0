package manifest

import (
	"strconv"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// A Replacer returns the replacement for the value at a JSON Pointer, or false to keep the value and visit its parts.
type Replacer func(pointer string, value any) (any, bool)

// Rewrite replaces fields of an unstructured object in place.
func Rewrite(fields map[string]any, replace Replacer) { replace.parts("", fields) }

func (replace Replacer) parts(pointer string, value any) {
	switch v := value.(type) {
	case map[string]any:
		for key := range v {
			v[key] = replace.visit(pointer+"/"+document.PointerToken(key), v[key])
		}
	case []any:
		for i := range v {
			v[i] = replace.visit(pointer+"/"+strconv.Itoa(i), v[i])
		}
	}
}

func (replace Replacer) visit(pointer string, value any) any {
	if replacement, ok := replace(pointer, value); ok {
		return replacement
	}
	replace.parts(pointer, value)
	return value
}
