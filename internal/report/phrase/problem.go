package phrase

import (
	"path/filepath"
	"slices"
	"strconv"

	"github.com/gitopsctr/gitopsctr/internal/base/lazyregexp"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// Problems returns the problems of a run and its Units. It leaves out the warning about a line on which the Unit then failed, because
// the error says the same.
func Problems(run report.Run) []report.Problem {
	failedAt := map[string]report.Position{}
	for _, u := range run.Units {
		if at, _, found := DocumentError(u); found {
			failedAt[u.Unit] = at
		}
	}
	return slices.DeleteFunc(report.AllProblems(run), func(p report.Problem) bool {
		at, failed := failedAt[p.Unit]
		onFailedLine := failed && p.Position.File == at.File && p.Position.Line == at.Line
		warnsOfField := p.Severity == report.Warning && p.Position.Pointer != ""
		return onFailedLine && warnsOfField
	})
}

// Notices returns the Problems that the page of a run shows.
func Notices(run report.Run) []report.Problem {
	return slices.DeleteFunc(Problems(run), func(p report.Problem) bool {
		omitted := p.Explanation != nil && p.Explanation.OffPage
		return omitted || !run.IsAbout(p)
	})
}

// documentPosition matches the location at the start of an error in a document, with its JSON Pointer.
var documentPosition = lazyregexp.New(`^([^\s:]+):(\d{1,9}):(\d{1,9}): (?:/\S+: )?`)

// DocumentError splits the error of a Unit that failed because of a document into its location and its message.
func DocumentError(u report.UnitResult) (at report.Position, message string, found bool) {
	match := documentPosition.FindStringSubmatch(u.Err)
	if match == nil || !u.Is(report.Failed) || !filepath.IsLocal(match[1]) {
		return report.Position{}, "", false
	}
	line, _ := strconv.Atoi(match[2]) // the pattern allows only small numbers
	column, _ := strconv.Atoi(match[3])
	return report.Position{File: match[1], Line: line, Column: column}, Fields(u.Err[len(match[0]):]), true
}
