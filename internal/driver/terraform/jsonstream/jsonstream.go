// Package jsonstream reads JSON of any total size field by field, in bounded memory. Its own errors never quote a value.
package jsonstream

import (
	"encoding/json"
	"fmt"
	"io"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// MaxValue limits one value, such as a resource change or an output, in bytes.
const MaxValue = 64 << 20

// A TooLargeError reports a value that exceeds its limit.
type TooLargeError struct {
	Label string
	Limit int64
}

func (e *TooLargeError) Error() string {
	return fmt.Sprintf("%s is larger than %d MiB", e.Label, e.Limit>>20)
}

// A Reader decodes a JSON stream field by field.
type Reader struct {
	*json.Decoder
	budget *budget
}

// A budget limits the bytes that the decoder reads, and therefore buffers, for one value.
type budget struct {
	from io.Reader
	left int64
	err  error // returned when the budget is used up
}

func (b *budget) Read(p []byte) (int, error) {
	if b.left <= 0 {
		return 0, b.err
	}
	n, err := b.from.Read(p[:min(int64(len(p)), b.left)])
	b.left -= int64(n)
	return n, err
}

// NewReader returns a Reader of a stream.
func NewReader(from io.Reader) *Reader {
	b := &budget{from: from, left: MaxValue}
	return &Reader{Decoder: json.NewDecoder(b), budget: b}
}

// Allow lets the next value have up to MaxValue bytes. label names that value in errors.
func (r *Reader) Allow(label string) {
	r.budget.left = MaxValue
	r.budget.err = &TooLargeError{label, MaxValue}
}

// Object reads an object or null. field must consume the value of each key.
func (r *Reader) Object(label string, field func(key string) error) error {
	return r.container(label, '{', func() error {
		token, err := r.Token()
		if err != nil {
			return err
		}
		key, _ := token.(string)
		r.Allow(label + "." + key)
		return field(key)
	})
}

// Array reads an array or null. element must consume each element.
func (r *Reader) Array(label string, element func() error) error {
	return r.container(label, '[', element)
}

func (r *Reader) container(label string, open json.Delim, next func() error) error {
	r.Allow(label)
	token, err := r.Token()
	if err != nil || token == nil {
		return err
	}
	if token != open {
		return fmt.Errorf("%s has an unexpected type", label)
	}
	for r.More() {
		r.Allow(label)
		if err := next(); err != nil {
			return err
		}
	}
	_, err = r.Token()
	return err
}

// Skip consumes a value of any size in bounded memory, and passes its keys and strings to text, which may be nil.
func (r *Reader) Skip(label string, text func(string)) error {
	if text == nil {
		text = func(string) {}
	}
	return r.Strings(label, text, text)
}

// Strings is Skip with one function for the keys of objects, and another for all other strings.
func (r *Reader) Strings(label string, key, value func(string)) error {
	var open []json.Delim
	atKey := false
	for {
		r.Allow("a string in " + label)
		token, err := r.Token()
		if err != nil {
			return err
		}
		switch t := token.(type) {
		case json.Delim:
			if t == '{' || t == '[' {
				open = append(open, t)
			} else {
				open = open[:max(0, len(open)-1)]
			}
		case string:
			if atKey {
				key(t)
				atKey = false
				continue
			}
			value(t)
		}
		if len(open) == 0 {
			return nil
		}
		atKey = open[len(open)-1] == '{'
	}
}

// Value reads a value as a document, with exact numbers. It may have at most limit bytes.
func (r *Reader) Value(label string, limit int64) (*document.Node, int64, error) {
	r.Allow(label)
	var raw json.RawMessage
	if err := r.Decode(&raw); err != nil {
		return nil, 0, err
	}
	if int64(len(raw)) > limit {
		return nil, 0, &TooLargeError{label, limit}
	}
	wrapped, err := document.DecodeLenient("output.json", append(append([]byte(`{"value":`), raw...), '}'))
	if err != nil {
		// Not wrapped: the reader's message may repeat a part of the value.
		return nil, 0, fmt.Errorf("%s is not a JSON value", label)
	}
	return wrapped.Get("value"), int64(len(raw)), nil
}
