package kubernetes

import (
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kubernetes/chart"
	"github.com/gitopsctr/gitopsctr/internal/driver/kubernetes/kustomize"
)

// ExternalInputs returns the inputs outside source.path: values files, file:// dependencies and kustomize bases.
func (*Driver) ExternalInputs(s driver.Subject) (parts []driver.Part) {
	how := s.Spec.Get("materialize")
	var references func(tree fs.FS, dir string) []string
	switch how.Get("type").Str() {
	case "helm":
		references = chart.LocalDependencies
	case "kustomize":
		references = kustomize.References
	}
	if s.Tree == nil || references == nil {
		return nil
	}
	root, exists := s.Tree.Real(path.Clean(s.Spec.Path("source", "path").Str()))
	if !exists {
		return nil
	}
	within := func(name, dir string) bool { return dir == "." || strings.HasPrefix(name+"/", dir+"/") }
	add := func(kind, name string) {
		covered := slices.ContainsFunc(parts, func(p driver.Part) bool { return within(name, p.Path) })
		if fs.ValidPath(name) && !within(name, root) && !covered {
			parts = append(parts, driver.Part{Path: name, Name: kind + " " + name})
		}
	}
	for _, file := range stringsOf(how.Get("valuesFiles")) {
		add("file", path.Join(root, file))
	}
	seen := map[string]bool{root: true}
	for queue := []string{root}; len(queue) > 0; queue = queue[1:] {
		for _, reference := range references(s.Tree, queue[0]) {
			name := path.Join(queue[0], reference)
			if !fs.ValidPath(name) {
				continue // rendering reports it
			}
			add("directory", name)
			if target, exists := s.Tree.Real(name); exists && !seen[target] {
				seen[target] = true
				queue = append(queue, target)
			}
		}
	}
	return parts
}
