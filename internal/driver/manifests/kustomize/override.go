package kustomize

import (
	"encoding/json"

	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/yaml"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/patch"
)

// overrides are the fields of a Unit that extend its kustomization.
type overrides struct {
	Images  []types.Image `json:"images"`
	Patches []patch.Patch `json:"patches"`
}

// override adds the Unit's images and patches to a kustomization, as "kustomize edit set image" and "kustomize edit add patch"
// would. original is the file and k its parsed form.
func (r *repository) override(original []byte, k *types.Kustomization) ([]byte, error) {
	var o overrides
	if err := json.Unmarshal(r.request.Overrides, &o); err != nil || len(o.Images)+len(o.Patches) == 0 {
		return original, err
	}
	r.images = setImages(k, o.Images)
	for _, p := range o.Patches {
		entry, err := p.ForKustomize()
		if err != nil {
			return nil, err
		}
		k.Patches = append(k.Patches, entry)
	}
	return yaml.Marshal(k)
}
