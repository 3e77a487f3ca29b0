package authored

import "bytes"

// SameDocument compares a checked-out document with its committed version. Git may have converted the line endings,
// which mean the same in YAML and JSON.
func SameDocument(a, b []byte) bool {
	crlf := []byte("\r\n")
	lf := []byte("\n")
	return bytes.Equal(bytes.ReplaceAll(a, crlf, lf), bytes.ReplaceAll(b, crlf, lf))
}
