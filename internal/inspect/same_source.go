package inspect

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// Causes are the differences between two desired documents of one Unit, in words.
func Causes(before, now *resource.Unit) []string { return causes(before, now, true, nil) }

// SameSource returns a test for whether a Unit's source files are known to be equal at two revisions. It reads each revision once.
func (r *Reader) SameSource(s *environment.Scope) func(ctx context.Context, a, b string, u *resource.Unit) bool {
	files := sourceHistory{reader: r, scope: s}
	return func(ctx context.Context, a, b string, u *resource.Unit) bool {
		if a == b {
			return true
		}
		before, now := files.inputs(ctx, a, u), files.inputs(ctx, b, u)
		return before != nil && now != nil && len(compareInputs(before, now)) == 0
	}
}
