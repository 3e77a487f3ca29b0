package application

import (
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"
)

const (
	chartFile = "Chart.yaml"
	// mainImage is the value in which a chart from helm create takes its image.
	mainImage = "image"
)

// A chart is a Helm chart in the repository.
type chart struct {
	dir, name string
	library   bool
	images    []imageValue
}

// readChart reads the chart in dir with the values files of an environment. It returns false if there is no readable one.
func readChart(tree fs.FS, dir, environment string) (chart, bool) {
	metadata := readMapping(tree, path.Join(dir, chartFile))
	name, _ := metadata["name"].(string)
	values := readMapping(tree, path.Join(dir, "values.yaml"))
	for _, file := range valuesFiles(tree, dir, environment) {
		values = mergeValues(values, readMapping(tree, path.Join(dir, file)))
	}
	return chart{dir: dir, name: name, library: metadata["type"] == "library", images: imageValues(nil, values)}, slug(name) != ""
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

// readMapping returns nil for a missing or invalid file, which Helm reports when it needs it.
func readMapping(tree fs.FS, file string) (mapping map[string]any) {
	data, err := fs.ReadFile(tree, file)
	if err != nil || yaml.Unmarshal(data, &mapping) != nil {
		return nil
	}
	return mapping
}

// installableCharts returns the charts among the files, except libraries and the subcharts in another chart's charts directory.
func installableCharts(tree fs.FS, files []string, environment string) (charts []chart) {
	for _, file := range files {
		parent := path.Dir(path.Dir(file))
		isSubchart := path.Base(parent) == "charts" && slices.Contains(files, path.Join(path.Dir(parent), chartFile))
		if path.Base(file) != chartFile || isSubchart {
			continue
		}
		if c, ok := readChart(tree, path.Dir(file), environment); ok && !c.library {
			charts = append(charts, c)
		}
	}
	return charts
}

// otherSpellings maps the name of an environment to its usual short or long form.
var otherSpellings = map[string]string{"dev": "development", "development": "dev", "prod": "production", "production": "prod"}

// valuesFiles returns the files in a chart's directory that are named after an environment, or else after its other spelling.
func valuesFiles(tree fs.FS, dir, environment string) []string {
	files := filesNamedAfter(tree, dir, environment)
	if other, ok := otherSpellings[environment]; ok && len(files) == 0 {
		return filesNamedAfter(tree, dir, other)
	}
	return files
}

func filesNamedAfter(tree fs.FS, dir, environment string) (files []string) {
	for stem := range strings.FieldsSeq("values-* values.* values_* values/* *-values *.values *") {
		for _, extension := range []string{".yaml", ".yml"} {
			if name := strings.Replace(stem, "*", environment, 1) + extension; isFile(tree, path.Join(dir, name)) {
				files = append(files, name)
			}
		}
	}
	return files
}

// An imageValue is a value in which a chart takes an image, whole or in parts.
type imageValue struct {
	keys []string
	// repository is the chart's default.
	repository string
	// parts maps the values to set, by their path from the parent of the image's value, to the fields of an image in an Artifact.
	parts map[string]string
}

func (v imageValue) path() string { return strings.Join(v.keys, ".") }

// mayBeOwn reports whether the default may stand for an image of the repository. A bare name such as redis is an official image,
// but nginx is the placeholder of helm create.
func (v imageValue) mayBeOwn() bool {
	return v.repository == "" || v.repository == "nginx" || strings.Contains(v.repository, "/")
}

// names returns the names that the image may have: that of the default repository, and the keys of the value.
func (v imageValue) names() []string {
	repository, _, _ := strings.Cut(path.Base(v.repository), ":")
	names := []string{slug(repository)}
	for _, key := range slices.Backward(v.keys) {
		if key != mainImage { // only the nearest key names the image: api.proxy.image is not the image of api
			return append(names, slug(strings.TrimSuffix(key, "Image")))
		}
	}
	return names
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
			return imageValue{keys, value, map[string]string{key: "repository", tag: "tag"}}
		}
	}
	return imageValue{keys, value, map[string]string{key: "uri"}}
}

// mappingImage describes an image in parts. It prefers a digest to a tag, because charts that have both often put the tag in a label.
func mappingImage(keys []string, value map[string]any) imageValue {
	key := keys[len(keys)-1]
	repository, _ := value["repository"].(string)
	if hasTag := repositoryOf(repository) != repository; hasTag && !has(value, "registry") { // so the chart cannot append another
		return imageValue{keys, repository, map[string]string{key + ".repository": "uri"}}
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
	return imageValue{keys, repository, parts}
}

func has(mapping map[string]any, key string) bool {
	_, found := mapping[key]
	return found
}
