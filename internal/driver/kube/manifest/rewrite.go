package manifest

import (
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// A Replacer returns the replacement for the value at a JSON Pointer, or false to keep the value and visit its parts.
type Replacer func(pointer string, value any) (any, bool)

// Rewrite replaces fields of an unstructured object in place.
func Rewrite(fields map[string]any, replace Replacer) { replace.parts("", fields) }

// EachString calls visit with every string in an unstructured object and its JSON Pointer. It only reads the object.
func EachString(fields map[string]any, visit func(pointer, text string)) {
	eachString("", fields, visit)
}

func eachString(pointer string, value any, visit func(pointer, text string)) {
	switch v := value.(type) {
	case string:
		visit(pointer, v)
	case map[string]any:
		for key, child := range v {
			eachString(pointer+"/"+document.PointerToken(key), child, visit)
		}
	case []any:
		for i, child := range v {
			eachString(pointer+"/"+strconv.Itoa(i), child, visit)
		}
	}
}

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

// Differences compares two or more JSON values and calls found for each innermost part in which they differ. found gets the JSON
// Pointer of that part, prefixed with pointer, and the part's value in each of the inputs. For {"a": 1, "b": 2} and {"a": 1, "b":
// 3}, it gets "/b" and [2, 3]. Maps with different keys, and lists of different lengths, differ as a whole.
func Differences(pointer string, values []any, found func(pointer string, values []any)) {
	if allEqual(values) {
		return
	}
	parts := make([]map[string]any, len(values))
	for i, value := range values {
		parts[i] = children(value)
		isScalar := parts[i] == nil
		if isScalar || reflect.TypeOf(value) != reflect.TypeOf(values[0]) || !sameKeys(parts[i], parts[0]) {
			found(pointer, values)
			return
		}
	}
	for _, token := range slices.Sorted(maps.Keys(parts[0])) {
		below := make([]any, len(values))
		for i := range parts {
			below[i] = parts[i][token]
		}
		Differences(pointer+"/"+token, below, found)
	}
}

func allEqual(values []any) bool {
	for _, value := range values[1:] {
		if !reflect.DeepEqual(values[0], value) {
			return false
		}
	}
	return true
}

func sameKeys(a, b map[string]any) bool {
	return maps.EqualFunc(a, b, func(_, _ any) bool { return true })
}

// children returns the fields or items of a JSON value by pointer token, or nil for a scalar.
func children(value any) map[string]any {
	all := map[string]any{}
	switch value := value.(type) {
	case map[string]any:
		for key, child := range value {
			all[document.PointerToken(key)] = child
		}
	case []any:
		for i, child := range value {
			all[strconv.Itoa(i)] = child
		}
	default:
		return nil
	}
	return all
}

// ValueAt returns the part of a JSON value at a JSON Pointer, or nil.
func ValueAt(value any, pointer string) any {
	for _, token := range strings.Split(pointer, "/")[1:] {
		value = children(value)[token]
	}
	return value
}
