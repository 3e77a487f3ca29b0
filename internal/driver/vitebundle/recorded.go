package vitebundle

import (
	"context"
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/bundle"
)

// Consumers pin the recorded digest. A different digest for the same document is refused before any push, unless the user accepts it.

// recorded is the digest that the last Receipt of this document has, "" for none.
func (s *session) recorded() string {
	uri := document.As[frontend](s.unit.Recorded["frontend"]).Bundle.URI
	if repository, digest, ok := strings.Cut(uri, "@"); ok && repository == s.spec.Repository.Text {
		return digest
	}
	return ""
}

// checkRecorded refuses a tag whose digest differs from the recorded one. digest is "" for a missing tag.
func (s *session) checkRecorded(digest string) error {
	r, recorded := s.spec.Repository, s.recorded()
	if recorded == "" || digest == "" || digest == recorded || s.unit.AcceptNewResult {
		return nil
	}
	return &driver.Error{
		Op: "compare with the Receipt",
		Detail: fmt.Sprintf("the Receipt of this document recorded %s, but the tag is %s now, so the bundle was overwritten",
			r.At(recorded), r.At(digest)),
		Fix: fmt.Sprintf("delete the tag %s, or accept its content with reconcile --unit %s --reapply --accept-new-result",
			r.Tagged(s.spec.Tag), s.unit.QualifiedName),
	}
}

// checkRebuilt is an error when a bundle that had to be built again came out different. Nothing is pushed by then.
func (s *session) checkRebuilt(digest string) error {
	recorded := s.recorded()
	switch {
	case recorded == "" || recorded == digest:
		return nil
	case s.unit.AcceptNewResult:
		s.logf("ACCEPT  %s in place of %s", digest, recorded)
		return nil
	}
	return &driver.Error{
		Op: "compare with the Receipt",
		Detail: fmt.Sprintf("%s is gone from the registry, and building it again gave %s; nothing was pushed",
			s.spec.Repository.At(recorded), digest),
		Fix: fmt.Sprintf("bring the bundle back from a backup, or accept the new one, which its consumers will then be given, with reconcile --unit %s --reapply --accept-new-result",
			s.unit.QualifiedName),
	}
}

// tagRecorded gives the recorded bundle its tag again, if only that was lost.
func (s *session) tagRecorded(ctx context.Context) (done bool, err error) {
	r, recorded := s.spec.Repository, s.recorded()
	if recorded == "" {
		return false, nil
	}
	there, err := s.access.HeadDigest(ctx, r, recorded)
	if err != nil {
		return false, err
	}
	if !there {
		s.logf("GONE    %s, which was recorded, is in the registry no more", r.At(recorded))
		return false, nil
	}
	b, err := bundle.Find(ctx, s.access, r, recorded)
	if err != nil {
		return false, err
	}
	s.logf("TAG     %s as %s", r.At(recorded), s.spec.Tag)
	return true, b.Tag(ctx, s.spec.Tag)
}

// keepReplaced tags the replaced bundle as digest-HEX. It may still be in use, and registries often delete untagged manifests.
func (s *session) keepReplaced(ctx context.Context, digest string) error {
	if s.replaces == "" || s.replaces == digest {
		return nil
	}
	old, err := bundle.Find(ctx, s.access, s.spec.Repository, s.replaces)
	if err != nil {
		return err
	}
	tag := "digest-" + strings.TrimPrefix(s.replaces, "sha256:")
	s.logf("KEEP    %s as %s", s.spec.Repository.At(s.replaces), tag)
	return old.Tag(ctx, tag)
}

// Verify checks that the tag has the recorded digest.
func (d *Driver) Verify(ctx context.Context, u driver.Unit) (driver.Drift, error) {
	spec, err := parseSpec(ctx, u)
	if err != nil {
		return driver.Drift{}, err
	}
	s := d.open(u, spec)
	digest, err := s.lookup(ctx)
	if err != nil {
		return driver.Drift{}, err
	}
	name, recorded := spec.Repository.Tagged(spec.Tag), s.recorded()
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
	s.logf("DRIFT   %s", drift.Text)
	drift.Text = s.access.Redact("  " + drift.Text + "\n")
	return drift, nil
}

// sign applies the signing policy to a published bundle. vouched reports that it comes from a Receipt or from this run.
func (s *session) sign(ctx context.Context, digest string, trusted bool) error {
	signed, err := s.driver.options.Attestations.Enforce(ctx, s.access, s.spec.Repository, digest, trusted || s.unit.AcceptNewResult)
	if signed {
		s.logf("ATTEST  %s with a signature", s.spec.Repository.At(digest))
	}
	return err
}
