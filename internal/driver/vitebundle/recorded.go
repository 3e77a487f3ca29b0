package vitebundle

import (
	"context"
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/bundle"
)

// What a Receipt recorded, others have pinned: their documents hold the digest. So a bundle of the same document with another
// digest is refused before anything is pushed or a tag moved, unless the user accepts it.

// recorded is the digest that the last Receipt of this document has, "" for none.
func (s *session) recorded() string {
	uri := document.As[frontend](s.unit.Recorded["frontend"]).Bundle.URI
	if repository, digest, ok := strings.Cut(uri, "@"); ok && repository == s.spec.Repository.Text {
		return digest
	}
	return ""
}

// checkRecorded is an error when the tag is another bundle than the recorded one; "" is no tag.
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
		s.say("ACCEPT  %s in place of %s", digest, recorded)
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
		s.say("GONE    %s, which was recorded, is in the registry no more", r.At(recorded))
		return false, nil
	}
	b, err := bundle.Find(ctx, s.access, r, recorded)
	if err != nil {
		return false, err
	}
	s.say("TAG     %s as %s", r.At(recorded), s.spec.Tag)
	return true, b.Tag(ctx, s.spec.Tag)
}

// keepReplaced gives the bundle that loses the Unit's tag another one, digest-HEX: registries are often told to delete what has no tag,
// and it may be published somewhere.
func (s *session) keepReplaced(ctx context.Context, digest string) error {
	if s.replaces == "" || s.replaces == digest {
		return nil
	}
	old, err := bundle.Find(ctx, s.access, s.spec.Repository, s.replaces)
	if err != nil {
		return err
	}
	tag := "digest-" + strings.TrimPrefix(s.replaces, "sha256:")
	s.say("KEEP    %s as %s", s.spec.Repository.At(s.replaces), tag)
	return old.Tag(ctx, tag)
}

// Verify asks the registry with one request whether the tag still is the recorded bundle.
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
	s.say("DRIFT   %s", drift.Text)
	drift.Text = s.access.Hide("  " + drift.Text + "\n")
	return drift, nil
}

// sign sees that a bundle which is in the registry is signed as the run says; vouched tells that a Receipt or this run stands for it.
func (s *session) sign(ctx context.Context, digest string, vouched bool) error {
	signed, err := s.driver.options.Attestations.Vouch(ctx, s.access, s.spec.Repository, digest, vouched || s.unit.AcceptNewResult)
	if signed {
		s.say("ATTEST  %s with a signature", s.spec.Repository.At(digest))
	}
	return err
}
