package manifests

import (
	"cmp"
	"fmt"

	"sigs.k8s.io/yaml"

	"github.com/gitopsctr/gitopsctr/internal/base/imageref"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests/unitspec"
)

// setImages applies materialize.images to plain manifests, and records the entries that replace nothing. Only the files with one of the
// images are written anew.
func (r *rendered) setImages(images []unitspec.Image) error {
	if len(images) == 0 {
		return nil
	}
	used := map[string]bool{}
	for name, data := range r.files {
		objects, err := manifest.Read(map[string][]byte{name: data})
		if err != nil {
			return err
		}
		changed := false
		for _, o := range objects {
			for _, container := range manifest.ContainersIn(o.Content.Object) {
				if replaced := setImage(container, images); replaced != "" {
					used[replaced] = true
					changed = true
				}
			}
		}
		if !changed {
			continue
		}
		if r.files[name], err = encodeObjects(objects); err != nil {
			return fmt.Errorf("set the images in %s: %w", name, err)
		}
	}
	for _, image := range images {
		if !used[image.Name] {
			r.unusedImages = append(r.unusedImages, image.Name)
		}
	}
	return nil
}

// setImage applies the first of the images that has the name of the container's image. It returns that name, or "" if there is none.
func setImage(container map[string]any, images []unitspec.Image) string {
	text, _ := container["image"].(string)
	old := imageref.Parse(text)
	for _, image := range images {
		if text == "" || image.Name != old.Name {
			continue
		}
		container["image"] = replacement(image, old).String()
		return image.Name
	}
	return ""
}

// replacement returns the image that an entry makes of one with its name.
func replacement(entry unitspec.Image, old imageref.Reference) imageref.Reference {
	given := imageref.Parse(entry.NewName)
	next := imageref.Reference{
		Name:   cmp.Or(given.Name, entry.Name),
		Tag:    cmp.Or(entry.NewTag, given.Tag),
		Digest: cmp.Or(entry.Digest, given.Digest),
	}
	if next.Tag == "" && next.Digest == "" {
		next.Tag = old.Tag
		next.Digest = old.Digest
	}
	return next
}

func encodeObjects(objects manifest.Objects) (data []byte, err error) {
	for i, o := range objects {
		text, err := yaml.Marshal(o.Content.Object)
		if err != nil {
			return nil, err
		}
		if i > 0 {
			data = append(data, "---\n"...)
		}
		data = append(data, text...)
	}
	return data, nil
}
