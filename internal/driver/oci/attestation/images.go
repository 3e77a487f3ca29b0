package attestation

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// Images checks that images exist and have the required signatures.
type Images struct {
	*registry.Client
	Policy *Policy
}

// Check is an error when an image, REPOSITORY@DIGEST, lacks a signature that is required, or when that cannot be seen.
func (i Images) Check(ctx context.Context, uri string) error {
	if !i.Policy.Requires() {
		return nil
	}
	s, r, digest, err := i.OpenURI(ctx, uri)
	if err != nil {
		return err
	}
	return i.Policy.Check(ctx, s, r, digest)
}
