package document

import (
	"bytes"
	"regexp"
	"strings"

	"go.yaml.in/yaml/v3"
)

// checkLexis refuses text that the parser accepts but the specification does not: tabs as separators or indentation, the escape \',
// and a comment directly after a block scalar's header.
func checkLexis(file string, data []byte, roots []*yaml.Node) error {
	if bytes.IndexByte(data, '\t') < 0 && !bytes.Contains(data, []byte(`\'`)) && !mayHaveGluedComment(data) {
		return nil
	}
	s := &lexisScan{data: data, lines: lineStarts(data), allowed: make([]bool, len(data)), badEscape: -1, badComment: -1}
	for _, root := range roots {
		s.visit(root)
	}
	s.closeBlock(len(data))
	if s.badEscape >= 0 {
		return textError(file, data, s.badEscape, `\' is not a YAML escape`, `write ' without backslash in a string in double quotes`)
	}
	if s.badComment >= 0 {
		return textError(file, data, s.badComment, "a comment needs a space before it", "write a space before the #")
	}
	s.allowComments()
	for i, c := range data {
		if c == '\t' && !s.allowed[i] {
			return textError(file, data, i, "a tab cannot separate or indent in YAML", "use spaces")
		}
	}
	return nil
}

// A lexisScan compares the parsed tree with its source text for checkLexis. It marks in allowed the bytes where a tab may stand: in
// quoted strings, block scalars and comments.
type lexisScan struct {
	data    []byte
	lines   []int
	allowed []bool
	// blockStart is the offset of the content of the current block scalar, which extends to the next value. It is 0 outside one.
	blockStart int
	// badEscape is the index of the first \', -1 when there is none.
	badEscape int
	// badComment is the index of the first # directly after a block scalar's header, or -1.
	badComment int
}

// gluedComment matches a block scalar's header that is directly followed by a comment.
var gluedComment = regexp.MustCompile(`[|>][-+0-9]*#`)

// mayHaveGluedComment reports whether a "#" follows a character that can end a block scalar's header. It is much faster than searching
// a whole document for gluedComment.
func mayHaveGluedComment(data []byte) bool {
	for i := 1; i < len(data); i++ {
		if data[i] == '#' && strings.IndexByte("|>-+0123456789", data[i-1]) >= 0 {
			return true
		}
	}
	return false
}

// visit marks the scalars of a tree in document order.
func (s *lexisScan) visit(y *yaml.Node) {
	start := offsetOf(s.data, s.lines, y.Line, y.Column)
	s.closeBlock(start)
	if y.Kind == yaml.ScalarNode {
		s.scalar(y.Style, start)
	}
	for _, c := range y.Content {
		s.visit(c)
	}
}

// scalar scans a quoted or block scalar that begins at the offset start. It ignores plain scalars.
func (s *lexisScan) scalar(style yaml.Style, start int) {
	var opening string
	switch {
	case style&yaml.DoubleQuotedStyle != 0:
		opening = `"`
	case style&yaml.SingleQuotedStyle != 0:
		opening = `'`
	case style&(yaml.LiteralStyle|yaml.FoldedStyle) != 0:
		opening = `|>`
	default:
		return
	}
	start = s.skipTagAndAnchor(start)
	if start >= len(s.data) || bytes.IndexByte([]byte(opening), s.data[start]) < 0 {
		return
	}
	if opening == `|>` {
		s.blockScalar(start)
		return
	}
	s.quotedScalar(start)
}

// skipTagAndAnchor returns the offset of the value itself, for a value that may begin with a !tag and an &anchor at start.
func (s *lexisScan) skipTagAndAnchor(start int) int {
	for start < len(s.data) && (s.data[start] == '!' || s.data[start] == '&') {
		start += bytes.IndexAny(append(s.data[start:len(s.data):len(s.data)], ' '), " \t\r\n")
		for start < len(s.data) && bytes.IndexByte([]byte(" \t\r\n"), s.data[start]) >= 0 {
			start++
		}
	}
	return start
}

// blockScalar checks the header of the block scalar at start, and notes where its content begins.
func (s *lexisScan) blockScalar(start int) {
	if m := gluedComment.FindIndex(s.data[start:]); m != nil && m[0] == 0 && s.badComment < 0 {
		s.badComment = start + m[1] - 1
	}
	if end := bytes.IndexByte(s.data[start:], '\n'); end >= 0 {
		s.blockStart = start + end
	}
}

// quotedScalar allows tabs in the quoted string at start. Between double quotes, it also looks for the escape \'.
func (s *lexisScan) quotedScalar(start int) {
	end := quoteEnd(s.data, start)
	s.allow(start, end)
	if s.data[start] != '"' {
		return
	}
	for i := start; i < end && s.badEscape < 0; i++ {
		if s.data[i] == '\\' {
			i++
			if s.data[i] == '\'' {
				s.badEscape = i - 1
			}
		}
	}
}

// quoteEnd returns the index of the quote that closes the one at start.
func quoteEnd[T string | []byte](data T, start int) int {
	quote := data[start]
	for i := start + 1; i < len(data); i++ {
		switch {
		case data[i] == '\\' && quote == '"':
			i++ // skip the escaped character
		case data[i] != quote:
			continue
		case quote == '\'' && i+1 < len(data) && data[i+1] == quote:
			i++ // two single quotes stand for one
		default:
			return i
		}
	}
	return len(data)
}

// closeBlock ends the current block scalar, if any, at the offset end, and allows tabs in it.
func (s *lexisScan) closeBlock(end int) {
	if s.blockStart > 0 {
		s.allow(s.blockStart, end)
		s.blockStart = 0
	}
}

func (s *lexisScan) allow(from, to int) {
	for i := from; i < to; i++ {
		s.allowed[i] = true
	}
}

// allowComments allows tabs in comments, from the "#" to the end of the line.
func (s *lexisScan) allowComments() {
	for i, c := range s.data {
		if c != '#' || s.allowed[i] {
			continue
		}
		insideWord := i > 0 && !s.allowed[i-1] && bytes.IndexByte([]byte(" \t\r\n"), s.data[i-1]) < 0
		if insideWord {
			continue
		}
		for j := i; j < len(s.data) && s.data[j] != '\n'; j++ {
			s.allowed[j] = true
		}
	}
}
