package rollout

import (
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// restarts implements the rule of that name for one wait. An application may crash until its database is up, so the restarts of a workload
// count only while no other is starting.
type restarts struct {
	limit int
	// seen is the last restart count of each container, and counted the part of it that counts.
	seen, counted map[containerID]int
	// counting says whether a workload's restarts counted at its last reading. It has no entry before the first.
	counting map[manifest.ID]bool
}

func newRestarts(limit int) *restarts {
	return &restarts{limit: limit, seen: map[containerID]int{}, counted: map[containerID]int{}, counting: map[manifest.ID]bool{}}
}

// update counts the restarts of the awaited workloads, and returns a PolicyError if one has too many. all includes the Unit's other workloads.
func (r *restarts) update(awaited, all []workload) *PolicyError {
	if r.limit == 0 {
		return nil
	}
	starting := slices.DeleteFunc(slices.Clone(all), func(w workload) bool { return !w.isStarting() })
	for _, w := range awaited {
		if w.err != nil || w.before == nil || !w.keepsRunning() {
			continue
		}
		counts := !slices.ContainsFunc(starting, func(other workload) bool { return other.id != w.id })
		r.count(w, counts)
		if verdict := r.verdict(w); verdict != nil && counts {
			return verdict
		}
	}
	return nil
}

// count adds the restarts since the last reading, if they counted then or do now. Workloads that crash together also start together.
//
// A container that is failing at the first reading keeps its earlier restarts, because the kubelet's back-off already spreads new ones
// over minutes. It gets at least one more try.
func (r *restarts) count(w workload, counts bool) {
	countedBefore, wasRead := r.counting[w.id]
	r.counting[w.id] = counts
	for _, c := range containersOf(w.pods...) {
		switch {
		case !wasRead && c.isFailing():
			r.counted[c.id()] = min(int(c.RestartCount), r.limit-1)
		case wasRead && (counts || countedBefore):
			r.counted[c.id()] += int(c.RestartCount) - r.seen[c.id()]
		}
		r.seen[c.id()] = int(c.RestartCount)
	}
}

func (r *restarts) verdict(w workload) *PolicyError {
	for _, c := range w.containers() {
		n := r.counted[c.id()]
		if n > r.limit || (n == r.limit && c.hasCrashed()) {
			return &PolicyError{workload: w.id, culprit: &c,
				text: fmt.Sprintf("container %s of %s exited again after %s (policy.rollout.restarts)", c.Name, w.id, wording.Count(r.limit, "restart"))}
		}
	}
	return nil
}

// isStarting reports whether a workload may be on its way to readiness: it is neither ready nor crashing.
func (w workload) isStarting() bool {
	if w.live == nil {
		return w.err != nil
	}
	if w.isDone() || w.hasFailed() || IsSuspended(w.live) {
		return false
	}
	containers := w.containers()
	triesAgain := w.id.IsJob() && slices.ContainsFunc(containers, container.isRunning) // the pods of its failed tries stay
	return triesAgain || !slices.ContainsFunc(containers, container.hasCrashed)
}
