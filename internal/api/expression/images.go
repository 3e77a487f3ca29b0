package expression

import (
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// A digest or a tag does not say in which repository its image is, and a format hides a uri in other text. The checks of signatures and
// missing images need that uri, so Inputs.Images records it for each such field.

// readArtifactValue is readEvidence for an artifact, whose images can be read in parts. at is the field that takes the value.
func (r *resolver) readArtifactValue(at string, evidence Evidence, ref *Reference, read *Fingerprints, key string) (*document.Node, error) {
	value, err := readEvidence(evidence, ref, read, key)
	if err != nil {
		return nil, err
	}
	formatsURI := ref.Format != "" && strings.HasSuffix(ref.Pointer, "/uri")
	if whole := resource.WholeImagePointer(ref.Pointer); whole != ref.Pointer || formatsURI {
		uri, _ := evidence.Document.At(whole) // the value was derived from it
		r.inputs.Images.set(at, uri)
	}
	return value, nil
}

// inheritImages records the images of the fields at or below pointer in a promoted spec, whose value the field at takes.
func (r *resolver) inheritImages(at string, spec *document.Node, pointer string) {
	for _, f := range spec.Path("resolvedInputs", "images").Fields() {
		if strings.HasPrefix(f.Key+"/", pointer+"/") {
			r.inputs.Images.set(at+strings.TrimPrefix(f.Key, pointer), f.Value)
		}
	}
}
