package releases

import (
	"regexp"
	"strconv"
	"strings"
	"testing"
)

var (
	embeddedExpression = regexp.MustCompile(`(?s)\$\{\{.*?\}\}`)
	stringLiteral      = regexp.MustCompile(`^'[^']*'$`)
	propertyName       = regexp.MustCompile(`^(env|github|inputs|matrix|needs|steps)\.[\w.-]+$`)
)

// properties holds the values that a workflow's expressions read, by names such as inputs.operation. Missing ones are empty.
type properties map[string]string

// expand replaces each ${{ }} in text by its value.
func (p properties) expand(t *testing.T, text string) string {
	t.Helper()
	return embeddedExpression.ReplaceAllStringFunc(text, func(embedded string) string {
		return p.evaluate(t, strings.Trim(embedded, "${}"))
	})
}

// evaluate supports strings, properties and the operators ||, &&, == and !=. Anything else fails the test.
func (p properties) evaluate(t *testing.T, expression string) string {
	t.Helper()
	if left, right, found := strings.Cut(expression, "||"); found {
		if value := p.evaluate(t, left); isTrue(value) {
			return value
		}
		return p.evaluate(t, right)
	}
	if left, right, found := strings.Cut(expression, "&&"); found {
		if value := p.evaluate(t, left); !isTrue(value) {
			return value
		}
		return p.evaluate(t, right)
	}
	if left, right, found := strings.Cut(expression, "=="); found {
		return strconv.FormatBool(p.evaluate(t, left) == p.evaluate(t, right))
	}
	if left, right, found := strings.Cut(expression, "!="); found {
		return strconv.FormatBool(p.evaluate(t, left) != p.evaluate(t, right))
	}
	operand := strings.TrimSpace(expression)
	if stringLiteral.MatchString(operand) {
		return strings.Trim(operand, "'")
	}
	if !propertyName.MatchString(operand) {
		t.Fatalf("unsupported expression %q", operand)
	}
	return p[operand]
}

func isTrue(value string) bool { return value != "" && value != "false" }
