package ociimages

import (
	"context"
	"errors"
)

// obtainImage returns the image to publish. It prefers an existing image to a build, because a copy keeps the digest. It takes the
// first of these that exists:
//
//   - The image that spec.copy names, or that chooseImage has chosen.
//   - The image that has the Unit's tag in one of its registries.
//   - The image of the last Receipt, if a registry still has it without the tag.
//   - The image of an earlier version of the Unit that differs only in its targets and tags, or that a rollback restores.
//   - A new build.
func (p *publisher) obtainImage(ctx context.Context) (*image, error) {
	if p.spec.original != nil {
		return p.copyOriginal(ctx)
	}
	if tagged := p.firstWithImage(); tagged != nil {
		return p.copyTagged(ctx, *tagged)
	}
	recorded, err := p.findRecorded(ctx)
	if err != nil {
		return nil, err
	}
	if recorded != nil {
		return p.copyTrusted(ctx, *recorded)
	}
	if !p.unit.Mode.Rebuild {
		if earlier := p.findEarlier(ctx); earlier != nil {
			p.access.Logf("SAME    %s was built from the same settings and files", earlier)
			return p.copyTrusted(ctx, *earlier)
		}
	}
	p.built = true
	return p.buildImage(ctx)
}

// copyTagged returns the image that a registry has under the Unit's tag, and checks its origin.
func (p *publisher) copyTagged(ctx context.Context, from lookup) (*image, error) {
	img, err := p.copyOf(ctx, from.target.Repository, from.digest)
	if err != nil {
		return nil, err
	}
	return img, p.checkOrigin(from, img)
}

// copyTrusted returns an image that a Receipt names, after applying the signing policy to it.
func (p *publisher) copyTrusted(ctx context.Context, from imageRef) (*image, error) {
	if err := p.enforceSigning(ctx, from.repository, from.digest, true); err != nil {
		return nil, err
	}
	return p.copyOf(ctx, from.repository, from.digest)
}

// findRecorded returns the image of the last Receipt if a target still has it without the tag, or else nil.
func (p *publisher) findRecorded(ctx context.Context) (*imageRef, error) {
	for _, l := range p.lookups {
		if l.recorded == "" {
			continue
		}
		exists, err := p.access.HasImage(ctx, l.target.Repository, l.recorded)
		if err != nil {
			return nil, err
		}
		if exists {
			return &imageRef{l.target.Repository, l.recorded}, nil
		}
		p.access.Logf("GONE    %s, which was recorded, is in the registry no more", l.target.Repository.At(l.recorded))
	}
	return nil, nil
}

// findEarlier returns the image of an earlier document of the Unit that differs only in targets and tags. It returns nil if a target
// has the image already, or if no readable registry has an earlier one. Errors are ignored, because a build is still possible.
func (p *publisher) findEarlier(ctx context.Context) *imageRef {
	if p.spec.original != nil || p.firstWithImage() != nil {
		return nil
	}
	for _, earlier := range p.earlierImages(ctx) {
		if exists, err := p.exists(ctx, earlier); err == nil && exists {
			return &earlier
		}
	}
	return nil
}

// earlierImages returns the images of driver.History.EarlierArtifacts.
func (p *publisher) earlierImages(ctx context.Context) []imageRef {
	return registryImages(p.unit.History.EarlierArtifacts(ctx))
}

// buildImage builds the image. If another run publishes the tag during the build, it returns that run's image instead, unless the
// user asked for a rebuild.
func (p *publisher) buildImage(ctx context.Context) (*image, error) {
	if err := errors.Join(p.checkSBOMTool(), p.checkPush(ctx)); err != nil {
		return nil, err
	}
	img, err := p.newBuilder().build(ctx)
	if err != nil || p.unit.Mode.Rebuild {
		return img, err
	}
	if err := p.lookAgain(ctx); err != nil {
		return nil, err
	}
	if err := errors.Join(p.checkSameDigest(), p.checkRecorded()); err != nil {
		return nil, err
	}
	if err := p.checkSigned(ctx); err != nil {
		return nil, err
	}
	if tagged := p.firstWithImage(); tagged != nil {
		p.access.Logf("ADOPT   another run published %s meanwhile", tagged.target.Repository.At(tagged.digest))
		return p.copyTagged(ctx, *tagged)
	}
	return img, p.checkRebuilt(img)
}
