package schemas

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/santhosh-tekuri/jsonschema/v5"
)

// A Violation is one schema error.
type Violation struct {
	// Pointer is the JSON Pointer of the invalid value or unknown field.
	Pointer string
	// Message describes the problem, without a final full stop.
	Message string
}

// refuseURL replaces the validator's loader, so that it never downloads a schema.
func refuseURL(url string) (io.ReadCloser, error) {
	return nil, fmt.Errorf("%s is not loaded: schemas are self-contained", url)
}

func (c compiled) violations(value any) ([]Violation, error) {
	err := c.schema.Validate(value)
	if err == nil {
		return nil, nil
	}
	var invalid *jsonschema.ValidationError
	if !errors.As(err, &invalid) {
		return nil, err
	}
	var all []Violation
	for _, leaf := range leaves(invalid) {
		all = append(all, c.describe(leaf, value)...)
	}
	slices.SortStableFunc(all, func(a, b Violation) int { return strings.Compare(a.Pointer, b.Pointer) })
	return slices.Compact(all), nil
}

// leaves returns the most specific errors below e. For an anyOf, it drops the error of the null alternative, and descends only
// if a single alternative remains.
func leaves(e *jsonschema.ValidationError) []*jsonschema.ValidationError {
	causes := e.Causes
	if keyword(e) == "anyOf" {
		causes = slices.DeleteFunc(slices.Clone(causes), func(c *jsonschema.ValidationError) bool {
			return keyword(c) == "type" && c.InstanceLocation == e.InstanceLocation &&
				strings.HasSuffix(c.Message, "expected null, but got "+lastWord(c.Message))
		})
		if len(causes) > 1 {
			return []*jsonschema.ValidationError{e}
		}
	}
	if len(causes) == 0 {
		return []*jsonschema.ValidationError{e}
	}
	var all []*jsonschema.ValidationError
	for _, c := range causes {
		all = append(all, leaves(c)...)
	}
	return all
}

// keyword returns the schema keyword that failed, such as "required".
func keyword(e *jsonschema.ValidationError) string {
	return e.KeywordLocation[strings.LastIndexByte(e.KeywordLocation, '/')+1:]
}

func lastWord(s string) string { return s[strings.LastIndexByte(s, ' ')+1:] }

// describe converts a validation error into readable messages.
func (c compiled) describe(e *jsonschema.ValidationError, value any) []Violation {
	_, fragment, _ := strings.Cut(e.AbsoluteKeywordLocation, "#")
	parent, _ := valueAt(c.tree, fragment[:max(strings.LastIndexByte(fragment, '/'), 0)]).(map[string]any)
	actual := valueAt(value, e.InstanceLocation)
	one := func(message string) []Violation { return []Violation{{e.InstanceLocation, message}} }
	switch keyword(e) {
	case "additionalProperties":
		var all []Violation
		known, _ := parent["properties"].(map[string]any)
		object, _ := actual.(map[string]any)
		for key := range object {
			if _, ok := known[key]; !ok {
				all = append(all, Violation{e.InstanceLocation + "/" + escape(key), fmt.Sprintf("unknown field %q", key)})
			}
		}
		return all
	case "required":
		var all []Violation
		object, _ := actual.(map[string]any)
		names, _ := parent["required"].([]any)
		for _, name := range names {
			if _, ok := object[fmt.Sprint(name)]; !ok {
				all = append(all, Violation{e.InstanceLocation, fmt.Sprintf("missing field %q", name)})
			}
		}
		return all
	case "type":
		return one("must be " + alternatives(parent["type"], typeName) + ", not " + typeName(typeOf(actual)))
	case "enum":
		return one("must be " + alternatives(parent["enum"], literal))
	case "const":
		return one("must be " + literal(parent["const"]))
	case "pattern":
		if message, ok := parent["patternErrorMessage"].(string); ok {
			return one(message)
		}
	case "minLength":
		return one("must not be empty")
	case "not":
		if message, ok := parent["errorMessage"].(string); ok {
			return one(message)
		}
	}
	return one(e.Message)
}

// valueAt returns the value at a JSON Pointer, or nil if there is none.
func valueAt(v any, pointer string) any {
	if pointer == "" {
		return v
	}
	for token := range strings.SplitSeq(strings.TrimPrefix(pointer, "/"), "/") {
		token = strings.NewReplacer("~1", "/", "~0", "~").Replace(token)
		switch x := v.(type) {
		case map[string]any:
			v = x[token]
		case []any:
			i, err := strconv.Atoi(token)
			if err != nil || i < 0 || i >= len(x) {
				return nil
			}
			v = x[i]
		default:
			return nil
		}
	}
	return v
}

// escape escapes a key for use in a JSON Pointer.
func escape(key string) string { return strings.NewReplacer("~", "~0", "/", "~1").Replace(key) }

// alternatives formats a value, or a list as "a, b or c".
func alternatives(v any, describe func(any) string) string {
	list, ok := v.([]any)
	if !ok {
		return describe(v)
	}
	words := make([]string, len(list))
	for i, x := range list {
		words[i] = describe(x)
	}
	if len(words) < 2 {
		return strings.Join(words, "")
	}
	last := len(words) - 1
	return strings.Join(words[:last], ", ") + " or " + words[last]
}

func literal(v any) string {
	data, err := json.Marshal(v)
	if err != nil {
		return fmt.Sprint(v)
	}
	return string(data)
}

// typeName returns the words that messages use for a JSON Schema type.
func typeName(v any) string {
	switch v {
	case "object":
		return "a mapping"
	case "array":
		return "a list"
	case "integer":
		return "an integer"
	case "boolean":
		return "true or false"
	case "null":
		return "null"
	}
	return "a " + fmt.Sprint(v)
}

// typeOf returns the JSON Schema type of a decoded value.
func typeOf(v any) any {
	switch v.(type) {
	case nil:
		return "null"
	case bool:
		return "boolean"
	case string:
		return "string"
	case map[string]any:
		return "object"
	case []any:
		return "array"
	}
	return "number"
}
