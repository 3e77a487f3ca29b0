package rollout

import (
	"maps"
	"slices"
)

// AfterRollback returns the message for a reader who finds the release rolled back. It advises no kubectl logs for the pods that are gone.
func (f *Failure) AfterRollback() string {
	return (&Failure{Err: f.Err, causes: f.causesAfterRollback, notes: f.notes}).Error()
}

// afterRollback returns the findings without the commands that show the logs of long-running pods. A rollback leaves those of Jobs and hooks.
func (f *findings) afterRollback(purpose Purpose) *findings {
	lasting := &findings{causes: maps.Clone(f.causes)}
	for id, causes := range f.causes {
		if purpose == Hook || id.IsJob() {
			continue
		}
		lasting.causes[id] = slices.Clone(causes)
		for i := range causes {
			lasting.causes[id][i].logs = ""
		}
	}
	return lasting
}
