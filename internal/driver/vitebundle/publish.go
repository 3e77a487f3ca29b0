package vitebundle

import (
	"context"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/bundle"
)

// publish makes the Unit's tag point to a bundle, and returns the bundle's digest. If the Unit's Receipt has recorded a bundle that is
// still in the registry, it only tags that again. Otherwise it builds and pushes one. If another run publishes the tag during the
// build, that run's bundle is kept. A rebuild that the user asked for always builds and pushes.
func (s *session) publish(ctx context.Context) (digest string, err error) {
	if !s.unit.Mode.Rebuild {
		if retagged, err := s.tagRecorded(ctx); err != nil || retagged {
			return s.recordedDigest(), err
		}
	}
	built, err := s.build(ctx)
	if err != nil {
		return "", err
	}
	r := s.spec.Repository
	if digest, err = s.access.Head(ctx, r, s.spec.Tag); err != nil {
		return "", err
	}
	if digest != "" && !s.unit.Mode.Rebuild {
		s.access.Logf("ADOPT   another run published %s meanwhile", r.At(digest))
		return digest, s.publication().CheckTagged(digest)
	}
	if err := s.publication().CheckRebuilt(s.access, built.Digest()); err != nil {
		return "", err
	}
	if err := s.beginChange(ctx); err != nil {
		return "", err
	}
	if err := s.keepReplaced(ctx, built.Digest()); err != nil {
		return "", err
	}
	return s.push(ctx, built)
}

// beginChange records the attempt before a write to the registry. It follows the build, whose failure changes nothing.
func (s *session) beginChange(ctx context.Context) error {
	return s.unit.BeginChange(ctx, driver.Change{Step: "publish the bundle"})
}

// push uploads a bundle under the Unit's tag, checks that the tag then names it, and returns its digest.
func (s *session) push(ctx context.Context, built *bundle.Local) (string, error) {
	r := s.spec.Repository
	s.access.Logf("PUSH    %s", r.Tagged(s.spec.Tag))
	if s.driver.options.Attestations.Signs() { // sign first, so that the tag never names an unsigned bundle
		if err := built.Push(ctx, s.access, r, ""); err != nil {
			return "", err
		}
		if err := s.enforceSigning(ctx, built.Digest(), true); err != nil {
			return "", err
		}
	}
	if err := built.Push(ctx, s.access, r, s.spec.Tag); err != nil {
		return "", err
	}
	digest, err := s.access.Head(ctx, r, s.spec.Tag)
	if err != nil {
		return "", err
	}
	if err := s.publication().CheckPushed(built.Digest(), digest); err != nil {
		return "", err
	}
	s.access.Logf("PUSHED  %s", r.At(digest))
	return digest, nil
}

// keepReplaced gives the bundle that a rebuild is about to replace the tag digest-HEX. That bundle may still be deployed, and
// registries often delete untagged manifests. digest is that of the new bundle.
func (s *session) keepReplaced(ctx context.Context, digest string) error {
	if s.replaces == "" || s.replaces == digest {
		return nil
	}
	old, err := bundle.Find(ctx, s.access, s.spec.Repository, s.replaces)
	if err != nil {
		return err
	}
	tag := "digest-" + strings.TrimPrefix(s.replaces, "sha256:")
	s.access.Logf("KEEP    %s as %s", s.spec.Repository.At(s.replaces), tag)
	return old.Tag(ctx, tag)
}

// enforceSigning applies the signing policy to a published bundle. trusted reports that the bundle comes from a Receipt or from
// this run, so that a missing signature may be added.
func (s *session) enforceSigning(ctx context.Context, digest string, trusted bool) error {
	return s.driver.options.Attestations.Enforce(ctx, s.access, s.spec.Repository, digest, trusted || s.unit.Mode.AcceptNewResult)
}
