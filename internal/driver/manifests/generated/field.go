// Package generated handles the fields that a chart renders differently each time: random strings, times, keys and anything derived
// from them. A pull request's plan, its deployment and the check of a change that awaits approval each render the chart on their
// own, and must still agree.
//
// To find these fields, the chart is also rendered with two fixed sets of stand-ins for the random and time functions. For example,
// randAlphaNum 4 returns "aaaa" in one and "bbbb" in the other. The fields in which the renderings differ are generated.
//
// A header in the rendered manifests lists these fields, each with a digest of its stand-in value, which depends only on the chart
// and its values. Reviews compare that digest in place of the value. Stand-ins are never deployed, and neither are values from a
// seeded generator, because both could be guessed.
package generated

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// A Field is a generated part of an object.
type Field struct {
	// Object is the object's index in the payload. Its name cannot be used, since that may be generated too.
	Object int
	// Pointer is the field's JSON Pointer in the object's Body.
	Pointer string
	// Digest is a hash of the field's value with the First stand-ins.
	Digest string
	// Pattern is a regular expression for the values that the chart can generate. The header does not store it.
	Pattern string
}

// Find returns the fields in which a rendering and two renderings with stand-ins differ. It returns false if they have different
// numbers of objects, so that nothing can be matched.
func Find(actual, first, second manifest.Objects) (fields []Field, matched bool) {
	if len(first) != len(actual) || len(second) != len(actual) {
		return nil, false
	}
	for i, o := range actual {
		manifest.Differences("", []any{first[i].Body().Object, second[i].Body().Object, o.Body().Object}, func(pointer string, values []any) {
			text := func(rendering int) string { return textOf(o.ID, pointer, values[rendering]) }
			fields = append(fields, Field{Object: i, Pointer: pointer, Digest: document.SHA256Hex([]byte(text(0)))[:16],
				Pattern: pattern(text(0), text(1), text(2))})
		})
	}
	return fields, true
}

// textOf returns a string as it is, the data of a Secret decoded, and other values as JSON.
func textOf(id manifest.ID, pointer string, value any) string {
	text, isString := value.(string)
	if !isString {
		encoded, _ := json.Marshal(value) // it was decoded from JSON
		return string(encoded)
	}
	if !id.IsSecret() || !strings.HasPrefix(pointer, "/data/") {
		return text
	}
	plain, err := base64.StdEncoding.DecodeString(text)
	if err != nil {
		return text
	}
	return strings.ToValidUTF8(string(plain), "?")
}

// headerLine is specified in docs/spec/units.md.
const headerLine = "# Generated: object %d field %q digest %s\n"

// Header returns the comment lines that list the generated fields at the start of a payload. A chart cannot forge such lines,
// because Helm's output starts with a document separator.
func Header(fields []Field) []byte {
	var header []byte
	for _, f := range fields {
		header = fmt.Appendf(header, headerLine, f.Object, f.Pointer, f.Digest)
	}
	return header
}

// ReadHeader returns the fields that a payload lists.
func ReadHeader(payload []byte) (fields []Field) {
	for line := range bytes.Lines(payload) {
		var f Field
		if _, err := fmt.Sscanf(string(line), headerLine, &f.Object, &f.Pointer, &f.Digest); err != nil {
			break
		}
		fields = append(fields, f)
	}
	return fields
}
