package document

import (
	"fmt"
	"strconv"
	"strings"
)

// schemaKey is the field that the YAML form turns into a comment for editors.
const schemaKey = "$schema"

// schemaDirective starts the first line of a written YAML document that has a $schema.
const schemaDirective = "# yaml-language-server: $schema="

// EncodeYAML writes n as YAML (docs/spec/documents.md). $schema becomes a comment without being checked, so use Encode for stored
// documents.
func EncodeYAML(n *Node) []byte {
	schema := n.Get(schemaKey)
	if schema == nil || schema.Kind != String {
		return InspectionYAML(n)
	}
	var e yamlEncoder
	e.write(schemaDirective)
	e.write(schema.Text)
	e.write("\n")
	e.root(n.Without(schemaKey))
	return e.out
}

// InspectionYAML is like EncodeYAML, but $schema is an ordinary key.
func InspectionYAML(n *Node) []byte {
	var e yamlEncoder
	e.root(n)
	return e.out
}

// yamlEncoder writes the exact bytes of docs/spec/documents.md. Its output is ASCII, so columns are byte counts.
type yamlEncoder struct {
	out []byte
	// lineStart is the index in out of the current line's first byte.
	lineStart int
	anchors   *anchors
}

func (e *yamlEncoder) write(s string) { e.out = append(e.out, s...) }

func (e *yamlEncoder) column() int { return len(e.out) - e.lineStart }

// newline ends the line and indents the next one.
func (e *yamlEncoder) newline(indent int) {
	e.out = append(e.out, '\n')
	e.lineStart = len(e.out)
	for range indent {
		e.out = append(e.out, ' ')
	}
}

func (e *yamlEncoder) root(n *Node) {
	e.lineStart = len(e.out)
	e.anchors = findAnchors(n)
	if isBlock(n) {
		e.block(n, 0)
	} else {
		e.leaf(n, 2)
	}
	e.out = append(e.out, '\n')
}

// isBlock reports whether n is written over several lines: a mapping or list that is not empty.
func isBlock(n *Node) bool {
	switch {
	case n == nil:
		return false
	case n.Kind == Map:
		return len(n.Fields()) > 0
	}
	return n.Kind == List && len(n.Items()) > 0
}

// block writes a non-empty mapping or list. The current line is already indented to column.
func (e *yamlEncoder) block(n *Node, column int) {
	if n.Kind == List {
		for i, item := range n.Items() {
			if i > 0 {
				e.newline(column)
			}
			e.write("- ")
			e.sameLine(item, column+2)
		}
		return
	}
	for i, f := range n.Fields() {
		if i > 0 {
			e.newline(column)
		}
		if isSimpleKey(f.Key) {
			e.simpleField(f, column)
		} else {
			e.explicitField(f, column)
		}
	}
}

// simpleField writes a field as "key: value".
func (e *yamlEncoder) simpleField(f Field, column int) {
	e.text(f.Key, column+2, false)
	e.write(":")
	anchor, alias := e.anchors.of(f.Value)
	if alias != "" {
		e.write(" " + alias)
		return
	}
	if anchor != "" {
		e.write(" " + anchor)
	}
	e.fieldValue(f.Value, column)
}

// explicitField writes a field whose key is empty, long or has line breaks: "? key", and ": value" on the next line.
func (e *yamlEncoder) explicitField(f Field, column int) {
	e.write("? ")
	e.text(f.Key, column+2, true)
	e.newline(column)
	e.write(": ")
	switch anchor, alias := e.anchors.of(f.Value); {
	case alias != "":
		e.write(alias)
	case anchor != "":
		e.write(anchor)
		e.fieldValue(f.Value, column)
	default:
		e.sameLine(f.Value, column+2)
	}
}

// fieldValue writes a value after its colon or anchor. column is that of the mapping.
func (e *yamlEncoder) fieldValue(n *Node, column int) {
	switch {
	case !isBlock(n):
		e.write(" ")
		e.leaf(n, column+2)
	case n.Kind == List:
		e.newline(column)
		e.block(n, column)
	default:
		e.newline(column + 2)
		e.block(n, column+2)
	}
}

