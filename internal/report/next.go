package report

import (
	"fmt"
	"strings"
)

// A Remedy is what makes a waiting Unit go on.
type Remedy string

// The remedies. The zero value is a Unit that waits for what others do.
const (
	RemedyApply    Remedy = "apply"    // the desired ref does not have what the documents and the evidence make of it
	RemedyMerge    Remedy = "merge"    // the same, behind a change gate
	RemedyPromote  Remedy = "promote"  // the promotion that it reads from is not there, or does not hold any more
	RemedyConverge Remedy = "converge" // its deletion has only to be carried out
	RemedyConsumer Remedy = "consumer" // its deletion waits for Units that read from it
	RemedyRecover  Remedy = "recover"  // somebody has to say what became of it
)

// remedied are the remedies in the order of the NEXT line, with their words.
var remedied = []struct {
	remedy Remedy
	words  string
}{
	{RemedyConverge, "converge finishes the deletion of %s"},
	{RemedyApply, "apply or converge publishes %s"},
	{RemedyMerge, "apply proposes, and merging publishes %s"},
	{RemedyPromote, "promote again for %s"},
	{RemedyConsumer, "what reads from %s has to go or change first"},
	{RemedyRecover, "an operator must recover %s"},
	{"", "%s waits for upstream observations"},
}

// next is the text of the NEXT line (H 6, 6): what converge runs first, else what makes the waiting Units go on.
func next(run Run) string {
	var ready []string
	waits := map[Remedy][]string{}
	materialized, invalid := false, false
	for _, r := range run.Units {
		switch r.State {
		case Ready:
			ready = append(ready, r.Unit)
		case Wait:
			waits[r.Remedy] = append(waits[r.Remedy], r.Unit)
		case Invalid:
			invalid = true
		case Materialized:
			materialized = true
		}
	}
	switch {
	case len(ready) > 0:
		return strings.Join(ready, ", ")
	case invalid:
		return "none ready; evidence was changed: see INVALID"
	case len(waits) == 1 && len(waits[""]) > 0:
		return "none ready; waiting for upstream observations"
	case len(waits) > 0:
		var parts []string
		for _, r := range remedied {
			if names := waits[r.remedy]; len(names) > 0 {
				parts = append(parts, fmt.Sprintf(r.words, few(names)))
			}
		}
		return "none ready; " + strings.Join(parts, "; ")
	case materialized:
		return "none; all units are complete"
	}
	return "none; all units are clean"
}
