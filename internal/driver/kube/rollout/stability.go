package rollout

import (
	"fmt"
	"time"
)

// uptimes implements the rule stableSeconds. It has the time at which each run of a container was first seen. That is by our clock, because
// a node's may differ.
type uptimes map[runID]time.Time

func (u uptimes) update(all []workload) {
	for _, w := range all {
		for _, c := range w.containers() {
			if c.isRunning() && u[c.run()].IsZero() {
				u[c.run()] = time.Now()
			}
		}
	}
}

func (u uptimes) hasRunFor(c container, period time.Duration) bool {
	return c.isRunning() && time.Since(u[c.run()]) >= period
}

// verdict returns nil if a workload is ready, and its new containers have run for the period.
func (u uptimes) verdict(w workload, period time.Duration) *PolicyError {
	if w.err != nil {
		return &PolicyError{workload: w.id, period: period, text: fmt.Sprintf("the pods of %s could not be read: %v", w.id, w.err)}
	}
	if !w.keepsRunning() {
		return nil
	}
	ranBefore := w.isUnchanged() && isDone(w.before)
	for _, c := range w.containers() {
		// A restarted container counts as new. Otherwise a failed release would pass when it is repeated between two crashes.
		isNew := !ranBefore || c.RestartCount > 0
		if isNew && c.keepsRunning && !u.hasRunFor(c, period) {
			return &PolicyError{workload: w.id, culprit: &c, period: period,
				text: fmt.Sprintf("container %s of %s did not run for %s without a restart (policy.rollout.stableSeconds)", c.Name, w.id, period)}
		}
	}
	if !w.isDone() {
		return &PolicyError{workload: w.id, period: period, text: w.id.String() + " did not stay ready (policy.rollout.stableSeconds)"}
	}
	return nil
}
