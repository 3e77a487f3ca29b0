package document

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"
)

// EncodeJSON writes n in the JSON form of docs/spec/documents.md: indented by two, keys sorted by code point,
// ASCII, one trailing line feed. $schema is an ordinary key. Use Encode for documents that are to be stored.
func EncodeJSON(n *Node) []byte {
	e := jsonEncoder{indent: true, sort: true}
	e.value(n, 0)
	return append(e.out, '\n')
}

// InspectionJSON is like EncodeJSON, but keeps the order of keys.
func InspectionJSON(n *Node) []byte {
	e := jsonEncoder{indent: true}
	e.value(n, 0)
	return append(e.out, '\n')
}

// CanonicalJSON writes n in the form that digests are taken of (docs/spec/documents.md): no white space, keys sorted by code point, ASCII,
// no trailing line feed. An integer and a float of the same value stay different ("2" and "2.0").
func CanonicalJSON(n *Node) []byte {
	e := jsonEncoder{sort: true}
	e.value(n, 0)
	return e.out
}

// jsonEncoder writes the stored, inspection and canonical forms.
type jsonEncoder struct {
	out          []byte
	indent, sort bool
}

func (e *jsonEncoder) value(n *Node, depth int) {
	if n == nil {
		e.out = append(e.out, "null"...)
		return
	}
	switch n.Kind {
	case Null:
		e.out = append(e.out, "null"...)
	case Bool:
		e.out = strconv.AppendBool(e.out, n.Bool)
	case Int:
		e.out = append(e.out, n.Text...)
	case Float:
		e.out = appendJSONFloat(e.out, n.Float())
	case String:
		e.out = appendJSONString(e.out, n.Text)
	case List:
		e.out = append(e.out, '[')
		for i, item := range n.Items() {
			e.separate(i, depth+1)
			e.value(item, depth+1)
		}
		e.end(len(n.Items()), depth, ']')
	case Map:
		e.out = append(e.out, '{')
		for i, f := range e.order(n.Fields()) {
			e.separate(i, depth+1)
			e.out = append(appendJSONString(e.out, f.Key), ':')
			if e.indent {
				e.out = append(e.out, ' ')
			}
			e.value(f.Value, depth+1)
		}
		e.end(len(n.Fields()), depth, '}')
	}
}

// order returns the fields in the order in which they are written. Byte order of UTF-8 is code point order.
func (e *jsonEncoder) order(fields []Field) []Field {
	if !e.sort {
		return fields
	}
	return slices.SortedFunc(slices.Values(fields), func(a, b Field) int { return strings.Compare(a.Key, b.Key) })
}

func (e *jsonEncoder) separate(index, depth int) {
	if index > 0 {
		e.out = append(e.out, ',')
	}
	if e.indent {
		e.newline(depth)
	}
}

func (e *jsonEncoder) end(count, depth int, bracket byte) {
	if e.indent && count > 0 {
		e.newline(depth)
	}
	e.out = append(e.out, bracket)
}

func (e *jsonEncoder) newline(depth int) {
	e.out = append(e.out, '\n')
	for range depth {
		e.out = append(e.out, "  "...)
	}
}

// appendJSONString appends s as an ASCII-only JSON string. "/", "<", ">" and "&" are not escaped.
func appendJSONString(b []byte, s string) []byte {
	b = append(b, '"')
	start := 0
	for i := 0; i < len(s); {
		c := s[i]
		if !needsEscape(rune(c)) {
			i++
			continue
		}
		b = append(b, s[start:i]...)
		r, size := decodeChar(s[i:])
		b = appendJSONEscape(b, r)
		i += size
		start = i
	}
	b = append(b, s[start:]...)
	return append(b, '"')
}

// needsEscape reports whether a character is escaped between double quotes, in both JSON and YAML.
func needsEscape(r rune) bool {
	printable := r >= 0x20 && r <= 0x7e
	return !printable || r == '"' || r == '\\'
}

func appendJSONEscape(b []byte, r rune) []byte {
	switch r {
	case '"', '\\':
		return append(b, '\\', byte(r))
	case '\n':
		return append(b, `\n`...)
	case '\r':
		return append(b, `\r`...)
	case '\t':
		return append(b, `\t`...)
	case '\b':
		return append(b, `\b`...)
	case '\f':
		return append(b, `\f`...)
	}
	if r > 0xffff {
		high, low := utf16.EncodeRune(r)
		return fmt.Appendf(b, `\u%04x\u%04x`, high, low)
	}
	return fmt.Appendf(b, `\u%04x`, r)
}
