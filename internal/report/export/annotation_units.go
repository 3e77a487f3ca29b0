package export

import (
	"cmp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/excerpt"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
)

// maxFailure limits the error in an annotation. It leaves room for the names of Units and for the lines that mark gaps.
const maxFailure = maxMessage - 300

// failureRemarks returns one error for each mistake that made Units fail. Units share a mistake if their errors are the same, or are
// on the same line. It leaves out the Units whose error is among the run's problems.
func failureRemarks(run report.Run) (remarks []remark) {
	causes := map[string]int{} // the index of each remark, by its message without a location
	for _, u := range run.Units {
		if !u.Is(report.Failed) || isReported(u, run.Problems) {
			continue
		}
		at, message := locate(u)
		if u.FailedEarlier() && u.LastFailure != nil && u.LastFailure.RunURL != "" {
			message += "\nThe log of that run has the error: " + u.LastFailure.RunURL
		}
		i, known := causes[message]
		if !known {
			i = slices.IndexFunc(remarks, func(r remark) bool { return onSameLine(r.at, at) && at != u.Position })
		}
		if i < 0 {
			i = len(remarks)
			remarks = append(remarks, remark{level: report.Error, one: "failed", many: "failed", message: excerpt.Shorten(message, maxFailure), at: at})
			if u.Is(report.Blocked) {
				remarks[i].one, remarks[i].many = "is blocked", "are blocked"
			} else if u.Cancelled {
				remarks[i].one, remarks[i].many = "was cancelled", "were cancelled"
			}
		}
		causes[message] = i
		remarks[i].units = append(remarks[i].units, u.Unit)
	}
	return remarks
}

// isReported reports whether one of the problems is the error of a failed Unit.
func isReported(u report.UnitResult, problems []report.Problem) bool {
	return slices.ContainsFunc(problems, func(p report.Problem) bool {
		namesUnit := p.Unit == u.Unit
		isSameDocumentError := p.Position.File != "" && p.String() == u.Err
		return p.Severity == report.Error && (namesUnit || isSameDocumentError)
	})
}

// locate returns the place and the message of a Unit's error. The place is the one in the error, or else that of the authored Unit.
func locate(u report.UnitResult) (at report.Position, message string) {
	if at, message, found := phrase.DocumentError(u); found {
		return at, message
	}
	return cmp.Or(u.ToolErrAt, u.Position), cmp.Or(u.FailureText(), "failed")
}

// outcomeRemarks returns the warnings and notices for the Units that have not failed. The Units on one line, or in one block, share a remark.
func outcomeRemarks(run report.Run) (remarks []remark) {
	for _, u := range run.Units {
		for _, r := range remarksOn(u, run.Problems) {
			r.units = []string{u.Unit}
			i := slices.IndexFunc(remarks, func(other remark) bool { return onSameLine(other.at, r.at) || onSameLine(other.block, r.block) })
			switch {
			case i < 0:
				remarks = append(remarks, r)
			case r.level == report.Warning && remarks[i].level == report.Notice:
				remarks[i] = r.with(remarks[i])
			default:
				remarks[i] = remarks[i].with(r)
			}
		}
	}
	return remarks
}

// remarksOn returns the remarks on the changed resources of a Unit, or else the one on the whole Unit.
func remarksOn(u report.UnitResult, problems []report.Problem) []remark {
	if remarks := blockRemarks(u); remarks != nil {
		return remarks
	}
	r, needed := unitRemark(u)
	if redundant := !r.isLoss && isCovered(r.level, u.Unit, problems); redundant || !needed {
		return nil
	}
	return []remark{r}
}

// with adds the Units and the message of another remark, which must not have a higher level.
func (r remark) with(other remark) remark {
	if other.level == r.level {
		r.units = slices.Concat(r.units, other.units)
	}
	r.message += "\n" + other.message
	r.block = cmp.Or(r.block, other.block)
	return r
}

// isCovered reports whether a Unit has a problem that makes a remark of a level redundant. The warnings of its tool do not count.
func isCovered(level report.Severity, unit string, problems []report.Problem) bool {
	return slices.ContainsFunc(problems, func(p report.Problem) bool {
		return p.Unit == unit && (p.Severity == level || p.Severity == report.Warning)
	})
}

// unitRemark returns the remark on a Unit's outcome or plan, and false if it needs none.
func unitRemark(u report.UnitResult) (remark, bool) {
	words := phrase.Plain()
	explained := func(sentence string) string { return strings.TrimSuffix(sentence+": "+words.Because(u), ": ") }
	isPlan := u.Forecast != nil
	switch {
	case u.Is(report.Failed):
		return remark{}, false
	case u.Is(report.Drifted):
		return remark{level: report.Warning, one: "has drifted", many: "have drifted", at: u.Position,
			message: explained("A repair of " + u.Unit + " would " + phrase.Will(u))}, true
	case u.NeedsRecovery():
		return remark{level: report.Warning, one: "needs recovery", many: "need recovery", message: u.Unit + ": " + u.Reason.String(), at: u.Position}, true
	case hasLossRemark(u):
		r := lossRemark(words.Losses(u, namedResources) + approvalText(u))
		if u.Teardown() {
			r.one, r.many = "will be deleted", "will be deleted"
		}
		if u.Edited {
			r.at = u.Position
		}
		return r, true
	case isPlan && u.Edited && !u.Is(report.Unchanged):
		return remark{level: report.Notice, one: "will run", many: "will run", message: explained(u.Unit + " will " + phrase.Will(u)), at: u.Position}, true
	}
	return remark{}, false
}

func onSameLine(a, b report.Position) bool {
	return a.File != "" && a.File == b.File && a.Line == b.Line
}
