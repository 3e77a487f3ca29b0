package observed

import (
	"errors"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/parallel"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// CheckSchemas holds every document of both planes against its published JSON Schema (chapter A, section 9). The decoders
// check the same rules faster; this is the second opinion, by another program's code, for those who ask for it. All faults
// come joined, in the order of the files, desired ones first; each names its ref, file and JSON Pointer.
func CheckSchemas(desired, observed Plane) error {
	return errors.Join(
		desired.checkSchemas(resource.Desired, resource.UnitsPath, resource.StacksPath, resource.StackTemplatesPath),
		desired.checkSchemas(resource.NoProfile, resource.PromotionStem),
		observed.checkSchemas(resource.Observed, resource.UnitsPath),
		observed.checkSchemas(resource.NoProfile, resource.ArtifactsPath))
}

// checkSchemas checks the documents below collections, or with the stem of one document.
func (p Plane) checkSchemas(profile resource.Profile, collections ...string) error {
	var files []gitstate.File
	for _, collection := range collections {
		if collection == resource.PromotionStem {
			for _, path := range resource.Representations(collection) {
				files = append(files, p.Tree.Files(path)...)
			}
			continue
		}
		for _, f := range p.Tree.Files(collection) {
			if _, ok := resource.QualifiedNameOf(f.Path, collection); ok || collection == resource.ArtifactsPath {
				files = append(files, f)
			}
		}
	}
	faults := make([]error, len(files))
	parallel.Each(len(files), func(i int) { faults[i] = p.checkSchema(files[i].Path, profile) })
	return errors.Join(faults...)
}

func (p Plane) checkSchema(path string, profile resource.Profile) error {
	data, err := p.Tree.ReadFile(path)
	if err != nil {
		return fmt.Errorf("read %s of %s: %w", path, p.Ref, err)
	}
	n, err := document.DecodeLenient(path, data)
	if err == nil {
		err = resource.CheckSchema(path, n, profile)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", p.Ref, err)
	}
	return nil
}
