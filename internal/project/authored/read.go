package authored

import (
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/parallel"
)

// Read reads the documents of a Selection in parallel. in is standard input. It decodes each document and passes it to admit, with
// its display path and its bytes, and returns the results in file order. Errors are joined in the same order. A listed Stack has the
// path of its Environment, and no bytes.
//
// ownOnly reports that the selection names nothing but the environment's own Unit and Stack directories. They may be empty or
// missing.
func Read[T any](s Selection, in io.Reader, admit func(file string, n *document.Node, data []byte) (T,
	error)) (admitted []T, ownOnly bool, err error) {
	from := selector{Selection: s}
	defer from.close()
	files, ownOnly, err := from.expand()
	if err != nil {
		return nil, false, err
	}
	documents := make([][]T, len(files))
	errs := make([]error, len(files))
	parallel.Each(len(files), func(i int) { documents[i], errs[i] = read(files[i], in, admit) })
	if err := errors.Join(errs...); err != nil && !s.SkipInvalid {
		return nil, false, err
	}
	return slices.Concat(documents...), ownOnly, nil
}

// read decodes the documents of one file; standard input may hold several.
func read[T any](f selected, in io.Reader, admit func(file string, n *document.Node, data []byte) (T, error)) ([]T, error) {
	if f.path == stdin {
		return readStream(in, admit)
	}
	n, data, err := f.decode()
	if err != nil {
		return nil, err
	}
	one, err := admit(f.shown, n, data)
	if err != nil {
		return nil, err
	}
	return []T{one}, nil
}

// decode returns the document of a file or of a listed Stack, and the bytes of the former.
func (f selected) decode() (*document.Node, []byte, error) {
	if f.listed != nil {
		return f.listed.Node, nil, nil
	}
	data, err := f.tree.ReadFile(f.path)
	if err != nil {
		return nil, nil, f.placed(err)
	}
	n, err := document.DecodeAuthored(f.shown, data)
	return n, data, err
}

func readStream[T any](in io.Reader, admit func(file string, n *document.Node, data []byte) (T, error)) ([]T, error) {
	data, err := io.ReadAll(io.LimitReader(in, document.MaxSize+1))
	if err != nil {
		return nil, fmt.Errorf("read standard input: %w", err)
	}
	parts, err := document.DecodeStream(data)
	if err != nil {
		return nil, err
	}
	var out []T
	for _, part := range parts {
		one, err := admit(stdin, part.Node, data[part.Offset:part.End])
		if err != nil {
			return nil, err
		}
		out = append(out, one)
	}
	return out, nil
}
