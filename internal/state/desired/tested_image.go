package desired

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// An ImageChooser chooses the images that promoted Units copy instead of building them.
type ImageChooser interface {
	// TestedImage returns the value of resource.TestedImageField for the next spec of a Unit that builds an image. state has the Unit's
	// current document under its new name.
	TestedImage(ctx context.Context, state *observed.State, next ImageUnit) (string, error)
}

// An ImageUnit is a Unit that builds an image. The source in its spec is pinned to a commit.
type ImageUnit struct {
	Name, Kind string
	Spec       *document.Node
}

// withTestedImage returns the resolved spec of a Unit with its tested image, if it has one.
func (r *resolver) withTestedImage(ctx context.Context, in *unitInput, spec *document.Node) (*document.Node, error) {
	if r.Images == nil || !resource.BuildsImage(in.doc.Kind(), spec) {
		return spec, nil
	}
	next := ImageUnit{Name: in.name, Kind: in.doc.Kind(), Spec: spec.With("source", in.source.Node())}
	uri, err := r.Images.TestedImage(ctx, r.State, next)
	if err != nil {
		return nil, in.locate(err)
	}
	return resource.WithTestedImage(spec, uri), nil
}
