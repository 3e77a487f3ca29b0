package registry

import (
	"context"
	"errors"
	"strings"
)

// Has reports whether REPOSITORY@DIGEST exists.
func (c *Client) Has(ctx context.Context, uri string) (bool, error) {
	s, r, digest, err := c.OpenURI(ctx, uri)
	if err != nil {
		return false, err
	}
	return s.HeadDigest(ctx, r, digest)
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