// sameLine writes a value that starts on the current line, or on the next if it is a block with an anchor.
func (e *yamlEncoder) sameLine(n *Node, column int) {
	anchor, alias := e.anchors.of(n)
	e.write(anchor + alias)
	switch {
	case alias != "":
		return
	case isBlock(n):
		if anchor != "" {
			e.newline(column)
		}
		e.block(n, column)
		return
	case anchor != "":
		e.write(" ")
	}
	e.leaf(n, column)
}

// leaf writes a scalar or an empty container; the lines of a folded string continue at the column indent.
func (e *yamlEncoder) leaf(n *Node, indent int) {
	if n == nil {
		e.write("null")
		return
	}
	switch n.Kind {
	case Null:
		e.write("null")
	case Bool:
		e.out = strconv.AppendBool(e.out, n.Bool)
	case Int:
		e.write(n.Text)
	case Float:
		e.out = appendYAMLFloat(e.out, n.Float())
	case String:
		e.text(n.Text, indent, true)
	case List:
		e.write("[]")
	case Map:
		e.write("{}")
	}
}

// maxSimpleKey is the longest key, in code points, that is written without "? ".
const maxSimpleKey = 122

func isSimpleKey(key string) bool {
	return key != "" && countChars(key) <= maxSimpleKey && !strings.ContainsAny(key, "\n\u0085\u2028\u2029")
}

// Share returns a copy of n in which each list and mapping has an identity. If a value with an identity occurs several times in a YAML
// document, it is written once with an anchor (&id001) and then as aliases (*id001). The Python implementation does that for values that
// a Unit reads twice from its Environment, and our bytes have to match (docs/spec/documents.md).
//
// The copies that With and Without return have no identity.
func (n *Node) Share() *Node {
	if n == nil || (n.Kind != List && n.Kind != Map) {
		return n
	}
	c := n.with(parts{})
	c.parts.object = c
	for _, item := range n.Items() {
		c.Append(item.Share())
	}
	for _, f := range n.Fields() {
		f.Value = f.Value.Share()
		c.Add(f)
	}
	return c
}

// Unshared returns n without the identity that Share gave it. Its children keep theirs.
func (n *Node) Unshared() *Node {
	if n == nil || n.object() == nil {
		return n
	}
	return n.with(parts{items: n.Items(), fields: n.Fields()})
}

// anchors decides which values of a document are written with a YAML anchor: those whose identity (see Share) occurs more than once. They
// are numbered from 1, in the order of their second occurrence.
type anchors struct {
	ids  map[*Node]int // the number of the anchor by identity, or 0 if the value occurs only once
	next int           // the highest number so far
	// written are the nodes whose anchor has been emitted.
	written map[*Node]bool
}

func findAnchors(n *Node) *anchors {
	a := &anchors{ids: map[*Node]int{}, written: map[*Node]bool{}}
	a.visit(n)
	return a
}

func (a *anchors) visit(n *Node) {
	if n == nil {
		return
	}
	if object := n.object(); object != nil {
		if id, met := a.ids[object]; met {
			if id == 0 {
				a.next++
				a.ids[object] = a.next
			}
			return
		}
		a.ids[object] = 0
	}
	for _, item := range n.Items() {
		a.visit(item)
	}
	for i := range n.Fields() {
		a.visit(n.Fields()[i].Value)
	}
}

// of returns the anchor to write before n, or the alias to write instead of it, or neither.
func (a *anchors) of(n *Node) (anchor, alias string) {
	if n == nil || n.object() == nil || a.ids[n.object()] == 0 {
		return "", ""
	}
	name := fmt.Sprintf("id%03d", a.ids[n.object()])
	if a.written[n.object()] {
		return "", "*" + name
	}
	a.written[n.object()] = true
	return "&" + name, ""
}
