package driver

import (
	"context"
	"os"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
)

type heldKey struct{}

// WithInheritedLock makes every tool that runs in the context inherit f, which may be nil. A lock on f then lasts while any of them lives, so
// the next run waits for the tools of a killed one.
func WithInheritedLock(ctx context.Context, f *os.File) context.Context {
	if f == nil {
		return ctx
	}
	return context.WithValue(ctx, heldKey{}, append(inheritedFiles(ctx), f))
}

// inheritedFiles returns the files that a tool inherits, from descriptor 3.
func inheritedFiles(ctx context.Context) []*os.File {
	if !platform.Inherits {
		return nil
	}
	files, _ := ctx.Value(heldKey{}).([]*os.File)
	return slices.Clone(files)
}
