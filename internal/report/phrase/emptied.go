package phrase

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// PromotesNothing reports whether a run is an emptied promotion, or its plan, and has no other work or failure to report.
func PromotesNothing(run report.Run) bool {
	if run.Emptied == nil || hasFailed(run) || run.Proposed {
		return false
	}
	return len(GroupingOf(run).In(run.Units, Unchanged, Postponed, Removed)) == len(run.Units)
}

// emptiedHeadline counts the services that a promotion has not released.
func (s Style) emptiedHeadline(run report.Run) Headline {
	held, others := len(run.Emptied.Held), 0
	for _, service := range run.LeftOut {
		switch {
		case run.Emptied.Holds(service.Service):
		case service.OnHold:
			held++
		default:
			others++
		}
	}
	var causes clauses
	causes.count(held, "service is on hold", "services are on hold")
	causes.count(others, "service is left out", "services are left out")
	return Headline{Paused, detailed("Nothing is promoted to "+s.name(run.Environment), causes.String())}
}

// Holds says who has placed some holds, when and why.
func (s Style) Holds(events []report.HoldEvent) string {
	var texts []string
	for _, h := range events {
		act := "put it on hold"
		if h.Rollback {
			act = "rolled it back"
		}
		event := fmt.Sprintf("%s %s on %s", cmp.Or(s.name(h.By), "an unknown user"), act, h.At.UTC().Format("2 January"))
		texts = append(texts, detailed(event, s.Text(clip(h.Reason, longestReason))))
	}
	return strings.Join(texts, "; ")
}
