package workflowfile

import (
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

// lineWidth is the width beyond which the workflow's lists and expressions take several lines.
const lineWidth = 120

// An expression is a workflow expression, split where a line may break.
type expression []string

// joined connects terms with an operator.
func joined(operator string, terms []string) expression {
	e := expression(slices.Clone(terms))
	for i := 1; i < len(e); i++ {
		e[i] = operator + " " + e[i]
	}
	return e
}

// and returns the expression "e && (other)".
func (e expression) and(other expression) expression {
	group := slices.Clone(other)
	for i := 1; i < len(group); i++ {
		group[i] = "  " + group[i]
	}
	group[0] = "&& (" + group[0]
	group[len(group)-1] += ")"
	return slices.Concat(e, group)
}

// literal quotes a string for an expression.
func literal(s string) string { return "'" + strings.ReplaceAll(s, "'", "''") + "'" }

// jsonItems returns names as a JSON list without its brackets.
func jsonItems(names []string) string { return `"` + strings.Join(names, `","`) + `"` }

// expressionEntry renders a mapping entry at an indentation, with the value of an expression.
func expressionEntry(indent int, key string, e expression) string {
	if line := key + ": ${{ " + strings.Join(e, " ") + " }}"; indent+len(line) <= lineWidth {
		return line
	}
	return blockEntry(indent, key, "${{ "+strings.Join(e, "\n")+" }}")
}

// conditionEntry renders the entry "if". It needs no braces, unless YAML would read a leading "!" as a tag.
func conditionEntry(indent int, e expression) string {
	text := strings.Join(e, " ")
	if strings.HasPrefix(text, "!") {
		text = "${{ " + text + " }}"
	}
	if line := "if: " + text; indent+len(line) <= lineWidth {
		return line
	}
	return blockEntry(indent, "if", strings.Join(e, "\n"))
}

// blockEntry renders text as a literal block. A folded one would lose its line breaks in an update.
func blockEntry(indent int, key, text string) string {
	newline := "\n" + strings.Repeat(" ", indent+2)
	return key + ": |-" + newline + strings.ReplaceAll(text, "\n", newline)
}

// listEntry renders a mapping entry at an indentation, with a list on one line if that fits.
func listEntry(indent int, key string, list []string) string {
	items := make([]string, len(list))
	for i, s := range list {
		items[i] = scaffold.FlowItem(s)
	}
	if line := key + ": [" + strings.Join(items, ", ") + "]"; indent+len(line) <= lineWidth {
		return line
	}
	dash := "\n" + strings.Repeat(" ", indent+2) + "- "
	return key + ":" + dash + strings.Join(items, dash)
}

var nameWithExpression = regexp.MustCompile(`^(\w[\w.-]*)?\$\{\{ [\w.]+ \}\}[\w.-]*$`)

// blockValue renders a string as the value of a mapping entry.
func blockValue(s string) string {
	if nameWithExpression.MatchString(s) {
		return s
	}
	return scaffold.Scalar(s)
}
