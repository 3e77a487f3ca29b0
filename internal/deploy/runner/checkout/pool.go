package checkout

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A Pool holds the checkouts of a whole run, across its environments and renderings.
type Pool struct {
	checkouts *source.Checkouts
	git       *gitstate.Exporter
	// temp is the run's temporary directory.
	temp string
	// address identifies the repository, and name is the directory name of its checkouts.
	address, name string
	lockWait      time.Duration
	started       time.Time
	emit          func(report.Event)
	noted         sync.Map // by report.Event
	// sized is set once a call has looked for paths to exclude.
	sized atomic.Bool
}

// NewPool returns the Pool of a run. It works in and beside temp, the run's temporary directory, which the caller removes.
// webAddress is the repository's web address, or "". It identifies the repository better than the remote's URL, because it
// is the same for HTTPS and SSH.
func NewPool(temp string, store *gitstate.Store, webAddress string, emit func(report.Event)) *Pool {
	address := cmp.Or(webAddress, store.Remote.URL())
	return &Pool{checkouts: source.NewCheckouts(temp), git: gitstate.NewExporter(store, webAddress), temp: temp,
		address: strings.ToLower(address), name: directoryName(address), lockWait: maxLockWait, started: time.Now(), emit: emit}
}

// directoryName returns the name that git clone gives to the directory of a repository.
func directoryName(address string) string {
	address = strings.TrimRight(strings.TrimSuffix(strings.TrimRight(address, `/\`), ".git"), `/\`)
	name := address[strings.LastIndexAny(address, `/\:`)+1:]
	if !filepath.IsLocal(name) || slices.Contains([]string{".", ".git", lockName}, name) {
		return "repository"
	}
	return name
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
