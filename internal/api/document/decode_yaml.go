package document

import (
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// decodeYAML reads exactly one YAML document. Scalars, keys and tags follow docs/spec/documents.md, not the library.
func decodeYAML(file string, data []byte, lenient bool) (*Node, error) {
	var limit parseLimit
	if !lenient {
		limit.values = maxValues
	}
	roots, err := parseYAML(file, data, limit)
	if err != nil {
		return nil, err
	}
	// A stray "---" starts a document without content.
	roots = slices.DeleteFunc(roots, func(root *yaml.Node) bool { return isEmptyDocument(root) && root.Value == "" })
	switch {
	case len(roots) == 0, len(roots) == 1 && isEmptyDocument(roots[0]):
		return nil, &Error{File: file, Line: 1, Column: 1, Message: "the document is empty"}
	case len(roots) > 1:
		return nil, &Error{
			File: file, Line: int32(roots[1].Line), Column: int32(roots[1].Column),
			Message: "a second document starts here", Fix: "a file holds exactly one document",
		}
	}
	return convertYAML(file, roots[0], lenient)
}

// convertYAML converts the parser's tree of one document into a Node.
func convertYAML(file string, root *yaml.Node, lenient bool) (*Node, error) {
	d := &yamlDecoder{file: file, lenient: lenient}
	n, err := d.value(root)
	if err != nil {
		return nil, err
	}
	if n.Kind != Map {
		return nil, d.fail(root, fmt.Sprintf("a document must be a mapping, not %s", n.Kind.WithArticle()), "")
	}
	if d.aliased > 0 && height(n, 0) > maxDepth {
		return nil, d.fail(root, fmt.Sprintf("values nest deeper than %d levels through aliases", maxDepth), "")
	}
	return n, nil
}

// height returns the nesting depth of n. It stops counting beyond maxDepth.
func height(n *Node, depth int) int {
	deepest := depth
	if depth > maxDepth {
		return depth
	}
	for _, item := range n.Items() {
		deepest = max(deepest, height(item, depth+1))
	}
	for _, f := range n.Fields() {
		deepest = max(deepest, height(f.Value, depth+1))
	}
	return deepest
}

// A yamlDecoder converts the parser's nodes into Nodes and expands aliases.
type yamlDecoder struct {
	file    string
	lenient bool
	trail   trail

	anchors map[*yaml.Node]*anchored
	names   map[string]bool
	// count is the number of values so far, and aliased the number that came from aliases.
	count, aliased int
}

// An anchored is a value that has an anchor, so that aliases can refer to it.
type anchored struct {
	// node is nil while the value is being read, which detects recursive aliases.
	node *Node
	// size is the number of values in node.
	size int
}

func (d *yamlDecoder) fail(at *yaml.Node, message, fix string) error {
	return &Error{File: d.file, Line: int32(at.Line), Column: int32(at.Column), Pointer: d.trail.pointer(), Message: message, Fix: fix}
}

// value reads any node and remembers it when it has an anchor.
func (d *yamlDecoder) value(y *yaml.Node) (*Node, error) {
	if y.Kind == yaml.AliasNode {
		return d.alias(y)
	}
	if y.Anchor == "" {
		return d.content(y)
	}
	if d.names[y.Anchor] {
		return nil, d.fail(y, fmt.Sprintf("the anchor &%s is set twice", y.Anchor), "give each anchor a name of its own")
	}
	if d.names == nil {
		d.names = map[string]bool{}
		d.anchors = map[*yaml.Node]*anchored{}
	}
	d.names[y.Anchor] = true
	a := &anchored{}
	d.anchors[y] = a
	before := d.count
	n, err := d.content(y)
	if err != nil {
		return nil, err
	}
	a.node = n
	a.size = d.count - before
	return n, nil
}

// alias returns a shallow copy of the alias's target, with the alias's position.
func (d *yamlDecoder) alias(y *yaml.Node) (*Node, error) {
	a := d.anchors[y.Alias]
	if a == nil || a.node == nil {
		return nil, d.fail(y, fmt.Sprintf("the alias *%s stands for a value that contains it", y.Value), "")
	}
	d.count += a.size
	d.aliased += a.size
	if d.aliased > maxAliased {
		return nil, d.fail(y, fmt.Sprintf("the aliases of this document stand for more than %d values", maxAliased), "")
	}
	n := *a.node
	n.Line, n.Column = int32(y.Line), int32(y.Column)
	return &n, nil
}

// content reads a scalar, list or mapping, and ignores its anchor.
func (d *yamlDecoder) content(y *yaml.Node) (*Node, error) {
	d.count++
	if len(d.trail) > maxDepth {
		return nil, d.fail(y, fmt.Sprintf("values nest deeper than %d levels", maxDepth), "")
	}
	switch y.Kind {
	case yaml.ScalarNode:
		return d.scalar(y)
	case yaml.SequenceNode:
		return d.list(y)
	case yaml.MappingNode:
		return d.mapping(y)
	}
	return nil, d.fail(y, "not a YAML value", "")
}

func (d *yamlDecoder) list(y *yaml.Node) (*Node, error) {
	if y.Tag != "!!seq" && isTagged(y) {
		return nil, d.badTag(y)
	}
	n := &Node{Kind: List, parts: &parts{}, Line: int32(y.Line), Column: int32(y.Column)}
	if len(y.Content) > 0 {
		n.parts.items = make([]*Node, 0, len(y.Content))
	}
	for i, c := range y.Content {
		d.trail.pushIndex(i)
		if err := d.checkFlowColon(y, c); err != nil {
			return nil, err
		}
		item, err := d.value(c)
		if err != nil {
			return nil, err
		}
		d.trail.pop()
		n.Append(item)
	}
	return n, nil
}

// checkFlowColon refuses {a:} and [a:, b]. The parser reads "a:" as a string there, and the specification as a key.
func (d *yamlDecoder) checkFlowColon(parent, child *yaml.Node) error {
	inBrackets := parent.Style&yaml.FlowStyle != 0
	isPlain := child.Kind == yaml.ScalarNode && child.Style&^yaml.TaggedStyle == 0
	if inBrackets && isPlain && strings.HasSuffix(child.Value, ":") {
		return d.fail(child, fmt.Sprintf("%q is ambiguous between brackets", child.Value), "write a space after the colon, or quotes")
	}
	return nil
}

func isTagged(y *yaml.Node) bool { return y.Style&yaml.TaggedStyle != 0 }

func (d *yamlDecoder) badTag(y *yaml.Node) error {
	switch y.Tag {
	case "!!timestamp", "!!binary", "!!set", "!!omap", "!!pairs":
		return d.fail(y, fmt.Sprintf("the tag %s makes a value that JSON does not have", y.Tag),
			"use strings, numbers, lists and mappings only")
	case "!!str", "!!int", "!!float", "!!bool", "!!null", "!!seq", "!!map":
		return d.fail(y, fmt.Sprintf("the tag %s does not fit this value", y.Tag), "remove the tag")
	}
	return d.fail(y, fmt.Sprintf("unknown tag %s", y.Tag), "remove the tag")
}

// scalar reads a scalar value.
func (d *yamlDecoder) scalar(y *yaml.Node) (*Node, error) {
	n := &Node{Line: int32(y.Line), Column: int32(y.Column)}
	tag, err := d.scalarTag(y)
	if err != nil {
		return nil, err
	}
	ok := true
	switch tag {
	case tagString:
		n.Kind = String
		n.Text = y.Value
		if !d.lenient && hasLoneSurrogate(y.Value) {
			return nil, d.loneSurrogate(y)
		}
	case tagNull:
		n.Kind = Null
	case tagBool:
		n.Kind = Bool
		n.Bool, ok = yamlBool(y.Value)
	case tagInt:
		n.Kind = Int
		if n.Text, ok = yamlInt(y.Value); !ok && isTagged(y) {
			n.Text, ok = yamlInt(taggedInt(y.Value))
		}
	case tagFloat:
		n.Kind = Float
		n.own().float, ok = yamlFloat(y.Value)
		if ok && !isFinite(n.Float()) {
			return nil, d.fail(y, fmt.Sprintf("%s is not a finite number", y.Value), "write a finite number, or a string in quotes")
		}
	default:
		return nil, d.fail(y, fmt.Sprintf("plain %s is read as %s, which JSON does not have", y.Value, tag),
			fmt.Sprintf("write '%s' for a string", y.Value))
	}
	if !ok {
		return nil, d.fail(y, fmt.Sprintf("%q is not %s", y.Value, tag), "")
	}
	if y.Style == 0 && !d.lenient && ambiguous(y.Value, tag) {
		n.keepLiteral(d.file, y.Value)
	}
	return n, nil
}

func (d *yamlDecoder) loneSurrogate(y *yaml.Node) error {
	return d.fail(y, "has half of a surrogate pair, which is not a character", `write the character itself, or an escape such as \U0001F600`)
}

// scalarTag returns a scalar's type, from its tag, its quotes or its text.
func (d *yamlDecoder) scalarTag(y *yaml.Node) (scalarTag, error) {
	if !isTagged(y) {
		if y.Style == 0 {
			return resolvePlain(y.Value), nil
		}
		return tagString, nil
	}
	switch y.Tag {
	case "!!str":
		return tagString, nil
	case "!!null":
		return tagNull, nil
	case "!!bool":
		return tagBool, nil
	case "!!int":
		return tagInt, nil
	case "!!float":
		return tagFloat, nil
	case "!!merge":
		return tagMerge, nil
	}
	return 0, d.badTag(y)
}
