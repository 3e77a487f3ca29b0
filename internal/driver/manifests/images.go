package manifests

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/base/imageref"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/chart"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/imagecheck"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests/unitspec"
)

// checkImages fails a rendering that loses one of the Unit's images (see package imagecheck), and returns the warnings about other missing
// images.
func checkImages(ctx context.Context, r driver.Rendering, out rendered) (warnings []string, err error) {
	next := imagecheck.Release{Images: imagesOf(r.Spec, out)}
	warnings = next.Warnings()
	if len(warnings) == 0 || r.Published == nil {
		return warnings, nil
	}
	if next.Objects, err = manifest.Read(out.files); err != nil {
		return nil, err
	}
	var previous imagecheck.Release
	if spec, files := r.Published(); spec != nil {
		previous = publishedRelease(spec, files)
	}
	return warnings, next.Check(previous, func(entry string) (bool, error) {
		if r.HasPrecedent == nil {
			return false, nil
		}
		return r.HasPrecedent(ctx, func(spec *document.Node, files map[string][]byte) bool {
			return publishedRelease(spec, files).IsPrecedent(next, entry)
		})
	})
}

// publishedRelease returns the images and the objects of a published Unit.
func publishedRelease(spec *document.Node, files map[string][]byte) imagecheck.Release {
	objects, _ := manifest.Read(files) // a damaged payload must not stop its replacement
	return imagecheck.Release{Images: imagesOf(spec, rendered{}), Objects: objects}
}

// imagesOf returns the images that a spec sets. out is its rendering.
func imagesOf(spec *document.Node, out rendered) []imagecheck.Image {
	images := chart.Images(spec, "/materialize/values", string(out.files[manifestFile]), out.valueReads)
	settings := unitspec.Decode(spec)
	fix := "use the name that the image has in the manifests"
	if settings.Kustomize() {
		fix = "use the name that the image has in the kustomization's resources, after its bases have renamed it"
	}
	for i, entry := range settings.Materialize.Images {
		images = append(images, imagecheck.Image{
			Entry: entry.Name, Pointer: fmt.Sprintf("/materialize/images/%d/name", i),
			Matches:   func(image string) bool { return replacement(entry, imageref.Parse(image)).String() == image },
			Missing:   slices.Contains(out.unusedImages, entry.Name),
			Problem:   fmt.Sprintf("no container has the image %q, so materialize.images does not replace it", entry.Name),
			Fix:       fix,
			Tolerated: strings.Contains(entry.Name+entry.NewName+entry.NewTag+entry.Digest, expression.Placeholder),
		})
	}
	return images
}
