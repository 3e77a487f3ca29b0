package converge

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A driver that has ended makes room for the next one while its Receipt is published: a push takes as long for many Receipts
// as for one, so those that become ready meanwhile go out together. The heads are read, and the documents applied again, when
// there is nothing else to start, or so that it takes a tenth of the run's time at most: each time costs a publication of the
// desired branch, whose size grows with the environment. What ended but was not taken in yet counts as running, so that what
// reads from it is held back.

// fewestUnpublished bounds the effects whose evidence is not published yet: while the remote cannot be reached, no more start. In a large
// environment it is a sixteenth of the Units. There a push takes longer, as the server looks at all branches, two for each Stack, and the
// number of pushes must not grow as well.
const fewestUnpublished = 64

// pace is what the loop of a convergence knows of its drivers and of the time that it spends.
type pace struct {
	working *atomic.Int64 // drivers that run now
	wake    chan struct{} // has an element when one has ended
	ended   []completion  // not taken in yet

	lastRefresh time.Time
	took        time.Duration
}

func newPace() pace { return pace{working: &atomic.Int64{}, wake: make(chan struct{}, 1)} }

func (p *pace) refreshed(begun, ended time.Time) { p.lastRefresh, p.took = ended, ended.Sub(begun) }

// launch runs a task in the background; its end comes through done.
func (c *convergence) launch(t runner.Task, run func(runner.Task) report.UnitResult) {
	working, wake := c.pace.working, c.pace.wake
	working.Add(1)
	t.Ended = sync.OnceFunc(func() {
		working.Add(-1)
		select {
		case wake <- struct{}{}:
		default:
		}
	})
	go func() {
		result := run(t)
		t.Ended()
		c.done <- completion{unit: t.Unit.Name, result: result}
	}()
}

// full tells that no further driver may be started now.
func (c *convergence) full() bool {
	return int(c.pace.working.Load()) >= c.svc.Drivers.MaxParallel || c.backlogged()
}

// backlogged tells that too much waits to be published.
func (c *convergence) backlogged() bool {
	most := fewestUnpublished
	if c.standing.Schedule != nil {
		most = max(most, len(c.standing.Schedule.Order())/16)
	}
	return c.running-len(c.pace.ended)-int(c.pace.working.Load()) >= most
}

// wait waits until something has ended. Receipts may gather meanwhile, as long as all drivers are at work: then nobody waits for them.
func (c *convergence) wait() {
	busy := int(c.pace.working.Load()) >= c.svc.Drivers.MaxParallel && !c.backlogged()
	c.svc.Environments.Store.Gather(c.scope.Refs.Observed, busy && !c.contended && c.request.MaxSteps == 0)
	select {
	case d := <-c.done:
		c.pace.ended = append(c.pace.ended, d)
	case <-c.pace.wake:
	}
	for {
		select {
		case d := <-c.done:
			c.pace.ended = append(c.pace.ended, d)
		default:
			return
		}
	}
}

// refreshIsDue tells whether what ended is to be taken in now. The loop has just started what it could.
func (c *convergence) refreshIsDue() bool {
	switch {
	case len(c.pace.ended) == 0:
		return false
	case len(c.pace.ended) == c.running, c.request.MaxSteps > 0, c.contended:
		return true
	case int(c.pace.working.Load()) < c.svc.Drivers.MaxParallel && !c.backlogged():
		return true // nothing else may start
	}
	return time.Since(c.pace.lastRefresh) >= workset.RefreshShare*c.pace.took
}

// settleEnded takes in what has ended.
func (c *convergence) settleEnded() {
	for _, d := range c.pace.ended {
		c.settle(d)
	}
	c.pace.ended = nil
}

// settleAll waits for the end of everything and takes it in.
func (c *convergence) settleAll() {
	c.svc.Environments.Store.Gather(c.scope.Refs.Observed, false)
	c.settleEnded()
	for c.running > 0 {
		c.settle(<-c.done)
	}
}
