package manifests

import (
	"cmp"
	"fmt"
	"strings"

	"sigs.k8s.io/yaml"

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
	old := parseImage(text)
	for _, image := range images {
		if tag, ok := strings.CutPrefix(text, image.Name+":$"); ok && !strings.ContainsAny(tag, "/@") { // it may have a colon: ${TAG:-latest}
			old = imageReference{name: image.Name, tag: "$" + tag}
		}
		if text == "" || image.Name != old.name {
			continue
		}
		container["image"] = replacement(image, old).String()
		return image.Name
	}
	return ""
}

// replacement returns the image that an entry makes of one with its name.
func replacement(entry unitspec.Image, old imageReference) imageReference {
	given := parseImage(entry.NewName)
	next := imageReference{name: cmp.Or(given.name, entry.Name), tag: cmp.Or(entry.NewTag, given.tag), digest: cmp.Or(entry.Digest, given.digest)}
	if next.tag == "" && next.digest == "" {
		next.tag = old.tag
		next.digest = old.digest
	}
	return next
}

// An imageReference is NAME[:TAG][@DIGEST]. The name need not be valid, because manifests often have a placeholder there.
type imageReference struct{ name, tag, digest string }

func parseImage(text string) (r imageReference) {
	r.name, r.digest, _ = strings.Cut(text, "@")
	if colon := strings.LastIndex(r.name, ":"); colon > strings.LastIndex(r.name, "/") {
		r.tag = r.name[colon+1:]
		r.name = r.name[:colon]
	}
	return r
}

func (r imageReference) String() string {
	text := r.name
	if r.tag != "" {
		text += ":" + r.tag
	}
	if r.digest != "" {
		text += "@" + r.digest
	}
	return text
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
