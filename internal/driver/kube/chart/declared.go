package chart

import (
	"io/fs"
	"path"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/lazyregexp"
)

// versionKey matches a JSON Pointer that ends in a key such as tag, imageTag or app_version.
var versionKey = lazyregexp.New(`(?:[/_-](?i:tag|version)|Tag|Version)$`)

// DeclaresString reports whether the chart in dir expects a string at a pointer into a Unit's inline values. The default in its
// values.yaml decides. If there is none, a number counts as a string where its key names a tag or a version. That also covers the charts
// whose files are not in the repository: a published chart, for which tree is nil, and downloaded dependencies.
func DeclaresString(tree fs.FS, dir string, values *document.Node, pointer string) bool {
	if declared := defaultAt(tree, dir, pointer); !declared.IsNull() {
		return declared.Kind == document.String
	}
	value, err := values.At(pointer)
	return err == nil && value.Kind != document.Bool && versionKey.MatchString(pointer)
}

// defaultAt returns the value at a pointer in the values.yaml of a chart, or else in that of its subchart in charts/, or nil.
func defaultAt(tree fs.FS, dir, pointer string) *document.Node {
	if tree == nil {
		return nil
	}
	data, _ := fs.ReadFile(tree, path.Join(dir, "values.yaml")) // rendering reports an invalid file
	data, _ = yaml.YAMLToJSON(data)
	if defaults, err := document.DecodeLenient("values.json", data); err == nil {
		if value, err := defaults.At(pointer); err == nil && !value.IsNull() {
			return value
		}
	}
	subchart, below, isNested := strings.Cut(pointer[1:], "/")
	if !isNested {
		return nil
	}
	return defaultAt(tree, path.Join(dir, "charts", subchart), "/"+below)
}
