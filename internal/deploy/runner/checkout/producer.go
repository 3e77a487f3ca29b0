package checkout

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
)

// Open returns a whole, unchecked copy of a producer's source, for reading its outputs.
func (s *Sources) Open(ctx context.Context, _ driver.Driver, src *resource.Source) (dir string, release func(), err error) {
	index, err := s.Index(ctx, src.Revision)
	if err != nil {
		return "", nil, err
	}
	if err := index.CheckSource(src.Path); err != nil {
		return "", nil, err
	}
	_, files, err := s.Pool.acquire(ctx, source.Request{Index: index})
	if err != nil {
		return "", nil, err
	}
	return files.Dir(), files.Release, nil
}

// Prepare runs the prepare commands in a directory that Open returned.
func (s *Sources) Prepare(ctx context.Context, unit *resource.Unit, u *driver.Unit) error {
	c := &Checkout{sources: s, call: Call{Source: unit.Source()}}
	return c.runPrepare(ctx, *u, resource.SettingsOf(u.Spec).Prepare)
}
