package ociimages

import (
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
)

// Other Units deploy the digest that the Receipt recorded. A different digest for the same document is therefore refused
// before any push, unless the user accepts it.

// checkRecorded returns an error if the Unit's tag names another image than the Receipt recorded.
func (p *publisher) checkRecorded() error {
	for _, l := range p.lookups {
		overwritten := l.recorded != "" && l.digest != "" && l.digest != l.recorded
		if !overwritten || p.unit.Mode.AcceptNewResult {
			continue
		}
		return &driver.Error{
			Op: "compare with the Receipt",
			Detail: fmt.Sprintf("the Receipt of this document recorded %s, but the tag is %s now, so the image was overwritten",
				l.target.Repository.At(l.recorded), l.target.Repository.At(l.digest)),
			Remedies: remedy.ForUnit(remedy.AcceptResult),
			Fix:      "delete the tag " + l.target.Repository.Tagged(p.spec.Tag),
		}
	}
	return nil
}

// checkRebuilt returns an error if the recorded image had to be built again and got another digest. It runs before any push.
func (p *publisher) checkRebuilt(img *image) error {
	digest, err := img.digest()
	if err != nil {
		return &driver.Error{Op: "read the built image", Detail: p.access.Redact(err.Error()), Err: err}
	}
	for _, l := range p.lookups {
		if l.recorded == "" || l.recorded == digest {
			continue
		}
		if p.unit.Mode.AcceptNewResult {
			p.access.Logf("ACCEPT  %s in place of %s", digest, l.recorded)
			continue
		}
		return &driver.Error{
			Op: "compare with the Receipt",
			Detail: fmt.Sprintf("%s is gone from the registry, and building it again gave %s; nothing was pushed",
				l.target.Repository.At(l.recorded), digest),
			Remedies: remedy.ForUnit(remedy.AcceptResult),
			Fix:      "bring the image back from a backup, or give its consumers the new one",
		}
	}
	return nil
}
