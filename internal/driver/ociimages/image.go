package ociimages

import (
	"bytes"
	"context"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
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

// platforms returns the images that an index lists, or else the image itself.
func (i *image) platforms() (images []v1.Image, _ error) {
	children, err := childrenOf(i.content)
	if err != nil {
		return nil, err
	}
	for _, child := range children {
		if single, ok := child.(v1.Image); ok {
			images = append(images, single)
		}
	}
	if len(images) > 0 {
		return images, nil
	}
	single, err := i.single()
	return []v1.Image{single}, err
}

// An imageRef names an image by repository and digest.
type imageRef struct {
	repository registry.Repository
	digest     string
}

func (r imageRef) String() string { return r.repository.At(r.digest) }

// parseImageRef parses REPOSITORY@DIGEST, and returns nil for any other text.
func parseImageRef(uri string) *imageRef {
	text, digest, _ := strings.Cut(uri, "@")
	repository, err := registry.ParseRepository(text)
	if err != nil || !registry.IsDigest(digest) {
		return nil
	}
	return &imageRef{repository, digest}
}

// registryImages returns the images in the Artifacts of a run, without those in local clusters.
func registryImages(artifacts map[string]*document.Node) (images []imageRef) {
	for _, entry := range document.As[containers](artifacts["containers"]).Images {
		if ref := parseImageRef(entry.Value.URI); ref != nil {
			images = append(images, *ref)
		}
	}
	return images
}

// configOf downloads the configuration of an image. Of several platforms it takes the Unit's first.
func (s *session) configOf(ctx context.Context, ref imageRef) (*v1.ConfigFile, error) {
	img, err := remote.Image(ref.repository.Digest(ref.digest), append(s.access.Remote(ctx, ref.repository), s.platform()...)...)
	if err != nil {
		return nil, err
	}
	return img.ConfigFile()
}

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
