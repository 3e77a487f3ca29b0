// Package visible removes the parts of a text that a reader does not see. Pages print the rest, so the redaction must know it too.
package visible

import (
	"regexp"
	"strings"
	"unicode"
)

// Text applies Line to each line of a text, and keeps the line feeds and carriage returns that end them.
func Text(text string) string {
	if !strings.ContainsFunc(text, func(r rune) bool { return r != '\n' && !isPlain(r) }) {
		return text
	}
	var b strings.Builder
	for {
		end := strings.IndexAny(text, "\r\n")
		if end < 0 {
			return b.String() + Line(text)
		}
		b.WriteString(Line(text[:end]))
		b.WriteByte(text[end])
		text = text[end+1:]
	}
}

// Line removes terminal escape sequences, invisible characters and control characters other than tabs. It keeps the invisible characters
// that shape an emoji or a word.
func Line(line string) string {
	var previous rune
	return strings.Map(func(r rune) rune {
		follows := previous
		previous = r
		switch {
		case isPlain(r):
			return r
		case r == '\v', r == '\f', r == '\u0085', unicode.In(r, unicode.Zl, unicode.Zp):
			return ' '
		case IsHidden(r, follows):
			previous = 0
			return -1
		}
		return r
	}, escapeSequence.ReplaceAllString(line, ""))
}

// isPlain reports whether r is a tab or printable ASCII.
func isPlain(r rune) bool { return r == '\t' || (r >= ' ' && r <= '~') }

// The invisible characters that change the shape of the character before them.
const (
	nonJoiner  = '\u200c'
	joiner     = '\u200d'
	textStyle  = '\ufe0e'
	emojiStyle = '\ufe0f'
)

// IsHidden reports whether r is a control character, or is invisible and does not shape the character before it. Nothing shapes ASCII,
// so an invisible character cannot disguise a name or a workflow command.
func IsHidden(r, previous rune) bool {
	followsGlyph := previous > unicode.MaxASCII && unicode.IsGraphic(previous) && !unicode.IsSpace(previous)
	switch r {
	case joiner, nonJoiner:
		return !followsGlyph
	case textStyle, emojiStyle:
		return !followsGlyph || unicode.Is(unicode.Variation_Selector, previous)
	}
	return unicode.In(r, unicode.Cc, unicode.Cf, unicode.Variation_Selector, unicode.Other_Default_Ignorable_Code_Point)
}

// escapeSequence matches the escape sequences of ECMA-48: CSI, the string sequences (OSC, DCS, ...) and the short ones. An open one ends
// with the line.
var escapeSequence = regexp.MustCompile(`\x1b(?:\[[ -?]*[@-~]?|[\]PX^_][^\a\x1b]*(?:\a|\x1b\\?)?|[ -/]*[0-~]?)`)
