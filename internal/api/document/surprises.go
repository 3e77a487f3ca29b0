package document

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// Surprises returns warnings, in document order, about text that YAML 1.1 reads differently than most authors expect: on, 017, 1:30,
// 1e5 (docs/spec/documents.md, section 2). n must come from a strict decoder.
func Surprises(file string, n *Node) []*Error {
	var warnings []*Error
	seen := map[*parts]bool{} // an alias shares the parts of its anchor
	new(trail).walk(n, func(at trail, n *Node) {
		literal := n.literal()
		if literal == "" || seen[n.parts] {
			return
		}
		seen[n.parts] = true
		if surprise := yamlSurprise(literal, resolvePlain(literal)); surprise != "" {
			warnings = append(warnings, &Error{File: file, Line: n.Line, Column: n.Column, Pointer: at.pointer(),
				Message: surprise, Fix: surpriseFix(n, literal)})
		}
	})
	return warnings
}

// A LossyScalar is an unquoted number or boolean that does not convert back to the string that its author wrote.
type LossyScalar struct {
	// Pointer locates Value below the node that was searched.
	Pointer string
	// Literal is the text in the file.
	Literal string
	Value   *Node
}

// LossyScalars returns the lossy scalars in n, in document order. n must come from a strict decoder.
func LossyScalars(n *Node) []LossyScalar {
	var found []LossyScalar
	new(trail).walk(n, func(at trail, n *Node) {
		if n.literal() != "" && n.Kind != String {
			found = append(found, LossyScalar{Pointer: at.pointer(), Literal: n.literal(), Value: n})
		}
	})
	return found
}

// ambiguous reports whether the text of a plain scalar is worth keeping. 2.0 is an unsurprising number, but converts to the string "2".
func ambiguous(text string, tag scalarTag) bool {
	return yamlSurprise(text, tag) != "" || tag == tagFloat && strings.HasSuffix(text, ".0")
}

func (n *Node) literal() string {
	if n.parts == nil || n.parts.written == nil {
		return ""
	}
	return n.parts.written.text
}

// walk visits n and every value in it.
func (t *trail) walk(n *Node, visit func(trail, *Node)) {
	if n == nil {
		return
	}
	visit(*t, n)
	for i, item := range n.Items() {
		t.pushIndex(i)
		t.walk(item, visit)
		t.pop()
	}
	for _, f := range n.Fields() {
		t.pushKey(f.Key)
		t.walk(f.Value, visit)
		t.pop()
	}
}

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

func surpriseFix(n *Node, text string) string {
	switch n.Kind {
	case Bool:
		return fmt.Sprintf("write %t, or '%s' for a string", n.Bool, text)
	case Int:
		return fmt.Sprintf("write %s, or '%s' for a string", n.Text, text)
	case Float:
		return fmt.Sprintf("write %s, or '%s' for a string", appendFloat(nil, n.Float()), text)
	}
	return fmt.Sprintf("write '%s' if that is meant", text)
}
