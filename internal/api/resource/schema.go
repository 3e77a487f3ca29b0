package resource

import (
	"fmt"
	"path"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// CheckSchema checks a document against the shape from which its published JSON Schema is generated, and returns document.Errors.
// A Receipt has the profile of its subject's kind.
func CheckSchema(file string, n *document.Node, p Profile) error {
	typed := n
	if p == Observed {
		typed = n.Path("spec", "subject")
	}
	gvk := document.As[GVK](typed)
	s := ShapeOf(gvk, p)
	if s == nil {
		return fmt.Errorf("%s: there is no schema %q", file, path.Join(gvk.String(), string(p)))
	}
	return shape.Check(file, "", s, n)
}

// ShapeOf returns the shape of the documents of a kind and profile, or nil.
func ShapeOf(gvk GVK, p Profile) *shape.Shape {
	unit := unitDocuments[gvk.Kind]
	switch {
	case gvk.APIVersion == UnitAPI:
		return map[Profile]*shape.Shape{Authored: unit.authored, Desired: unit.desired, Observed: unit.result}[p]
	case gvk.APIVersion == ArtifactAPI && p == NoProfile:
		return artifactShapes[gvk.Kind]
	case gvk.APIVersion == CoreAPI:
		return coreShapes[gvk.Kind][p]
	}
	return nil
}

var coreShapes = map[string]map[Profile]*shape.Shape{
	"Project":       {NoProfile: projectShape},
	"Environment":   {NoProfile: environmentShape},
	"Promotion":     {NoProfile: promotionShape},
	"Receipt":       {NoProfile: anyReceiptShape},
	"Stack":         {Authored: authoredStackShape, Desired: stackShape},
	"StackTemplate": {Authored: authoredStackTemplateShape, Desired: stackTemplateShape},
}
