package schemacache

import (
	"encoding/hex"
	"regexp"
	"slices"
)

// A typeSet holds names of resource types and data sources.
type typeSet map[string]bool

// maxWord is the length of the longest type name that can be omitted.
const maxWord = 255

// A typeFinder finds type names among the words of the text that is written to it. It knows no syntax, so it cannot miss a kind
// of block. A name in a comment or a value only keeps a type that is not needed. It retains nothing else, because states hold secrets.
type typeFinder struct {
	wanted, found typeSet
	word          []byte
}

func newTypeFinder(wanted typeSet) *typeFinder { return &typeFinder{wanted: wanted, found: typeSet{}} }

func (f *typeFinder) Write(text []byte) (int, error) {
	for _, b := range text {
		switch {
		case isSeparator(b):
			f.endWord()
		case len(f.word) <= maxWord:
			f.word = append(f.word, b)
		}
	}
	return len(text), nil
}

func (f *typeFinder) endWord() {
	if f.wanted[string(f.word)] {
		f.found[string(f.word)] = true
	}
	f.word = f.word[:0]
}

// isSeparator reports whether a byte ends a word. Words consist of ASCII letters, digits, underscores and hyphens.
func isSeparator(b byte) bool {
	switch {
	case 'a' <= b && b <= 'z':
		return false
	case 'A' <= b && b <= 'Z':
		return false
	case '0' <= b && b <= '9':
		return false
	}
	return b != '_' && b != '-'
}

func isWord(name []byte) bool {
	return len(name) <= maxWord && !slices.ContainsFunc(name, isSeparator)
}

// asciiEscape matches the escape sequences with which HCL and JSON can spell a character of a block's label.
var asciiEscape = regexp.MustCompile(`\\(u|U0000)00[0-7][[:xdigit:]]`)

// scanSource reads a configuration file.
func (f *typeFinder) scanSource(source []byte) {
	_, _ = f.Write(asciiEscape.ReplaceAllFunc(source, func(escape []byte) []byte {
		character, _ := hex.AppendDecode(nil, escape[len(escape)-2:]) // the pattern ends with two digits
		return character
	}))
	f.endWord()
}
