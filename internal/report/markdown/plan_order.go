package markdown

import (
	"cmp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/graph"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// arrange sorts a plan's Units so that causes come before their effects. The depth of a Unit is the length of the longest chain of
// changing producers that leads to it, so the Units that the user edited have depth 0 and come first.
//
// consumers are the Units that follow a changing producer but change no resource themselves. The page collapses them into one line.
// listed are all other Units.
func arrange(units []report.UnitResult) (listed, consumers []report.UnitResult) {
	var changing graph.Graph
	for _, u := range units {
		if u.Outcome != report.Unchanged {
			changing.Add(u.Unit, u.Producers...)
		}
	}
	depth := map[string]int{}
	for _, name := range changing.Order() {
		for _, producer := range changing.Producers(name) {
			depth[name] = max(depth[name], depth[producer]+1)
		}
	}
	sorted := slices.SortedStableFunc(slices.Values(units), func(a, b report.UnitResult) int {
		return cmp.Or(cmp.Compare(depth[a.Unit], depth[b.Unit]), cmp.Compare(planRank(a), planRank(b)))
	})
	for _, u := range sorted {
		if depth[u.Unit] > 0 && keepsResources(u) {
			consumers = append(consumers, u)
		} else {
			listed = append(listed, u)
		}
	}
	return listed, consumers
}

// keepsResources reports whether a Unit has a plan that changes no resource. The plan may still change outputs.
func keepsResources(u report.UnitResult) bool {
	hasPlan := u.Outcome == report.Planned && !u.Unplanned() && u.Err == ""
	return hasPlan && !u.Changes.ChangesResources() && !u.Teardown()
}

// namedConsumers limits the names in the line of folded consumers.
const namedConsumers = 8

// consumers returns the collapsed section for the consumers that arrange has set apart. It contains their output changes, because the
// review of the plan approves those too.
func (p planPage) consumers(units []report.UnitResult) section {
	s := section{name: "consumer", close: "</details>\n"}
	var names []string
	for _, u := range units {
		name := codeHTML(u.Unit)
		if usesAssumedValues(u) {
			name += " (may change)"
		}
		names = append(names, name)
		text := codeSpan(shorten(u.Unit, 300)) + ": " + u.Predicted() + u.RefreshNote() + "; " + why(u) + "\n\n" +
			p.unitDetails(u, max(1500, p.limit/5/len(units)))
		s.parts = append(s.parts, part{strings.TrimRight(text, "\n") + "\n\n", rankGraph})
	}
	s.open = "\n<details><summary>" + wording.Count(len(units), "consumer") + " without planned resource changes: " +
		wording.Some(names, namedConsumers) + "</summary>\n\n"
	return s
}
