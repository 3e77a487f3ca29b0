package bundle

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/types"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// A Remote is a bundle in a registry whose manifest was read and checked.
type Remote struct {
	session    *registry.Session
	repository registry.Repository
	digest     string
	manifest   []byte
	archive    descriptor
}

// Find reads the manifest of a bundle. It fails if the digest names anything else.
func Find(ctx context.Context, s *registry.Session, r registry.Repository, digest string) (*Remote, error) {
	op := "read the bundle " + r.At(digest)
	got, err := remote.Get(r.Digest(digest), s.Remote(ctx, r)...)
	if err != nil {
		return nil, s.Error(op, r, err)
	}
	var m manifest
	fail := func(detail string) (*Remote, error) {
		return nil, &driver.Error{Op: op, Detail: detail,
			Fix: "name the artifact of a ViteOciBundle Unit, or delete the tag when something else was pushed under it"}
	}
	if got.MediaType != types.OCIManifestSchema1 {
		return fail(fmt.Sprintf("it is not a frontend bundle: it has media type %q", got.MediaType))
	}
	if len(got.Manifest) > maxManifest || json.Unmarshal(got.Manifest, &m) != nil {
		return fail("its manifest cannot be read")
	}
	// Without an artifactType, the media type of the configuration is the artifact's type.
	if kind := cmp.Or(m.ArtifactType, string(m.Config.MediaType)); kind != ArtifactType {
		return fail(fmt.Sprintf("it is not a frontend bundle: it has type %q", kind))
	}
	for _, l := range m.Layers {
		if l.Annotations[titleKey] != ArchiveName {
			continue
		}
		if l.Size > maxArchive {
			return fail(fmt.Sprintf("its archive has %d bytes, more than the %d that are taken", l.Size, int64(maxArchive)))
		}
		return &Remote{session: s, repository: r, digest: digest, manifest: got.Manifest, archive: l}, nil
	}
	return fail("it holds no " + ArchiveName)
}

// Size returns the size in bytes of the compressed archive.
func (b *Remote) Size() int64 { return b.archive.Size }

// HasArchiveOf reports whether the bundle has the same archive as a local one. Their manifests may name different origins.
func (b *Remote) HasArchiveOf(local *Local) bool { return b.archive.Digest == local.layer.hash }

// Tag adds a tag to the bundle.
func (b *Remote) Tag(ctx context.Context, tag string) error {
	if err := remote.Put(b.repository.Tag(tag), registry.RawManifest(b.manifest), b.session.Remote(ctx, b.repository)...); err != nil {
		return b.session.PushError("tag "+b.repository.At(b.digest)+" as "+tag, b.repository, err)
	}
	return nil
}

// Pull writes the archive to a new file. It fails if the size or the digest differs from that in the manifest.
func (b *Remote) Pull(ctx context.Context, file string) error {
	op := "pull the bundle " + b.repository.At(b.digest)
	layer, err := remote.Layer(b.repository.Digest(b.archive.Digest.String()), b.session.Remote(ctx, b.repository)...)
	if err != nil {
		return b.session.Error(op, b.repository, err)
	}
	from, err := layer.Compressed()
	if err != nil {
		return b.session.Error(op, b.repository, err)
	}
	defer func() { _ = from.Close() }()
	to, err := os.OpenFile(file, os.O_CREATE|os.O_WRONLY|os.O_EXCL, 0o600)
	if err != nil {
		return &driver.Error{Op: op, Detail: err.Error(), Err: err}
	}
	hash := sha256.New()
	written, err := io.Copy(io.MultiWriter(to, hash), io.LimitReader(from, b.archive.Size+1))
	closeErr := to.Close()
	// The library has no error type for a digest mismatch.
	rejectedByLibrary := err != nil && strings.Contains(err.Error(), "error verifying")
	intact := written == b.archive.Size && hex.EncodeToString(hash.Sum(nil)) == b.archive.Digest.Hex
	switch {
	case rejectedByLibrary, err == nil && !intact:
		return &driver.Error{
			Op: op, Detail: "the registry sent other bytes than the manifest names: the archive was tampered with or is damaged",
			Fix: "look at the registry; nothing of the bundle was used",
		}
	case err != nil && ctx.Err() == nil && written <= b.archive.Size:
		return b.session.Error(op, b.repository, err)
	case err != nil:
		return &driver.Error{Op: op, Detail: err.Error(), Err: err}
	case closeErr != nil:
		return &driver.Error{Op: op, Detail: closeErr.Error(), Err: closeErr}
	}
	return nil
}
