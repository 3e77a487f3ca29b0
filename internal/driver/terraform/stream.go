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

// The limits of what is kept of a tool's structured answers, in bytes. An answer may have any size: it is read as a stream,
// and what nobody needs is passed over.
const (
	// maxValue is the largest single member that is read as a whole: one resource's change, one output.
	maxValue = 64 << 20
	// maxObserved is what all observed outputs of a Unit may have together. They are committed.
	maxObserved = 16 << 20
	// maxListed is how many resources of each action a plan lists, and how many secret values are learnt from it.
	maxListed = 10_000
)

// A tooLargeError refuses a member of an answer that is larger than its limit.
type tooLargeError struct {
	What  string
	Limit int64
}

func (e *tooLargeError) Error() string {
	return fmt.Sprintf("%s is larger than %d MiB", e.What, e.Limit>>20)
}

// answer reads the JSON that a tool writes, member by member.
type answer struct {
	*json.Decoder
	budget *budget
}

// budget bounds what is read for one member, and so what the decoder has to keep of it.
type budget struct {
	from io.Reader
	left int64
	err  error // why nothing more may be read
}

func (b *budget) Read(p []byte) (int, error) {
	if b.left <= 0 {
		return 0, b.err
	}
	n, err := b.from.Read(p[:min(int64(len(p)), b.left)])
	b.left -= int64(n)
	return n, err
}

func newAnswer(from io.Reader) *answer {
	b := &budget{from: from, left: maxValue}
	return &answer{Decoder: json.NewDecoder(b), budget: b}
}

// allow sets the limit for what is read next, called what in the error.
func (a *answer) allow(what string) {
	a.budget.left, a.budget.err = maxValue, &tooLargeError{what, maxValue}
}

// object reads an object, or null, and calls member for each of its members; that reads the member's value.
func (a *answer) object(what string, member func(key string) error) error {
	return a.container(what, '{', func() error {
		token, err := a.Token()
		if err != nil {
			return err
		}
		key, _ := token.(string)
		a.allow(what + "." + key)
		return member(key)
	})
}

// array reads an array, or null, and calls element for each of its elements; that reads the element.
func (a *answer) array(what string, element func() error) error {
	return a.container(what, '[', element)
}

func (a *answer) container(what string, open json.Delim, next func() error) error {
	a.allow(what)
	token, err := a.Token()
	if err != nil || token == nil {
		return err
	}
	if token != open {
		return fmt.Errorf("%s is not what it should be", what)
	}
	for a.More() {
		a.allow(what)
		if err := next(); err != nil {
			return err
		}
	}
	_, err = a.Token()
	return err
}

// skip passes over a value of any size, in bounded memory, and shows its texts.
func (a *answer) skip(what string, text func(string)) error {
	for depth := 0; ; {
		a.allow("a text in " + what)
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
func (a *answer) value(what string, limit int64) (*document.Node, int64, error) {
	a.allow(what)
	var raw json.RawMessage
	if err := a.Decode(&raw); err != nil {
		return nil, 0, err
	}
	if int64(len(raw)) > limit {
		return nil, 0, &tooLargeError{what, limit}
	}
	wrapped, err := document.DecodeLenient("output.json", append(append([]byte(`{"value":`), raw...), '}'))
	if err != nil {
		// Not wrapped: the reader's message may repeat a part of the value.
		return nil, 0, fmt.Errorf("%s is not a JSON value", what)
	}
	return wrapped.Get("value"), int64(len(raw)), nil
}

// ask runs a step that answers in JSON, and reads the answer while the tool writes it. When read gives up, the tool is
// stopped. read's errors must not repeat what the answer holds.
func (s *session) ask(ctx context.Context, st step, read func(*answer) error) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	from, to := io.Pipe()
	finished := make(chan error, 1)
	go func() {
		err := read(newAnswer(from))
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
	_, err := s.run(ctx, st)
	_ = to.CloseWithError(err) // the end of the stream when there is no error
	if readErr := <-finished; err == nil || readErr != nil && !errors.Is(readErr, err) {
		return readErr // if the tool failed as well, then because it was stopped
	}
	return err
}
