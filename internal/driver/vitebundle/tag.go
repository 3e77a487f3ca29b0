package vitebundle

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// tagSuffix returns the end of the tag for the inputs that registry.InputTag lacks, or "" if there are none. They are the targets of
// links, and the secrets that the build copies into the bundle. No hash may depend on a secret, so the environment's name stands for those.
func tagSuffix(ctx context.Context, u driver.Unit) (string, error) {
	inputs := ""
	if len(embeddedSecrets(u.Spec)) > 0 {
		inputs = "environment " + u.Environment + "\n"
	}
	if u.Checkout.LinkTargets != nil {
		links, err := u.Checkout.LinkTargets(ctx)
		if err != nil {
			return "", &driver.Error{Op: "read the link targets", Err: err}
		}
		inputs += links
	}
	if inputs == "" {
		return "", nil
	}
	return "-" + document.SHA256Hex([]byte(inputs))[:16], nil
}

// findTag returns the Unit's tag and its digest, which is "" if it is absent.
//
// Older releases used the tag without the suffix. A deployed document keeps it while it has the recorded digest. A rollback has no
// Receipt for its document, and takes it rather than build, because its consumers return to the bundle that they had. A rebuild leaves
// that tag alone, because other environments may share it.
func (s *session) findTag(ctx context.Context) (tag, digest string, err error) {
	digest, err = s.access.Head(ctx, s.spec.Repository, s.spec.Tag)
	if err != nil || s.spec.FormerTag == s.spec.Tag || s.unit.Mode.Rebuild {
		return s.spec.Tag, digest, err
	}
	former, err := s.access.Head(ctx, s.spec.Repository, s.spec.FormerTag)
	if err != nil || former == "" {
		return s.spec.Tag, digest, err
	}
	recorded := s.recordedDigest()
	restores := s.unit.Mode.RolledBack && recorded == "" && digest == ""
	if former == recorded || restores {
		return s.spec.FormerTag, former, nil
	}
	return s.spec.Tag, digest, nil
}
