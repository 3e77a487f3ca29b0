package chart

import (
	"io/fs"
	"path"

	"sigs.k8s.io/yaml"
)

// Label returns "NAME-VERSION" of the chart in dir, or "" if it cannot be read. A chart without templates that wraps one
// dependency has the version of that dependency.
func Label(tree fs.FS, dir string) string {
	chart := readVersions(tree, path.Join(dir, "Chart.yaml"))
	if _, err := fs.Stat(tree, path.Join(dir, "templates")); err != nil && len(chart.Dependencies) == 1 {
		if lock := readVersions(tree, path.Join(dir, "Chart.lock")); len(lock.Dependencies) == 1 {
			chart = lock
		}
		chart = chart.Dependencies[0]
	}
	if chart.Version == "" {
		return ""
	}
	return chart.Name + "-" + chart.Version
}

// versions holds the name and version fields of a Chart.yaml or Chart.lock.
type versions struct {
	Name         string     `json:"name"`
	Version      string     `json:"version"`
	Dependencies []versions `json:"dependencies"`
}

// readVersions reads a Chart.yaml or Chart.lock. It returns the zero value if the file is missing or invalid.
func readVersions(tree fs.FS, file string) (v versions) {
	if data, err := fs.ReadFile(tree, file); err != nil || yaml.Unmarshal(data, &v) != nil {
		return versions{}
	}
	return v
}
