package document

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
)

const noBreakSpace = "\u00a0"

// syntacticNoBreakSpace matches a no-break space where YAML needs a space: in indentation, after a dash or colon, or at the end.
var syntacticNoBreakSpace = regexp.MustCompile(`^[ -]*\x{a0}|^[^#"']*?:\x{a0}|^[^#]*\x{a0}\s*$`)

// NoBreakSpaces returns a finding for each key and string in n that has a no-break space in place of YAML white space.
// Text that is pasted from a web page has them, and they are invisible in an editor.
func NoBreakSpaces(file string, n *Node) []*Error {
	var found []*Error
	check := func(text string, line, column int32) {
		if strings.Contains(text, noBreakSpace) && syntacticNoBreakSpace.MatchString(text) {
			found = append(found, noBreakSpaceError(file, line, column))
		}
	}
	new(trail).walk(n, func(_ trail, n *Node) {
		check(n.Text, n.Line, n.Column)
		for _, f := range n.Fields() {
			check(f.Key, f.Line, f.Column)
		}
	})
	return found
}

// blameNoBreakSpace returns the error for YAML text that would be valid with ordinary spaces, or nil.
func blameNoBreakSpace(file string, data []byte) *Error {
	if !bytes.Contains(data, []byte(noBreakSpace)) {
		return nil
	}
	if _, err := decodeYAML(file, bytes.ReplaceAll(data, []byte(noBreakSpace), []byte(" ")), false); err != nil {
		return nil //nolint:nilerr // the cause is something else, which the caller reports
	}
	lines := strings.Split(string(data), "\n")
	i := slices.IndexFunc(lines, syntacticNoBreakSpace.MatchString)
	if i < 0 {
		i = slices.IndexFunc(lines, func(line string) bool { return strings.Contains(line, noBreakSpace) })
	}
	return noBreakSpaceError(file, int32(i+1), int32(slices.Index([]rune(lines[i]), '\u00a0')+1))
}

func noBreakSpaceError(file string, line, column int32) *Error {
	return &Error{File: file, Line: line, Column: column,
		Message: "has a no-break space (U+00A0), which YAML does not treat as a space", Fix: "replace it with an ordinary space"}
}
