package kustomize

import (
	"bytes"
	"cmp"
	"encoding/json"
	"regexp"
	"slices"

	"sigs.k8s.io/kustomize/api/types"

	"github.com/gitopsctr/gitopsctr/internal/base/imageref"
)

// anyVersion matches an optional tag and digest, also if they are placeholders.
const anyVersion = `(?:[:@][^/\n]*)?`

// setImages merges the Unit's images into those of a kustomization, and returns the merged entries.
//
// kustomize reads the name of an entry as a regular expression, which only a valid tag may follow. The Unit's entries get a wider
// expression, so that they also match the placeholders that a script used to fill in, as in app:${TAG}.
func setImages(k *types.Kustomization, images []types.Image) (merged []types.Image) {
	isOwn := map[int]bool{}
	for _, image := range images {
		image = splitReference(image)
		i := slices.IndexFunc(k.Images, func(existing types.Image) bool { return existing.Name == image.Name })
		if i < 0 {
			i = len(k.Images)
			k.Images = append(k.Images, image)
		}
		image.NewName = cmp.Or(image.NewName, k.Images[i].NewName)
		if image.NewTag == "" && image.Digest == "" {
			image.NewTag, image.Digest = k.Images[i].NewTag, k.Images[i].Digest
		}
		k.Images[i] = image
		isOwn[i] = true
	}
	for i, image := range k.Images {
		if isOwn[i] {
			merged = append(merged, image)
			k.Images[i].Name = namePattern(image.Name) + anyVersion
		}
	}
	return merged
}

// namePattern returns an expression that matches a name literally, and also as the regular expression that kustomize takes it for.
func namePattern(name string) string {
	either := "(?:" + name + "|" + regexp.QuoteMeta(name) + ")"
	if _, err := regexp.Compile(either); err != nil {
		return regexp.QuoteMeta(name)
	}
	return either
}

// unusedImages returns the names of the entries that have replaced nothing in the manifests of a request. Their images show that, unless
// several entries set the same one.
func unusedImages(r Request, manifests []byte, images []types.Image) (names []string) {
	for _, image := range images {
		hasTwin := image.NewName != "" && slices.ContainsFunc(images, func(other types.Image) bool {
			return other.Name != image.Name && other.NewName == image.NewName
		})
		if !hasImage(manifests, image) || (hasTwin && isIneffective(r, manifests, image.Name)) {
			names = append(names, image.Name)
		}
	}
	return names
}

// isIneffective reports whether the manifests of a request stay the same if the entry with a name sets another tag.
func isIneffective(r Request, manifests []byte, name string) bool {
	var o overrides
	_ = json.Unmarshal(r.Overrides, &o) // the first build has read them
	o.Images = append(o.Images, types.Image{Name: name, NewTag: "gitopsctr-probe"})
	r.Overrides, _ = json.Marshal(o) // they were just decoded
	probed, _, err := build(r)
	return err == nil && bytes.Equal(probed, manifests)
}

// hasImage reports whether a field of the manifests has the image that an entry sets.
func hasImage(manifests []byte, image types.Image) bool {
	version := ""
	if image.NewTag != "" {
		version = ":" + image.NewTag
	}
	if image.Digest != "" {
		version += "@" + image.Digest
	}
	reference := cmp.Or(regexp.QuoteMeta(image.NewName), namePattern(image.Name)) + cmp.Or(regexp.QuoteMeta(version), anyVersion)
	found, err := regexp.Match(`(?m) ['"]?`+reference+`['"]?$`, manifests)
	return err == nil && found
}

// splitReference moves a tag and a digest from newName to their own fields. newName can thus be a complete image reference, as an
// Artifact provides it.
func splitReference(image types.Image) types.Image {
	given := imageref.Parse(image.NewName)
	image.NewName = given.Name
	image.NewTag = cmp.Or(image.NewTag, given.Tag)
	image.Digest = cmp.Or(image.Digest, given.Digest)
	return image
}
