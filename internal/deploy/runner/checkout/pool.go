package checkout

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A Pool holds the checkouts of a whole run, across its environments and renderings.
type Pool struct {
	checkouts *source.Checkouts
	emit      func(report.Event)
	noted     sync.Map // by report.Event
	// sized is set once a call has looked for paths to exclude.
	sized atomic.Bool
}

// NewPool uses an existing directory, which the caller removes after the run.
func NewPool(dir string, emit func(report.Event)) *Pool {
	return &Pool{checkouts: source.NewCheckouts(dir), emit: emit}
}

// holdingKey is the context key of the number of checkouts that a call and its callers have.
type holdingKey struct{}

func (p *Pool) acquire(ctx context.Context, r source.Request) (context.Context, *source.Checkout, error) {
	r.Holding, _ = ctx.Value(holdingKey{}).(int)
	r.Waiting = func() {
		p.noteOnce(report.Notef("NOTE", "the temporary directory has no room for another checkout, so Units wait for each other; "+
			"set TMPDIR to a larger disk, or list large paths in the Project's spec.checkout.exclude"))
	}
	files, err := p.checkouts.Acquire(ctx, r)
	return context.WithValue(ctx, holdingKey{}, r.Holding+1), files, err
}

func (p *Pool) noteOnce(event report.Event) {
	if _, noted := p.noted.LoadOrStore(event, true); !noted {
		p.emit(event)
	}
}
