package vitebundle

import (
	"context"
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/bundle"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// A session is one operation on one Unit.
type session struct {
	driver *Driver
	unit   driver.Unit
	spec   spec
	access *registry.Session
	// replaces is the bundle that a new build takes the tag from, "" for none.
	replaces string
}

func (d *Driver) open(u driver.Unit, spec spec) *session {
	return &session{driver: d, unit: u, spec: spec, access: d.registry.WithEnv(u.Env).Open(spec.Publish.Credentials.ECR())}
}

// logf logs one line.
func (s *session) logf(format string, args ...any) {
	_, _ = fmt.Fprintln(s.unit.Log, s.access.Redact(fmt.Sprintf(format, args...))) // a transcript that is full must not stop the work
}

// transcribe logs a string and returns it.
func (s *session) transcribe(text string) string {
	for line := range strings.Lines(text) {
		s.logf("%s", strings.TrimSuffix(line, "\n"))
	}
	return s.access.Redact(text)
}

// lookup logs in and returns the digest of the Unit's tag, or "".
func (s *session) lookup(ctx context.Context) (digest string, err error) {
	r := s.spec.Repository
	if failed := s.access.LogIn(ctx, []registry.Repository{r}, func(line string) { s.logf("%s", line) }); failed[r.Text] != nil {
		return "", failed[r.Text]
	}
	if digest, err = s.access.Head(ctx, r, s.spec.Tag); err != nil {
		return "", err
	}
	found := digest
	if found == "" {
		found = "absent"
	}
	s.logf("LOOKUP  %s: %s", r.Tagged(s.spec.Tag), found)
	return digest, nil
}

// publish tags the recorded bundle again, or builds and pushes one, and returns its digest. If another run pushes first, its bundle
// wins.
func (s *session) publish(ctx context.Context) (digest string, err error) {
	if !s.unit.Rebuild {
		if again, err := s.tagRecorded(ctx); err != nil || again {
			return s.recorded(), err
		}
	}
	archive, err := s.build(ctx)
	if err != nil {
		return "", err
	}
	made, err := bundle.New(archive, bundle.Origin{Revision: s.spec.Source.Revision, InputHash: s.spec.Source.InputHash})
	if err != nil {
		return "", &driver.Error{Op: "pack the bundle", Detail: err.Error(), Err: err}
	}
	r := s.spec.Repository
	name := r.Tagged(s.spec.Tag)
	if digest, err = s.access.Head(ctx, r, s.spec.Tag); err != nil {
		return "", err
	}
	if digest != "" && !s.unit.Rebuild {
		s.logf("ADOPT   another run published %s meanwhile", r.At(digest))
		return digest, s.checkRecorded(digest)
	}
	if err := s.checkRebuilt(made.Digest()); err != nil {
		return "", err
	}
	if err := s.keepReplaced(ctx, made.Digest()); err != nil {
		return "", err
	}
	s.logf("PUSH    %s", name)
	if s.driver.options.Attestations.Signs() { // sign before tagging
		if err := made.Push(ctx, s.access, r, ""); err != nil {
			return "", err
		}
		if err := s.sign(ctx, made.Digest(), true); err != nil {
			return "", err
		}
	}
	if err := made.Push(ctx, s.access, r, s.spec.Tag); err != nil {
		return "", err
	}
	switch digest, err = s.access.Head(ctx, r, s.spec.Tag); {
	case err != nil:
		return "", err
	case digest == "":
		return "", &driver.Error{Op: "push " + name, Detail: "the registry took the bundle, but does not have the tag",
			Fix: "check the registry's log and tag rules, then run again"}
	case digest != made.Digest():
		return "", &driver.Error{Op: "push " + name,
			Detail: fmt.Sprintf("%s was pushed, but the tag is %s now, so another push overwrote the bundle", made.Digest(), digest),
			Fix:    "run again to use the current bundle"}
	}
	s.logf("PUSHED  %s", r.At(digest))
	return digest, nil
}
