package application

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

// A valuesIndex finds the YAML files that may belong to a chart, without comparing every chart with every file.
type valuesIndex struct {
	// chartsBelow holds the Chart.yaml files of the installable charts below each directory.
	chartsBelow map[string][]string
	// naming holds the files whose paths name a chart, by its directory.
	naming map[string][]string
	// looseBelow holds the other files below each directory, without those of the charts below it.
	looseBelow map[string][]string
}

func (r *Repository) newValuesIndex() valuesIndex {
	index := valuesIndex{naming: map[string][]string{}, looseBelow: map[string][]string{}}
	byWord := map[string][]string{}
	for _, file := range r.yamlFiles {
		for _, word := range scaffold.Words(file) {
			byWord[word] = append(byWord[word], file)
		}
	}
	var charts []string
	for _, dir := range filter(r.chartDirs, r.isInstallable) {
		charts = append(charts, path.Join(dir, chartFile))
		for _, words := range [][]string{scaffold.Words(r.chartName(dir)), scaffold.Words(path.Base(dir))} {
			if len(words) == 0 || !isDistinctive(strings.Join(words, "-")) {
				continue
			}
			rarest := slices.MinFunc(words, func(a, b string) int { return cmp.Compare(len(byWord[a]), len(byWord[b])) })
			index.naming[dir] = append(index.naming[dir], filter(byWord[rarest], func(file string) bool { return r.labelled(dir, file).namesChart })...)
		}
	}
	index.chartsBelow = byParents(charts)
	namesChart := setOf(slices.Concat(slices.Collect(maps.Values(index.naming))...))
	for _, file := range filter(r.yamlFiles, func(file string) bool { return !namesChart[file] }) {
		for _, dir := range parents(file) {
			index.looseBelow[dir] = append(index.looseBelow[dir], file)
			if r.isChart[dir] {
				break
			}
		}
	}
	return index
}

// valuesPaths returns the files that may hold values for the chart in dir, judging by their paths alone: those to which it is the
// closest chart, those that name it, and those beside it that name no other.
func (r *Repository) valuesPaths(dir string) []valuesFile {
	files, known := r.valuesByChart[dir]
	if known {
		return files
	}
	index := r.values()
	territory := r.territoryOf(dir)
	names := slices.Concat(filter(r.dataFiles[territory], isYAML), index.naming[dir], index.looseBelow[path.Dir(dir)])
	slices.SortFunc(names, func(a, b string) int { return slices.Compare(strings.Split(a, "/"), strings.Split(b, "/")) })
	for _, file := range slices.Compact(names) {
		inOtherChart := slices.ContainsFunc(parents(file), func(other string) bool { return r.isChart[other] && !within(dir, other) })
		if inOtherChart || isChartContent(dir, file) || !r.includesFile(file) {
			continue
		}
		f := r.labelled(dir, file)
		f.own = f.namesChart || within(file, territory)
		files = append(files, f)
	}
	r.valuesByChart[dir] = files
	return files
}

// territoryOf returns the highest directory around a chart that has no other charts than its dependencies, or else its own.
func (r *Repository) territoryOf(dir string) string {
	isPart := setOf(append(slices.Collect(maps.Values(r.dependenciesOf(dir))), dir))
	for _, parent := range parents(dir) {
		if slices.ContainsFunc(r.values().chartsBelow[parent], func(file string) bool { return !isPart[path.Dir(file)] }) {
			break
		}
		dir = parent
	}
	return dir
}

// isChartContent reports whether a file is a part of the chart in dir, such as a template or its default values.
func isChartContent(dir, file string) bool {
	top, _, _ := strings.Cut(relative(dir, file), "/")
	return top == "values.yaml" || top == chartFile || slices.Contains(chartContentDirs, top)
}

// labelled describes the path of a file as seen from the chart in dir. The label lacks the chart's names.
func (r *Repository) labelled(dir, file string) valuesFile {
	base := commonParent(dir, file)
	stem := strings.TrimSuffix(relative(base, file), path.Ext(file))
	f := valuesFile{path: file, label: scaffold.Words(stem), distant: base != dir && base != path.Dir(dir)}
	for _, name := range filter([]string{r.chartName(dir), path.Base(dir)}, isDistinctive) {
		if rest, found := cutWords(f.label, name); found {
			f.label = rest
			f.namesChart = true
		}
	}
	return f
}

// isDistinctive reports whether a chart's name identifies it in a path, unlike helm or demo.
func isDistinctive(name string) bool {
	return !slices.Contains(valuesWords, name) && !scaffold.IsCommonEnvironment(name)
}
