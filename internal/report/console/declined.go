package console

import "github.com/gitopsctr/gitopsctr/internal/report"

// Decline writes the result of a command whose question the user has answered with no, and the next steps.
func (t *Terminal) Decline(consequence string, steps []string) {
	t.previewLine("DECLINED", consequence)
	for _, step := range steps {
		t.previewLine("NEXT", step)
	}
}

// onlyDeclined reports whether a run has ended because of a no, without a failure. Decline then writes its result.
func (t *Terminal) onlyDeclined(run report.Run) bool {
	return t.declined && len(report.Named(run, report.Failed)) == 0
}
