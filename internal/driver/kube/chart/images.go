package chart

import (
	"regexp"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
)

// imageHash matches the end of an image from an Artifact: its digest, or the tag that it has in a local cluster.
var imageHash = regexp.MustCompile(`\b[0-9a-f]{64}$`)

// ImageWarnings returns a warning for each image in a Unit's inline values that the rendered manifests lack. Helm ignores a value
// that no template reads, so the release would keep running the chart's default image.
func ImageWarnings(values *document.Node, manifests string) (warnings []string) {
	if values == nil {
		return nil
	}
	isLacking := func(value *document.Node) bool {
		if value.Str() == expression.Placeholder { // in a plan, before the image is built
			return !strings.Contains(manifests, expression.Placeholder)
		}
		hash := imageHash.FindString(value.Str())
		return hash != "" && !strings.Contains(manifests, hash)
	}
	for _, pointer := range values.Find(isLacking) {
		value, _ := values.At(pointer) // it was just found
		if strings.Contains(value.Str(), "@sha256:") || strings.Contains(strings.ToLower(pointer), "image") {
			warnings = append(warnings, "no rendered object has the image at "+pointer+" of the values; move it to a value that the chart reads")
		}
	}
	return warnings
}
