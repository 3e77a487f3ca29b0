package ociimages

import (
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Consumers pin the recorded digest. A different digest for the same document is refused before any push, unless the user accepts it.

// checkRecorded is an error when a tag is another image than the recorded one.
func (s *session) checkRecorded(found []lookup) error {
	for _, f := range found {
		if f.recorded == "" || f.digest == "" || f.digest == f.recorded || s.unit.AcceptNewResult {
			continue
		}
		return &driver.Error{
			Op: "compare with the Receipt",
			Detail: fmt.Sprintf("the Receipt of this document recorded %s, but the tag is %s now, so the image was overwritten",
				f.target.Repository.At(f.recorded), f.target.Repository.At(f.digest)),
			Fix: fmt.Sprintf("delete the tag %s, or accept its content with reconcile --unit %s --reapply --accept-new-result",
				f.target.Repository.Tagged(s.spec.Tag), s.unit.QualifiedName),
		}
	}
	return nil
}

// checkRebuilt is an error when an image that had to be built again came out different. Nothing is pushed by then.
func (s *session) checkRebuilt(found []lookup, i *image) error {
	digest, err := i.digest()
	if err != nil {
		return &driver.Error{Op: "read the built image", Detail: s.redact(err.Error()), Err: err}
	}
	for _, f := range found {
		if f.recorded == "" || f.recorded == digest {
			continue
		}
		if s.unit.AcceptNewResult {
			s.logf("ACCEPT  %s in place of %s", digest, f.recorded)
			continue
		}
		return &driver.Error{
			Op: "compare with the Receipt",
			Detail: fmt.Sprintf("%s is gone from the registry, and building it again gave %s; nothing was pushed",
				f.target.Repository.At(f.recorded), digest),
			Fix: fmt.Sprintf("bring the image back from a backup, or accept the new one, which its consumers will then be given, with reconcile --unit %s --reapply --accept-new-result",
				s.unit.QualifiedName),
		}
	}
	return nil
}
