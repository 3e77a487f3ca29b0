package ociimages

import (
	"context"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
)

// checkOrigin returns an error unless the Receipt, the spec or the image's label confirms that an image under the Unit's tag was built
// from the Unit's inputs. Otherwise anyone who can push to one target could have this job copy an image to all the others. The check is
// skipped if no registry needs a copy, or if the user accepts a new result.
func (p *publisher) checkOrigin(from lookup, img *image) error {
	if !p.anyLacksImage() || from.recorded == from.digest || p.spec.isTested(from.digest) || p.unit.Mode.AcceptNewResult {
		return nil
	}
	name := from.target.Repository.At(from.digest)
	single, err := img.single()
	if err != nil {
		return &driver.Error{Op: "read " + name, Detail: p.access.Redact(err.Error()), Err: err}
	}
	config, err := single.ConfigFile()
	if err != nil {
		return &driver.Error{Op: "read " + name, Detail: p.access.Redact(err.Error()), Err: err}
	}
	if config.Config.Labels[hashLabel] == p.spec.Source.InputHash {
		return nil
	}
	return &driver.Error{
		Op: "copy " + name,
		Detail: fmt.Sprintf("it has the Unit's tag, but neither a Receipt nor its label %s says that it was built from these inputs; nothing was copied",
			hashLabel),
		Remedies: remedy.ForUnit(remedy.AcceptResult),
		Fix:      fmt.Sprintf("delete the tag %s to have the image built", from.target.Repository.Tagged(p.spec.Tag)),
	}
}

// checkSigned applies the signing policy in every registry that has the image. The recorded image is trusted, and the tested one once it
// has the required signature.
func (p *publisher) checkSigned(ctx context.Context) error {
	for _, l := range p.lookups {
		if l.digest == "" {
			continue
		}
		isRecorded := l.recorded == l.digest
		err := p.enforceSigning(ctx, l.target.Repository, l.digest, isRecorded)
		if err == nil && !isRecorded && p.spec.isTested(l.digest) {
			err = p.enforceSigning(ctx, l.target.Repository, l.digest, true)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// enforceSigning applies the signing policy to a published image. It adds a missing signature if the image is trusted or the
// user accepts a new result, and fails if a required signature is missing.
func (p *publisher) enforceSigning(ctx context.Context, r registry.Repository, digest string, trusted bool) error {
	return p.driver.options.Attestations.Enforce(ctx, p.access, r, digest, trusted || p.unit.Mode.AcceptNewResult)
}
