package application

import (
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

// chartWords say only that a directory has a chart.
var chartWords = strings.Fields("chart charts helm")

// separateRelease names a draft's release after its directory if another chart of the environment has that release, and shares nothing
// else with it. Teams copy a chart for a new service and keep its name, because their jobs name the release.
func (p *proposer) separateRelease(d *draft, e Environment) {
	holderOf := func(release string) *resource.AuthoredUnit {
		for _, name := range slices.Sorted(maps.Keys(e.Units)) {
			u := e.Units[name]
			if u.Spec.Get("releaseName").Str() == release && settingOf(u, contextFlag) == d.KubeContext && settingOf(u, namespaceFlag) == d.Namespace {
				return u
			}
		}
		return nil
	}
	holder := holderOf(d.ReleaseName)
	if holder == nil || !p.sharesOnlyName(*d.source, sourcePathOf(holder), e) {
		return
	}
	words := scaffold.Words(p.finder().sourceAt(chartForm, d.source.dir).name)
	d.ReleaseName = strings.Join(withoutWords(words, append(scaffold.Words(d.source.name), chartWords...)), "-")
	if d.ReleaseName == "" || holderOf(d.ReleaseName) != nil {
		d.ReleaseName = d.Name
	}
	d.Notes.Add(noteSameChartName, d.place+" (like "+sourcePathOf(holder)+")")
}

// sharesOnlyName reports whether two charts of one name seem to be different applications. They are the same if they have an image of
// their own in common, or if one is the other's variant for an environment.
func (p *proposer) sharesOnlyName(s source, otherDir string, e Environment) bool {
	others := filter(p.sourcesByName[s.name], func(other source) bool { return other.dir == otherDir })
	if len(others) == 0 || others[0].environment != s.environment {
		return false
	}
	imagesOf := func(dir string) []string {
		own := filter(p.slots[e.Name], func(s *slot) bool {
			return s.source.dir == dir && s.repository != "" && !isStock(s.repository) && !isPlaceholder(s.repository)
		})
		return distinct(own, func(s *slot) string { return s.repository })
	}
	inOther := setOf(imagesOf(otherDir))
	return !slices.ContainsFunc(imagesOf(s.dir), func(image string) bool { return inOther[image] })
}
