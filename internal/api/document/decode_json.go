package document

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"unicode/utf8"
)

const jsonSpace = " \t\r\n"

// decodeJSON reads one RFC 8259 document whose top level is a mapping.
func decodeJSON(file string, data []byte, lenient bool) (*Node, error) {
	data = bytes.TrimPrefix(data, []byte("\ufeff"))
	if err := checkUTF8(file, data); err != nil {
		return nil, err
	}
	if len(bytes.TrimLeft(data, jsonSpace)) == 0 {
		return nil, textError(file, data, len(data), "the document is empty", "")
	}
	d := &jsonDecoder{file: file, data: data, lenient: lenient, line: 1, column: 1,
		tokens: jsontext.NewDecoder(bytes.NewBuffer(data), jsontext.AllowDuplicateNames(true))}
	n, err := d.value()
	if err != nil {
		return nil, err
	}
	if rest := bytes.TrimLeft(data[d.tokens.InputOffset():], jsonSpace); len(rest) > 0 {
		return nil, textError(file, data, len(data)-len(rest), "text after the end of the document", "a file holds exactly one document")
	}
	if n.Kind != Map {
		return nil, d.errorAt(n, fmt.Sprintf("a document must be a mapping, not %s", n.Kind.WithArticle()), "")
	}
	return n, nil
}

// A jsonDecoder builds a tree from tokens, with their order and positions.
type jsonDecoder struct {
	file    string
	data    []byte
	lenient bool
	tokens  *jsontext.Decoder

	values int // number of values read so far
	// line and column are the position of the byte at offset.
	offset       int
	line, column int32
}

// next reads a token, and moves the position to its start.
func (d *jsonDecoder) next() (jsontext.Token, error) {
	start := len(d.data) - len(bytes.TrimLeft(d.data[d.tokens.InputOffset():], jsonSpace+",:"))
	passed := d.data[d.offset:start]
	if i := bytes.LastIndexByte(passed, '\n'); i >= 0 {
		d.line += int32(bytes.Count(passed, []byte("\n")))
		d.column, passed = 1, passed[i+1:]
	}
	d.column += int32(utf8.RuneCount(passed))
	d.offset = start

	token, err := d.tokens.ReadToken()
	syntax, ok := errors.AsType[*jsontext.SyntacticError](err)
	if !ok {
		return token, err
	}
	cause := syntax.Err.Error()
	if errors.Is(syntax, io.ErrUnexpectedEOF) {
		cause = "the document ends too early"
	}
	located := textError(d.file, d.data, int(syntax.ByteOffset), "not valid JSON: "+cause, "")
	located.Pointer = string(syntax.JSONPointer)
	return token, located
}

// errorAt returns an error for the token that was read last, which has become n.
func (d *jsonDecoder) errorAt(n *Node, message, fix string) error {
	return &Error{File: d.file, Line: n.Line, Column: n.Column, Pointer: string(d.tokens.StackPointer()), Message: message, Fix: fix}
}

func (d *jsonDecoder) value() (*Node, error) {
	if d.values++; d.values > maxValues && !d.lenient {
		return nil, tooManyValues(d.file, maxValues)
	}
	token, err := d.next()
	if err != nil {
		return nil, err
	}
	n := &Node{Line: d.line, Column: d.column}
	if d.tokens.StackDepth() > maxDepth {
		return nil, d.errorAt(n, fmt.Sprintf("values nest deeper than %d levels", maxDepth), "")
	}
	switch token.Kind() {
	case jsontext.KindBeginObject:
		err = d.object(n)
	case jsontext.KindBeginArray:
		err = d.array(n)
	case jsontext.KindNumber:
		err = d.number(n, token.String())
	case jsontext.KindString:
		n.Kind, n.Text = String, token.String()
	case jsontext.KindTrue, jsontext.KindFalse:
		n.Kind, n.Bool = Bool, token.Bool()
	default:
		n.Kind = Null
	}
	return n, err
}

func (d *jsonDecoder) object(n *Node) error {
	n.Kind = Map
	var b fieldBuilder
	for {
		key, err := d.next()
		if err != nil {
			return err
		}
		if key.Kind() == jsontext.KindEndObject {
			n.own().fields = b.fields
			return nil
		}
		f := Field{Key: key.String(), Line: d.line, Column: d.column}
		if _, duplicate := b.index[f.Key]; duplicate && !d.lenient {
			return d.errorAt(&Node{Line: f.Line, Column: f.Column}, fmt.Sprintf("duplicate key %q", f.Key), "keep one of the two")
		}
		if f.Value, err = d.value(); err != nil {
			return err
		}
		b.put(f)
	}
}

func (d *jsonDecoder) array(n *Node) error {
	n.Kind = List
	for d.tokens.PeekKind() != jsontext.KindEndArray {
		item, err := d.value()
		if err != nil {
			return err
		}
		n.Append(item)
	}
	_, err := d.next()
	return err
}

// number stores a number in n. A fraction or an exponent makes it a float.
func (d *jsonDecoder) number(n *Node, text string) (err error) {
	if text == "-0" {
		text = "0"
	}
	if !strings.ContainsAny(text, ".eE") {
		n.Kind, n.Text = Int, text
		return nil
	}
	n.Kind = Float
	if n.own().float, err = strconv.ParseFloat(text, 64); err != nil {
		return d.errorAt(n, "the number is too large for a 64-bit float", "")
	}
	return nil
}
