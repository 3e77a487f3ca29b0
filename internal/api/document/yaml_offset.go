package document

import (
	"bytes"
	"unicode/utf8"
)

// lineStarts returns the offset of each line, with the same line breaks as the parser.
func lineStarts(data []byte) []int {
	starts := []int{0}
	if bytes.HasPrefix(data, []byte("\ufeff")) {
		starts[0] = len("\ufeff") // a byte order mark takes no column
	}
	for i := 0; i < len(data); {
		r, size := utf8.DecodeRune(data[i:])
		i += size
		if r == '\r' && i < len(data) && data[i] == '\n' {
			continue
		}
		switch r {
		case '\n', '\r', '\u0085', '\u2028', '\u2029':
			starts = append(starts, i)
		}
	}
	return starts
}

// offsetOf returns the byte index of a 1-based position.
func offsetOf(data []byte, starts []int, line, column int) int {
	if line < 1 || line > len(starts) {
		return len(data)
	}
	at := starts[line-1]
	for ; column > 1 && at < len(data); column-- {
		_, size := utf8.DecodeRune(data[at:])
		at += size
	}
	return at
}
