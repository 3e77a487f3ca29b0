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
	// Disturbed is set if the test has made a driver fail, or has cancelled the job.
	Disturbed bool
}

// A Start is one call of a driver. The Version of a teardown is Deleted.
type Start struct {
	Unit      string
	Version   Version
	Succeeded bool
}

// The kinds of violation.
var (
	ErrUnasked   = errors.New("nobody has asked for it")
	ErrSuspended = errors.New("its promotion is suspended, and the request does not cover it")
	ErrRefused   = errors.New("no hold, and no change of its own content, explains that")
)

// Judge enters a job of a request, and returns its first violation. The ledger is of no further use after one.
func (l *Ledger) Judge(r Request, job Job) error {
	obstacles := r.allObstacles()
	covered := l.accept(r, obstacles, job)
	for _, service := range l.Services() {
		if got, want := job.Published[service], l.Version(job.Environment, service); got != want {
			return fmt.Errorf("%s has published version %d of %s in place of %d: %w", job.Environment, got, service, want, ErrUnasked)
		}
	}
	for _, s := range job.Starts {
		if err := l.enter(job.Environment, s, covered); err != nil {
			return fmt.Errorf("%s has started version %d of %s: %w", job.Environment, s.Version, s.Unit, err)
		}
	}
	if len(obstacles) > 0 || job.Disturbed {
		return nil
	}
	if pending := l.Pending(job.Environment, r); len(pending) > 0 || (len(r.versions) > 0 && !job.Succeeded) {
		return fmt.Errorf("the request for %v has not succeeded in %s, where %v are pending: %w", r.versions, job.Environment, pending, ErrRefused)
	}
	return nil
}

// accept enters those versions of a request that the job was allowed to publish, and has. It returns the services that the job may deploy.
func (l *Ledger) accept(r Request, obstacles []obstacle, job Job) (covered []string) {
	for service, v := range r.versions {
		at := place{job.Environment, service}
		forbidden := slices.ContainsFunc(obstacles, func(o obstacle) bool { return o.forbids == service })
		switch {
		case v == l.entries[at].version: // a repetition
			if r.restores && l.restoresValues(at, job) {
				l.Hold(job.Environment, service)
			}
		case forbidden, v != job.Published[service]:
			continue
		case r.restores:
			l.restore(at, v)
		default:
			l.release(at, v)
		}
		covered = append(covered, service)
	}
	return covered
}

// restoresValues reports whether the rollback of a service to its present version has had work of its own. It has then restored the earlier
// values of its producer, which holds the service as any rollback does.
func (l *Ledger) restoresValues(at place, job Job) bool {
	e := l.entries[at]
	finishesRollback := e.isRestored() && !e.isFinished()
	return !finishesRollback && slices.ContainsFunc(job.Starts, func(s Start) bool { return slices.Contains(l.Units[at.service], s.Unit) })
}

// enter records a start, unless it is a violation.
func (l *Ledger) enter(environment string, s Start, covered []string) error {
	services := l.Services()
	service := services[slices.IndexFunc(services, func(service string) bool { return slices.Contains(l.Units[service], s.Unit) })]
	switch {
	case s.Version != l.Version(environment, service):
		return ErrUnasked
	case l.IsSuspended(environment, service) && !slices.Contains(covered, service):
		return ErrSuspended
	}
	l.at(environment, service).record(s)
	return nil
}
