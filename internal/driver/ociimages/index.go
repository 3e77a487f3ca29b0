package ociimages

import (
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/partial"
	"github.com/google/go-containerregistry/pkg/v1/remote"
)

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
