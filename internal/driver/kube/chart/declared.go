package chart

import (
	"io/fs"
	"path"
	"regexp"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// These match a JSON Pointer that ends in a key such as tag and imageTag, or app_version.
var (
	tagKey     = regexp.MustCompile(`(?:[/_-](?i:tag)|Tag)$`)
	versionKey = regexp.MustCompile(`(?:[/_-](?i:version)|Version)$`)
)

// DeclaresString reports whether the chart in dir expects a string at a pointer into a Unit's inline values. The default in its
// values.yaml decides. If there is none, a number counts as a string where its key names a tag or a version. That also covers the charts
// whose files are not in the repository: a published chart, for which tree is nil, and downloaded dependencies.
//
// An integer needs a default that is not empty, or the key of a tag. Charts leave optional numbers empty, such as runAsUser.
func DeclaresString(tree fs.FS, dir string, values *document.Node, pointer string) bool {
	value, err := values.At(pointer)
	if err != nil {
		return false
	}
	declared, isInteger := defaultAt(tree, dir, pointer), value.Kind == document.Int
	switch {
	case !declared.IsNull() && declared.Kind != document.String:
		return false
	case declared.Str() != "":
		return true
	case isInteger:
		return tagKey.MatchString(pointer)
	case !declared.IsNull():
		return true
	}
	return value.Kind != document.Bool && (tagKey.MatchString(pointer) || versionKey.MatchString(pointer))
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
