package chart

import (
	"errors"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"helm.sh/helm/v4/pkg/chart/common"
	"helm.sh/helm/v4/pkg/chart/loader/archive"
	chart "helm.sh/helm/v4/pkg/chart/v2"
	chartloader "helm.sh/helm/v4/pkg/chart/v2/loader"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Teams keep the values files of all environments in the chart's directory, so Helm loads them as files of the chart. They affect a
// release only if it names them, or if a template reads them through .Files. This file rules that out.

// Ignores reports whether a file of the tree is a values file in the chart in dir that no template can read. valuesFiles and values are the
// Unit's own files and strings, which a chart may render with tpl. tree may be nil.
func Ignores(tree driver.Tree, dir string, valuesFiles, values []string, file string) bool {
	dir = path.Clean(dir)
	name, inside := strings.CutPrefix(file, dir+"/")
	if tree == nil || (!inside && dir != ".") || !mayBeValuesFile(name) {
		return false
	}
	reader := templateReader{tree: tree, seen: map[string]bool{}}
	c, err := reader.load(dir)
	if err != nil || slices.ContainsFunc(reader.dependencies, func(dir string) bool { return strings.HasPrefix(file, dir+"/") }) {
		return false
	}
	values = slices.Clone(values)
	for _, own := range valuesFiles {
		data, err := tree.ReadFile(path.Join(dir, own))
		if err != nil {
			return false
		}
		values = append(values, string(data))
	}
	return !mayReadFiles(c, values)
}

// HasDigest reports whether a chart would have a digest with the values files of an earlier chart, and no template can read those. The two
// then render the same. valuesFiles and values are the Unit's own; a change of these files is a change of the chart.
//
// Helm stores the plain files of a chart with each revision, so earlier may come from the history of a release.
func HasDigest(c *chart.Chart, digest string, earlier *chart.Chart, valuesFiles []string, values map[string]any) bool {
	if earlier == nil || mayReadFiles(c, stringsIn(values)) {
		return false
	}
	isOthers := func(f *common.File) bool {
		return mayBeValuesFile(f.Name) && !slices.ContainsFunc(valuesFiles, func(own string) bool { return path.Clean(own) == f.Name })
	}
	mixed := *c
	mixed.Raw = slices.DeleteFunc(slices.Clone(c.Raw), isOthers)
	for _, f := range earlier.Files {
		if isOthers(f) {
			mixed.Raw = append(mixed.Raw, f)
		}
	}
	// This is the order in which Helm's loader walks a directory.
	slices.SortFunc(mixed.Raw, func(a, b *common.File) int {
		return slices.Compare(strings.Split(a.Name, "/"), strings.Split(b.Name, "/"))
	})
	return Digest(&mixed) == digest
}

// helmFiles are the files and directories of a chart that have a meaning for Helm, and could be taken for values files.
var helmFiles = []string{"Chart.yaml", "requirements.yaml", "values.yaml", "values.schema.json", "templates", "charts", "crds"}

// mayBeValuesFile reports whether a path in a chart is that of a YAML or JSON file that Helm does not interpret.
func mayBeValuesFile(name string) bool {
	top, _, _ := strings.Cut(name, "/")
	return slices.Contains([]string{".yaml", ".yml", ".json"}, path.Ext(name)) && !slices.Contains(helmFiles, top)
}

var (
	filesObject   = regexp.MustCompile("\\.Files\\b|[\"`]Files\\\\?[\"`]")
	namedTemplate = regexp.MustCompile("\\b(define|block|include|template)\\s+\\\\?[\"`]([^\"`\\\\]+)")
)

// mayReadFiles reports whether a template may read the plain files of a chart. A dependency has its own files, and gets those of the chart
// only when the chart calls one of its named templates.
func mayReadFiles(c *chart.Chart, values []string) bool {
	texts := slices.Concat(textsOf(c), values)
	if slices.ContainsFunc(texts, filesObject.MatchString) {
		return true
	}
	defined, called := map[string]bool{}, []string{}
	for _, text := range texts {
		for _, match := range namedTemplate.FindAllStringSubmatch(text, -1) {
			if action, name := match[1], match[2]; action == "define" || action == "block" {
				defined[name] = true
			} else {
				called = append(called, name)
			}
		}
	}
	callsDependency := slices.ContainsFunc(called, func(name string) bool { return !defined[name] })
	return callsDependency && dependencyMayUseFiles(c)
}

// dependencyMayUseFiles reports whether a direct or indirect dependency of a chart uses .Files, or is not loaded.
func dependencyMayUseFiles(c *chart.Chart) bool {
	for _, wanted := range c.Metadata.Dependencies {
		if !slices.ContainsFunc(c.Dependencies(), func(d *chart.Chart) bool { return d.Name() == wanted.Name }) {
			return true
		}
	}
	return slices.ContainsFunc(c.Dependencies(), func(d *chart.Chart) bool {
		return slices.ContainsFunc(textsOf(d), filesObject.MatchString) || dependencyMayUseFiles(d)
	})
}

// textsOf returns the templates of a chart, and the strings in its default values.
func textsOf(c *chart.Chart) []string {
	texts := stringsIn(c.Values)
	for _, template := range c.Templates {
		texts = append(texts, string(template.Data))
	}
	return texts
}

func stringsIn(value any) (texts []string) {
	switch v := value.(type) {
	case string:
		return []string{v}
	case []any:
		for _, item := range v {
			texts = append(texts, stringsIn(item)...)
		}
	case map[string]any:
		for key, item := range v {
			texts = append(append(texts, key), stringsIn(item)...)
		}
	}
	return texts
}

// A templateReader loads the templates and default values of a chart from a source tree, with the dependencies that the tree has.
type templateReader struct {
	tree driver.Tree
	// seen has the directories that were read, with links resolved. It ends loops of links and of dependencies.
	seen map[string]bool
	// dependencies are the directories of the file:// dependencies.
	dependencies []string
}

func (r *templateReader) load(dir string) (*chart.Chart, error) {
	var files []*archive.BufferedFile
	err := fs.WalkDir(r.tree, dir, func(at string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		name := strings.TrimPrefix(at, dir+"/")
		top, _, _ := strings.Cut(name, "/")
		switch needed := at == dir || slices.Contains(helmFiles, top); {
		case entry.IsDir() && needed:
			return r.enter(at)
		case entry.IsDir():
			return fs.SkipDir
		case needed:
			data, err := r.tree.ReadFile(at)
			files = append(files, &archive.BufferedFile{Name: name, Data: data})
			return err
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	c, err := chartloader.LoadFiles(files)
	if err != nil {
		return nil, err
	}
	for _, local := range slices.Compact(slices.Sorted(slices.Values(LocalDependencies(r.tree, dir)))) {
		at, exists := r.tree.Real(path.Join(dir, local))
		if !exists {
			continue
		}
		r.dependencies = append(r.dependencies, at)
		if dependency, err := r.load(at); err == nil { // otherwise it counts as not loaded
			c.AddDependency(dependency)
		}
	}
	return c, nil
}

func (r *templateReader) enter(dir string) error {
	target, _ := r.tree.Real(dir)
	if r.seen[target] {
		return errors.New("a directory is reached twice")
	}
	r.seen[target] = true
	return nil
}
