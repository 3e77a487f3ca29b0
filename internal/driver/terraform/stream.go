package terraform

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// Limits for the tool's JSON output, which is streamed and may have any total size.
const (
	// maxValue limits one resource change or output, in bytes.
	maxValue = 64 << 20
	// maxObserved limits the sum of a Unit's observed outputs, in bytes.
	maxObserved = 16 << 20
	// maxListed limits a plan's listed resources per action, and its masked values.
	maxListed = 10_000
)

// A tooLargeError reports a value that exceeds its limit.
type tooLargeError struct {
	Label string
	Limit int64
}

func (e *tooLargeError) Error() string {
	return fmt.Sprintf("%s is larger than %d MiB", e.Label, e.Limit>>20)
}

// A jsonReader decodes a JSON stream field by field.
type jsonReader struct {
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

func newJSONReader(from io.Reader) *jsonReader {
	b := &budget{from: from, left: maxValue}
	return &jsonReader{Decoder: json.NewDecoder(b), budget: b}
}

// allow resets the budget. label names the next value in errors.
func (a *jsonReader) allow(label string) {
	a.budget.left, a.budget.err = maxValue, &tooLargeError{label, maxValue}
}

// object reads an object or null. field must consume the value of each key.
func (a *jsonReader) object(label string, field func(key string) error) error {
	return a.container(label, '{', func() error {
		token, err := a.Token()
		if err != nil {
			return err
		}
		key, _ := token.(string)
		a.allow(label + "." + key)
		return field(key)
	})
}

// array reads an array or null. element must consume each element.
func (a *jsonReader) array(label string, element func() error) error {
	return a.container(label, '[', element)
}

func (a *jsonReader) container(label string, open json.Delim, next func() error) error {
	a.allow(label)
	token, err := a.Token()
	if err != nil || token == nil {
		return err
	}
	if token != open {
		return fmt.Errorf("%s has an unexpected type", label)
	}
	for a.More() {
		a.allow(label)
		if err := next(); err != nil {
			return err
		}
	}
	_, err = a.Token()
	return err
}

// skip consumes a value of any size in bounded memory, and passes its strings to text, which may be nil.
func (a *jsonReader) skip(label string, text func(string)) error {
	for depth := 0; ; {
		a.allow("a string in " + label)
		token, err := a.Token()
		if err != nil {
			return err
		}
		switch t := token.(type) {
		case json.Delim:
			if t == '{' || t == '[' {
				depth++
			} else {
				depth--
			}
		case string:
			if text != nil {
				text(t)
			}
		}
		if depth == 0 {
			return nil
		}
	}
}

// value reads a value as a document, with exact numbers. It may have at most limit bytes.
func (a *jsonReader) value(label string, limit int64) (*document.Node, int64, error) {
	a.allow(label)
	var raw json.RawMessage
	if err := a.Decode(&raw); err != nil {
		return nil, 0, err
	}
	if int64(len(raw)) > limit {
		return nil, 0, &tooLargeError{label, limit}
	}
	wrapped, err := document.DecodeLenient("output.json", append(append([]byte(`{"value":`), raw...), '}'))
	if err != nil {
		// Not wrapped: the reader's message may repeat a part of the value.
		return nil, 0, fmt.Errorf("%s is not a JSON value", label)
	}
	return wrapped.Get("value"), int64(len(raw)), nil
}

// runJSON runs a step and decodes its output concurrently. An error from read stops the tool, and must not quote a value.
func (c *cli) runJSON(ctx context.Context, st step, read func(*jsonReader) error) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	from, to := io.Pipe()
	finished := make(chan error, 1)
	go func() {
		err := read(newJSONReader(from))
		if err == nil {
			_, err = io.Copy(io.Discard, from)
		}
		_ = from.CloseWithError(errors.Join(err, io.ErrClosedPipe))
		if err != nil {
			stop()
		}
		finished <- err
	}()
	st.stdout, st.quiet = io.MultiWriter(cmp.Or(st.stdout, io.Discard), to), true
	_, err := c.run(ctx, st)
	_ = to.CloseWithError(err) // the end of the stream when there is no error
	if readErr := <-finished; err == nil || readErr != nil && !errors.Is(readErr, err) {
		return readErr // if the tool failed as well, then because it was stopped
	}
	return err
}
