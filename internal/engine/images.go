package engine

import (
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// tellOutdated warns of Units that are clean although they use an image which its producer has replaced: without documents nothing
// gives them the new one.
func (e *Engine) tellOutdated(state *observed.State, results []report.UnitResult) {
	for i := range results {
		r := &results[i]
		for _, p := range state.OutdatedPins(r.Unit) {
			text := fmt.Sprintf("it uses %s, but Unit %s has recorded %s since; a converge with the documents (--authored) gives it that one", p.URI, p.Producer, p.Now)
			r.Warnings = append(r.Warnings, text)
			e.emit(report.Note{Word: "WARN", Text: r.Unit + ": " + text})
		}
	}
}
