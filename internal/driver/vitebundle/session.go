package vitebundle

import (
	"cmp"
	"context"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// A session holds the Unit, its parsed spec and its registry login for one operation.
type session struct {
	driver *Driver
	unit   driver.Unit
	spec   spec
	access *registry.Session
	// replaces is the digest that the tag had before a rebuild, or "".
	replaces string
	warnings []string
}

func (d *Driver) open(u driver.Unit, spec spec) *session {
	return &session{driver: d, unit: u, spec: spec, access: d.registry.OpenFor(u, spec.Publish.Credentials)}
}

// warn logs a warning, and keeps it for the result.
func (s *session) warn(text string) {
	s.warnings = append(s.warnings, text)
	s.access.Log(driver.WarningPrefix + text)
}

// lookup logs in, settles the Unit's tag and returns its digest, or "".
func (s *session) lookup(ctx context.Context) (digest string, err error) {
	r := s.spec.Repository
	if err := s.access.LogInTo(ctx, r, s.access.Log); err != nil {
		return "", err
	}
	tag, digest, err := s.findTag(ctx)
	if err != nil {
		return "", err
	}
	s.spec.Tag = tag
	s.access.Logf("LOOKUP  %s: %s", r.Tagged(s.spec.Tag), cmp.Or(digest, "absent"))
	return digest, nil
}

// lookupForPush is like lookup, but first starts a push if the repository may be missing.
func (s *session) lookupForPush(ctx context.Context) (string, error) {
	digest, err := s.lookup(ctx)
	if !s.access.MayBeMissing(s.spec.Repository, err) {
		return digest, err
	}
	if err := s.access.CheckPush(ctx, s.spec.Repository, s.spec.Tag); err != nil {
		return "", err
	}
	return s.lookup(ctx)
}
