package document

import "strings"

// flow reads a flow collection that ends in its line, and stops behind it.
func (d *blockDecoder) flow() *Node {
	if !d.enter() {
		return nil
	}
	n := d.collection(Map)
	end := byte('}')
	if d.byteAt(0) == '[' {
		n.Kind, end = List, ']'
	}
	first := len(d.open)
	for d.pos++; ; d.pos++ {
		d.skipSpaces()
		if d.byteAt(0) == end && len(n.Items()) == 0 && len(d.open) == first {
			break // it is empty; after a comma another element has to come
		}
		if n.Kind == List {
			item := d.flowValue()
			if item == nil {
				return nil
			}
			n.Append(item)
		} else if !d.flowMember(first) {
			return nil
		}
		d.skipSpaces()
		if c := d.byteAt(0); c == end {
			break
		} else if c != ',' {
			return nil
		}
	}
	d.pos++
	d.depth--
	if start := len(d.fieldSlab); n.Kind == Map && len(d.open) > first {
		d.fieldSlab = append(d.fieldSlab, d.open[first:]...)
		n.parts.fields = d.fieldSlab[start:len(d.fieldSlab):len(d.fieldSlab)]
		d.open = d.open[:first]
	}
	return n
}

// flowMember reads a member of the flow mapping whose open members start at first.
func (d *blockDecoder) flowMember(first int) bool {
	var f Field
	f.Line, f.Column = d.here()
	if c := d.byteAt(0); c == '\'' || c == '"' {
		line, start, ok := d.line, d.pos, false
		if f.Key, ok = d.quoted(); !ok || d.line != line || d.pos-start > maxKey {
			return false
		}
	} else if f.Key = d.flowPlain(); f.Key == "" || len(f.Key) > maxKey || resolvePlain(f.Key) != tagString {
		return false
	}
	if d.byteAt(0) != ':' || d.byteAt(1) != ' ' || d.isMember(first, f.Key) || len(d.open)-first >= maxMembers {
		return false
	}
	d.pos += 2
	d.skipSpaces()
	f.Value = d.flowValue()
	d.open = append(d.open, f)
	return f.Value != nil
}

// flowValue reads a value within a flow collection.
func (d *blockDecoder) flowValue() *Node {
	switch d.byteAt(0) {
	case '{', '[':
		return d.flow()
	case '\'', '"':
		n, line, ok := d.node(String), d.line, false
		if n.Text, ok = d.quoted(); !ok || d.line != line {
			return nil
		}
		return n
	}
	n := d.node(String)
	if text := d.flowPlain(); text == "" || !setPlain(n, text) {
		return nil
	}
	return n
}

// flowPlain reads a plain scalar within a flow collection, "" for one that the full reader has to look at.
func (d *blockDecoder) flowPlain() string {
	rest := d.data[d.pos:]
	end := strings.IndexAny(rest, ",[]{}:?#\n")
	if end <= 0 || !startsPlain(rest) || strings.IndexByte("[{?#\n", rest[end]) >= 0 {
		return ""
	}
	text := strings.TrimRight(rest[:end], " ")
	if text == "-" || rest[end] == ':' && len(text) < end {
		return ""
	}
	d.pos += end
	return text
}
