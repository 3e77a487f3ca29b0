package document

import (
	"strings"

	"go.yaml.in/yaml/v3"
)

// A Spelling is the source text of a number that differs from its canonical JSON, as 1.10 does from 1.1. It stays with the value when
// the value is copied or joined, so that a tool that takes strings can receive the text that the author wrote. Encoders and Equal
// ignore it.
type Spelling struct {
	Text string
	// File, Line and Column locate the text. They are unset after WithSpelling.
	File         string
	Line, Column int32
}

// written is the text that the author wrote for a scalar. spellings has one entry for a number with a Spelling, and one for each such
// number in a string that Join made.
type written struct {
	text      string
	spellings []Spelling
}

// keepLiteral records the source text of a scalar under construction.
func (n *Node) keepLiteral(file, text string) {
	w := &written{text: text}
	isNumber := n.Kind == Int || n.Kind == Float
	if isNumber && string(CanonicalJSON(n)) != text {
		w.spellings = []Spelling{{Text: text, File: file, Line: n.Line, Column: n.Column}}
	}
	n.own().written = w
}

func (n *Node) spellings() []Spelling {
	if n == nil || n.parts == nil || n.parts.written == nil {
		return nil
	}
	return n.parts.written.spellings
}

// WithSpelling returns the number n as if it had been read from the given text. It returns n itself if the text means a different
// value.
func (n *Node) WithSpelling(text string) *Node {
	parsed, err := new(yamlDecoder).scalar(&yaml.Node{Kind: yaml.ScalarNode, Value: text})
	if err != nil || !Equal(parsed, n) {
		return n
	}
	return parsed.PlacedAt(n.Line, n.Column)
}

// AsWritten returns the string that the author wrote for a scalar with a Spelling. It returns any other node unchanged.
func (n *Node) AsWritten() *Node {
	if len(n.spellings()) == 0 {
		return n
	}
	return &Node{Kind: String, Text: n.literal(), Line: n.Line, Column: n.Column, parts: &parts{written: n.parts.written}}
}

// Join concatenates scalars to a string. Numbers and booleans contribute their canonical JSON. The result remembers the Spellings of its
// numbers: joining "v" and 1.10 gives "v1.1", for which AsWritten returns "v1.10".
func Join(scalars []*Node) *Node {
	var canonical, literal strings.Builder
	var spellings []Spelling
	for _, n := range scalars {
		canonical.WriteString(n.TextOrJSON())
		literal.WriteString(n.AsWritten().TextOrJSON())
		spellings = append(spellings, n.spellings()...)
	}
	joined := NewString(canonical.String())
	if len(spellings) > 0 {
		joined.own().written = &written{text: literal.String(), spellings: spellings}
	}
	return joined
}

// TextOrJSON returns a string as it is, and any other value as canonical JSON. A nil Node is null.
func (n *Node) TextOrJSON() string {
	if n != nil && n.Kind == String {
		return n.Text
	}
	return string(CanonicalJSON(n))
}

// A SpellingUse is a value that was made from a number with a Spelling.
type SpellingUse struct {
	Spelling
	// Pointer locates Value below the node that was searched.
	Pointer string
	Value   *Node
}

// AsWritten reports whether the value is a string with the author's text. Otherwise it has the canonical form of the number.
func (u SpellingUse) AsWritten() bool {
	return u.Value.Kind == String && u.Value.Text == u.Value.literal()
}

// SpellingUses returns the values in n that were made from a number with a Spelling, in document order.
func SpellingUses(n *Node) []SpellingUse {
	var uses []SpellingUse
	new(trail).walk(n, func(at trail, n *Node) {
		for _, spelling := range n.spellings() {
			uses = append(uses, SpellingUse{Spelling: spelling, Pointer: at.pointer(), Value: n})
		}
	})
	return uses
}
