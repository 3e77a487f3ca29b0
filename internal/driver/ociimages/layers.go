package ociimages

import (
	"archive/tar"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"

	"github.com/gitopsctr/gitopsctr/internal/driver/oci/dockerfile"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// reproducibleLayers replaces the layers of an image from docker save with layers that are the same in every build.
//
// The engine exports layers uncompressed, and the files that the build wrote carry the current time. Compressing them as they are
// would give new blobs with every build, even for the base image, whose blobs registries and clusters have already. Base layers are
// therefore taken from their registry if it can be read. The other layers are repacked with their file times limited to sourceTime.
func (b *builder) reproducibleLayers(ctx context.Context, built v1.Image) (v1.Image, error) {
	baseLayers := b.baseLayers(ctx)
	layers, err := built.Layers()
	if err != nil {
		return nil, err
	}
	shared := 0
	var all []mutate.Addendum
	for n, layer := range layers {
		diffID, err := layer.DiffID()
		if err != nil {
			return nil, err
		}
		if base, ok := baseLayers[diffID]; ok {
			layer = base
			shared++
		} else if layer, err = repackLayer(layer, b.sourceTime(), b.workFile(fmt.Sprintf("layer-%d.tar.gz", n))); err != nil {
			return nil, err
		}
		all = append(all, mutate.Addendum{Layer: layer, MediaType: types.DockerLayer})
	}
	if shared > 0 {
		b.access.Logf("SHARE   %d of %d layers with the base", shared, len(layers))
	}
	img, err := mutate.Append(empty.Image, all...)
	if err != nil {
		return nil, err
	}
	repacked, err := img.ConfigFile()
	if err != nil {
		return nil, err
	}
	config, err := built.ConfigFile()
	if err != nil {
		return nil, err
	}
	config = config.DeepCopy()
	config.RootFS = repacked.RootFS
	return mutate.ConfigFile(img, config)
}

// repackLayer writes a layer to a gzip file, with its file times limited to newest. With the file, the layer is compressed only
// once for all registries.
func repackLayer(l v1.Layer, newest time.Time, file string) (_ v1.Layer, err error) {
	from, err := l.Uncompressed()
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, from.Close()) }()
	to, err := os.OpenFile(file, os.O_CREATE|os.O_WRONLY|os.O_EXCL, 0o600)
	if err != nil {
		return nil, err
	}
	compressed := gzip.NewWriter(to)
	copyErr := copyEntries(tar.NewWriter(compressed), tar.NewReader(from), newest)
	if err := errors.Join(copyErr, compressed.Close(), to.Close()); err != nil {
		return nil, err
	}
	return tarball.LayerFromFile(file)
}

// copyEntries copies a tar archive and closes the copy. It limits modification times to newest, and clears the other times.
func copyEntries(to *tar.Writer, from *tar.Reader, newest time.Time) error {
	for {
		header, err := from.Next()
		if errors.Is(err, io.EOF) {
			return to.Close()
		}
		if err != nil {
			return err
		}
		if header.ModTime.After(newest) {
			header.ModTime = newest
		}
		header.AccessTime = time.Time{}
		header.ChangeTime = time.Time{}
		if err := to.WriteHeader(header); err != nil {
			return err
		}
		if _, err := io.Copy(to, from); err != nil {
			return err
		}
	}
}

// baseLayers returns the layers of the Dockerfile's base images by diff ID, which is the digest of the uncompressed content.
func (b *builder) baseLayers(ctx context.Context) map[v1.Hash]v1.Layer {
	layers := map[v1.Hash]v1.Layer{}
	inputs, err := dockerfile.Parse(b.read(b.spec.Build.Dockerfile), nil)
	if err != nil {
		return layers // the engine accepted the Dockerfile, so this is no reason to fail
	}
	for _, base := range inputs.Bases {
		b.addLayers(ctx, base.Text, layers)
	}
	return layers
}

// addLayers adds the layers that a base image has in its registry to the map, by diff ID. Errors are ignored, because the image
// may exist only in this engine, and layers that are not added are repacked instead.
func (b *builder) addLayers(ctx context.Context, base string, to map[v1.Hash]v1.Layer) {
	ref, err := name.ParseReference(b.pulledReference(ctx, base))
	if err != nil {
		return
	}
	host := ref.Context().RegistryStr()
	if host == name.DefaultRegistry {
		host = "docker.io"
	}
	r, err := registry.ParseRepository(host + "/" + ref.Context().RepositoryStr())
	if err != nil {
		return
	}
	if err := b.access.LogInTo(ctx, r, func(string) {}); err != nil {
		return
	}
	digest, err := b.servedDigest(ctx, r, ref)
	if err != nil || digest == "" {
		b.access.Logf("NOTE    the layers of %s are recompressed: its registry does not serve them (%v)", base, err)
		return
	}
	img, err := remote.Image(r.Digest(digest), append(b.access.Remote(ctx, r), b.platform()...)...)
	if err != nil {
		return
	}
	layers, err := img.Layers()
	if err != nil {
		return
	}
	for _, l := range layers {
		kind, err := l.MediaType()
		if err != nil || strings.Contains(string(kind), "zstd") { // not every engine can read zstd
			continue
		}
		diffID, err := l.DiffID()
		if err != nil {
			continue
		}
		to[diffID] = l
	}
}

// servedDigest returns the digest of the image that a tag or a digest names in a repository, or "" if it has no such image.
func (b *builder) servedDigest(ctx context.Context, r registry.Repository, ref name.Reference) (string, error) {
	if _, tagged := ref.(name.Tag); tagged {
		return b.access.Head(ctx, r, ref.Identifier())
	}
	exists, err := b.access.HeadDigest(ctx, r, ref.Identifier())
	if !exists {
		return "", err
	}
	return ref.Identifier(), nil
}

// pulledReference returns NAME@DIGEST for the version of a base image that the engine pulled. If that is unknown, it returns
// base.
func (b *builder) pulledReference(ctx context.Context, base string) string {
	if strings.Contains(base, "@") {
		return base
	}
	answer, ok := b.query(ctx, "image", "inspect", "--format", "{{json .RepoDigests}}", base)
	var digests []string
	if ok && json.Unmarshal([]byte(answer), &digests) == nil && len(digests) > 0 {
		return digests[0]
	}
	return base
}
