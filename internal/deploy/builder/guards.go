package builder

import (
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Guards decide whether the candidates of one run may be published. Each guard is a method that takes a view and the Result of a build,
// and returns an error to refuse it. The Result has no candidate if that could not be built.
//
// Guards remember what the run has seen and accepted, because some refuse the changes that other runs make meanwhile.
type Guards struct {
	// Older describes a deliberate return to an older commit.
	Older Downgrade

	warnings []report.Problem // see Warnings
	pushed   bool             // the remote is known to have the documents
	tested   bool             // Tested has accepted the documents
	unpulled bool             // ReportClone has found the checked-out branch behind the remote
	seen     *observed.State  // the state as this run last read or published it

	firstHolds holds.List // the holds in force when the run started
	selected   []string   // see Select
}

// Observe records a view as known to this run. Later differences are the work of other runs.
func (g *Guards) Observe(view *environment.View) {
	if g.seen == nil {
		g.firstHolds = view.Holds
	}
	g.seen = view.State
}
