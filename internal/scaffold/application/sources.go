package application

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

// A form is a way to describe the objects of an application.
type form int

const (
	chartForm form = iota
	overlayForm
	plainForm
)

// A source is a chart, an overlay or a directory of plain manifests. An overlay is a kustomization that is deployed, as opposed to a
// base or a component.
type source struct {
	form form
	dir  string
	// environment is the environment that its path names, or "" if it serves all. It need not be one of the Project's.
	environment string
	// name is the same for an application's sources in all environments.
	name string
	// partOf is the directory of a chart that has this one as a dependency, or "".
	partOf string
}

func (s source) kind() string {
	if s.form == chartForm {
		return releaseKind
	}
	return manifestsKind
}

// A sourceFinder lists the sources of a repository, and notes the files that it cannot use.
type sourceFinder struct {
	*Repository
	names environmentNames
	// project names a source whose path provides no name.
	project string
	notes   *scaffold.Notes
}

// sources returns the sources in the order in which they are preferred, if several deploy one workload: those of one environment
// first, and then charts, overlays and plain manifests.
func (f sourceFinder) sources() []source {
	f.notes.Add(noteTemplate, filter(f.templates, f.isManifestTemplate)...)
	all := slices.Concat(f.charts(), f.overlays(), f.plainSources())
	return slices.Concat(filter(all, func(s source) bool { return s.environment != "" }), filter(all, func(s source) bool { return s.environment == "" }))
}

// isManifestTemplate reports whether a template outside charts and tests yields Kubernetes objects.
func (f sourceFinder) isManifestTemplate(file string) bool {
	isInChart := isBelowAny(file, f.isChart) || (f.isChart["."] && within(file, "templates"))
	if isInChart || isFixture(path.Dir(file), f.names...) || !f.includesFile(file) {
		return false
	}
	return f.manifestAt(file).typed && !f.manifestAt(file).forTool
}

func (f sourceFinder) charts() (charts []source) {
	for _, dir := range filter(f.chartDirs, f.isInstallable) {
		if !f.includes(dir) {
			continue
		}
		name := slug(f.chartName(dir))
		if name == "" {
			f.notes.Add(noteUnreadable, path.Join(dir, chartFile))
			continue
		}
		// A chart may well be called demo, so its own directory counts only if it has the name of a Project's environment.
		environment := cmp.Or(f.names.named(path.Base(dir)), f.sourceAt(chartForm, path.Dir(dir)).environment)
		charts = append(charts, source{form: chartForm, dir: dir, environment: environment, name: name})
	}
	partOf := map[string]string{}
	for _, c := range slices.Backward(charts) {
		for _, dependency := range f.dependenciesOf(c.dir) {
			if dependency != c.dir {
				partOf[dependency] = c.dir
			}
		}
	}
	for i, c := range charts {
		charts[i].partOf = partOf[c.dir]
	}
	return charts
}

// overlays returns the kustomizations that no other one includes, and those that an overlay of another environment extends.
func (f sourceFinder) overlays() []source {
	var all []source
	for _, dir := range filter(f.kustomizationDirs, f.includes) {
		if f.kustomizationAt(dir) == nil {
			f.notes.Add(noteUnreadable, dir)
			continue
		}
		all = append(all, f.sourceAt(overlayForm, dir))
	}
	includers := map[string][]source{}
	for _, s := range all {
		for _, base := range f.kustomizationAt(s.dir).bases {
			includers[base] = append(includers[base], s)
		}
	}
	return f.withSiblingEnvironments(filter(all, func(s source) bool { return !f.kustomizationAt(s.dir).component && !f.isBase(s, includers) }), all)
}

// isBase reports whether a kustomization is deployed only as a part of another one. That also holds for one that merely lists
// the bases which an environment's overlay includes one by one. includers are the kustomizations that include each directory.
func (f sourceFinder) isBase(s source, includers map[string][]source) bool {
	getsUnit := func(other source) bool { return !scaffold.IsHidden(other.dir) || scaffold.IsHidden(s.dir) }
	replaces := func(other source) bool {
		return getsUnit(other) && (s.environment == "" || s.environment == other.environment)
	}
	if slices.ContainsFunc(includers[s.dir], replaces) {
		return true
	}
	isOfEnvironment := func(other source) bool { return getsUnit(other) && other.environment != "" }
	return s.environment == "" && slices.ContainsFunc(f.kustomizationAt(s.dir).bases, func(base string) bool {
		return path.Dir(base) == s.dir && slices.ContainsFunc(includers[base], isOfEnvironment)
	})
}

// withSiblingEnvironments takes a source that lies beside that of an environment for an environment too, as overlays/local beside
// overlays/prod.
func (f sourceFinder) withSiblingEnvironments(sources, siblings []source) []source {
	named := groupBy(filter(siblings, func(s source) bool { return s.environment != "" }), func(s source) string { return path.Dir(s.dir) })
	for i, s := range sources {
		if s.environment == "" && s.dir != "." && len(named[path.Dir(s.dir)]) > 0 {
			sources[i].environment = path.Base(s.dir)
			sources[i].name = f.sourceAt(s.form, path.Dir(s.dir)).name
		}
	}
	return sources
}

// plainSources returns the directories of plain manifests that have a workload, and notes the manifests outside them.
func (f sourceFinder) plainSources() (sources []source) {
	files := filter(f.plain(), f.includesFile)
	isSample := func(file string) bool { return f.names.setAside(path.Dir(file)) != "" }
	dirs := f.plainDirs(filter(files, func(file string) bool { return !isSample(file) }), f.names)
	hasUnit := setOf(dirs)
	isLeft := func(file string) bool { return !hasUnit[path.Dir(file)] && !isBelowAny(file, hasUnit) }
	dirs = append(dirs, f.plainDirs(filter(filter(files, isSample), isLeft), f.names)...) // they get a Unit only on request
	for _, dir := range dirs {
		hasUnit[dir] = true
		sources = append(sources, f.sourceAt(plainForm, dir))
	}
	for _, file := range filter(files, isLeft) {
		switch manifest := f.manifestAt(file); {
		case isSample(file):
		case manifest.invalid:
			f.notes.Add(noteInvalidManifest, file)
		case manifest.forController:
			f.notes.Add(noteControllerFile, file)
		default:
			f.notes.Add(noteNoWorkload, file)
		}
	}
	return sources
}

// sourceAt splits the path of a source into an environment and a name.
func (f sourceFinder) sourceAt(form form, dir string) source {
	s := source{form: form, dir: dir}
	var name []string
	for element := range strings.SplitSeq(dir, "/") {
		isGeneric := len(withoutWords(scaffold.Words(element), genericWords)) == 0
		if environment := f.names.ofDir(element); environment != "" {
			s.environment = environment
		} else if !isGeneric {
			name = append(name, element)
		}
	}
	s.name = cmp.Or(slug(strings.Join(name, "-")), slug(f.project))
	return s
}
