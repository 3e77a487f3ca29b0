package document

import (
	"strings"
	"unicode/utf8"
)

// The Python implementation keeps the YAML escapes "\ud83d\ude00" as two characters, and joining them would change stored
// bytes. Strings may therefore contain surrogates, encoded in three bytes each (ED A0 80 to ED BF BF). Unpaired surrogates are
// refused in authored documents.

// isSurrogate reports whether s starts with a surrogate.
func isSurrogate(s string) bool {
	if len(s) < 3 || s[0] != 0xed {
		return false
	}
	return s[1] >= 0xa0 && s[1] <= 0xbf && s[2]&0xc0 == 0x80
}

// decodeChar is utf8.DecodeRuneInString with support for surrogates.
func decodeChar(s string) (r rune, size int) {
	if isSurrogate(s) {
		return rune(s[0]&0x0f)<<12 | rune(s[1]&0x3f)<<6 | rune(s[2]&0x3f), 3
	}
	return utf8.DecodeRuneInString(s)
}

// appendChar is utf8.AppendRune with support for surrogates.
func appendChar(b []byte, r rune) []byte {
	if r >= 0xd800 && r <= 0xdfff {
		return append(b, 0xe0|byte(r>>12), 0x80|byte(r>>6)&0x3f, 0x80|byte(r)&0x3f)
	}
	return utf8.AppendRune(b, r)
}

// countChars counts characters. Each surrogate is one.
func countChars(s string) int {
	n := utf8.RuneCountInString(s)
	for i := strings.IndexByte(s, 0xed); i >= 0 && i < len(s); i++ {
		if isSurrogate(s[i:]) {
			n -= 2 // its three bytes were counted one by one
		}
	}
	return n
}

// hasLoneSurrogate reports whether s has an unpaired surrogate.
func hasLoneSurrogate(s string) bool {
	for i := strings.IndexByte(s, 0xed); i >= 0 && i < len(s); {
		r, size := decodeChar(s[i:])
		i += size
		switch {
		case r >= 0xdc00 && r <= 0xdfff:
			return true
		case r >= 0xd800 && r <= 0xdbff:
			next, size := decodeChar(s[i:])
			if next < 0xdc00 || next > 0xdfff {
				return true
			}
			i += size
		}
	}
	return false
}

// JoinSurrogates converts surrogate pairs to standard UTF-8, for passing s to a tool.
func JoinSurrogates(s string) string {
	if strings.IndexByte(s, 0xed) < 0 {
		return s
	}
	var out []byte
	for i := 0; i < len(s); {
		r, size := decodeChar(s[i:])
		if r >= 0xd800 && r <= 0xdbff {
			if low, more := decodeChar(s[i+size:]); low >= 0xdc00 && low <= 0xdfff {
				r = 0x10000 + (r-0xd800)<<10 + (low - 0xdc00)
				size += more
			}
		}
		if r == utf8.RuneError && size == 1 {
			out = append(out, s[i])
		} else {
			out = utf8.AppendRune(out, r)
		}
		i += size
	}
	return string(out)
}
