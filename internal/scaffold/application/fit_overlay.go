package application

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

// fitOverlay completes the Unit of a kustomization. It returns a Unit of other manifests unchanged.
func (f Fitter) fitOverlay(u scaffold.Unit, images []string) (scaffold.Unit, error) {
	file := f.locate(kustomizationFiles(u.SourcePath)...)
	if file == "" && len(images) > 0 {
		return u, fmt.Errorf("--image needs a kustomization, and %s has none; name its directory with --source-path", u.SourcePath)
	}
	if file == "" {
		return u, nil
	}
	u.SourcePath = path.Dir(file)
	k, _ := readKustomization(f.Tree, u.SourcePath) // an invalid one has no images, and its build reports the error
	u.Overlay = &scaffold.Overlay{Namespace: k.namespace}
	for _, argument := range images {
		replacement, err := f.replaceImage(u, k, argument)
		if err != nil {
			return u, fmt.Errorf("--image %s: %w", argument, err)
		}
		u.Overlay.Images = append(u.Overlay.Images, replacement)
	}
	return u, nil
}

// replaceImage returns the replacement for one --image argument. It refuses a name that no container has, which kustomize would ignore.
func (f Fitter) replaceImage(u scaffold.Unit, k kustomization, argument string) (scaffold.OverlayImage, error) {
	name, producer, named := strings.Cut(argument, "=")
	if !named {
		name, producer = mainImage, argument
	}
	if own := k.ownImages(); !named && len(own) == 1 {
		name = own[0]
	}
	switch {
	case len(k.images) == 0:
		return scaffold.OverlayImage{}, errors.New("no container was found in the kustomization; leave out --image, and write materialize.images")
	case k.images[name] == "":
		return scaffold.OverlayImage{}, fmt.Errorf("name an image of %s: use --image NAME=UNIT with %s", k.dir, wording.Either(k.imageNames()))
	case slices.ContainsFunc(u.Overlay.Images, func(other scaffold.OverlayImage) bool { return other.Name == name }):
		return scaffold.OverlayImage{}, fmt.Errorf("%s is already replaced; name another image with --image NAME=UNIT", name)
	}
	target, err := f.publishedTarget(u.Environment, producer)
	return scaffold.OverlayImage{Name: name, Unit: producer, Target: target}, err
}
