package phrase

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// Problems returns the problems of a run and its Units. It leaves out the warning about a line on which the Unit then failed, because
// the error says the same.
func Problems(run report.Run) []report.Problem {
	failedAt := map[string]report.Position{}
	errs := map[string]bool{} // a warning of the validation names no Unit
	for _, u := range run.Units {
		if at, _, found := DocumentError(u); found {
			failedAt[u.Unit] = at
			errs[u.Err] = true
		}
	}
	return slices.DeleteFunc(report.AllProblems(run), func(p report.Problem) bool {
		at, failed := failedAt[p.Unit]
		onFailedLine := failed && p.Position.File == at.File && p.Position.Line == at.Line
		warnsOfField := p.Severity == report.Warning && p.Position.Pointer != ""
		repeatsError := p.Severity == report.Warning && errs[p.String()]
		return repeatsError || (onFailedLine && warnsOfField)
	})
}

// Notices returns the Problems that the page of a run shows.
func Notices(run report.Run) []report.Problem {
	return slices.DeleteFunc(Problems(run), func(p report.Problem) bool {
		omitted := p.Explanation != nil && p.Explanation.OffPage
		return omitted || !run.IsAbout(p)
	})
}

// DocumentError splits the error of a Unit that failed because of a document into its location and its message.
func DocumentError(u report.UnitResult) (at report.Position, message string, found bool) {
	if u.ErrAt.Line == 0 || !u.Is(report.Failed) || !filepath.IsLocal(u.ErrAt.File) {
		return report.Position{}, "", false
	}
	message, found = strings.CutPrefix(u.Err, report.Problem{Position: u.ErrAt}.String())
	return report.Position{File: u.ErrAt.File, Line: u.ErrAt.Line, Column: u.ErrAt.Column}, Fields(message), found
}
