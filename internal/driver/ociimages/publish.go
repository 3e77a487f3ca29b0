package ociimages

import (
	"context"
	"strings"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/partial"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/tarball"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// A publisher brings a Unit's image to its targets. It starts from the state of the tag in each registry, and keeps that state up to
// date as it pushes.
type publisher struct {
	*session
	// lookups has one entry for each registry target, in the order of the document.
	lookups []lookup
	// usesVariant is set once chooseTag has added its suffix to the Unit's tag.
	usesVariant bool
	// built is set once publish has found no image to copy.
	built bool
}

// publish pushes the image to every registry that lacks it, and loads it into the local clusters. Afterwards every lookup has a digest.
// It records the attempt only after the build, whose failure changes nothing.
func (p *publisher) publish(ctx context.Context, planned driver.Changes) error {
	change := driver.Change{Step: "publish the images", Planned: planned}
	if !p.anyLacksImage() && len(p.spec.Locals) == 0 {
		return p.unit.BeginChange(ctx, change) // the additional tags may still move
	}
	img, err := p.obtainImage(ctx)
	if err != nil {
		return err
	}
	digest, err := img.digest()
	if err != nil {
		return &driver.Error{Op: "read the image", Detail: p.access.Redact(err.Error()), Err: err}
	}
	if err := p.unit.BeginChange(ctx, change); err != nil {
		return err
	}
	attester := p.newAttester(img, digest)
	for i := range p.lookups {
		l := &p.lookups[i]
		if l.digest != "" {
			continue
		}
		repository := l.target.Repository
		if err := p.keepReplaced(ctx, *l, digest); err != nil {
			return err
		}
		p.access.Logf("PUSH    %s", repository.Tagged(p.spec.Tag))
		if err := attester.attest(ctx, repository); err != nil {
			return err
		}
		if err := p.push(ctx, img, *l, digest); err != nil {
			return err
		}
		l.digest = digest
		p.access.Logf("PUSHED  %s", repository.At(digest))
	}
	for _, cluster := range p.spec.Locals {
		if err := p.load(ctx, img, cluster); err != nil {
			return err
		}
	}
	return nil
}

// push writes an image under the Unit's tag, and then checks that the tag names that image.
func (p *publisher) push(ctx context.Context, img *image, l lookup, digest string) error {
	r := l.target.Repository
	if err := pushWithManifests(r.Tag(p.spec.Tag), img.content, p.access.Remote(ctx, r)); err != nil {
		return p.access.PushError("push "+r.Tagged(p.spec.Tag), r, err)
	}
	got, err := p.access.TaggedImage(ctx, r, p.spec.Tag)
	if err != nil {
		return err
	}
	return p.publicationAt(l).CheckPushed(digest, got)
}

// keepReplaced gives the tag digest-HEX to the image that a rebuild replaces. That image may still be in use, and registries
// often delete untagged images.
func (p *publisher) keepReplaced(ctx context.Context, l lookup, digest string) error {
	r := l.target.Repository
	if l.replaces == "" || l.replaces == digest {
		return nil
	}
	tag := "digest-" + strings.TrimPrefix(l.replaces, "sha256:")
	p.access.Logf("KEEP    %s as %s", r.At(l.replaces), tag)
	if err := p.tagImage(ctx, r, l.replaces, tag); err != nil {
		return p.access.PushError("tag "+r.At(l.replaces)+" as "+tag, r, err)
	}
	return nil
}

// markReplaced prepares a rebuild. Every registry then counts as lacking the image, and the recorded digests no longer apply.
func (p *publisher) markReplaced() {
	for i := range p.lookups {
		l := &p.lookups[i]
		l.replaces = l.digest
		l.digest = ""
		l.recorded = ""
	}
}

// artifact returns the published image's URI for each target, registries first.
func (p *publisher) artifact() containers {
	var images containers
	for _, l := range p.lookups {
		images.add(l.target.Name, l.target.Repository.At(l.digest))
	}
	for _, cluster := range p.spec.Locals {
		images.add(cluster.Name, p.spec.Local)
	}
	return images
}

// load imports the image into a kind or minikube cluster. It uses an archive, so the image need not be in a Docker engine.
func (s *session) load(ctx context.Context, img *image, target localTarget) error {
	if err := s.writeArchive(img); err != nil {
		return err
	}
	s.access.Logf("LOAD    %s into %s", s.spec.Local, target)
	c := s.command("kind load", "kind", "load", "image-archive", img.archive, "--name", target.Cluster)
	if target.Type == "minikube" {
		c = s.command("minikube image load", "minikube", "--profile", target.Cluster, "image", "load", img.archive)
	}
	c.Install = "install " + c.Path + ", or remove the target " + target.Name
	return c.Run(ctx)
}

// writeArchive writes the image to a file in the format of docker save and sets img.archive, unless it is set already.
func (s *session) writeArchive(img *image) error {
	if img.archive != "" {
		return nil
	}
	fail := func(err error) error {
		return &driver.Error{Op: "write an archive of the image", Detail: s.access.Redact(err.Error()), Err: err}
	}
	single, err := img.single()
	if err != nil {
		return fail(err)
	}
	tag, err := name.NewTag(s.spec.Local)
	if err != nil {
		return fail(err)
	}
	path := s.temp("archive.tar")
	if err := tarball.WriteToFile(path, tag, single); err != nil {
		return fail(err)
	}
	img.archive = path
	return nil
}

// pushWithManifests pushes an image or an index, and then each manifest that the index lists. remote.Push alone skips an index
// that the registry has, even if a retention job has deleted its manifests.
func pushWithManifests(ref name.Reference, content remote.Taggable, options []remote.Option) error {
	if err := remote.Push(ref, content, options...); err != nil {
		return err
	}
	children, err := childrenOf(content)
	if err != nil {
		return err
	}
	for _, child := range children {
		manifest, isManifest := child.(remote.Taggable)
		if !isManifest {
			continue
		}
		digest, err := child.Digest()
		if err != nil {
			return err
		}
		if err := pushWithManifests(ref.Context().Digest(digest.String()), manifest, options); err != nil {
			return err
		}
	}
	return nil
}

// childrenOf returns the entries of a built or copied index, and none for an image.
func childrenOf(content remote.Taggable) ([]partial.Describable, error) {
	if index, ok := content.(v1.ImageIndex); ok {
		return partial.Manifests(index)
	}
	copied, ok := content.(*remote.Descriptor)
	if !ok || !copied.MediaType.IsIndex() {
		return nil, nil
	}
	index, err := copied.ImageIndex()
	if err != nil {
		return nil, err
	}
	return partial.Manifests(index)
}
