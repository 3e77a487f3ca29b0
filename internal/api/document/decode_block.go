package document

import (
	"strings"
	"sync"
)

// decodeBlock reads the part of YAML that gitopsctr itself writes, and most of what people write, several times as fast as the engine
// does: block mappings and lists, plain and quoted scalars, flow collections within a line, comments, printable ASCII. It returns nil
// for everything else, faults included; then the full reader decides. What it returns equals the full reader's result,
// positions included, and is a document without warnings; a fuzz test holds the two against each other.
func decodeBlock(data []byte) *Node { return new(slabs).decodeBlock(data) }

// slabs are where the values and members of one document lie.
type slabs struct {
	nodes  []Node
	parts  []parts
	fields []Field
}

func (s *slabs) decodeBlock(data []byte) *Node {
	if len(data) == 0 || data[len(data)-1] != '\n' {
		return nil
	}
	lines, flow, entries, collections := 0, 0, 0, 1
	for i, c := range data {
		if !counted[c] {
			continue
		}
		before := byte('\n')
		if i > 0 {
			before = data[i-1]
		}
		switch c {
		case '\n':
			lines++
			if before == ':' {
				collections++
			}
		case ',':
			flow++
		case '{', '[':
			flow++
			collections++
		case '-':
			if before == ' ' || before == '\n' {
				entries++
			}
		case '#':
			if before == '\n' {
				lines--
			}
		default:
			return nil
		}
	}
	// A line brings one value, and one more where a list's item is a mapping; so do a flow collection's start and each of its commas,
	// as far as these are no part of a text.
	values := max(lines, 0) + min(flow, 2*max(lines, 0))
	if room := values + entries + 1; len(s.nodes) < room {
		s.nodes, s.fields = make([]Node, room), make([]Field, 0, values)
	}
	if len(s.parts) < collections {
		s.parts = make([]parts, collections)
	}
	open, _ := openFields.Get().(*[]Field) // it holds nothing else
	d := &blockDecoder{data: string(data), line: 1, slab: s.nodes, partsSlab: s.parts, open: *open, fieldSlab: s.fields}
	defer func() {
		clear(d.open[:cap(d.open)])
		*open = d.open[:0]
		openFields.Put(open)
	}()
	d.skipComments()
	if strings.HasPrefix(d.data[d.pos:], "---\n") {
		d.endLine(len("---"))
		d.skipComments()
	}
	if d.pos == len(d.data) || d.indent() != 0 {
		return nil
	}
	n := d.mapping(0)
	if n == nil || d.pos != len(d.data) {
		return nil
	}
	return n
}

// counted are the bytes that say how many values a document has, and those that have to be read by the full reader.
var counted = func() (out [256]bool) {
	for c := range out {
		out[c] = c < 0x20 || c > 0x7e || strings.IndexByte(",{[-#", byte(c)) >= 0
	}
	return out
}()

// openFields are where the members of mappings wait until all of them are read.
var openFields = sync.Pool{New: func() any { return new(make([]Field, 0, 16)) }}

// blockDecoder is a recursive-descent reader over whole lines. Its methods return nil, or false, to give up.
type blockDecoder struct {
	data string
	pos  int
	// line is the current line, lineStart where it starts.
	line, lineStart int
	depth           int
	// slab is where the next nodes come from: allocating each alone takes most of the time.
	slab      []Node
	partsSlab []parts
	// open are the members so far of the mappings that are being read, the innermost last.
	open []Field
	// fieldSlab has room for the members of most documents as a whole.
	fieldSlab []Field
}

// slabSize is the number of nodes that are allocated when a slab is used up, partsSize that of parts.
const (
	slabSize  = 16
	partsSize = 4
)

func (d *blockDecoder) node(kind Kind) *Node {
	if len(d.slab) == 0 {
		d.slab = make([]Node, slabSize)
	}
	n := &d.slab[0]
	d.slab = d.slab[1:]
	n.Kind = kind
	n.Line, n.Column = d.here()
	return n
}

// collection is a node that has parts.
func (d *blockDecoder) collection(kind Kind) *Node {
	if len(d.partsSlab) == 0 {
		d.partsSlab = make([]parts, partsSize)
	}
	n := d.node(kind)
	n.parts, d.partsSlab = &d.partsSlab[0], d.partsSlab[1:]
	return n
}

// column is the 0-based column of pos.
func (d *blockDecoder) column() int { return d.pos - d.lineStart }

// here is the position of pos, as a Node has it.
func (d *blockDecoder) here() (line, column int32) { return int32(d.line), int32(d.column() + 1) }

// byteAt returns the byte that is offset bytes after pos, a line feed beyond the end.
func (d *blockDecoder) byteAt(offset int) byte {
	if d.pos+offset < len(d.data) {
		return d.data[d.pos+offset]
	}
	return '\n'
}

// endLine goes to the start of the next line, the current one ending length bytes after pos.
func (d *blockDecoder) endLine(length int) {
	d.pos += length + 1
	d.line++
	d.lineStart = d.pos
}

// indent returns the number of spaces at pos, the start of a line; -1 at the end of the data and on an empty line.
func (d *blockDecoder) indent() int {
	n := 0
	for d.byteAt(n) == ' ' {
		n++
	}
	if d.byteAt(n) == '\n' {
		return -1
	}
	return n
}

// skipComments goes from the start of a line to that of the next one that is neither empty nor a comment alone, or to the end.
func (d *blockDecoder) skipComments() {
	for d.pos < len(d.data) {
		n := 0
		for d.byteAt(n) == ' ' {
			n++
		}
		switch d.byteAt(n) {
		case '\n':
		case '#':
			n += strings.IndexByte(d.data[d.pos+n:], '\n')
		default:
			return
		}
		d.endLine(n)
	}
}

