package notify

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/forge/comments"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// An announcement is what one converge has to say on one pull request.
type announcement struct {
	run   report.Run
	line  string
	scope comments.Scope
}

// A judge decides which outcome a converge gives a pull request.
type judge struct {
	run report.Run
	by  comments.Run
	// selective is set if the run covers only the Units that it names.
	selective bool
}

// outcomeFor returns the outcome for a comment, and false if the comment is to stay as it is. started is set for the pull request whose
// merge started the run.
func (j judge) outcomeFor(comment comments.Status, started bool) (announcement, bool) {
	awaited := comment.Line != "" && !markdown.Settled(comment.Line)
	if !awaited && !started {
		return announcement{}, false
	}
	if comment.Scope.Units == nil {
		return j.ofWholeRun(), j.reportsWholeRun(comment, started)
	}
	if len(comment.Scope.Units) == 0 && j.run.Promotion != nil { // only a promotion deploys the change, and the comment "Environments" says so
		return announcement{}, false
	}
	own := changeOf(j.run, comment.Scope.Units)
	o := j.outcomeOf(own.run(), own.pending())
	if !comment.HasOutcome {
		return o, started || own.isCovered()
	}
	isRepeated := started || comment.By.ID == j.by.ID
	hasNews := isRepeated || o.line != comment.Line || hasApproval(o.run)
	wasTried := own.wasTried() || (isRepeated && endedEarly(j.run))
	return o, awaited && wasTried && hasNews
}

// unitsWithoutPlan returns the Units of a pull request that has no plan, if the run may have left the work of others. Otherwise, or if
// they are unknown, it returns nil.
func (j judge) unitsWithoutPlan(edited func() []string) []string {
	if edited == nil || j.ofWholeRun().scope.Units == nil {
		return nil
	}
	units := edited()
	if j.selective {
		return units
	}
	absent := changeOf(j.run, units).absent // such as a deleted Unit whose document is removed afterwards
	return slices.DeleteFunc(units, func(unit string) bool { return slices.Contains(absent, unit) && !isLeftOut(j.run, unit) })
}

// ofWholeRun returns the outcome for a pull request whose Units are not known. The Units that it leaves unfinished then count as its own.
func (j judge) ofWholeRun() announcement {
	var pending []string
	if !endedEarly(j.run) && !isStopped(j.run) && j.run.Result != report.RunStale {
		pending = changeOf(j.run, report.Matching(j.run, func(report.UnitResult) bool { return true })).pending()
	}
	if len(pending) == 0 {
		pending = nil // another job of the run may have more to report
	}
	return j.outcomeOf(j.run, pending)
}

// reportsWholeRun is the decision of outcomeFor for a pull request whose Units are not known.
func (j judge) reportsWholeRun(comment comments.Status, started bool) bool {
	switch {
	case !comment.HasOutcome:
		return started || !j.selective
	case comment.By == j.by: // another job of this attempt
		return true
	case markdown.Settled(comment.Line), j.run.Result == report.RunStale, isStopped(j.run):
		return false
	}
	isRerun, approvesAll := comment.By.ID == j.by.ID, hasApproval(j.run) && !j.selective
	return started || isRerun || j.isComplete() || approvesAll
}

func (j judge) outcomeOf(run report.Run, pending []string) announcement {
	o := announcement{run: run, line: markdown.Headline(run), scope: comments.Scope{Units: pending, Partial: !j.isComplete()}}
	if len(pending) == 0 && !markdown.Settled(o.line) {
		o.scope.Units = nil // no Unit explains the result, so only a complete run can replace it
	}
	return o
}

// isComplete reports whether the run has left nothing to deploy in the environment.
func (j judge) isComplete() bool { return !j.selective && markdown.Settled(markdown.Headline(j.run)) }

func hasApproval(run report.Run) bool {
	return slices.ContainsFunc(run.Units, func(u report.UnitResult) bool { return u.GivenApproval != "" })
}
