package rollout

import (
	"slices"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// A Failure is a failed wait with its causes. It never contains the log of a container.
type Failure struct {
	// Err is the error of Wait.Run, or a *Verdict.
	Err           error
	causes, notes []string
	// causesAfterRollback replace causes in AfterRollback.
	causesAfterRollback []string
	// preexisting is set if only workloads or pods are to blame that were not ready before, and that the release has not changed.
	preexisting bool
}

// Is reports whether the failure is a driver.ErrPreexisting.
func (f *Failure) Is(target error) bool { return f.preexisting && target == driver.ErrPreexisting }

func (f *Failure) Error() string { return f.Around(f.Err.Error()) }
func (f *Failure) Unwrap() error { return f.Err }

// Around returns the message with other words for Err. The causes come first, because a table shows only the beginning.
func (f *Failure) Around(outcome string) string {
	return strings.Join(slices.Concat(f.causes, []string{outcome}, f.notes), "; ")
}

// A PolicyError is the error of a workload that fails a rule of the policy, or the rules for OnDelete.
type PolicyError struct {
	workload manifest.ID
	text     string
	// culprit is nil if no single container is to blame.
	culprit *container
	// period is the time for which the rule wants containers to run, or 0.
	period time.Duration
}

func (v *PolicyError) Error() string { return v.text }

// progress returns the log line of a wait that would end with this error if its time were over.
func (v *PolicyError) progress() string {
	if v.period == 0 {
		return "waiting for the pods of " + v.workload.String() + " to run"
	}
	return "waiting for " + v.workload.String() + " to run for " + v.period.String() + " without a restart"
}

// hookNotes says what becomes of the hooks that have not succeeded.
func hookNotes(hooks []workload) (notes []string) {
	for _, w := range hooks {
		if w.live == nil || w.isDone() {
			continue
		}
		switch hook := (manifest.Object{ID: w.id, Content: w.live}); {
		case hook.HasPolicy(manifest.OnFailure): // the driver deletes it now
		case w.hasFailed() && hook.HasPolicy(manifest.BeforeCreation):
		case w.hasFailed():
			notes = append(notes, w.id.String()+" stays and blocks the next run, so "+leftoverAdvice(w.id))
		case hook.HasPolicy(manifest.BeforeCreation):
			notes = append(notes, w.id.String()+" may still be running, and a new run replaces it")
		default:
			notes = append(notes, w.id.String()+" may still be running")
		}
	}
	return notes
}
