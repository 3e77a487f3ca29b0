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

// OpenURI returns a Session that is logged in for REPOSITORY@DIGEST.
func (c *Client) OpenURI(ctx context.Context, uri string) (s *Session, r Repository, digest string, err error) {
	text, digest, ok := strings.Cut(uri, "@")
	r, err = ParseRepository(text)
	if err != nil || !ok {
		return nil, r, "", errors.Join(err, errors.New("it names no image by digest"))
	}
	_, ecr := ECRRegion(r.Host)
	s = c.Open(ecr)
	silent := func(string) {}
	err = s.LogIn(ctx, []Repository{r}, silent)[r.Text]
	if err != nil && ecr {
		s = c.Open(false) // the docker configuration may have a login for it
		err = s.LogIn(ctx, []Repository{r}, silent)[r.Text]
	}
	return s, r, digest, err
}
