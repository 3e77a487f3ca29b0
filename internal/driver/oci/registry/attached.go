package registry

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"github.com/google/go-containerregistry/pkg/v1/types"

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
	// maxAttached is how many documents of one image are read, maxAttachedSize how many bytes of one.
	maxAttached     = 64
	maxAttachedSize = 32 << 20

	emptyType  = "application/vnd.oci.empty.v1+json"
	emptyBytes = "{}"
)

// Attach attaches a document to an image. Registries without the referrers API get an index under a tag.
func (s *Session) Attach(ctx context.Context, r Repository, digest string, a Attached) error {
	fail := func(err error) error { return s.Error("attach "+a.Type+" to "+r.At(digest), r, err) }
	options := s.Remote(ctx, r)
	subject, err := remote.Head(r.Digest(digest), options...)
	if err != nil {
		return fail(err)
	}
	content, config := static.NewLayer(a.Content, types.MediaType(a.Type)), static.NewLayer([]byte(emptyBytes), emptyType)
	m := v1.Manifest{
		SchemaVersion: 2, MediaType: types.OCIManifestSchema1, ArtifactType: a.Type, Annotations: a.Annotations,
		Subject: &v1.Descriptor{MediaType: subject.MediaType, Digest: subject.Digest, Size: subject.Size},
	}
	for _, l := range []v1.Layer{config, content} {
		d, err := describe(l)
		if err == nil {
			err = remote.WriteLayer(r.remote, l, options...)
		}
		if err != nil {
			return fail(err)
		}
		if l == config {
			m.Config = d
		} else {
			m.Layers = []v1.Descriptor{d}
		}
	}
	text, err := json.Marshal(m)
	if err != nil {
		return fail(err)
	}
	own, _, err := v1.SHA256(strings.NewReader(string(text)))
	if err != nil {
		return fail(err)
	}
	if err := remote.Put(r.Digest(own.String()), rawManifest(text), options...); err != nil {
		return fail(err)
	}
	return nil
}

func describe(l v1.Layer) (d v1.Descriptor, err error) {
	if d.MediaType, err = l.MediaType(); err != nil {
		return d, err
	}
	if d.Digest, err = l.Digest(); err != nil {
		return d, err
	}
	d.Size, err = l.Size()
	return d, err
}

// A rawManifest is an OCI manifest for go-containerregistry.
type rawManifest []byte

// RawManifest implements remote.Taggable.
func (m rawManifest) RawManifest() ([]byte, error) { return m, nil }

// MediaType returns the manifest's media type.
func (m rawManifest) MediaType() (types.MediaType, error) { return types.OCIManifestSchema1, nil }

// EachAttached visits the referrers of an image that wanted selects, until the function returns false.
func (s *Session) EachAttached(ctx context.Context, r Repository, digest string, wanted func(Attached) bool,
	with func(Attached) bool) error {
	op := "read the referrers of " + r.At(digest)
	index, err := remote.Referrers(r.Digest(digest), s.Remote(ctx, r)...)
	if err != nil {
		return s.Error(op, r, err)
	}
	list, err := index.IndexManifest()
	if err != nil {
		return s.Error(op, r, err)
	}
	read := 0
	for _, d := range list.Manifests {
		// Some registries list the type of the configuration, which is empty.
		if d.ArtifactType != emptyType && !wanted(Attached{Type: d.ArtifactType, Annotations: d.Annotations}) {
			continue
		}
		if read++; read > maxAttached {
			return &driver.Error{Op: op, Detail: fmt.Sprintf("there are more than %d documents of this kind", maxAttached),
				Fix: "delete the unused ones from the registry"}
		}
		a, err := s.attached(ctx, r, r.Digest(d.Digest.String()))
		if err != nil {
			return s.Error(op, r, err)
		}
		if a.Content != nil && wanted(a) && !with(a) {
			return nil
		}
	}
	return nil
}

// attached reads one document; its Content is nil when it has another form than those of Attach.
func (s *Session) attached(ctx context.Context, r Repository, name name.Digest) (a Attached, err error) {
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
