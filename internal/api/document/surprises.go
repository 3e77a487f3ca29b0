package document

import (
	"fmt"
	"strings"
)

// Surprises returns warnings, in document order, about text that YAML 1.1 reads differently than most authors expect: on, 017, 1:30,
// 1e5 (docs/spec/documents.md). n must come from a strict decoder.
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

// ambiguous reports whether the decoder must keep the source text of a plain scalar, because its value may not be the intended one.
// That includes 2.0, which is an unsurprising number but converts to the string "2".
func ambiguous(text string, tag scalarTag) bool {
	return yamlSurprise(text, tag) != "" || (tag == tagFloat && strings.HasSuffix(text, ".0"))
}

// literal returns the source text that the decoder kept for an ambiguous scalar, or "".
func (n *Node) literal() string {
	if n.parts == nil || n.parts.written == nil {
		return ""
	}
	return n.parts.written.text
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
