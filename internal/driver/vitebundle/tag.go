package vitebundle

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// tagSuffix returns the end of the tag for the inputs that registry.InputTag lacks, or "" if there are none. They are the targets of
// links, and the secrets that the build copies into the bundle. No hash may depend on a secret, so the environment's name stands for those.
func tagSuffix(ctx context.Context, u driver.Unit) (string, error) {
	inputs := ""
	if slices.ContainsFunc(u.Spec.Get("secretEnv").Fields(), func(f document.Field) bool { return isEmbedded(f.Key) }) {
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

// findTag returns the Unit's tag and its digest, which is "" if it is absent. A document that an older release has deployed keeps the tag
// without the suffix while that has the recorded digest. A rebuild leaves that tag alone, because other environments may share it.
func (s *session) findTag(ctx context.Context) (tag, digest string, err error) {
	recorded := s.recordedDigest()
	if recorded != "" && s.spec.FormerTag != s.spec.Tag && !s.unit.Mode.Rebuild {
		if digest, err = s.access.Head(ctx, s.spec.Repository, s.spec.FormerTag); err != nil || digest == recorded {
			return s.spec.FormerTag, digest, err
		}
	}
	digest, err = s.access.Head(ctx, s.spec.Repository, s.spec.Tag)
	return s.spec.Tag, digest, err
}
