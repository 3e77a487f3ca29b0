package registry

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/partial"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"github.com/google/go-containerregistry/pkg/v1/types"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// An Attached is an OCI referrer: a document that names an image as its subject.
type Attached struct {
	// Type is the media type of the content, and the artifact type by which it is found.
	Type    string
	Content []byte
	// Annotations are set on the manifest.
	Annotations map[string]string
}

const (
	// maxAttached limits the number of documents that are read for one image, and maxAttachedSize the bytes of each.
	maxAttached     = 64
	maxAttachedSize = 32 << 20

	emptyType  = "application/vnd.oci.empty.v1+json"
	emptyBytes = "{}"
)

// Attach uploads a document as a referrer of the image with a digest. For a registry without the referrers API, the library
// lists it in an index under a tag.
func (s *Session) Attach(ctx context.Context, r Repository, digest string, a Attached) error {
	fail := func(err error) error { return s.PushError("attach "+a.Type+" to "+r.At(digest), r, err) }
	options := s.Remote(ctx, r)
	subject, err := remote.Head(r.Digest(digest), options...)
	if err != nil {
		return fail(err)
	}
	config, err := uploadBlob(r, static.NewLayer([]byte(emptyBytes), emptyType), options)
	if err != nil {
		return fail(err)
	}
	content, err := uploadBlob(r, static.NewLayer(a.Content, types.MediaType(a.Type)), options)
	if err != nil {
		return fail(err)
	}
	m := v1.Manifest{
		SchemaVersion: 2, MediaType: types.OCIManifestSchema1, ArtifactType: a.Type, Annotations: a.Annotations,
		Config: config, Layers: []v1.Descriptor{content},
		Subject: &v1.Descriptor{MediaType: subject.MediaType, Digest: subject.Digest, Size: subject.Size},
	}
	text, err := json.Marshal(m)
	if err != nil {
		return fail(err)
	}
	if err := remote.Put(r.Digest(resource.ContentHash(text)), RawManifest(text), options...); err != nil {
		return fail(err)
	}
	return nil
}

// uploadBlob uploads a blob and returns its descriptor.
func uploadBlob(r Repository, l v1.Layer, options []remote.Option) (v1.Descriptor, error) {
	d, err := partial.Descriptor(l)
	if err != nil {
		return v1.Descriptor{}, err
	}
	return *d, remote.WriteLayer(r.remote, l, options...)
}

// A RawManifest is an OCI manifest for go-containerregistry.
type RawManifest []byte

// RawManifest implements remote.Taggable.
func (m RawManifest) RawManifest() ([]byte, error) { return m, nil }

// MediaType returns the manifest's media type.
func (m RawManifest) MediaType() (types.MediaType, error) { return types.OCIManifestSchema1, nil }

// EachAttached calls visit for each referrer of an image that wanted selects, until visit returns false. To avoid downloads,
// wanted is first called with only the type and annotations from the registry's list, and then again with the Content.
func (s *Session) EachAttached(ctx context.Context, r Repository, digest string, wanted func(Attached) bool,
	visit func(Attached) bool) error {
	op := "read the referrers of " + r.At(digest)
	listed, err := s.listReferrers(ctx, r, digest)
	if err != nil {
		return s.Error(op, r, err)
	}
	read := 0
	for _, d := range listed {
		// Some registries list the media type of the empty configuration as the artifact type. Such a referrer has to be read first.
		if d.ArtifactType != emptyType && !wanted(Attached{Type: d.ArtifactType, Annotations: d.Annotations}) {
			continue
		}
		read++
		if read > maxAttached {
			return tooManyReferrers(op)
		}
		a, err := s.readAttached(ctx, r, r.Digest(d.Digest.String()))
		if err != nil {
			return s.Error(op, r, err)
		}
		if a.Content != nil && wanted(a) && !visit(a) {
			return nil
		}
	}
	return nil
}

// readAttached reads one referrer. Its Content is nil unless it has a single layer, as those of Attach do, of at most
// maxAttachedSize bytes.
func (s *Session) readAttached(ctx context.Context, r Repository, name name.Digest) (a Attached, err error) {
	got, err := remote.Get(name, s.Remote(ctx, r)...)
	if err != nil {
		return a, err
	}
	var m v1.Manifest
	if err := json.Unmarshal(got.Manifest, &m); err != nil {
		return a, err
	}
	a = Attached{Type: m.ArtifactType, Annotations: m.Annotations}
	if len(m.Layers) != 1 || m.Layers[0].Size > maxAttachedSize {
		return a, nil
	}
	l, err := remote.Layer(r.Digest(m.Layers[0].Digest.String()), s.Remote(ctx, r)...)
	if err != nil {
		return a, err
	}
	from, err := l.Compressed()
	if err != nil {
		return a, err
	}
	a.Content, err = io.ReadAll(io.LimitReader(from, maxAttachedSize))
	return a, errors.Join(err, from.Close())
}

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
