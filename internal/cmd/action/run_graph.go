package action

import (
	"github.com/gitopsctr/gitopsctr/internal/base/graph"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// Colours of Units in the graph of a run, which stand out on light and dark pages.
const (
	red    = "fill:#ffebe9,stroke:#cf222e,color:#1f2328"
	green  = "fill:#dafbe1,stroke:#1a7f37,color:#1f2328"
	yellow = "fill:#fff8c5,stroke:#9a6700,color:#1f2328"
	blue   = "fill:#ddf4ff,stroke:#0969da,color:#1f2328"
)

//exhaustive:enforce
var colours = map[report.Outcome]string{
	report.Unchanged:        "",
	report.Restamped:        "",
	report.Applied:          green,
	report.PartlyApplied:    green,
	report.Planned:          blue,
	report.Verified:         green,
	report.Drifted:          yellow,
	report.Destroyed:        red,
	report.Waiting:          yellow,
	report.Locked:           yellow,
	report.Abandoned:        yellow,
	report.Stuck:            yellow,
	report.Unconfirmed:      yellow,
	report.Failed:           red,
	report.Blocked:          red,
	report.Skipped:          yellow,
	report.BlockedUnrelated: yellow,
}

// dependencyGraph returns a Mermaid graph of the affected Units and their neighbours, and its number of nodes. It returns "" if
// there are no edges.
func dependencyGraph(run report.Run) (text string, size int) {
	outcomes := map[string]report.Outcome{}
	shown := map[string]bool{}
	for _, u := range run.Units {
		outcomes[u.Unit] = u.Outcome
	}
	affected := func(unit string) bool { return colours[outcomes[unit]] != "" }
	for _, u := range run.Units {
		for _, producer := range u.Producers {
			if affected(u.Unit) || affected(producer) {
				shown[u.Unit] = true
				shown[producer] = true
			}
		}
	}
	g := &graph.Graph{}
	for _, u := range run.Units {
		if !shown[u.Unit] && !affected(u.Unit) {
			continue
		}
		var producers []string
		for _, producer := range u.Producers {
			if affected(u.Unit) || affected(producer) {
				producers = append(producers, producer)
			}
		}
		g.Add(u.Unit, producers...)
	}
	if len(g.Edges()) == 0 {
		return "", 0
	}
	return g.Mermaid(func(unit string) string { return colours[outcomes[unit]] }), len(g.Nodes())
}
