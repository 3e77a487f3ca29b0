package document

import "strings"

// leaf reads a scalar or a flow collection up to the end of its line. The column is that of the key or dash before it:
// lines that are indented further continue a plain scalar.
func (d *blockDecoder) leaf(column int) *Node {
	switch c := d.byteAt(0); c {
	case '{', '[':
		if n := d.flow(); n != nil && d.endValue() {
			return n
		}
		return nil
	case '\'', '"':
		n := d.node(String)
		var ok bool
		if n.Text, ok = d.quoted(); !ok || !d.endValue() {
			return nil
		}
		return n
	case ' ', '\n', '?', ':':
		return nil
	}
	return d.plain(column)
}

// plain reads a plain scalar with its continuation lines.
func (d *blockDecoder) plain(column int) *Node {
	if !startsPlain(d.data[d.pos:]) || d.byteAt(0) == '-' && d.byteAt(1) == '\n' {
		return nil
	}
	n := d.node(String)
	text, commented, ok := d.plainLine()
	for ok && d.pos < len(d.data) {
		start := d.pos
		d.skipComments()
		if d.pos == len(d.data) {
			break
		}
		indent := d.indent()
		if indent <= column {
			break
		}
		if commented || d.pos != start {
			return nil // a comment ends a scalar, and an empty line is a line feed in it
		}
		d.pos += indent
		var more string
		more, commented, ok = d.plainLine()
		text += " " + more
	}
	if !ok || !setPlain(n, text) {
		return nil
	}
	return n
}

// plainLine returns the rest of the line, without a comment, when it belongs to a plain scalar as a whole.
func (d *blockDecoder) plainLine() (text string, commented, ok bool) {
	length := strings.IndexByte(d.data[d.pos:], '\n')
	text = d.data[d.pos : d.pos+length]
	if text, _, commented = strings.Cut(text, " #"); commented {
		text = strings.TrimRight(text, " ")
	}
	if text == "" || text[len(text)-1] == ' ' || text[len(text)-1] == ':' || strings.Contains(text, ": ") {
		return "", false, false
	}
	d.endLine(length)
	return text, commented, true
}

// setPlain gives n the value of a plain scalar, unless that is a fault or deserves a warning.
func setPlain(n *Node, text string) bool {
	tag := resolvePlain(text)
	if yamlSurprise(text, tag) != "" {
		return false
	}
	ok := true
	switch tag {
	case tagString:
		n.Text = text
	case tagNull:
		n.Kind = Null
	case tagBool:
		n.Kind = Bool
		n.Bool, ok = yamlBool(text)
	case tagInt:
		n.Kind = Int
		n.Text, ok = yamlInt(text)
	case tagFloat:
		n.Kind = Float
		n.own().float, ok = yamlFloat(text)
		ok = ok && isFinite(n.Float())
	default:
		return false
	}
	return ok
}
