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

	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// An engine gives the layers of an image as they are on disk: not compressed, and with the present time at all that the build wrote.
// Packed as they are they would be other blobs than those of the base, which registries and clusters have already, and other ones with every
// build.

// portable makes layers reproducible: base layers come from their registries if readable, and the others get clamped file times.
func (s *session) portable(ctx context.Context, built v1.Image) (v1.Image, error) {
	known := map[v1.Hash]v1.Layer{}
	if r, err := readRecipe(s.read(s.spec.Build.Dockerfile), nil); err == nil { // the engine read it
		for _, base := range r.Bases {
			s.addLayers(ctx, base.Text, known)
		}
	}
	layers, err := built.Layers()
	if err != nil {
		return nil, err
	}
	shared := 0
	var all []mutate.Addendum
	for n, l := range layers {
		content, err := l.DiffID()
		if err != nil {
			return nil, err
		}
		if upstream, ok := known[content]; ok {
			l = upstream
			shared++
		} else if l, err = packed(l, s.sourceTime(), s.temp(fmt.Sprintf("layer-%d.tar.gz", n))); err != nil {
			return nil, err
		}
		all = append(all, mutate.Addendum{Layer: l, MediaType: types.DockerLayer})
	}
	if shared > 0 {
		s.logf("SHARE   %d of %d layers with the base", shared, len(layers))
	}
	i, err := mutate.Append(empty.Image, all...)
	if err != nil {
		return nil, err
	}
	made, err := i.ConfigFile()
	if err != nil {
		return nil, err
	}
	config, err := built.ConfigFile()
	if err != nil {
		return nil, err
	}
	config = config.DeepCopy()
	config.RootFS = made.RootFS
	return mutate.ConfigFile(i, config)
}

// packed writes a layer into a file, compressed once for all registries, in which nothing is newer than a time.
func packed(l v1.Layer, newest time.Time, file string) (_ v1.Layer, err error) {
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
	if err := errors.Join(copyEntries(tar.NewWriter(compressed), tar.NewReader(from), newest), compressed.Close(), to.Close()); err != nil {
		return nil, err
	}
	return tarball.LayerFromFile(file)
}

func copyEntries(to *tar.Writer, from *tar.Reader, newest time.Time) error {
	for {
		h, err := from.Next()
		if errors.Is(err, io.EOF) {
			return to.Close()
		}
		if err != nil {
			return err
		}
		if h.ModTime.After(newest) {
			h.ModTime = newest
		}
		h.AccessTime, h.ChangeTime = time.Time{}, time.Time{}
		if err := to.WriteHeader(h); err != nil {
			return err
		}
		if _, err := io.Copy(to, from); err != nil {
			return err
		}
	}
}

// addLayers adds the layers of a base by the digests of their content. One that only this engine has adds none.
func (s *session) addLayers(ctx context.Context, base string, to map[v1.Hash]v1.Layer) {
	ref, err := name.ParseReference(s.pulled(ctx, base))
	if err != nil {
		return
	}
	host := ref.Context().RegistryStr()
	if host == name.DefaultRegistry {
		host = "docker.io"
	}
	r, err := registry.ParseRepository(host + "/" + ref.Context().RepositoryStr())
	if err != nil || s.access.LogIn(ctx, []registry.Repository{r}, func(string) {})[r.Text] != nil {
		return
	}
	digest := ref.Identifier()
	if _, tagged := ref.(name.Tag); tagged {
		digest, err = s.access.Head(ctx, r, digest)
	} else if there, headErr := s.access.HeadDigest(ctx, r, digest); !there {
		digest, err = "", headErr
	}
	if err != nil || digest == "" {
		s.logf("NOTE    the layers of %s are recompressed: its registry does not serve them (%v)", base, err)
		return
	}
	i, err := remote.Image(r.Digest(digest), append(s.access.Remote(ctx, r), s.platform()...)...)
	if err != nil {
		return
	}
	layers, err := i.Layers()
	if err != nil {
		return
	}
	for _, l := range layers {
		kind, err := l.MediaType()
		if err != nil || strings.Contains(string(kind), "zstd") { // not every engine reads it
			continue
		}
		if content, err := l.DiffID(); err == nil {
			to[content] = l
		}
	}
}

// pulled is a base by the digest under which the engine has it, or as it is written.
func (s *session) pulled(ctx context.Context, base string) string {
	if strings.Contains(base, "@") {
		return base
	}
	answer, ok := s.query(ctx, "image", "inspect", "--format", "{{json .RepoDigests}}", base)
	var digests []string
	if ok && json.Unmarshal([]byte(answer), &digests) == nil && len(digests) > 0 {
		return digests[0]
	}
	return base
}
