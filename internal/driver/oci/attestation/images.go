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

// Check returns an error if the image REPOSITORY@DIGEST lacks a required signature, or if its signatures cannot be read.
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
