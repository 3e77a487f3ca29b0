package promoted

import (
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// Last returns the Promotion document of a desired commit, or nil.
func Last(desired *gitstate.Snapshot) (*resource.Promotion, error) {
	file, _, err := LastFile(desired)
	if err != nil || file == "" {
		return nil, err
	}
	data, err := desired.ReadFile(file)
	if err != nil {
		return nil, err
	}
	return resource.DecodePromotion(file, data)
}

// LastFile returns the path and blob ID of a desired commit's Promotion document. Both are "" if there is none.
func LastFile(desired *gitstate.Snapshot) (file, blob string, err error) {
	file, err = resource.Representation(resource.PromotionStem, func(path string) bool { return desired.BlobID(path) != "" })
	return file, desired.BlobID(file), err
}
