package jsonstream

import (
	"errors"
	"fmt"
	"strings"
	"testing"
)

func TestContainerMustHaveItsType(t *testing.T) {
	t.Parallel()
	const unexpected = "the plan has an unexpected type"
	for text, want := range map[string]struct{ object, array string }{
		`{"a": "x", "b": ["y"]}`: {"x y", unexpected},
		`["x", ["y"]]`:           {unexpected, "x y"},
		`null`:                   {"", ""},
		`"a secret"`:             {unexpected, unexpected},
	} {
		// read returns the strings in the container, or the error.
		read := func(container func(r *Reader, value func() error) error) string {
			var texts []string
			r := NewReader(strings.NewReader(text))
			if err := container(r, func() error { return r.Skip("a value", func(s string) { texts = append(texts, s) }) }); err != nil {
				return err.Error()
			}
			return strings.Join(texts, " ")
		}
		object := read(func(r *Reader, value func() error) error {
			return r.Object("the plan", func(string) error { return value() })
		})
		array := read(func(r *Reader, value func() error) error { return r.Array("the plan", value) })
		if object != want.object || array != want.array {
			t.Errorf("%s: want %q as an object and %q as an array, got %q and %q", text, want.object, want.array, object, array)
		}
	}
}

func TestValueMustFitItsLimit(t *testing.T) {
	t.Parallel()
	const text = `"12345678"`
	value, size, err := NewReader(strings.NewReader(text)).Value("the output", int64(len(text)))
	if err != nil || value.Str() != "12345678" || size != int64(len(text)) {
		t.Errorf("want the value at its limit, got %v, %d and %v", value, size, err)
	}
	_, _, err = NewReader(strings.NewReader(text)).Value("the output", int64(len(text))-1)
	if _, ok := errors.AsType[*TooLargeError](err); !ok || strings.Contains(fmt.Sprint(err), "12345678") {
		t.Errorf("want a TooLargeError without the value, got %v", err)
	}
}
