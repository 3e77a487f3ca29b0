package sanitize

import (
	"io"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// A Writer keeps untrusted text in a log from being executed as a workflow command. The Actions runner takes "::name::" at the start of a
// line and "##[name]" anywhere for a command, so the Writer inserts a space: ": :name::" and "## [name]".
//
// The runner's culture-sensitive string matching skips invisible characters, so those do not hide a command from the Writer. Neither do
// terminal escape sequences or leading white space. A Writer is not safe for concurrent use.
type Writer struct {
	w io.Writer
	// bracket replaces "[" after "##".
	bracket string
	at      position
	partial []byte // an incomplete UTF-8 sequence from the last write
}

// position is the scanner's state within a line.
type position struct {
	inside bool // a visible character was read
	colon  bool // the line so far is one colon
	hashes int  // the number of "#" just read, at most 2
	escape byte // ESC directly after an ESC, '[' inside a control sequence such as a colour, and otherwise 0
}

// NewWriter returns a Writer that writes to w.
func NewWriter(w io.Writer) *Writer { return &Writer{w: w, bracket: " ["} }

// JSON returns a Writer for JSON output. It writes the bracket of "##[" as \u005b instead of inserting a space, so that string values do
// not change. If w is not a *Writer, it is returned unchanged.
func JSON(w io.Writer) io.Writer {
	if e, ok := w.(*Writer); ok {
		return &Writer{w: e.w, bracket: `\u005b`}
	}
	return w
}

// Raw unwraps a Writer, for writing intended workflow commands.
func Raw(w io.Writer) io.Writer {
	if e, ok := w.(*Writer); ok {
		return e.w
	}
	return w
}

func (e *Writer) Write(p []byte) (int, error) {
	data := slices.Concat(e.partial, p)
	e.partial = nil
	var b strings.Builder
	for len(data) > 0 {
		if !utf8.FullRune(data) {
			e.partial = append(e.partial, data...)
			break
		}
		r, size := utf8.DecodeRune(data)
		b.WriteString(e.at.consume(r, e.bracket, string(data[:size])))
		data = data[size:]
	}
	if _, err := io.WriteString(e.w, b.String()); err != nil {
		return 0, err
	}
	return len(p), nil
}

// consume advances the state past the character r, whose bytes are text, and returns the text to write in its place.
func (p *position) consume(r rune, bracket, text string) string {
	switch {
	case strings.ContainsRune("\n\r\v\f\u0085\u2028\u2029", r):
		*p = position{}
		return text
	case r == '\x1b':
		p.escape = '\x1b'
		return text
	case p.escape == '\x1b':
		p.escape = 0
		if r == '[' {
			p.escape = '['
		}
		return text
	case p.escape == '[':
		if r >= 0x40 && r <= 0x7e { // the final byte of the sequence
			p.escape = 0
		}
		return text
	case ignorable(r), !p.inside && unicode.IsSpace(r):
		return text
	}
	before := *p
	p.inside = true
	p.colon = !before.inside && r == ':'
	p.hashes = 0
	switch {
	case r == ':' && before.colon:
		return " " + text
	case r == '#':
		p.hashes = min(before.hashes+1, 2)
	case r == '[' && before.hashes == 2:
		return bracket
	}
	return text
}

// ignorable reports whether culture-sensitive matching skips a character.
func ignorable(r rune) bool {
	return unicode.In(r, unicode.Cc, unicode.Cf, unicode.Mn, unicode.Variation_Selector, unicode.Other_Default_Ignorable_Code_Point)
}

// EscapedLines is Lines with workflow commands escaped.
func EscapedLines(text string) []string {
	lines := Lines(text)
	for n, line := range lines {
		var b strings.Builder
		_, _ = NewWriter(&b).Write([]byte(line)) // a Builder never fails
		lines[n] = b.String()
	}
	return lines
}
