package expression

import (
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// A digest or a tag does not say in which repository its image is. The checks of signatures and missing images need to know that, so
// Inputs.Images records the whole image for each field that takes one.

// readArtifactValue is readEvidence for an artifact, whose images can be read in parts. at is the field that takes the value.
func (r *resolver) readArtifactValue(at string, evidence Evidence, pointer string, read *Fingerprints, key string) (*document.Node, error) {
	evidence.Document = resource.ArtifactFor(evidence.Document, pointer)
	value, err := readEvidence(evidence, pointer, read, key)
	if err != nil {
		return nil, err
	}
	if whole := resource.WholeImagePointer(pointer); whole != pointer {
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
