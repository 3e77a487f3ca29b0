package resource

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// expects names the shape's type, with its article.
func (s *shape) expects() string {
	switch s.kind {
	case listShape:
		return "a list"
	case textShape:
		if s.allowed != nil {
			return orQuoted(s.allowed)
		}
		return "a string"
	case flagShape:
		return "true or false"
	case integerShape:
		switch {
		case s.exactly != nil:
			return "the integer " + strconv.FormatInt(*s.exactly, 10)
		case s.atLeast != nil:
			return "an integer of at least " + strconv.FormatInt(*s.atLeast, 10)
		}
		return "an integer"
	case scalarShape:
		return "a string, a number, true or false"
	case valueShape, templateShape:
		return "a value"
	case typedShape:
		return s.elem.expects() + " or a reference"
	case unionShape:
		if s.elem != nil {
			return s.elem.rule.says + " or a mapping with " + orList(s.selectors())
		}
	}
	return "a mapping"
}

func article(k document.Kind) string {
	switch k {
	case document.Null:
		return "null"
	case document.Int:
		return "an integer"
	}
	return "a " + k.String()
}

// orList joins names as "a", "a or b", "a, b or c".
func orList(names []string) string {
	if len(names) < 2 {
		return strings.Join(names, "")
	}
	last := len(names) - 1
	return strings.Join(names[:last], ", ") + " or " + names[last]
}

func orQuoted(names []string) string {
	quoted := make([]string, len(names))
	for i, n := range names {
		quoted[i] = strconv.Quote(n)
	}
	return orList(quoted)
}

func plural(n int, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return fmt.Sprintf("%d %s", n, many)
}

// quote quotes and shortens a string for an error message.
func quote(s string) string {
	const limit = 60
	if r := []rune(s); len(r) > limit {
		s = string(r[:limit]) + "…"
	}
	return strconv.Quote(s)
}
