package runner

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// minBacklog is the default limit of the backlog: the tasks whose drivers have finished and whose results wait for a push.
const minBacklog = 64

// A Pool runs the tasks of a Session concurrently. A task has a place until its driver exits, so the next driver runs while the
// Receipt is pushed. It stays pending until its result is collected.
// Only one goroutine may call the methods.
type Pool struct {
	run        func(context.Context, Task) Result
	places     *places
	maxBacklog int      // limits the results that wait for a push, as they do while the remote is unreachable
	pending    int      // started and not collected
	finished   []Result // received by Wait, and not collected
	done       chan Result
}

// NewPool returns a pool for the session's tasks.
func (w *Session) NewPool() *Pool { return newPool(w.Run, w.executor.capacity(w.execution.MaxRunning)) }

func newPool(run func(context.Context, Task) Result, c capacity) *Pool {
	return &Pool{run: run, places: newPlaces(c), maxBacklog: minBacklog, done: make(chan Result)}
}

// Scale raises the backlog limit for an environment with many Units. Each push is slower there, so it should carry more results.
func (p *Pool) Scale(units int) { p.maxBacklog = max(minBacklog, units/16) }

// Start runs a task, even if the pool is full.
func (p *Pool) Start(ctx context.Context, t Task) {
	p.pending++
	t.place = p.places.take()
	go func() {
		result := p.run(ctx, t)
		t.driverEnded()
		p.done <- result
	}()
}

// RunAll runs independent tasks in an idle pool and returns the results by Unit. After a cancellation, it starts no further task.
func (p *Pool) RunAll(ctx context.Context, tasks []Task) map[string]report.UnitResult {
	for _, t := range tasks {
		for p.Full() {
			p.Wait()
		}
		if ctx.Err() != nil {
			break
		}
		p.Start(ctx, t)
	}
	results := map[string]report.UnitResult{}
	for _, r := range p.Drain() {
		results[r.Unit] = r.UnitResult
	}
	return results
}

// Pending returns the number of tasks that are started and not collected.
func (p *Pool) Pending() int { return p.pending }

// Idle reports whether no task is pending.
func (p *Pool) Idle() bool { return p.pending == 0 }

// HasResults reports whether Collect would return any.
func (p *Pool) HasResults() bool { return len(p.finished) > 0 }

// Room returns the number of tasks that may start.
func (p *Pool) Room() int { return p.places.room() }

// Full reports whether no further task should start.
func (p *Pool) Full() bool { return p.Room() <= 0 || p.backlogged() }

// Saturated reports whether the drivers leave no room while the pushes keep up with their results.
func (p *Pool) Saturated() bool { return p.Room() <= 0 && !p.backlogged() }

// backlogged reports whether too many results are waiting for a push.
func (p *Pool) backlogged() bool {
	return p.pending-len(p.finished)-p.places.running() >= p.maxBacklog
}

// Wait blocks until the activity of a driver has changed, or a task has finished.
func (p *Pool) Wait() {
	select {
	case r := <-p.done:
		p.finished = append(p.finished, r)
	case <-p.places.changed:
	}
	for {
		select {
		case r := <-p.done:
			p.finished = append(p.finished, r)
		default:
			return
		}
	}
}

// Collect returns the results that Wait has received.
func (p *Pool) Collect() []Result {
	finished := p.finished
	p.pending -= len(finished)
	p.finished = nil
	return finished
}

// Drain waits for all tasks and collects them.
func (p *Pool) Drain() []Result {
	for len(p.finished) < p.pending {
		p.Wait()
	}
	return p.Collect()
}
