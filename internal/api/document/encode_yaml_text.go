package document

import (
	"fmt"
	"strings"
)

// foldWidth is the column after which a long string continues on the next line, at the next place that allows a break.
const foldWidth = 80

// textStyle is how a string is written in YAML.
type textStyle uint8

const (
	plainStyle textStyle = iota
	singleStyle
	doubleStyle
)

// text writes a string in the style that docs/spec/documents.md prescribes. If fold is set, a long string continues on
// further lines, which start at the column indent. Simple keys are written without fold.
func (e *yamlEncoder) text(s string, indent int, fold bool) {
	switch styleOf(s) {
	case plainStyle:
		e.folded(s, indent, fold)
	case singleStyle:
		e.write("'")
		e.folded(strings.ReplaceAll(s, "'", "''"), indent, fold)
		e.write("'")
	case doubleStyle:
		e.escaped(s, indent, fold)
	}
}

// styleOf chooses the style of a string.
func styleOf(s string) textStyle {
	plain := s != "" && s[0] != ' ' && s[len(s)-1] != ' '
	for i := 0; i < len(s); i++ {
		afterSpace := i > 0 && s[i-1] == ' '
		beforeSpace := i+1 < len(s) && s[i+1] == ' '
		endsWord := beforeSpace || i+1 == len(s)
		switch c := s[i]; {
		case c == '\n':
			if afterSpace || beforeSpace {
				return doubleStyle
			}
			plain = false
		case c < 0x20 || c > 0x7e:
			return doubleStyle
		case c == ':' && i > 0 && endsWord:
			plain = false
		case c == '#' && afterSpace:
			plain = false
		}
	}
	if plain && startsPlain(s) && resolvePlain(s) == tagString {
		return plainStyle
	}
	return singleStyle
}

// startsPlain reports whether the beginning of a non-empty string allows the plain style.
func startsPlain(s string) bool {
	switch s[0] {
	case '#', ',', '[', ']', '{', '}', '&', '*', '!', '|', '>', '\'', '"', '%', '@', '`':
		return false
	case '?', ':':
		return len(s) > 1 && s[1] != ' '
	case '-':
		return len(s) > 1 && s[1] != ' ' && !strings.HasPrefix(s, "---")
	case '.':
		return !strings.HasPrefix(s, "...")
	}
	return true
}

// folded writes the content of a plain or single-quoted scalar. A single space may become a line break. A run of n line feeds is
// written as n+1 line breaks, because YAML drops the first when it reads them.
func (e *yamlEncoder) folded(s string, indent int, fold bool) {
	for i := 0; i < len(s); {
		end := i + 1
		switch s[i] {
		case ' ':
			for end < len(s) && s[end] == ' ' {
				end++
			}
			singleInnerSpace := end == i+1 && i > 0 && end < len(s)
			if fold && singleInnerSpace && e.column() > foldWidth {
				e.newline(indent)
			} else {
				e.write(s[i:end])
			}
		case '\n':
			for end < len(s) && s[end] == '\n' {
				end++
			}
			for range end - i {
				e.newline(0)
			}
			e.newline(indent)
		default:
			for end < len(s) && s[end] != ' ' && s[end] != '\n' {
				end++
			}
			e.write(s[i:end])
		}
		i = end
	}
}

// escaped writes a double-quoted scalar, and folds it exactly where the Python implementation does (docs/spec/documents.md). A line that is
// too wide is folded before a space or after an escape, but never at the first or last character.
//
// Characters that need no escape are not written one by one. They are pending as s[start:i], and count towards the width of the line. i
// counts bytes, and index counts characters.
func (e *yamlEncoder) escaped(s string, indent int, fold bool) {
	e.write(`"`)
	start := 0
	last := countChars(s) - 1
	index := 0
	for i := 0; i < len(s); index++ {
		r, size := decodeChar(s[i:])
		literal := !needsEscape(r)
		if !literal {
			e.write(s[start:i])
			e.out = appendYAMLEscape(e.out, r)
			i += size
			start = i
		}
		width := e.column() + i - start
		if !literal {
			width-- // the specification counts one column less after an escape
		}
		inner := 0 < index && index < last
		canFold := inner && (r == ' ' || i == start)
		if fold && canFold && width > foldWidth {
			e.write(s[start:i])
			start = i
			e.write(`\`) // an escaped line break is not part of the value
			e.newline(indent)
			if i < len(s) && s[i] == ' ' {
				e.write(`\`) // without it, the space would be read as indentation
			}
		}
		if literal {
			i += size
		}
	}
	e.write(s[start:])
	e.write(`"`)
}

// yamlShortEscapes are the characters that have a one-letter escape.
var yamlShortEscapes = map[rune]byte{
	0: '0', '\a': 'a', '\b': 'b', '\t': 't', '\n': 'n', '\v': 'v', '\f': 'f', '\r': 'r', 0x1b: 'e',
	'"': '"', '\\': '\\', 0x85: 'N', 0xa0: '_', 0x2028: 'L', 0x2029: 'P',
}

func appendYAMLEscape(b []byte, r rune) []byte {
	switch letter, short := yamlShortEscapes[r]; {
	case short:
		return append(b, '\\', letter)
	case r <= 0xff:
		return fmt.Appendf(b, `\x%02X`, r)
	case r <= 0xffff:
		return fmt.Appendf(b, `\u%04X`, r)
	}
	return fmt.Appendf(b, `\U%08X`, r)
}
