package vitebundle

import (
	"context"
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/bundle"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// recordedDigest returns the digest that the last Receipt of this document has for the repository, or "".
func (s *session) recordedDigest() string {
	uri := document.As[frontend](s.unit.Previous.Recorded["frontend"]).Bundle.URI
	if repository, digest, ok := strings.Cut(uri, "@"); ok && repository == s.spec.Repository.Text {
		return digest
	}
	return ""
}

// publication describes the Unit's bundle in its registry.
func (s *session) publication() registry.Publication {
	return registry.Publication{Noun: "bundle", Repository: s.spec.Repository, Tag: s.spec.Tag, Recorded: s.recordedDigest(),
		AcceptNewResult: s.unit.Mode.AcceptNewResult}
}

// tagRecorded restores the tag of the recorded bundle if the registry still has the bundle, and reports whether it has.
func (s *session) tagRecorded(ctx context.Context) (done bool, err error) {
	r := s.spec.Repository
	recorded := s.recordedDigest()
	if recorded == "" {
		return false, nil
	}
	exists, err := s.access.HeadDigest(ctx, r, recorded)
	if err != nil {
		return false, err
	}
	if !exists {
		s.access.Logf("GONE    %s, which was recorded, is in the registry no more", r.At(recorded))
		return false, nil
	}
	if err := s.checkRotated(ctx, recorded); err != nil {
		return false, err
	}
	b, err := bundle.Find(ctx, s.access, r, recorded)
	if err != nil {
		return false, err
	}
	if err := s.beginChange(ctx); err != nil {
		return false, err
	}
	s.access.Logf("TAG     %s as %s", r.At(recorded), s.spec.Tag)
	return true, b.Tag(ctx, s.spec.Tag)
}

// Verify checks that the tag has the recorded digest.
func (d *Driver) Verify(ctx context.Context, u driver.Unit) (driver.Drift, error) {
	spec, err := d.parseSpec(ctx, u)
	if err != nil {
		return driver.Drift{}, err
	}
	s := d.open(u, spec)
	digest, err := s.lookup(ctx)
	if err != nil {
		return driver.Drift{}, err
	}
	name := spec.Repository.Tagged(spec.Tag)
	recorded := s.recordedDigest()
	drift := driver.Drift{}
	switch {
	case digest == "":
		drift.Changes = driver.Changes{Create: 1, Resources: []driver.ResourceChange{{Address: name, Action: "create"}}}
		drift.Text = name + " is gone"
	case recorded != "" && digest != recorded:
		drift.Changes = driver.Changes{Update: 1, Resources: []driver.ResourceChange{{Address: name, Action: "update"}}}
		drift.Text = fmt.Sprintf("%s is %s, but %s was recorded", name, digest, recorded)
	default:
		return drift, nil
	}
	drift.Drifted = true
	s.access.Logf("DRIFT   %s", drift.Text)
	drift.Text = s.access.Redact("  " + drift.Text + "\n")
	return drift, nil
}
