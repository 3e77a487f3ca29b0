package markdown

import (
	"cmp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/graph"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// arrange sorts a plan's Units by the length of the chain of changes that leads to each, so that the edited ones come first.
// It separates the consumers that change no resource.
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
	for _, u := range slices.SortedStableFunc(slices.Values(units), func(a, b report.UnitResult) int {
		return cmp.Or(cmp.Compare(depth[a.Unit], depth[b.Unit]), cmp.Compare(planRank(a), planRank(b)))
	}) {
		if depth[u.Unit] > 0 && keepsResources(u) {
			consumers = append(consumers, u)
		} else {
			listed = append(listed, u)
		}
	}
	return listed, consumers
}

// keepsResources reports whether a Unit was planned, and its plan changes outputs at most.
func keepsResources(u report.UnitResult) bool {
	hasPlan := u.Outcome == report.Planned && !u.Unplanned() && u.Err == ""
	return hasPlan && !u.Changes.ChangesResources() && !u.Teardown()
}

// namedConsumers limits the names in the line of folded consumers.
const namedConsumers = 8

// consumers folds Units into one line. It expands to their output changes, because a review covers those too.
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
