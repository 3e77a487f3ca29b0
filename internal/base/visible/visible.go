// Package visible removes the parts of a text that a reader does not see. Pages print the rest, so the redaction must know it too.
package visible

import (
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
	}, withoutEscapes(line))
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

// withoutEscapes removes the escape sequences of ECMA-48: CSI, the string sequences (OSC, DCS, ...) and the short ones.
func withoutEscapes(line string) string {
	if !strings.Contains(line, "\x1b") {
		return line
	}
	var b strings.Builder
	for {
		before, after, found := strings.Cut(line, "\x1b")
		b.WriteString(before)
		if !found || after == "" {
			return b.String()
		}
		switch after[0] {
		case '[':
			line = afterControlSequence(after[1:])
		case ']', 'P', 'X', '^', '_':
			line = afterControlString(after[1:])
		default: // a short sequence: any intermediate bytes, then one final byte
			if line = strings.TrimLeft(after, " !\"#$%&'()*+,-./"); line != "" && line[0] >= 0x30 && line[0] <= 0x7e {
				line = line[1:]
			}
		}
	}
}

// afterControlSequence skips parameter and intermediate bytes and the final byte.
func afterControlSequence(s string) string {
	i := 0
	for i < len(s) && s[i] >= 0x20 && s[i] <= 0x3f {
		i++
	}
	if i < len(s) && s[i] >= 0x40 && s[i] <= 0x7e {
		i++
	}
	return s[i:]
}

// afterControlString skips to the end of a string sequence: BEL, or ESC and a backslash. An open one ends with the line.
func afterControlString(s string) string {
	i := strings.IndexAny(s, "\a\x1b")
	if i < 0 {
		return ""
	}
	if s[i] == '\a' {
		return s[i+1:]
	}
	return strings.TrimPrefix(s[i+1:], "\\")
}
