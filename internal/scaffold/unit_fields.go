package scaffold

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// An ImageValue is a value of a chart that takes a field of an image, such as its tag.
type ImageValue struct {
	// Keys are the path of the value.
	Keys []string
	// Unit publishes the image as Target.
	Unit, Target, Field string
}

func imagePointer(target, field string) string {
	return "/images/" + document.PointerToken(target) + "/" + field
}

// imageReference renders the reference to a field of the image that a Unit publishes as target.
func imageReference(unit, target, field string) string {
	const reference = "fromArtifact: {unit: %s, name: containers, apiVersion: artifact.gitopsctr.io/v1, kind: ContainerImages, pointer: %s}"
	return fmt.Sprintf(reference, Scalar(unit), imagePointer(target, field))
}

// imageBuild renders the field that builds an image.
func (u Unit) imageBuild() string {
	return fmt.Sprintf(`  build:
    # Both paths are relative to the repository root.
    context: %s
    dockerfile: %s
    platform: linux/amd64
    # For a layer cache, set cacheFrom and cacheTo in a settings file beside the Dockerfile, such as Dockerfile.build.yaml.`, Scalar(cmp.Or(u.Context, ".")), Scalar(cmp.Or(u.Dockerfile, path.Join(u.SourcePath, "Dockerfile"))))
}

// chartValues renders the fields valuesFiles and values.
func (u Unit) chartValues() string {
	files := "# valuesFiles: [values-dev.yaml]"
	if len(u.ValuesFiles) > 0 {
		files = "valuesFiles: " + FlowList(u.ValuesFiles)
	}
	text := "  " + files + "  # relative to source.path; may be encrypted with SOPS\n  values:"
	if len(u.ImageValues) == 0 {
		return text + " {}  # references may stand anywhere below, for example the image that another Unit built"
	}
	return text + nestedValues(u.ImageValues)
}

// ImageFields renders only the fields that pass images to the Unit's chart or manifests.
func (u Unit) ImageFields() string {
	if u.Manifests != nil {
		return "spec:\n  materialize:" + u.Manifests.imagesField()
	}
	return "spec:\n  values:" + nestedValues(u.ImageValues)
}

// nestedValues renders values as the nested mappings below spec.values. Each line starts with a line break.
func nestedValues(values []ImageValue) string {
	var text strings.Builder
	writeLine := func(depth int, line string) { text.WriteString("\n    " + strings.Repeat("  ", depth) + line) }
	var previous []string
	for _, v := range slices.SortedFunc(slices.Values(values), func(a, b ImageValue) int { return slices.Compare(a.Keys, b.Keys) }) {
		for depth, key := range v.Keys {
			isOpen := depth < len(previous) && slices.Equal(previous[:depth+1], v.Keys[:depth+1])
			if !isOpen {
				writeLine(depth, Scalar(key)+":")
			}
		}
		writeLine(len(v.Keys), imageReference(v.Unit, v.Target, v.Field))
		previous = v.Keys
	}
	return text.String()
}
