package observed

import (
	"errors"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/parallel"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// CheckSchemas validates both branches against the published JSON Schemas, independently of the decoders. It returns all errors,
// joined in file order.
func CheckSchemas(desired, observed Plane) error {
	return errors.Join(
		desired.checkSchemas(resource.Desired, resource.UnitsPath, resource.StacksPath, resource.StackTemplatesPath),
		desired.checkSchemas(resource.NoProfile, resource.PromotionStem),
		observed.checkSchemas(resource.Observed, resource.UnitsPath),
		observed.checkSchemas(resource.NoProfile, resource.ArtifactsPath))
}

// checkSchemas validates the documents in the given directories. PromotionStem stands for the Promotion document instead.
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
	errs := make([]error, len(files))
	parallel.Each(len(files), func(i int) { errs[i] = p.checkSchema(files[i].Path, profile) })
	return errors.Join(errs...)
}

func (p Plane) checkSchema(path string, profile resource.Profile) error {
	data, err := p.Tree.ReadFile(path)
	if err != nil {
		return fmt.Errorf("read %s of %s: %w", path, p.Ref, err)
	}
	n, err := document.DecodeLenient(path, data)
	if err != nil {
		return fmt.Errorf("%s: %w", p.Ref, err)
	}
	if err := resource.CheckSchema(path, n, profile); err != nil {
		return fmt.Errorf("%s: %w", p.Ref, err)
	}
	return nil
}
