package stack

import (
	"errors"
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

const (
	opening, closing = "${{", "}}"
	parameterPrefix  = "parameters."
)

// A segment is a part of an interpolated string: literal text, or the name in an expression.
type segment struct{ text, name string }

// parseInterpolation splits a string at its ${{ NAME }} expressions. $${{ is a literal ${{.
func parseInterpolation(text string) ([]segment, error) {
	var segments []segment
	for text != "" {
		before, after, found := strings.Cut(text, opening)
		if literal, escaped := strings.CutSuffix(before, "$"); found && escaped {
			segments = append(segments, segment{text: literal + opening})
			text = after
			continue
		}
		if before != "" {
			segments = append(segments, segment{text: before})
		}
		if !found {
			break
		}
		name, rest, closed := strings.Cut(after, closing)
		if !closed {
			return nil, errors.New("has ${{ without }}")
		}
		name = strings.TrimSpace(name)
		if !isVariable(name) {
			return nil, fmt.Errorf("cannot interpolate %.80q", name)
		}
		segments = append(segments, segment{name: name})
		text = rest
	}
	return segments, nil
}

func isVariable(name string) bool {
	if parameter, ok := strings.CutPrefix(name, parameterPrefix); ok {
		return resource.CheckUID(parameter) == nil
	}
	return name == "stack" || name == "environment"
}
