package document

import (
	"bytes"
	"fmt"
)

// Limits protect against hostile files. They apply after aliases are expanded, and docs/reference/documents.md lists them.
const (
	// MaxSize is the largest document in bytes.
	MaxSize = 32 << 20
	// maxDepth is how deep lists and mappings may nest in any document.
	maxDepth = 1000
	// maxAuthoredDepth is lower, because the cost of schema validation grows steeply with depth.
	maxAuthoredDepth = 100
	// maxAliased is how many values the aliases of one YAML document may stand for in total.
	maxAliased = 100_000
	// maxValues is how many values a strictly decoded document may have. Checking more against a schema takes minutes.
	maxValues = 300_000
)

// CheckSize refuses a file that is larger than MaxSize, before it is read.
func CheckSize(file string, size int64) error {
	if size <= MaxSize {
		return nil
	}
	return &Error{File: file, Message: fmt.Sprintf("has %d MiB; a document may have %d", size>>20, MaxSize>>20),
		Fix: "split it into several documents, or move it if it is not a document"}
}

// CheckAuthoredLimits returns the first limit for authored documents that n exceeds, or nil. A shared value counts each time it occurs.
func CheckAuthoredLimits(file string, n *Node) *Error {
	return (&meter{maxDepth: maxAuthoredDepth, maxValues: maxValues}).check(file, n)
}

// A meter measures a tree and stops at the first limit, so its cost is bounded however often values are shared.
type meter struct {
	maxDepth, maxValues int
	values, textBytes   int
}

func (m *meter) check(file string, n *Node) *Error {
	at := m.add(n, 0)
	switch {
	case at == nil:
		return nil
	case m.values > m.maxValues:
		return tooManyValues(file, m.maxValues)
	case m.textBytes > MaxSize:
		return &Error{File: file, Line: at.Line, Column: at.Column,
			Message: fmt.Sprintf("expands to more than %d MiB", MaxSize>>20), Fix: "move large values into files of the Unit's source"}
	}
	return &Error{File: file, Line: at.Line, Column: at.Column,
		Message: fmt.Sprintf("values nest deeper than %d levels", m.maxDepth), Fix: "flatten the value, or pass it as a JSON string"}
}

func tooManyValues(file string, limit int) *Error {
	return &Error{File: file, Message: fmt.Sprintf("has more than %d values", limit), Fix: "split it into several documents"}
}

// add counts n and all values below it. It returns the first value at which a limit is exceeded, or nil.
func (m *meter) add(n *Node, depth int) *Node {
	if n == nil {
		return nil
	}
	m.values++
	m.textBytes += len(n.Text)
	if depth > m.maxDepth || m.values > m.maxValues || m.textBytes > MaxSize {
		return n
	}
	for _, item := range n.Items() {
		if at := m.add(item, depth+1); at != nil {
			return at
		}
	}
	for _, f := range n.Fields() {
		m.textBytes += len(f.Key)
		if at := m.add(f.Value, depth+1); at != nil {
			return at
		}
	}
	return nil
}

// encodeWithinLimits refuses to write a document that DecodeLenient would refuse to read.
func encodeWithinLimits(f Format, n *Node, encode func(*Node) []byte) ([]byte, error) {
	// The depth limit is one lower, because the JSON decoder counts an empty list or mapping as a level and the meter does not. A written
	// value takes at least four bytes, so a tree with more than MaxSize/4 values is refused before it is encoded.
	m := meter{maxDepth: maxDepth - 1, maxValues: MaxSize / 4}
	if err := m.check("", n); err != nil {
		return nil, err
	}
	data := encode(n)
	if len(data) > MaxSize {
		return nil, &Error{Message: fmt.Sprintf("would be stored as more than %d MiB and could not be read back", MaxSize>>20),
			Fix: "move large values into files of the Unit's source"}
	}
	// The aliases that the encoder wrote may stand for more values than the decoder allows. Reading the text back is the exact test.
	mayExceedAliasLimit := f == YAML && m.values > maxAliased && bytes.Contains(data, []byte(" *id"))
	if mayExceedAliasLimit {
		if _, err := DecodeLenient("", data); err != nil {
			return nil, err
		}
	}
	return data, nil
}
