package report

import (
	"errors"
	"strings"
	"testing"
)

// The Action annotates every warning of a run. The terminal must show each of them too, and only once.
func TestTerminalPrintsEveryWarningOnce(t *testing.T) {
	t.Parallel()
	finished := UnitResult{Unit: "db", Outcome: Applied, Warnings: []string{"Deprecated:\nfirst use", "Deprecated:\nsecond use", "from the driver"}}
	final := finished
	final.Warnings = append([]string{"added later"}, finished.Warnings...)
	held, logged := DocumentsHeld{Cause: errors.New("frozen after rollback")}, Problem{Severity: Warning, Message: "also an event", Fix: "retry"}
	events := []Event{
		RunStarted{Operation: "converge", Environment: "dev"}, held, logged,
		UnitStarted{Unit: "db", Action: Apply},
		UnitOutput{Unit: "db", Line: "Warning: Deprecated\nfirst use\nWarning: Deprecated\nsecond use"},
		UnitFinished{Result: finished},
		RunFinished{Run: Run{Operation: "converge", Result: RunHeld, Units: []UnitResult{final},
			Problems: []Problem{ProblemOf(Warning, held), logged, {Severity: Warning, Message: "only in the result"}}}},
	}
	for _, mode := range []string{"log", "quiet", "report", "verbose report"} {
		var out strings.Builder
		terminal := NewTerminal(&out, false)
		terminal.Quiet, terminal.Verbose = mode == "quiet", mode == "verbose report"
		if strings.HasSuffix(mode, "report") {
			terminal.ReportTo(&out, false)
		}
		for _, e := range events {
			terminal.Event(e)
		}
		for _, want := range []string{"first use", "second use", "from the driver", "added later", "frozen after rollback", "also an event", "only in the result"} {
			if n := strings.Count(out.String(), want); n != 1 {
				t.Errorf("%s: %q is printed %d times", mode, want, n)
			}
		}
	}
}
