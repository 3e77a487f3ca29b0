package chart

import (
	"regexp"
	"slices"

	chart "helm.sh/helm/v4/pkg/chart/v2"
)

// clusterRead matches a template action that uses lookup or .Capabilities.APIVersions.
var clusterRead = regexp.MustCompile(`\{\{(?:[^}]|\}[^}])*(?:\blookup\s|\.APIVersions\b)`)

// ReadsCluster reports whether a chart or one of its dependencies may read the objects or types of the cluster. It also searches
// values and plain files, which a chart may render with tpl.
func ReadsCluster(c *chart.Chart, values map[string]any) bool {
	texts := slices.Concat(textsOf(c), stringsIn(values))
	for _, f := range c.Files {
		texts = append(texts, string(f.Data))
	}
	return slices.ContainsFunc(texts, clusterRead.MatchString) ||
		slices.ContainsFunc(c.Dependencies(), func(d *chart.Chart) bool { return ReadsCluster(d, nil) })
}
