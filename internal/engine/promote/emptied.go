package promote

import (
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/guard"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// emptiedBy returns the report of a promotion whose candidate has nothing left after its exclusions, or nil for any other.
func emptiedBy(leftOut selection.Exclusions, view *environment.View, c *desired.Candidate) *report.EmptiedPromotion {
	changes := len(c.ChangedUnits()) > 0 || !maps.Equal(c.Blocks, view.State.Blocks)
	if changes || len(leftOut) == 0 {
		return nil
	}
	e := &report.EmptiedPromotion{}
	for _, service := range leftOut {
		if service.Cause == selection.Held && service.Remedy != nil {
			e.Held = append(e.Held, heldServices(view, *service.Remedy, service.Service)...)
		}
	}
	return e
}

// abort finishes a promotion that an error or a guard has stopped.
func (op *Operation) abort(run report.Run, start time.Time, view *environment.View, cause error) (operation.Outcome, error) {
	if refusal, ok := errors.AsType[*guard.HeldError](cause); ok {
		services := selection.OfState(view.State).Services(refusal.Units)
		for i, service := range services {
			if len(service.Units) == 0 { // a new Stack
				services[i].Units = slices.DeleteFunc(slices.Clone(refusal.Units), func(unit string) bool { return resource.StackOf(unit) != service.Name })
			}
		}
		run.Emptied = &report.EmptiedPromotion{Held: heldServices(view, refusal.Lift, services...)}
	}
	return op.Apply.Abort(run, start, cause)
}

// heldServices describes those of the services that a hold of the view freezes. Each gets its part of a lift for all of them.
func heldServices(view *environment.View, lift remedy.Remedy, services ...selection.Service) (all []report.HeldService) {
	for _, service := range services {
		freezing := view.Origins().Freezing(service.Units)
		if len(freezing) == 0 {
			continue
		}
		own := slices.DeleteFunc(slices.Clone(lift.Covered), func(unit string) bool { return !slices.Contains(service.Units, unit) })
		held := report.HeldService{Service: service.Name, Lift: selection.NamedServices(view.State).Selecting(freezing.Remedy(), own)}
		held.Lift.Entire = lift.Entire
		for _, h := range freezing {
			held.Holds = append(held.Holds, report.HoldEvent{By: h.By, Reason: h.Reason, At: h.At, Rollback: h.IsRollback()})
		}
		all = append(all, held)
	}
	return all
}
