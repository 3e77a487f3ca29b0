package registry

import (
	"context"
	"encoding/json"
	"fmt"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Referrers returns the stored manifests that refer to an image, and those that refer to them in turn, such as the signature of an SBOM.
// Each follows its subject. Their blobs are read only when they are pushed.
func (s *Session) Referrers(ctx context.Context, r Repository, digest string) (found []*remote.Descriptor, _ error) {
	op := "read the referrers of " + r.At(digest)
	read := 0
	for subjects := []string{digest}; len(subjects) > 0; subjects = subjects[1:] {
		listed, err := s.listReferrers(ctx, r, subjects[0])
		if err != nil {
			return nil, s.Error(op, r, err)
		}
		if read += len(listed); read > maxAttached {
			return nil, tooManyReferrers(op)
		}
		for _, d := range listed {
			stored, err := remote.Get(r.Digest(d.Digest.String()), s.Remote(ctx, r)...)
			if err != nil {
				return nil, s.Error(op, r, err)
			}
			if refersTo(stored.Manifest, subjects[0]) { // without the referrers API, the list is an ordinary index, which may name anything
				found = append(found, stored)
				subjects = append(subjects, d.Digest.String())
			}
		}
	}
	return found, nil
}

// listReferrers returns the registry's list of the direct referrers of a manifest.
func (s *Session) listReferrers(ctx context.Context, r Repository, digest string) ([]v1.Descriptor, error) {
	index, err := remote.Referrers(r.Digest(digest), s.Remote(ctx, r)...)
	if err != nil {
		return nil, err
	}
	list, err := index.IndexManifest()
	if err != nil {
		return nil, err
	}
	return list.Manifests, nil
}

// refersTo reports whether a manifest has a digest as its subject.
func refersTo(manifest []byte, digest string) bool {
	var m v1.Manifest
	return json.Unmarshal(manifest, &m) == nil && m.Subject != nil && m.Subject.Digest.String() == digest
}

func tooManyReferrers(op string) error {
	return &driver.Error{Op: op, Detail: fmt.Sprintf("there are more than %d documents of this kind", maxAttached),
		Fix: "delete the unused ones from the registry"}
}
