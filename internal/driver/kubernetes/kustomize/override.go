package kustomize

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/yaml"
)

// overrides are the fields of a Unit that extend its kustomization.
type overrides struct {
	Images  []types.Image `json:"images"`
	Patches []struct {
		// Patch is a string as in kustomize, or the patch itself so that it can contain references.
		Patch  json.RawMessage `json:"patch"`
		Target *types.Selector `json:"target"`
	} `json:"patches"`
}

// override adds the Unit's images and patches to a kustomization, as "kustomize edit set image" and "kustomize edit add patch"
// would. original is the file and k its parsed form. encoded is Request.Overrides.
func override(original []byte, k *types.Kustomization, encoded []byte) ([]byte, error) {
	var o overrides
	if err := json.Unmarshal(encoded, &o); err != nil || len(o.Images)+len(o.Patches) == 0 {
		return original, err
	}
	for _, image := range o.Images {
		image = splitReference(image)
		i := slices.IndexFunc(k.Images, func(existing types.Image) bool { return existing.Name == image.Name })
		if i < 0 {
			k.Images = append(k.Images, image)
			continue
		}
		image.NewName = cmp.Or(image.NewName, k.Images[i].NewName)
		if image.NewTag == "" && image.Digest == "" {
			image.NewTag, image.Digest = k.Images[i].NewTag, k.Images[i].Digest
		}
		k.Images[i] = image
	}
	for _, p := range o.Patches {
		var text string
		if json.Unmarshal(p.Patch, &text) != nil {
			structured, err := yaml.JSONToYAML(p.Patch)
			if err != nil {
				return nil, err
			}
			text = string(structured)
		}
		k.Patches = append(k.Patches, types.Patch{Patch: text, Target: p.Target})
	}
	return yaml.Marshal(k)
}

// splitReference moves a tag and a digest from newName to their own fields. newName can thus be a complete image reference, as an
// Artifact provides it.
func splitReference(image types.Image) types.Image {
	name, digest, _ := strings.Cut(image.NewName, "@")
	if colon := strings.LastIndex(name, ":"); colon > strings.LastIndex(name, "/") {
		name, image.NewTag = name[:colon], cmp.Or(image.NewTag, name[colon+1:])
	}
	image.NewName = name
	image.Digest = cmp.Or(image.Digest, digest)
	return image
}
