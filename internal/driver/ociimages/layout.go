package ociimages

import (
	"archive/tar"
	"errors"
	"fmt"
	"io"
	"os"
	"path"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/types"

	"github.com/gitopsctr/gitopsctr/internal/driver/oci/bundle"
)

// readLayout unpacks an archive of an OCI layout into a new directory and returns its only image.
func readLayout(archive, dir string) (*image, error) {
	if err := unpack(archive, dir); err != nil {
		return nil, fmt.Errorf("the builder's archive: %w", err)
	}
	index, err := layout.ImageIndexFromPath(dir)
	if err != nil {
		return nil, err
	}
	manifest, err := index.IndexManifest()
	if err != nil {
		return nil, err
	}
	if len(manifest.Manifests) != 1 {
		return nil, fmt.Errorf("the builder made %d images, want 1", len(manifest.Manifests))
	}
	switch d := manifest.Manifests[0]; d.MediaType {
	case types.OCIImageIndex, types.DockerManifestList:
		inner, err := index.ImageIndex(d.Digest)
		if err != nil {
			return nil, err
		}
		return &image{content: inner, multiple: true, single: func() (v1.Image, error) {
			return nil, errors.New("it is for several platforms; a local cluster takes an image for one")
		}}, nil
	default:
		inner, err := index.Image(d.Digest)
		if err != nil {
			return nil, err
		}
		return &image{content: inner, layoutDir: dir, single: func() (v1.Image, error) { return inner, nil }}, nil
	}
}

// unpack writes the files of a tar archive into a new directory. Nothing can be written outside of it.
func unpack(archive, dir string) (err error) {
	f, err := os.Open(archive)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	if err := os.Mkdir(dir, 0o700); err != nil {
		return err
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, root.Close()) }()
	entries := tar.NewReader(f)
	for {
		header, err := entries.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if header.Typeflag != tar.TypeReg {
			continue
		}
		if err := bundle.WriteFile(root, path.Clean(header.Name), entries); err != nil {
			return err
		}
	}
}
