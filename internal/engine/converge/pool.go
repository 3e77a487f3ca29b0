package converge

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// minBacklog is the least number of finished drivers whose results may be waiting for a push.
const minBacklog = 64

// A pool runs tasks concurrently. A task frees its worker when its driver exits, so the next driver runs while the Receipt is
// pushed. It stays pending, and blocks its consumers, until its result is collected. Only one goroutine may call the methods.
type pool struct {
	size       int
	maxBacklog int          // keeps drivers from starting while the remote is unreachable
	pending    int          // started and not collected
	finished   []completion // not collected
	working    atomic.Int64 // running drivers
	freed      chan struct{}
	done       chan completion
}

type completion struct {
	unit   string
	result report.UnitResult
}

func newPool(size int) *pool {
	return &pool{size: size, maxBacklog: minBacklog, freed: make(chan struct{}, 1), done: make(chan completion)}
}

// scale raises the backlog in large environments, where each push is slower and their number must not grow too.
func (p *pool) scale(units int) { p.maxBacklog = max(minBacklog, units/16) }

func (p *pool) start(ctx context.Context, t runner.Task, run func(context.Context, runner.Task) report.UnitResult) {
	p.pending++
	p.working.Add(1)
	t.Ended = sync.OnceFunc(func() {
		p.working.Add(-1)
		select {
		case p.freed <- struct{}{}:
		default:
		}
	})
	go func() {
		result := run(ctx, t)
		t.Ended()
		p.done <- completion{unit: t.Unit.Name, result: result}
	}()
}

func (p *pool) idle() bool       { return p.pending == 0 }
func (p *pool) hasResults() bool { return len(p.finished) > 0 }
func (p *pool) room() int        { return p.size - int(p.working.Load()) }
func (p *pool) backlogged() bool {
	return p.pending-len(p.finished)-int(p.working.Load()) >= p.maxBacklog
}
func (p *pool) full() bool { return p.room() <= 0 || p.backlogged() }

// saturated reports whether the drivers, not the pushes, limit progress.
func (p *pool) saturated() bool { return p.room() <= 0 && !p.backlogged() }

// wait blocks until a worker is free or a task has finished.
func (p *pool) wait() {
	select {
	case c := <-p.done:
		p.finished = append(p.finished, c)
	case <-p.freed:
	}
	for {
		select {
		case c := <-p.done:
			p.finished = append(p.finished, c)
		default:
			return
		}
	}
}

// collect returns the results that wait has received.
func (p *pool) collect() []completion {
	finished := p.finished
	p.pending, p.finished = p.pending-len(finished), nil
	return finished
}

// drain waits for all tasks and collects them.
func (p *pool) drain() []completion {
	for len(p.finished) < p.pending {
		p.wait()
	}
	return p.collect()
}
