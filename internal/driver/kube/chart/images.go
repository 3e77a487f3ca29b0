package chart

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"regexp"
	"slices"
	"strings"

	chart "helm.sh/helm/v4/pkg/chart/v2"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/imagecheck"
)

var (
	// imageHash matches the end of an image from an Artifact: its digest, or the tag that it has in a local cluster.
	imageHash = regexp.MustCompile(`\b[0-9a-f]{64}$`)
	// encodedText matches Base64 that is long enough to hold such a hash.
	encodedText = regexp.MustCompile(`[A-Za-z0-9+/]{86,}=*`)
	// valuePath matches the keys in .Values.a.b, and in index .Values.a "b".
	valuePath = regexp.MustCompile(`\.Values((?:\.\w+| +"[\w-]+")+)`)
	valueKey  = regexp.MustCompile(`[\w-]+`)
)

// Images returns the images in the inline values of a Unit, which are at a JSON Pointer of its spec. manifests is the rendered chart, and
// reads are its ValueReads.
func Images(spec *document.Node, at, manifests string, reads []string) (images []imagecheck.Image) {
	values, _ := spec.At(at) // nil without values
	inputs := resource.ResolvedInputsOf(spec)
	mayBeBuilt := len(inputs.Artifacts().Keys())+len(inputs.ImportedArtifacts().Keys())+len(inputs.Promotions().Keys()) > 0
	for _, pointer := range values.Find(func(value *document.Node) bool { return imageMark(value) != "" }) {
		value, _ := values.At(pointer) // it was just found
		if !strings.Contains(value.Str(), "@sha256:") && !strings.Contains(strings.ToLower(pointer), "image") {
			continue
		}
		mark := imageMark(value)
		images = append(images, imagecheck.Image{
			Entry: pointer, Pointer: at + pointer,
			Matches:   func(image string) bool { return strings.Contains(image, mark) },
			Missing:   !hasText(manifests, mark),
			Problem:   "no rendered object has the image at " + pointer + " of the values",
			Fix:       "move it to a value that the chart reads",
			Optional:  slices.ContainsFunc(reads, func(read string) bool { return strings.HasPrefix(pointer+"/", read+"/") }),
			Tolerated: !mayBeBuilt || mark == expression.Placeholder,
		})
	}
	return images
}

// imageMark returns the part of a value by which its image is recognized, however a template combines it. It returns "" for other values.
func imageMark(value *document.Node) string {
	if value.Str() == expression.Placeholder { // in a plan, before the image is built
		return expression.Placeholder
	}
	return imageHash.FindString(value.Str())
}

// hasText reports whether manifests contain a text, also in the encoded data of a Secret.
func hasText(manifests, text string) bool {
	return strings.Contains(manifests, text) || slices.ContainsFunc(encodedText.FindAllString(manifests, -1), func(encoded string) bool {
		decoded, _ := base64.StdEncoding.DecodeString(encoded) // other text gives no match
		return bytes.Contains(decoded, []byte(text))
	})
}

// ValueReads returns the JSON Pointers of the values that the templates of a chart and of its dependencies name, whatever their conditions.
func ValueReads(c *chart.Chart) (pointers []string) {
	for _, template := range c.Templates {
		for _, match := range valuePath.FindAllStringSubmatch(string(template.Data), -1) {
			pointers = append(pointers, "/"+strings.Join(valueKey.FindAllString(match[1], -1), "/"))
		}
	}
	for _, dependency := range c.Dependencies() {
		for _, pointer := range ValueReads(dependency) {
			if dependency.Metadata.Type == "library" || strings.HasPrefix(pointer+"/", "/global/") {
				pointers = append(pointers, pointer)
			}
			for _, name := range namesOf(dependency, c) {
				pointers = append(pointers, "/"+name+pointer)
			}
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(pointers)))
}

// namesOf returns the keys under which the values of a chart may have those of a dependency.
func namesOf(dependency, parent *chart.Chart) []string {
	names := []string{dependency.Name()}
	for _, declared := range parent.Metadata.Dependencies {
		if declared.Name == dependency.Name() {
			names = append(names, cmp.Or(declared.Alias, declared.Name))
		}
	}
	return names
}
