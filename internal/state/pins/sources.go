package pins

import (
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/origin"
)

// Sources are the commits that a desired state was made from, by subject. A subject is one of these:
//
//	UNIT            the files of a Unit, by its qualified name
//	UNIT:promoted   the files that a proven promotion gave it, if its document has others, as while it waits
//	UNIT:documents  the documents that a proven promotion gave it
//	NAME:template   the source of a StackTemplate
//	:documents      the documents of the last promotion
type Sources map[string]string

// SourcesOf returns the Sources of a desired state. It omits those of invalid documents and records, which their own readers report.
func SourcesOf(state *observed.State, promotions origin.Records) Sources {
	sources := Sources{}
	promoted, _ := promotions.Promoted()
	for _, name := range state.Names() {
		sources[name] = state.Unit(name).SourceRevision()
		sources[name+":documents"] = promoted.Unit(name).Promotion.SpecificationRevision
	}
	for _, name := range slices.Concat(state.Names(), state.Blocks.Units()) {
		if files := promoted.Unit(name).Revision; files != sources[name] {
			sources[name+promotedSuffix] = files
		}
	}
	roots, _ := state.Roots.All()
	for _, root := range roots {
		if root.Kind == "StackTemplate" {
			sources[root.Metadata.Name+":template"] = root.SourceRevision()
		}
	}
	if last, _ := promotions.Last(); last != nil {
		sources[":documents"] = last.SpecificationRevision
	}
	maps.DeleteFunc(sources, func(_, commit string) bool { return commit == "" })
	return sources
}
