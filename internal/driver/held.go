package driver

import (
	"context"
	"os"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
)

type heldKey struct{}

// WithHeld lets every tool that runs in the context inherit an open file, nil for none. A file that is locked stays locked as
// long as one of them lives, whatever becomes of us: so the next run knows that a killed one's tool is still at work.
func WithHeld(ctx context.Context, f *os.File) context.Context {
	if f == nil {
		return ctx
	}
	return context.WithValue(ctx, heldKey{}, f)
}

// held are the files that a tool inherits, as its descriptors from 3 on.
func held(ctx context.Context) []*os.File {
	f, _ := ctx.Value(heldKey{}).(*os.File)
	if f == nil || !platform.Inherits {
		return nil
	}
	return []*os.File{f}
}
