// Package bundle implements frontend bundles: an archive of built files in an OCI manifest. Archives are reproducible, and are checked
// against their digest before any file is extracted.
package bundle

import (
	"context"
	"encoding/json"
	"io"
	"os"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"github.com/google/go-containerregistry/pkg/v1/types"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// The names and media types of a bundle.
const (
	// ArtifactType is the type of the manifest.
	ArtifactType = "application/vnd.gitopsctr.frontend.v1"
	// ArchiveName is the file name of the only layer.
	ArchiveName = "frontend-bundle.tar.gz"

	layerType  = "application/vnd.gitopsctr.frontend.layer.v1.tar+gzip"
	emptyType  = "application/vnd.oci.empty.v1+json"
	emptyBytes = "{}"
	titleKey   = "org.opencontainers.image.title"
)

// maxManifest is the size in bytes of the largest manifest that Find accepts.
const maxManifest = 4 << 20

// maxArchive is the size in bytes of the largest archive that is pulled.
const maxArchive = 2 << 30

// An Origin identifies the inputs of a bundle.
type Origin struct {
	// Revision is the commit of the source.
	Revision string
	// InputHash is the Unit's input hash: "sha256:" and 64 digits.
	InputHash string
}

// A manifest is the OCI manifest of a bundle.
type manifest struct {
	SchemaVersion int               `json:"schemaVersion"`
	MediaType     types.MediaType   `json:"mediaType"`
	ArtifactType  string            `json:"artifactType,omitempty"`
	Config        descriptor        `json:"config"`
	Layers        []descriptor      `json:"layers"`
	Annotations   map[string]string `json:"annotations,omitempty"`
}

// A descriptor is an OCI descriptor. Its fields are in the order in which oras writes them, because the order affects the
// manifest's digest.
type descriptor struct {
	MediaType   types.MediaType   `json:"mediaType"`
	Digest      v1.Hash           `json:"digest"`
	Size        int64             `json:"size"`
	Data        []byte            `json:"data,omitempty"`
	Annotations map[string]string `json:"annotations,omitempty"`
}

// newManifest returns the manifest that oras would write for the archive. Its creation time is fixed, so that the digest is
// reproducible.
func newManifest(archive v1.Hash, size int64, o Origin) manifest {
	return manifest{
		SchemaVersion: 2, MediaType: types.OCIManifestSchema1, ArtifactType: ArtifactType,
		Config: descriptor{
			MediaType: emptyType, Size: int64(len(emptyBytes)), Data: []byte(emptyBytes),
			Digest: v1.Hash{Algorithm: "sha256", Hex: document.SHA256Hex([]byte(emptyBytes))},
		},
		Layers: []descriptor{{MediaType: layerType, Size: size, Digest: archive, Annotations: map[string]string{titleKey: ArchiveName}}},
		Annotations: map[string]string{
			"dev.gitopsctr.input-hash":          o.InputHash,
			"org.opencontainers.image.created":  "1970-01-01T00:00:00Z",
			"org.opencontainers.image.revision": o.Revision,
		},
	}
}

// A Local is a bundle on disk that can be pushed.
type Local struct {
	layer    *fileLayer
	manifest []byte
	digest   string
}

// New returns the bundle for an archive that Pack wrote to a file.
func New(file string, o Origin) (*Local, error) {
	layer, err := newFileLayer(file)
	if err != nil {
		return nil, err
	}
	data, err := json.Marshal(newManifest(layer.hash, layer.size, o))
	if err != nil {
		return nil, err
	}
	return &Local{layer: layer, manifest: data, digest: resource.ContentHash(data)}, nil
}

// Digest returns the digest of the bundle's manifest, which is the same in every registry.
func (b *Local) Digest() string { return b.digest }

// Push uploads the bundle under a tag, or only by digest if tag is "". The layers go first, so that the tag never names an
// incomplete bundle.
func (b *Local) Push(ctx context.Context, s *registry.Session, r registry.Repository, tag string) error {
	op := "push " + r.Tagged(tag)
	options := s.Remote(ctx, r)
	var target name.Reference = r.Tag(tag)
	if tag == "" {
		op = "push " + r.At(b.digest)
		target = r.Digest(b.digest)
	}
	for _, l := range []v1.Layer{b.layer, static.NewLayer([]byte(emptyBytes), emptyType)} {
		if err := remote.WriteLayer(target.Context(), l, options...); err != nil {
			return s.PushError(op, r, err)
		}
	}
	if err := remote.Put(target, registry.RawManifest(b.manifest), options...); err != nil {
		return s.PushError(op, r, err)
	}
	return nil
}

// A fileLayer implements v1.Layer for an archive on disk. The file is read again for every upload, and never held in memory.
type fileLayer struct {
	path string
	hash v1.Hash
	size int64
}

func newFileLayer(path string) (*fileLayer, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }()
	hash, size, err := v1.SHA256(f)
	return &fileLayer{path: path, hash: hash, size: size}, err
}

func (l *fileLayer) Digest() (v1.Hash, error)             { return l.hash, nil }
func (l *fileLayer) DiffID() (v1.Hash, error)             { return l.hash, nil }
func (l *fileLayer) Compressed() (io.ReadCloser, error)   { return os.Open(l.path) }
func (l *fileLayer) Uncompressed() (io.ReadCloser, error) { return os.Open(l.path) }
func (l *fileLayer) Size() (int64, error)                 { return l.size, nil }
func (l *fileLayer) MediaType() (types.MediaType, error)  { return layerType, nil }
