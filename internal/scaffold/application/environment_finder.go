package application

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

// FindEnvironments returns the environments that the directories of sources and the values files name, for a Survey without any.
// Another spelling of fallback, such as prod for production, gets that name. It returns nil unless there are several, and the
// answers keep their objects apart.
func (s Survey) FindEnvironments(fallback string) []string {
	finder := sourceFinder{Repository: s.Repository, project: s.Project, notes: &scaffold.Notes{}}
	known := environmentNames{fallback}
	var names []string
	for _, name := range finder.suggestedEnvironments() {
		if known.named(name) == "" {
			known = append(known, name)
		}
		names = append(names, known.named(name))
	}
	names = scaffold.InReleaseOrder(names)
	if len(names) < 2 {
		return nil
	}
	for _, name := range names {
		s.Environments = append(s.Environments, Environment{Name: name})
	}
	p := newProposer(s)
	err := p.draftAll()
	if err != nil && slices.Contains(names, fallback) {
		return names // so that Propose lists them when it refuses the answer
	}
	mayOverlap := func(d *draft) bool {
		lacksAnswer := d.source != nil && d.overlap == accepted && len(d.missing()) > 0
		return d.overlap == clashes || lacksAnswer
	}
	if err != nil || slices.ContainsFunc(p.drafts, mayOverlap) {
		return nil
	}
	return names
}

// suggestedEnvironments returns the usual names of environments that occur side by side: as directories with one parent, or among
// the values files. A lone directory named demo or dev-tools suggests none.
func (f sourceFinder) suggestedEnvironments() (names []string) {
	siblings := map[string][]string{}
	var ofValues []string
	for _, s := range f.sources() {
		if dir := f.environmentDir(s); dir != "" {
			name := strings.Join(withoutWords(scaffold.Words(path.Base(dir)), genericWords), "-")
			siblings[path.Dir(dir)] = append(siblings[path.Dir(dir)], name)
		} else if s.form == chartForm && s.partOf == "" && f.names.setAside(s.dir) == "" {
			ofValues = append(ofValues, f.environmentsOfValues(s.dir)...)
		}
	}
	for _, group := range append(slices.Collect(maps.Values(siblings)), ofValues) {
		if group := distinct(group, slug); len(group) > 1 {
			names = append(names, group...)
		}
	}
	return scaffold.InReleaseOrder(names)
}

// environmentDir returns the directory that names the environment of a source, or "". It ignores a name that is unusual for an
// environment, such as local, and the sources among tests.
func (f sourceFinder) environmentDir(s source) string {
	if f.names.ofDir(s.environment) == "" || (environmentNames{s.environment}).setAside(s.dir) != "" {
		return ""
	}
	for _, dir := range append([]string{s.dir}, parents(s.dir)...) {
		if path.Base(dir) == s.environment {
			return dir
		}
	}
	return ""
}

// environmentsOfValues returns the environments after which the values files of a chart are named.
func (r *Repository) environmentsOfValues(dir string) (names []string) {
	nameOf := func(f valuesFile) string { return strings.Join(withoutWords(f.label, valuesWords), "-") }
	for _, f := range r.valuesCandidates(dir, func(f valuesFile) bool { return scaffold.IsCommonEnvironment(nameOf(f)) }) {
		if f.certain {
			names = append(names, nameOf(f))
		}
	}
	return names
}
