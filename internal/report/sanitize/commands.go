package sanitize

import (
	"io"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// An Writer is the writer of all that a runner may read: no text that passes it is a workflow command, in neither of the two
// grammars, "::name::" at a line's start and the older "##[name]" anywhere. Each is broken by a visible blank. A line starts
// after everything that some reader takes for a line's end; blanks, escape sequences and characters that do not show are
// skipped, as runners search by the rules of a language. Everything else passes as it is.
//
// Errors and short writes are those of the writer below. It is for one goroutine at a time.
type Writer struct {
	w io.Writer
	// bracket is what "[" becomes after "##".
	bracket string
	at      position
	partial []byte // of a character whose other bytes come with the next write
}

// position is what was read of the present line, as far as a command could begin there.
type position struct {
	inside bool // something that shows was read
	colon  bool // and nothing else but one colon
	hashes int  // in a row, at most 2
	escape byte // of an escape sequence: its introducer, 0 outside
}

// NewWriter returns the writer above w.
func NewWriter(w io.Writer) *Writer { return &Writer{w: w, bracket: " ["} }

// JSON is where JSON goes that would be written to w.
func JSON(w io.Writer) io.Writer {
	if i, ok := w.(*Writer); ok {
		return &Writer{w: i.w, bracket: `\u005b`}
	}
	return w
}

// Raw is the stream that w writes to in the end.
func Raw(w io.Writer) io.Writer {
	if i, ok := w.(*Writer); ok {
		return i.w
	}
	return w
}

func (i *Writer) Write(p []byte) (int, error) {
	data := slices.Concat(i.partial, p)
	i.partial = nil
	var b strings.Builder
	for len(data) > 0 {
		if !utf8.FullRune(data) {
			i.partial = append(i.partial, data...)
			break
		}
		r, size := utf8.DecodeRune(data)
		b.WriteString(i.at.before(r, i.bracket, string(data[:size])))
		data = data[size:]
	}
	if _, err := io.WriteString(i.w, b.String()); err != nil {
		return 0, err
	}
	return len(p), nil
}

// before is what to write for a character, and moves on.
func (p *position) before(r rune, bracket, text string) string {
	switch {
	case strings.ContainsRune("\n\r\v\f\u0085\u2028\u2029", r):
		*p = position{}
		return text
	case r == '\x1b':
		p.escape = '\x1b'
		return text
	case p.escape == '\x1b':
		if p.escape = 0; r == '[' {
			p.escape = '['
		}
		return text
	case p.escape == '[':
		if r >= 0x40 && r <= 0x7e {
			p.escape = 0
		}
		return text
	case ignorable(r), !p.inside && unicode.IsSpace(r):
		return text
	}
	first, colon, hashes := !p.inside, p.colon, p.hashes
	p.inside, p.colon, p.hashes = true, first && r == ':', 0
	switch {
	case r == ':' && colon:
		return " " + text
	case r == '#':
		p.hashes = min(hashes+1, 2)
	case r == '[' && hashes == 2:
		return bracket
	}
	return text
}

// ignorable tells whether a character does not show and is skipped where text is searched by the rules of a language.
func ignorable(r rune) bool {
	return unicode.In(r, unicode.Cc, unicode.Cf, unicode.Mn, unicode.Variation_Selector, unicode.Other_Default_Ignorable_Code_Point)
}

// EscapedLines splits foreign text into plain lines, none of which a runner takes for a command.
func EscapedLines(text string) []string {
	lines := Lines(text)
	for n, line := range lines {
		var b strings.Builder
		_, _ = NewWriter(&b).Write([]byte(line)) // no error: it is a Builder
		lines[n] = b.String()
	}
	return lines
}
