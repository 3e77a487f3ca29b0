package document

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

// bisectLimit is the size of the largest document that firstBroken searches.
const bisectLimit = 256 << 10

// locateError improves the position and message of a syntax error. The parser reports the start of the enclosing collection, which may be
// far from the mistake. It has no error types, so five common mistakes are recognized by its message: an unknown anchor, a Markdown fence, a
// tab in the indentation, a string that needs quotes, and a wrongly indented line. Other errors are returned unchanged.
func locateError(invalid *Error, text []byte) *Error {
	lines := bytes.SplitAfter(text, []byte("\n"))
	if m := unknownAnchor.FindStringSubmatch(invalid.Message); m != nil {
		return locateAlias(invalid, lines, m[1])
	}
	const badCharacter = "found character that cannot start any token"
	reported := int(invalid.Line)
	at := max(reported, 1) // the parser omits the number of the first line
	if strings.HasSuffix(invalid.Message, badCharacter) && at <= len(lines) && bytes.HasPrefix(lines[at-1], []byte("```")) {
		return &Error{File: invalid.File, Line: int32(at), Column: 1, Message: "not valid YAML: a Markdown fence", Fix: "remove the lines with ```"}
	}
	if unquoted := locateUnquoted(invalid, lines, len(text)); unquoted != nil {
		return unquoted
	}
	if reported < 1 || reported > len(lines) {
		return invalid
	}
	if strings.HasSuffix(invalid.Message, badCharacter) || strings.Contains(invalid.Message, "tab character") {
		return locateTab(invalid, lines)
	}
	const noKey, noItem = "did not find expected key", "did not find expected '-' indicator"
	collection := "mapping"
	switch {
	case strings.HasSuffix(invalid.Message, noItem):
		collection = "list"
	case !strings.HasSuffix(invalid.Message, noKey):
		return invalid
	}
	if line := firstBroken(lines, len(text), invalid); line > reported {
		invalid.Message += fmt.Sprintf(": this line does not continue the %s above it", collection)
		invalid.Fix = "correct its indentation"
		invalid.Line = int32(line)
	}
	return invalid
}

// locateTab looks for a tab in the indentation of the reported line and of the next, because the parser may report the line before the tab.
func locateTab(invalid *Error, lines [][]byte) *Error {
	reported := int(invalid.Line)
	for i := reported - 1; i < min(reported+1, len(lines)); i++ {
		indent := lines[i][:len(lines[i])-len(bytes.TrimLeft(lines[i], " \t"))]
		if at := bytes.IndexByte(indent, '\t'); at >= 0 {
			invalid.Line, invalid.Column = int32(i+1), int32(at+1)
			invalid.Message = "not valid YAML: a tab in the indentation"
			invalid.Fix = "use spaces"
			break
		}
	}
	return invalid
}

// bracketBeforeText matches a value such as {}:5432, and captures the part that YAML reads as a mapping or a list.
var bracketBeforeText = regexp.MustCompile(`[:-] +(\{+[^{}]*\}+|\[[^\[\]]*\]) *[^\s,\]}#]`)

// locateUnquoted returns the error for a string that starts with a bracket and has no quotes, or nil if the error has another cause.
func locateUnquoted(invalid *Error, lines [][]byte, size int) *Error {
	_, message, _ := strings.Cut(invalid.Message, "not valid YAML: ")
	if !strings.HasPrefix(message, "did not find expected") {
		return nil
	}
	line := firstBroken(lines, size, invalid)
	if line < 1 {
		return nil
	}
	text := lines[line-1]
	at := bracketBeforeText.FindSubmatchIndex(text)
	if at == nil {
		return nil
	}
	start, end := at[2], at[3]
	withoutBrackets := slices.Concat(bytes.Join(lines[:line-1], nil), text[:start], []byte("x"), text[end:])
	if failsWith(withoutBrackets, message) {
		return nil
	}
	return &Error{File: invalid.File, Line: int32(line), Column: int32(utf8.RuneCount(text[:start]) + 1),
		Message: fmt.Sprintf("not valid YAML: a string cannot start with %c unless it is quoted", text[start]), Fix: "put the whole value in quotes"}
}

var unknownAnchor = regexp.MustCompile(`unknown anchor '(.*)' referenced$`)

// locateAlias finds the first alias of an anchor that does not exist.
func locateAlias(invalid *Error, lines [][]byte, name string) *Error {
	alias := regexp.MustCompile(`(?:^|[\s\[{,])(\*` + regexp.QuoteMeta(name) + `)(?:[\s\]},]|$)`)
	for i, line := range lines {
		if at := alias.FindSubmatchIndex(line); at != nil {
			invalid.Line, invalid.Column = int32(i+1), int32(at[2]+1)
			break
		}
	}
	invalid.Message = fmt.Sprintf("not valid YAML: no anchor &%s is defined before *%s", name, name)
	invalid.Fix = "define it above, or quote the value if it is a string"
	return invalid
}

// firstBroken returns the number of the line that causes the error. It finds that line by bisection, as the end of the shortest prefix of
// the document that fails with the same message. It returns 0 if size, the length of the document, is too large.
func firstBroken(lines [][]byte, size int, invalid *Error) int {
	if size > bisectLimit {
		return 0
	}
	_, message, _ := strings.Cut(invalid.Message, "not valid YAML: ")
	// Invariant: lines[:high] cause the error, and lines[:low] do not.
	low, high := int(invalid.Line), len(lines)
	for low+1 < high {
		middle := (low + high) / 2
		if failsWith(bytes.Join(lines[:middle], nil), message) {
			high = middle
		} else {
			low = middle
		}
	}
	return high
}

// failsWith reports whether parsing text fails with the given message. A panic of the parser counts as a different failure.
func failsWith(text []byte, message string) (fails bool) {
	defer func() {
		if recover() != nil {
			fails = false
		}
	}()
	_, err := runParser(text, parseLimit{})
	return err != nil && strings.HasSuffix(err.Error(), message)
}
