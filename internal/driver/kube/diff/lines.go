package diff

import (
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"go.yaml.in/yaml/v3"
)

// A line is one line of an object as a plan prints it. The format is YAML, but only for reading: unlike a YAML encoder, it never folds a
// long value or quotes a multi-line one.
type line struct {
	text   string
	parent place
	// number counts the lines of a multi-line text, from 1. It is 0 for any other line.
	number int
}

// A place is a mapping, a list or a multi-line text within an object.
type place struct {
	// path has the steps that lead there, such as ".containers" and "[proxy]".
	path []string
	// identity is the path without list indices, which change when an earlier item is added.
	identity string
}

func (p place) below(step, identity string) place {
	return place{append(slices.Clip(p.path), step), p.identity + identity}
}

const indentation = "  "

// fieldLines returns the lines of a mapping, sorted by key except for the key first.
func fieldLines(fields map[string]any, at place, indent, first string) (lines []line) {
	keys := slices.Sorted(maps.Keys(fields))
	if i := slices.Index(keys, first); i > 0 {
		keys = slices.Insert(slices.Delete(keys, i, i+1), 0, first)
	}
	for _, key := range keys {
		inner := indent + indentation
		if _, isList := fields[key].([]any); isList {
			inner = indent
		}
		step := "." + printable(key)
		head, body := valueLines(fields[key], at.below(step, step), inner, "")
		lines = append(lines, line{text: strings.TrimSuffix(indent+scalar(key)+": "+head, " "), parent: at})
		lines = append(lines, body...)
	}
	return lines
}

// itemLines returns the lines of a list. An item begins with its name, so that a new field does not move the dash.
func itemLines(items []any, at place, indent string) (lines []line) {
	for i, item := range items {
		own := at.below("["+strconv.Itoa(i)+"]", "[]")
		if name, _ := asMap(item)["name"].(string); name != "" {
			step := "[" + printable(name) + "]"
			own = at.below(step, step)
		}
		head, body := valueLines(item, own, indent+indentation, "name")
		if head == "" {
			head, body = strings.TrimLeft(body[0].text, " "), body[1:]
		}
		lines = append(lines, line{text: indent + "- " + head, parent: at})
		lines = append(lines, body...)
	}
	return lines
}

// valueLines returns the text that follows the key or the dash of a value, and the lines below that.
func valueLines(value any, at place, indent, firstKey string) (head string, body []line) {
	switch v := value.(type) {
	case map[string]any:
		body = fieldLines(v, at, indent, firstKey)
	case []any:
		body = itemLines(v, at, indent)
	case string:
		if isMultiline(v) {
			return textLines(v, at, indent)
		}
	}
	if len(body) == 0 {
		return scalar(value), nil
	}
	return "", body
}

// textLines is valueLines for a multi-line text.
func textLines(text string, at place, indent string) (head string, body []line) {
	text, endsLine := strings.CutSuffix(text, "\n")
	for i, part := range strings.Split(text, "\n") {
		body = append(body, line{text: indent + printable(part), parent: at, number: i + 1})
	}
	if endsLine {
		return "|", body
	}
	return "|-", body
}

func isMultiline(text string) bool { return strings.Contains(text, "\n") }

// scalar returns a value on one line.
func scalar(value any) string {
	marshal := json.Marshal // YAML would give large numbers an exponent
	if text, ok := value.(string); ok && printable(text) == text {
		marshal = yaml.Marshal
	}
	data, err := marshal(value)
	if err != nil {
		return err.Error()
	}
	return printable(strings.TrimSuffix(string(data), "\n"))
}

// printable escapes line breaks and invisible characters, except tabs.
func printable(text string) string {
	var b strings.Builder
	for _, r := range text {
		if r == '\t' || unicode.IsGraphic(r) {
			b.WriteRune(r)
		} else {
			b.WriteString(strings.Trim(strconv.QuoteRune(r), "'"))
		}
	}
	return b.String()
}
