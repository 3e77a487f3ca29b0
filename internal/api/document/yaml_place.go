package document

import (
	"bytes"
	"fmt"
	"regexp"
	"strings"
)

// bisectLimit is the size of the largest document that firstBroken searches.
const bisectLimit = 256 << 10

// locateError improves the position and message of a syntax error. The parser reports the start of the enclosing collection, which may be
// far from the mistake. It has no error types, so four common mistakes are recognized by its message: an unknown anchor, a Markdown fence, a
// tab in the indentation, and a wrongly indented line. Other errors are returned unchanged.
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
