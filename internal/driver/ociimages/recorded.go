package ociimages

import (
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// publicationAt describes the Unit's image in the registry of a lookup.
func (p *publisher) publicationAt(l lookup) registry.Publication {
	return registry.Publication{Noun: "image", Repository: l.target.Repository, Tag: p.spec.Tag, Recorded: l.recorded,
		AcceptNewResult: p.unit.Mode.AcceptNewResult}
}

// checkRecorded returns an error if the Unit's tag names another image than the Receipt recorded.
func (p *publisher) checkRecorded() error {
	for _, l := range p.lookups {
		if err := p.publicationAt(l).CheckTagged(l.digest); err != nil {
			return err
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
		if err := p.publicationAt(l).CheckRebuilt(p.access, digest); err != nil {
			return err
		}
	}
	return nil
}
