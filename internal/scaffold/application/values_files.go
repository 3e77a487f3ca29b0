package application

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

var (
	// chartContentDirs are the directories of a chart that hold no values of an environment.
	chartContentDirs = strings.Fields("templates charts crds ci tests")
	// valuesWords describe the type of a values file, not its environment or its chart.
	valuesWords      = slices.Concat(genericWords, strings.Fields("values helm chart charts override overrides vars settings stages"))
	environmentsDirs = strings.Fields("env envs environment environments stages")
)

// A valuesFile is a file that may hold values for a chart.
type valuesFile struct {
	path string
	// label holds the words of its path that distinguish it from the chart's other files: [prod eu] for values/web-prod-eu.yaml.
	label []string
	// certain reports that the file holds values, and is meant for no other chart. Other files are only reported.
	certain bool
	// distant reports that the file is neither in the chart nor beside it.
	distant bool
	// namesChart reports that its path has the name of the chart, and own that no other chart has as good a claim to it.
	namesChart, own bool
}

// valuesFilesOf returns the files of a chart that are named after just an environment, or else after another spelling of it that
// is not among the names. Those in the chart come first, so that the others override them.
func (r *Repository) valuesFilesOf(dir, environment string, names environmentNames) []valuesFile {
	for _, spelling := range spellingsOf(environment) {
		named := r.valuesCandidates(dir, func(f valuesFile) bool {
			rest, found := cutWords(f.label, spelling)
			return found && len(withoutWords(rest, valuesWords)) == 0
		})
		files := filter(named, func(f valuesFile) bool { return f.certain })
		if len(files) > 0 && (spelling == environment || !slices.Contains(names, spelling)) {
			inside := filter(files, func(f valuesFile) bool { return within(f.path, dir) })
			return append(inside, filter(files, func(f valuesFile) bool { return !within(f.path, dir) })...)
		}
	}
	return nil
}

// mentions reports whether the file's path has the name of an environment, in any spelling.
func (f valuesFile) mentions(environment string) bool {
	return slices.ContainsFunc(spellingsOf(environment), func(spelling string) bool {
		_, found := cutWords(f.label, spelling)
		return found
	})
}

// looksUsed reports whether a deployment to one of the environments, or to another one, is likely to pass the file to Helm.
func (f valuesFile) looksUsed(names environmentNames) bool {
	namesEnvironment := slices.ContainsFunc(names, f.mentions) || slices.ContainsFunc(f.label, scaffold.IsCommonEnvironment)
	return namesEnvironment || (!f.distant && slices.Contains(f.label, "values"))
}

// valuesCandidates returns the files that may hold values for the chart in dir. It reads only those whose path passes isWanted.
func (r *Repository) valuesCandidates(dir string, isWanted func(valuesFile) bool) (files []valuesFile) {
	for _, f := range filter(r.valuesPaths(dir), isWanted) {
		if r.manifestAt(f.path).typed {
			continue
		}
		inside := within(f.path, dir)
		top, _, _ := strings.Cut(relative(commonParent(dir, f.path), f.path), "/")
		declared, total := r.countDeclared(dir, f.path)
		inEnvironmentsDir := slices.Contains(environmentsDirs, top)
		hasUsualPlace := inside && (path.Dir(f.path) == dir || inEnvironmentsDir)
		isValues := slices.Contains(f.label, "values") || 2*declared > total || hasUsualPlace
		// A file in another directory that sets none of the chart's values is probably for a published chart.
		isUnrelated := !inside && path.Dir(f.path) != path.Dir(dir) && !f.namesChart
		isForeign := isUnrelated && declared == 0 && total > 0
		isBeside := path.Dir(f.path) == path.Dir(dir)
		f.certain = (f.own || (isBeside && r.needsValuesOf(dir, f.path))) && isValues && !isForeign
		if isValues || (!f.distant && inEnvironmentsDir) {
			files = append(files, f)
		}
	}
	return files
}

// needsValuesOf reports whether the chart in dir has no defaults, and its templates read a value that a file sets. Several such charts
// may share the file.
func (r *Repository) needsValuesOf(dir, file string) bool {
	if len(r.defaultsOf(dir)) > 0 {
		return false
	}
	values := r.mappingAt(file)
	return slices.ContainsFunc(r.dataFiles[path.Join(dir, "templates")], func(template string) bool {
		text, _ := fs.ReadFile(r.tree, template) // an unreadable template reads nothing
		return slices.ContainsFunc(captures(valuesKey, string(text)), func(key string) bool { return has(values, key) })
	})
}

// valuesKey captures the top-level key of a value that a template reads.
var valuesKey = regexp.MustCompile(`\.Values\.(\w+)`)

// countDeclared counts the top-level keys of a file that the chart in dir has a default for, and all of them.
func (r *Repository) countDeclared(dir, file string) (declared, total int) {
	defaults := r.defaultsOf(dir)
	values := r.mappingAt(file)
	for key := range values {
		if has(defaults, key) {
			declared++
		}
	}
	return declared, len(values)
}
