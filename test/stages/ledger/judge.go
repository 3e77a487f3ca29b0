package ledger

import (
	"errors"
	"fmt"
	"slices"
)

// A Job is what one job has done to an environment. A run that starts no job for the environment counts as a Job without Starts.
type Job struct {
	Environment string
	// Published has the version of each service on the desired branch afterwards.
	Published map[string]Version
	Starts    []Start
	Succeeded bool
	// PlacedHold is set if the job has moved the branch of holds.
	PlacedHold bool
	// Disturbed is set if the test has made a driver fail, or has cancelled the job. Cancelled is set for the latter.
	Disturbed, Cancelled bool
}

// A Start is one call of a driver. The Version of a teardown is Deleted.
type Start struct {
	Unit      string
	Version   Version
	Succeeded bool
}

// A Tally counts the jobs that were asked for something, by their result. It shows how much the obstacles leave to judge.
type Tally struct{ Done, Disturbed, Excused int }

// The kinds of violation.
var (
	ErrUnasked   = errors.New("nobody has asked for it")
	ErrSuspended = errors.New("its promotion is suspended, and the request does not cover it")
	ErrRefused   = errors.New("no hold, and no change of its own content, explains that")
	ErrGreen     = errors.New("it lacks a setting that was asked for")
)

// Judge enters a job of a request, and returns its first violation. The ledger is of no further use after one.
func (l *Ledger) Judge(r Request, job Job) error {
	obstacles := r.allObstacles()
	covered := l.withoutPremature(job.Environment, r, l.accept(r, obstacles, job))
	for _, service := range l.Services() {
		if got, want := job.Published[service], l.Version(job.Environment, service); got != want {
			return fmt.Errorf("%s has published %s of %s in place of %s: %w", job.Environment, got, service, want, ErrUnasked)
		}
	}
	for _, s := range job.Starts {
		if err := l.enter(job, s, covered); err != nil {
			return fmt.Errorf("%s has started %s of %s: %w", job.Environment, s.Version, s.Unit, err)
		}
	}
	if len(r.versions) == 0 {
		return nil
	}
	pending := l.Pending(job.Environment, r)
	switch {
	case r.mustFail && job.Succeeded:
		return fmt.Errorf("the job in %s has succeeded beside the obstacles %v: %w", job.Environment, obstacles, ErrGreen)
	case len(pending) == 0 && job.Succeeded:
		l.Tally.Done++
	case job.Disturbed:
		l.Tally.Disturbed++
	case l.excuses(r, obstacles, job, pending):
		l.Tally.Excused++
	default:
		return fmt.Errorf("the request for %v has not succeeded in %s, where %v are pending beside the obstacles %v: %w",
			r.versions, job.Environment, pending, obstacles, ErrRefused)
	}
	return nil
}

// excuses reports whether some obstacles explain that a job has failed, or has left services pending.
func (l *Ledger) excuses(r Request, obstacles []obstacle, job Job, pending []string) bool {
	refusesAll := func(o obstacle) bool { return !r.takesWhatIsReady || o.service == "" || !slices.Contains(r.initial, o) }
	if len(job.Starts) == 0 && slices.ContainsFunc(obstacles, refusesAll) {
		return true
	}
	var excused []string
	for _, o := range obstacles {
		if o.service != "" {
			excused = append(excused, l.withProducers([]string{o.service})...)
		}
	}
	return len(excused) > 0 && !slices.ContainsFunc(pending, func(service string) bool {
		producer := l.Producer[service]
		waits := slices.Contains(pending, producer) && (l.IncludesProducer || !l.at(job.Environment, producer).isFinished())
		return !slices.Contains(excused, service) && !waits
	})
}

// accept enters those versions of a request that the job was allowed to publish, and has. It returns the services that the job may deploy.
func (l *Ledger) accept(r Request, obstacles []obstacle, job Job) (covered []string) {
	for service, v := range r.versions {
		at := place{job.Environment, service}
		forbidden := slices.ContainsFunc(obstacles, func(o obstacle) bool { return o.forbids && o.service == service })
		switch {
		case slices.ContainsFunc(obstacles, func(o obstacle) bool { return o.suspends && o.service == service }):
			continue
		case v == l.entries[at].version: // a repetition
			if r.restores && job.PlacedHold && l.mayHold(at) {
				l.Hold(job.Environment, service)
			}
		case forbidden, v != job.Published[service]:
			continue
		case r.restores:
			l.restore(at, v)
		default:
			l.release(at, v)
		}
		l.entries[at].bySettings = r.onlySettings
		covered = append(covered, service)
	}
	return covered
}

// mayHold reports whether the rollback of a service to its present version may hold it. It may if it repeats a rollback after the lift,
// or restores the earlier values of a producer that has changed.
func (l *Ledger) mayHold(at place) bool {
	producer := l.Producer[at.service]
	return l.entries[at].isRestored() || (producer != "" && l.at(at.environment, producer).changes > 0)
}

// enter records a start, unless it is a violation.
func (l *Ledger) enter(job Job, s Start, covered []string) error {
	environment, services := job.Environment, l.Services()
	service := services[slices.IndexFunc(services, func(service string) bool { return slices.Contains(l.Units[service], s.Unit) })]
	switch {
	case s.Version != l.Version(environment, service):
		return ErrUnasked
	case l.IsSuspended(environment, service) && !slices.Contains(covered, service):
		return ErrSuspended
	}
	l.at(environment, service).record(s, job.Cancelled)
	return nil
}
