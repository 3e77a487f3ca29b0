package scenarios

import (
	"errors"
	"maps"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

// adviceSteps are the neighbourSteps, and two more for tests of advice.
func adviceSteps() map[string]enginetest.Step {
	steps := maps.Clone(neighbourSteps)
	// follow runs the command that the last one has printed after a purpose.
	steps["follow"] = func(w *enginetest.World, purpose string) {
		_, rest, found := strings.Cut(w.Stdout+w.Stderr, purpose+": gitopsctr ")
		if !found {
			w.Check(errors.New("no command follows " + purpose))
		}
		command, _, _ := strings.Cut(rest, "\n")
		command, _, _ = strings.Cut(command, ";")
		w.Do(command + " --yes")
	}
	// page runs the Action with some inputs, and prints its page.
	steps["page"] = func(w *enginetest.World, inputs string) {
		if w.Job(strings.Fields(inputs)...) != 0 {
			w.Check(errors.New("the job has failed"))
		}
		w.Stdout = w.Summary()
		w.Check(reporttest.CheckVocabulary(w.Stdout))
		w.Check(reporttest.CheckNotices(w.Stdout))
	}
	return steps
}
