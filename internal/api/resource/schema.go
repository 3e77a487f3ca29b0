package resource

import (
	"cmp"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/schemas"
)

// CheckSchema checks a document against its published JSON Schema and returns document.Errors. The decoders apply the same rules with
// better messages; validate, verify and status --strict use this as a second check. A Receipt has the profile of its subject's kind.
func CheckSchema(file string, n *document.Node, p Profile) error {
	if schemaCost(n, 0) > maxSchemaCost {
		return nil // the decoder has applied the same rules in linear time
	}
	typed := n
	if p == Observed {
		typed = n.Path("spec", "subject")
	}
	name := GVK{typed.Get("apiVersion").Str(), typed.Get("kind").Str()}.String()
	if p != NoProfile {
		name += "/" + string(p)
	}
	violations, err := schemas.Validate(name, n.Any())
	if err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	var errs document.Errors
	for _, v := range violations {
		line, column := n.Locate(v.Pointer)
		errs = append(errs, &document.Error{File: file, Line: line, Column: column, Pointer: v.Pointer,
			Message: cmp.Or(v.Message, "breaks the schema")})
	}
	if len(errs) == 0 {
		return nil
	}
	return errs
}

// maxSchemaCost is about a second of validation.
const maxSchemaCost = 5_000_000

// schemaCost estimates the work of the schema library, which for each value grows with the square of its depth.
func schemaCost(n *document.Node, depth int) int {
	cost := depth * depth
	for _, item := range n.Items() {
		cost += schemaCost(item, depth+1)
	}
	for _, f := range n.Fields() {
		cost += schemaCost(f.Value, depth+1)
	}
	return cost
}
