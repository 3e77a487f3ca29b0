package application

import (
	"cmp"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/gitopsctr/gitopsctr/internal/base/imageref"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

const (
	chartFile = "Chart.yaml"
	// mainImage is the value in which a chart from helm create takes its image.
	mainImage = "image"
)

// A chart is a Helm chart in the repository, with the values of one environment.
type chart struct {
	dir, name string
	images    []imageValue
}

// chartAt reads the chart in dir with the values files of an environment, which is one of names.
func (r *Repository) chartAt(dir, environment string, names environmentNames) chart {
	values := r.defaultsOf(dir)
	for _, file := range r.valuesFilesOf(dir, environment, names) {
		values = mergeValues(values, r.mappingAt(file.path))
	}
	return chart{dir: dir, name: r.chartName(dir), images: imageValues(nil, values)}
}

// defaultsOf returns the default values of a chart, with those of its local dependencies. parents end a cycle.
func (r *Repository) defaultsOf(dir string, parents ...string) map[string]any {
	values := map[string]any{}
	for key, dependency := range r.dependenciesOf(dir) {
		if dependency != dir && !slices.Contains(parents, dependency) {
			values[key] = r.defaultsOf(dependency, append(parents, dir)...)
		}
	}
	return mergeValues(values, r.mappingAt(path.Join(dir, "values.yaml")))
}

// dependenciesOf returns the directories of the charts that a chart includes with file://, by the key of their values.
func (r *Repository) dependenciesOf(dir string) map[string]string {
	dirs := map[string]string{}
	entries, _ := r.mappingAt(path.Join(dir, chartFile))["dependencies"].([]any)
	for _, entry := range entries {
		fields, _ := entry.(map[string]any)
		name, _ := fields["name"].(string)
		alias, _ := fields["alias"].(string)
		repository, _ := fields["repository"].(string)
		if at, isLocal := strings.CutPrefix(repository, "file://"); isLocal {
			dirs[cmp.Or(alias, name)] = path.Join(dir, at)
		}
	}
	return dirs
}

// dependsOn reports whether the chart in dir has another one as a local dependency.
func (r *Repository) dependsOn(dir, other string) bool {
	return dir != other && slices.Contains(slices.Collect(maps.Values(r.dependenciesOf(dir))), other)
}

// chartName returns "" if dir has no readable chart.
func (r *Repository) chartName(dir string) string {
	name, _ := r.mappingAt(path.Join(dir, chartFile))["name"].(string)
	return name
}

// isInstallable reports whether a chart is neither a library nor a subchart in another chart's charts directory.
func (r *Repository) isInstallable(dir string) bool {
	parent := path.Dir(dir)
	isSubchart := path.Base(parent) == "charts" && r.isChart[path.Dir(parent)]
	return !isSubchart && r.mappingAt(path.Join(dir, chartFile))["type"] != "library"
}

// mergeValues returns the values with the overrides applied. Mappings are merged, as in Helm.
func mergeValues(values, overrides map[string]any) map[string]any {
	merged := map[string]any{}
	maps.Copy(merged, values)
	for key, value := range overrides {
		if nested, ok := value.(map[string]any); ok {
			defaults, _ := merged[key].(map[string]any)
			value = mergeValues(defaults, nested)
		}
		merged[key] = value
	}
	return merged
}

// mappingAt returns nil for a missing or invalid file, which Helm reports when it needs it. Callers must not change the result.
func (r *Repository) mappingAt(file string) map[string]any {
	mapping, known := r.mappings[file]
	if known {
		return mapping
	}
	if data, err := fs.ReadFile(r.tree, file); err != nil || yaml.Unmarshal(data, &mapping) != nil {
		mapping = nil
	}
	r.mappings[file] = mapping
	return mapping
}

// An imageValue is a value in which a chart takes an image, whole or in parts.
type imageValue struct {
	keys []string
	// repository is the chart's default, and registry that of a separate value.
	repository, registry string
	// parts maps the values to set, by their path from the parent of the image's value, to the fields of an image in an Artifact.
	parts map[string]string
}

func (v imageValue) path() string { return strings.Join(v.keys, ".") }

// references returns the values that set the parts to the image which a Unit publishes as target.
func (v imageValue) references(unit, target string) (values []scaffold.ImageValue) {
	for _, part := range slices.Sorted(maps.Keys(v.parts)) {
		keys := slices.Concat(v.keys[:len(v.keys)-1], strings.Split(part, "."))
		values = append(values, scaffold.ImageValue{Keys: keys, Unit: unit, Target: target, Field: v.parts[part]})
	}
	return values
}

// label returns the name that the keys give the image, or "". Only the nearest key counts: api.proxy.image is not the image of api.
func (v imageValue) label() string {
	for _, key := range slices.Backward(v.keys) {
		if key != mainImage {
			return slug(strings.TrimSuffix(key, "Image"))
		}
	}
	return ""
}

// imageValues finds the images in the mapping at a path of a chart's default values.
func imageValues(at []string, values map[string]any) (found []imageValue) {
	inImages := len(at) > 0 && strings.TrimSuffix(at[len(at)-1], "s") == mainImage
	for _, key := range slices.Sorted(maps.Keys(values)) {
		keys := slices.Concat(at, []string{key})
		isImage := key == mainImage || strings.HasSuffix(key, "Image")
		switch value := values[key].(type) {
		case string:
			if isImage {
				found = append(found, textImage(keys, value, values))
			}
		case map[string]any:
			if has(value, "repository") && (isImage || inImages) {
				found = append(found, mappingImage(keys, value))
			} else {
				found = append(found, imageValues(keys, value)...)
			}
		}
	}
	return found
}

// textImage describes an image that is one string. It is only the repository if a sibling has the tag.
func textImage(keys []string, value string, siblings map[string]any) imageValue {
	key := keys[len(keys)-1]
	for _, tag := range []string{key + "Tag", "tag"} {
		if has(siblings, tag) {
			return imageValue{keys, value, "", map[string]string{key: "repository", tag: "tag"}}
		}
	}
	return imageValue{keys, value, "", map[string]string{key: "uri"}}
}

// mappingImage describes an image in parts. It prefers a digest to a tag, because charts that have both often put the tag in a label.
func mappingImage(keys []string, value map[string]any) imageValue {
	key := keys[len(keys)-1]
	repository, _ := value["repository"].(string)
	if hasTag := imageref.Parse(repository).Name != repository; hasTag && !has(value, "registry") { // so the chart cannot append another
		return imageValue{keys, repository, "", map[string]string{key + ".repository": "uri"}}
	}
	parts := map[string]string{key + ".repository": "repository"}
	if has(value, "registry") {
		parts = map[string]string{key + ".registry": "registry", key + ".repository": "path"}
	}
	if has(value, "digest") {
		parts[key+".digest"] = "digest"
	} else {
		parts[key+".tag"] = "tag"
	}
	registry, _ := value["registry"].(string)
	return imageValue{keys, repository, registry, parts}
}

func has(mapping map[string]any, key string) bool {
	_, found := mapping[key]
	return found
}
