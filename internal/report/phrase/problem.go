package phrase

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// Problems returns the problems of a run and its Units. It leaves out the warning about a line on which the Unit then failed, because
// the error says the same, and has each warning once.
func Problems(run report.Run) []report.Problem {
	run = withoutRepeatedWarnings(run)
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

// withoutRepeatedWarnings returns a run without those warnings of its Units that its Problems have too. That happens if a warning was
// logged while the Unit ran, or if both the validation and the driver have found it.
func withoutRepeatedWarnings(run report.Run) report.Run {
	run.Problems, run.Units = slices.Clone(run.Problems), slices.Clone(run.Units)
	for i, u := range run.Units {
		run.Units[i].Warnings = nil
		for _, w := range u.Warnings {
			at := slices.IndexFunc(run.Problems, func(p report.Problem) bool { return isShown(run, p) && repeats(u, w, p) })
			if at < 0 {
				run.Units[i].AddWarning(w)
				continue
			}
			run.Problems[at].Position = cmp.Or(run.Problems[at].Position, w.At, report.Position{File: u.Position.File, Line: u.Position.Line})
		}
	}
	return run
}

// repeats reports whether the warning of a Unit begins with the message of a warning about that Unit or its document.
func repeats(u report.UnitResult, w *report.Explanation, p report.Problem) bool {
	inDocument := p.Unit == "" && p.Position.File != "" && slices.Contains([]string{u.Document, u.Position.File}, p.Position.File)
	if p.Severity != report.Warning || (p.Unit != u.Unit && !inDocument) {
		return false
	}
	return strings.HasPrefix(strings.ToLower(w.String()), strings.ToLower(p.Message))
}

// Notices returns the Problems that the page of a run shows.
func Notices(run report.Run) []report.Problem {
	return slices.DeleteFunc(Problems(run), func(p report.Problem) bool { return !isShown(run, p) })
}

func isShown(run report.Run, p report.Problem) bool {
	omitted := p.Explanation != nil && p.Explanation.OffPage
	return !omitted && run.IsAbout(p)
}

// DocumentError splits the error of a Unit that failed because of a document into its location and its message.
func DocumentError(u report.UnitResult) (at report.Position, message string, found bool) {
	if u.ErrAt.Line == 0 || !u.Is(report.Failed) || !filepath.IsLocal(u.ErrAt.File) {
		return report.Position{}, "", false
	}
	message, found = strings.CutPrefix(u.Err, report.Problem{Position: u.ErrAt}.String())
	return report.Position{File: u.ErrAt.File, Line: u.ErrAt.Line, Column: u.ErrAt.Column}, Fields(message), found
}
