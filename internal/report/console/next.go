package console

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// remedies has the words for each reason why Units wait, in the order in which the NEXT line lists them. %s stands for the Units' names.
var remedies = []struct {
	remedy report.Remedy
	words  string
}{
	{report.RemedyConverge, "converge finishes the deletion of %s"},
	{report.RemedyRollback, "converge continues the rollback of %s"},
	{report.RemedyApply, "apply or converge publishes %s"},
	{report.RemedyMerge, "apply or converge proposes, and merging publishes %s"},
	{report.RemedyPromote, "promote again for %s"},
	{report.RemedyConsumer, "delete or change the consumers of %s first"},
	{report.RemedyRecover, "an operator must recover %s"},
	{"", "%s waits for upstream observations"},
}

// next returns the NEXT line (docs/spec/inspection.md, section 6): the ready Units, or the remedies for waiting ones.
func next(run report.Run) string {
	locked := flagged(run.Status, report.FlagLocked, report.FlagRunning)
	var ready []string
	waits := map[report.Remedy][]string{}
	materialized := false
	invalid := false
	for _, r := range run.Units {
		if slices.Contains(locked, r.Unit) {
			continue
		}
		switch r.State {
		case report.Ready:
			ready = append(ready, r.Unit)
		case report.Wait:
			waits[r.Remedy] = append(waits[r.Remedy], r.Unit)
		case report.Invalid:
			invalid = true
		case report.Materialized:
			materialized = true
		}
	}
	switch {
	case len(ready) > 0:
		return convergeCommand(run) + " runs " + wording.Some(ready, 3)
	case len(locked) > 0:
		return "none ready; a lease locks " + wording.Some(locked, 3)
	case invalid:
		return "none ready; evidence was changed: see INVALID"
	case len(waits) == 1 && len(waits[""]) > 0:
		return "none ready; waiting for upstream observations"
	case len(waits) > 0:
		var parts []string
		for _, r := range remedies {
			if names := waits[r.remedy]; len(names) > 0 {
				parts = append(parts, fmt.Sprintf(r.words, wording.Some(names, 5)))
			}
		}
		return "none ready; " + strings.Join(parts, "; ")
	}
	if pushed := nextForPushed(run); pushed != "" {
		return pushed
	}
	if materialized {
		return "none; all units are complete"
	}
	return "none; all units are clean"
}

// nextForPushed returns the step that deploys the pushed changes, or "" if there are none.
func nextForPushed(run report.Run) string {
	if run.Status == nil {
		return ""
	}
	undeployed := run.Status.Undeployed
	promotion := run.Status.Promotion
	switch {
	case undeployed != nil && undeployed.Error != "":
		return "none ready; the pushed documents cannot be compared"
	case undeployed != nil && len(undeployed.Changes) > 0:
		return convergeCommand(run) + " applies the pushed changes"
	case promotion != nil && len(promotion.Changes) > 0:
		return fmt.Sprintf("gitopsctr promote --from-environment %s --to-environment %s --plan", promotion.Source, run.Environment)
	}
	return ""
}

func convergeCommand(run report.Run) string { return "gitopsctr converge -e " + run.Environment }

// flagged returns the Units that have any of the flags. status may be nil.
func flagged(status *report.EnvironmentStatus, flags ...report.Flag) (names []string) {
	if status == nil {
		return nil
	}
	for _, u := range status.Units {
		if u.Has(flags...) {
			names = append(names, u.Unit)
		}
	}
	return names
}
