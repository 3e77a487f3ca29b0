package runner

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// checkout makes the Unit's private source tree: the whole tree of its revision, or for a Terraform Unit whose files never
// look above themselves only what is at and below its path.
func (w *Session) checkout(ctx context.Context, kind string, src *resource.Source) (dir string, cleanup func() error, err error) {
	if kind == "Terraform" {
		index, err := w.checkouts.Index(ctx, src.Revision)
		if err != nil {
			return "", nil, err
		}
		if alone, err := index.SelfContained(src.Path); err != nil || alone {
			if err != nil {
				return "", nil, err
			}
			return w.checkouts.PrivatePart(ctx, src.Revision, src.Path)
		}
	}
	if kind == "OciImages" { // the builder gets a copy, so that nothing is written there
		dir, err := w.checkouts.Context(ctx, src.Revision)
		return dir, func() error { return nil }, err
	}
	return w.checkouts.Private(ctx, src.Revision, src.Path)
}