// endValue goes to the next line when nothing but a comment follows a value.
func (d *blockDecoder) endValue() bool {
	n := 0
	for d.byteAt(n) == ' ' {
		n++
	}
	if d.byteAt(n) == '#' && n > 0 {
		n += strings.IndexByte(d.data[d.pos+n:], '\n')
	}
	if d.byteAt(n) != '\n' {
		return false
	}
	d.endLine(n)
	return true
}

// isEntry tells whether a list's dash stands at the given offset.
func (d *blockDecoder) isEntry(offset int) bool {
	return d.byteAt(offset) == '-' && d.byteAt(offset+1) == ' '
}

// enter counts a level of nesting.
func (d *blockDecoder) enter() bool {
	d.depth++
	return d.depth < maxDepth
}

// next goes to the next entry of a block at the given column. It reports false at the block's end; ok is false for a line
// that fits nowhere.
func (d *blockDecoder) next(column int) (more, ok bool) {
	d.skipComments()
	if d.pos == len(d.data) {
		return false, true
	}
	switch indent := d.indent(); {
	case indent < 0 || indent > column:
		return false, false
	case indent < column:
		return false, true
	}
	d.pos += column
	return true, true
}

// maxMembers is the largest mapping that is read here: keys are compared one by one.
const maxMembers = 256

// mapping reads the mapping whose first key stands at pos.
func (d *blockDecoder) mapping(column int) *Node {
	if !d.enter() {
		return nil
	}
	n := d.collection(Map)
	first := len(d.open)
	for more := true; more; {
		var f Field
		f.Line, f.Column = d.here()
		var ok bool
		if f.Key, ok = d.key(); !ok || d.isMember(first, f.Key) {
			return nil
		}
		if f.Value = d.member(column); f.Value == nil {
			return nil
		}
		d.open = append(d.open, f)
		if more, ok = d.next(column); !ok || len(d.open)-first > maxMembers {
			return nil
		}
	}
	d.depth--
	start := len(d.fieldSlab)
	d.fieldSlab = append(d.fieldSlab, d.open[first:]...)
	n.parts.fields = d.fieldSlab[start:len(d.fieldSlab):len(d.fieldSlab)]
	d.open = d.open[:first]
	return n
}

// isMember tells whether one of the open members from first on has the key.
func (d *blockDecoder) isMember(first int, key string) bool {
	for i := first; i < len(d.open); i++ {
		if d.open[i].Key == key {
			return true
		}
	}
	return false
}

// list reads the list whose first dash stands at pos.
func (d *blockDecoder) list(column int) *Node {
	if !d.enter() {
		return nil
	}
	n := d.collection(List)
	n.parts.items = make([]*Node, 0, 4)
	for {
		d.pos += 2
		item := d.item(column)
		if item == nil {
			return nil
		}
		n.Append(item)
		more, ok := d.next(column)
		if !ok {
			return nil
		}
		if !more || !d.isEntry(0) {
			// The list of a mapping's member may stand at the mapping's own column; its next key ends the list.
			if more {
				d.pos = d.lineStart
			}
			break
		}
	}
	d.depth--
	return n
}

// key reads a key and its colon.
func (d *blockDecoder) key() (string, bool) {
	length := d.keyLength()
	if length == 0 {
		return "", false
	}
	text := d.data[d.pos : d.pos+length]
	switch text[0] {
	case '\'', '"':
		line := d.line
		var ok bool
		if text, ok = d.quoted(); !ok || d.line != line || d.byteAt(0) != ':' {
			return "", false
		}
	default:
		if text == "---" || resolvePlain(text) != tagString {
			return "", false
		}
		d.pos += length
	}
	d.pos++
	return text, true
}

// maxKey is the longest key that needs no "? " when it is read.
const maxKey = 1000

// keyLength returns the length of the key at pos, 0 when no simple key stands there.
func (d *blockDecoder) keyLength() int {
	rest := d.data[d.pos:min(d.pos+maxKey, len(d.data))]
	if c := rest[0]; c == '\'' || c == '"' {
		end := quoteEnd(rest, 0)
		if end+2 < len(rest) && rest[end+1] == ':' && (rest[end+2] == ' ' || rest[end+2] == '\n') &&
			!strings.Contains(rest[:end], "\n") {
			return end + 1
		}
		return 0
	}
	if !startsPlain(rest) || rest[0] == '?' || rest[0] == ':' {
		return 0
	}
	for i := 0; i+1 < len(rest); i++ {
		switch rest[i] {
		case '\n':
			return 0
		case '#':
			if i > 0 && rest[i-1] == ' ' {
				return 0
			}
		case ':':
			if rest[i+1] == ' ' || rest[i+1] == '\n' {
				if i > 0 && rest[i-1] == ' ' {
					return 0
				}
				return i
			}
		}
	}
	return 0
}

// member reads the value of a member of the mapping at the given column, pos being behind the colon.
func (d *blockDecoder) member(column int) *Node {
	if !d.endValue() {
		d.skipSpaces()
		return d.leaf(column)
	}
	d.skipComments()
	indent := d.indent()
	if indent < 0 {
		return nil
	}
	switch {
	case indent == column && d.isEntry(indent):
		d.pos += indent
		return d.list(indent)
	case indent > column:
		d.pos += indent
		if d.isEntry(0) {
			return d.list(indent)
		}
		return d.mapping(indent)
	}
	return nil
}

// item reads an item of the list at the given column, pos being where the item starts.
func (d *blockDecoder) item(column int) *Node {
	if c := d.byteAt(0); c == ' ' || c == '\n' {
		return nil
	}
	if d.isEntry(0) {
		return d.list(d.column())
	}
	if d.keyLength() > 0 {
		return d.mapping(d.column())
	}
	return d.leaf(column)
}
