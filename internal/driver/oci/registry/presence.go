package registry

import (
	"context"
	"errors"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"
)

// Has reports whether REPOSITORY@DIGEST exists, as HasImage does.
func (c *Client) Has(ctx context.Context, uri string) (bool, error) {
	s, r, digest, err := c.OpenURI(ctx, uri)
	if err != nil {
		return false, err
	}
	return s.HasImage(ctx, r, digest)
}

// HasImage reports whether a repository has an image. An index counts only with the manifests of all its platforms. Those have no
// tags, so retention jobs delete them on their own.
func (s *Session) HasImage(ctx context.Context, r Repository, digest string) (bool, error) {
	found, err := s.describeDigest(ctx, r, digest)
	if found == nil {
		return false, err
	}
	return s.isComplete(ctx, r, found)
}

// TaggedImage returns the digest that a tag has, or "" if there is no such tag or its index lacks a platform's manifest.
func (s *Session) TaggedImage(ctx context.Context, r Repository, tag string) (string, error) {
	found, err := s.describeTag(ctx, r, tag)
	if found == nil {
		return "", err
	}
	if complete, err := s.isComplete(ctx, r, found); !complete {
		return "", err
	}
	return found.Digest.String(), nil
}

// isComplete reports whether a repository has the images that a manifest lists. It sends requests only for an index.
func (s *Session) isComplete(ctx context.Context, r Repository, manifest *v1.Descriptor) (bool, error) {
	if !manifest.MediaType.IsIndex() {
		return true, nil
	}
	digest := manifest.Digest.String()
	index, err := s.readIndex(ctx, r, digest)
	if err != nil {
		return false, s.Error("read "+r.At(digest), r, err)
	}
	for _, child := range index.Manifests {
		isImage := child.MediaType.IsImage() || child.MediaType.IsIndex()
		isAttestation := child.Platform != nil && child.Platform.OS == "unknown" // of BuildKit; a pull does not need it
		if !isImage || isAttestation {
			continue
		}
		if exists, err := s.HasImage(ctx, r, child.Digest.String()); !exists {
			return false, err
		}
	}
	return true, nil
}

func (s *Session) readIndex(ctx context.Context, r Repository, digest string) (*v1.IndexManifest, error) {
	ctx, cancel := context.WithTimeout(ctx, s.client.options.LookupTime)
	defer cancel()
	index, err := remote.Index(r.Digest(digest), s.Remote(ctx, r)...)
	if err != nil {
		return nil, err
	}
	return index.IndexManifest()
}

// OpenURI parses REPOSITORY@DIGEST, and returns its parts with a Session that is logged in to the repository. For ECR it tries
// AWS first, and then the other sources of credentials.
func (c *Client) OpenURI(ctx context.Context, uri string) (s *Session, r Repository, digest string, err error) {
	text, digest, ok := strings.Cut(uri, "@")
	r, err = ParseRepository(text)
	if err != nil || !ok {
		return nil, r, "", errors.Join(err, errors.New("it names no image by digest"))
	}
	_, ecr := ECRRegion(r.Host)
	s = c.Open(ecr)
	silent := func(string) {}
	err = s.LogInTo(ctx, r, silent)
	if err != nil && ecr {
		s = c.Open(false) // the docker configuration may have a login for it
		err = s.LogInTo(ctx, r, silent)
	}
	return s, r, digest, err
}
