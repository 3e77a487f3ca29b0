package ociimages

import (
	"bytes"
	"context"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// An image is a container image that this run built or found in a registry.
type image struct {
	// content is the image, or the index of the images of several platforms.
	content remote.Taggable
	// single returns the image for the Unit's platform. It fails for an image that this run built for several.
	single func() (v1.Image, error)
	// multiple reports that content is an index.
	multiple bool
	// archive is the path of the image in the format of docker save, or "" if there is no such file yet.
	archive string
	// layoutDir is the OCI layout into which buildx built an image for one platform, or "".
	layoutDir string
	// from is the repository that the image is copied from, or nil if this run built it.
	from *registry.Repository
}

// digest returns the digest of the top manifest or index.
func (i *image) digest() (string, error) {
	manifest, err := i.content.RawManifest()
	if err != nil {
		return "", err
	}
	digest, _, err := v1.SHA256(bytes.NewReader(manifest))
	return digest.String(), err
}

// An imageRef names an image by repository and digest.
type imageRef struct {
	repository registry.Repository
	digest     string
}

func (r imageRef) String() string { return r.repository.At(r.digest) }

// copyOf returns an image of a repository, to be copied to the targets. Its layers are fetched only when they are needed.
func (s *session) copyOf(ctx context.Context, r registry.Repository, digest string) (*image, error) {
	s.access.Logf("COPY    %s", r.At(digest))
	options := append(s.access.Remote(ctx, r), s.platform()...)
	got, err := remote.Get(r.Digest(digest), options...)
	if err != nil {
		return nil, s.access.Error("read "+r.At(digest), r, err)
	}
	return &image{content: got, single: got.Image, from: &r}, nil
}
