package vitebundle

import (
	"cmp"
	"context"
	"fmt"
	"strings"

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
	return &session{driver: d, unit: u, spec: spec, access: d.registry.WithEnv(u.Env).Open(spec.Publish.Credentials.ECR())}
}

// logf writes one redacted line to the Unit's log.
func (s *session) logf(format string, args ...any) {
	_, _ = fmt.Fprintln(s.unit.Log, s.access.Redact(fmt.Sprintf(format, args...))) // a full log must not stop the work
}

// warn logs a warning, and keeps it for the result.
func (s *session) warn(text string) {
	s.warnings = append(s.warnings, text)
	s.logf("%s", driver.WarningPrefix+text)
}

// logText logs text line by line, and returns it redacted.
func (s *session) logText(text string) string {
	for line := range strings.Lines(text) {
		s.logf("%s", strings.TrimSuffix(line, "\n"))
	}
	return s.access.Redact(text)
}

// lookup logs in, settles the Unit's tag and returns its digest, or "".
func (s *session) lookup(ctx context.Context) (digest string, err error) {
	r := s.spec.Repository
	if err := s.access.LogInTo(ctx, r, func(line string) { s.logf("%s", line) }); err != nil {
		return "", err
	}
	tag, digest, err := s.findTag(ctx)
	if err != nil {
		return "", err
	}
	s.spec.Tag = tag
	s.logf("LOOKUP  %s: %s", r.Tagged(s.spec.Tag), cmp.Or(digest, "absent"))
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
