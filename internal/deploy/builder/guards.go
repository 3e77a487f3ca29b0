package builder

import (
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Guards decide whether the candidates of one request may be published. Each guard is a method that takes a view and a candidate, and
// returns an error to refuse it. The candidate is nil if it could not be built.
type Guards struct {
	// Older describes a deliberate return to an older commit.
	Older Older

	reader    *Reader
	builder   *Builder
	ancestors map[string]bool     // caches inHistory
	versions  map[string]*Version // caches versionAt
	dropped   []report.Problem    // the warnings of findDropped
	pushed    bool                // the remote is known to have the documents
	unpulled  string              // the checked-out branch, if ReportClone found it behind the remote
	seen      *observed.State     // the state as this run last read or published it

	firstHolds holds.List // the holds in force when the run started
	selected   []string   // see Select
}

// NewGuards returns the guards for the candidates of a builder.
func NewGuards(b *Builder) *Guards {
	return &Guards{reader: b.reader, builder: b, ancestors: map[string]bool{}, versions: map[string]*Version{}}
}

// For returns the guards for another Builder of the same request. They know what these have seen.
func (g *Guards) For(b *Builder) *Guards {
	next := *g
	next.builder = b
	return &next
}

func (g *Guards) documents() *Documents { return g.builder.documents }

// Observe records a view as known to this run. Later differences are the work of other runs.
func (g *Guards) Observe(view *environment.View) {
	if g.seen == nil {
		g.firstHolds = view.Holds
	}
	g.seen = view.State
}
