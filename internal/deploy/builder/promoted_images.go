package builder

import (
	"context"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A PromotedImage is an image of the source that a promotion newly offers to a Unit with the same build.
type PromotedImage struct {
	Unit, Counterpart string
	observed.RegistryImage
	// Copied is set if the Unit gets the image. Otherwise it has its own, because its build may read the variables of its job.
	Copied bool
}

// PromotedImages returns the images that the promotion in progress offers to the Units of a candidate, which may still wait for values.
func (b *Builder) PromotedImages(ctx context.Context, view *environment.View, c *desired.Candidate) (images []PromotedImage, _ error) {
	finder := imageFinder{imageChooser: imageChooser{b, view}, candidate: c, found: map[string]PromotedImage{}}
	for _, d := range c.Decisions {
		image, err := finder.find(ctx, d.Unit)
		if err != nil {
			return nil, err
		}
		if image.URI != "" {
			images = append(images, image)
		}
	}
	return images, nil
}

// TakesRebuiltImage reports whether the promotion in progress gives a desired Unit another image although its document and files stay.
func (b *Builder) TakesRebuiltImage(ctx context.Context, view *environment.View, u *observed.Unit) (bool, error) {
	if !resource.BuildsImage(u.Kind, u.Spec) {
		return false, nil
	}
	uri, err := imageChooser{b, view}.TestedImage(ctx, view.State, desired.ImageUnit{Name: u.Name, Kind: u.Kind, Spec: u.Spec})
	return uri != resource.TestedImage(u.Spec), err
}

// An imageFinder finds the PromotedImages of a candidate, each after the images that it is built on.
type imageFinder struct {
	imageChooser
	candidate *desired.Candidate
	found     map[string]PromotedImage
}

// find returns the PromotedImage of a Unit, or the zero value.
func (f imageFinder) find(ctx context.Context, name string) (PromotedImage, error) {
	d, _ := f.candidate.Decision(name)
	image, known := f.found[name]
	isAuthored := d.Declaration != nil && d.Declaration.Unit != nil && d.Source != nil
	if known || !isAuthored || !resource.BuildsImage(d.Declaration.Kind(), d.Declaration.Unit.Spec) {
		return image, nil
	}
	f.found[name] = PromotedImage{} // this ends a cycle of references
	spec, err := f.expectedSpec(ctx, d)
	if err != nil {
		return PromotedImage{}, err
	}
	f.found[name], err = f.judge(ctx, desired.ImageUnit{Name: name, Kind: d.Declaration.Kind(), Spec: spec})
	return f.found[name], err
}

// expectedSpec returns the spec that a Unit will have once the images in its build arguments are copied.
func (f imageFinder) expectedSpec(ctx context.Context, d desired.Decision) (*document.Node, error) {
	spec := d.Declaration.Unit.Spec.With("source", d.Source.Node())
	if resolved := f.candidate.Unit(d.Unit); resolved != nil {
		spec = resolved.Spec
	}
	for _, ref := range d.Declaration.References() {
		if ref.Kind != expression.FromArtifact || !strings.HasSuffix(resource.WholeImagePointer(ref.Pointer), "/uri") {
			continue
		}
		base, err := f.find(ctx, ref.Unit)
		if err != nil {
			return nil, err
		}
		if base.Copied {
			spec = spec.WithAt(ref.At, document.NewString(base.URI))
		}
	}
	return spec, nil
}

// judge returns the PromotedImage for the next spec of a Unit, or the zero value.
func (f imageFinder) judge(ctx context.Context, next desired.ImageUnit) (PromotedImage, error) {
	u := inputs.OfSpec(f.Scope.Environment, next.Kind, next.Spec).Named(next.Name)
	offer, err := f.offerFor(ctx, u, false)
	if offer == nil {
		return PromotedImage{}, err
	}
	image := PromotedImage{Unit: u.Name, Counterpart: offer.counterpart.Name, RegistryImage: offer.image}
	current := f.view.State.Unit(u.Name)
	if f.readsJobVariables(ctx, u) {
		if !f.missesOffer(ctx, current, u, offer) {
			return PromotedImage{}, nil
		}
		return image, nil
	}
	uri, err := f.TestedImage(ctx, f.view.State, next)
	if uri == "" || (current != nil && uri == resource.TestedImage(current.Spec)) {
		return PromotedImage{}, err
	}
	image.Copied = true
	return image, nil
}

// missesOffer reports whether a Unit that does not copy will newly differ from its counterpart. current may be nil. If both have the same
// tag in one repository, a new build is shared and a rebuild is not. Otherwise each new build is the Unit's own.
func (f imageFinder) missesOffer(ctx context.Context, current *observed.Unit, next inputs.Unit, offer *imageOffer) bool {
	sharesTag := resource.FindsImageOf(next.Spec, offer.counterpart.Spec)
	if current == nil || !f.keepsBuild(ctx, current, next) {
		return !sharesTag
	}
	own := lastImages(f.view.State, next.Name)
	return sharesTag && len(own) > 0 && own[0].Digest() != offer.image.Digest()
}
