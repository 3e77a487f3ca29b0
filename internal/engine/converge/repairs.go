package converge

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// repairs separates the tasks that repair drift from those that deploy a change. Only repairs are exempt from review, so a
// scheduled run cannot apply a blocked change.
type repairs struct {
	drifted []string
	before  *observed.State // at the start of the run
	started map[string]bool // for each Unit that ran, whether it was a repair
}

// reapplies reports whether a Unit runs only because it has drifted.
func (r repairs) reapplies(name string, status observed.Status) bool {
	return status.Condition == observed.Clean && slices.Contains(r.drifted, name)
}

// prepare classifies a task, and forces the driver of a drifted Unit to run.
func (r repairs) prepare(t *runner.Task) {
	if slices.Contains(r.drifted, t.Unit.Name) {
		t.Reapply, t.Accept, t.Equal = true, true, runner.RunEqual
	}
	t.Repair = r.includes(t.Unit)
	r.started[t.Unit.Name] = t.Repair
}

// includes reports whether a Unit was clean, and has changed at most by the outputs of repaired producers.
func (r repairs) includes(u *observed.Unit) bool {
	old := r.before.Unit(u.Name)
	if status, err := r.before.Status(u.Name); old == nil || err != nil || status.Condition != observed.Clean {
		return false
	}
	if old.Blob == u.Blob {
		return true
	}
	// The input hash of the source covers the authored document.
	if u.Source() == nil || !document.Equal(old.Spec.Get("source"), u.Spec.Get("source")) {
		return false
	}
	repaired := false
	for _, producer := range u.Producers() {
		repair, ran := r.started[producer]
		if ran && !repair {
			return false
		}
		repaired = repaired || repair
	}
	return repaired
}
