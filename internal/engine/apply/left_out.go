package apply

import (
	"errors"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/guard"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// LeftOut returns the services that the Applier's candidates have left out so far, sorted. A build without documents releases no
// service, and passes on those that the promotion before it left out.
func (a *Applier) LeftOut() selection.Exclusions {
	if a.Documents().FromDesiredState {
		return a.Builder.Request.LeaveOut
	}
	return a.built.Excluded
}

// LeavesOut reports whether the Applier's candidates omit the document of a Unit.
func (a *Applier) LeavesOut(unit string) bool { return a.built.Excluded.Has(unit) }

// ReportLeftOut logs the services that were left out, and adds them to the report of a run.
func (a *Applier) ReportLeftOut(run *report.Run) { a.op.ReportExclusions(run, a.LeftOut()) }

// ReportExclusions logs some left-out services and adds them to the report of a run, unless it has them already.
func (op *Operation) ReportExclusions(run *report.Run, excluded selection.Exclusions) {
	for _, service := range excluded.Report() {
		if slices.ContainsFunc(run.LeftOut, func(known report.LeftOut) bool { return known.Service == service.Service }) {
			continue
		}
		run.LeftOut = append(run.LeftOut, service)
		run.Problems = append(run.Problems, service.Problem())
		op.Report.Emit(service.Note())
	}
}

// ReportStopped notes in the report of a run that a hold refused all its documents. It ignores any other cause.
func ReportStopped(run *report.Run, cause error) {
	if held, ok := errors.AsType[*guard.HeldError](cause); ok {
		run.Stopped = true
		run.LeftOut = held.Services.Report()
	}
}
