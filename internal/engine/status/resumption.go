package status

import (
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/guard"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// AfterLift previews the operation by which an environment changes. view has the holds that remain after a lift. The result is nil if
// there is no preview.
func (r *Reader) AfterLift(ctx context.Context, view *environment.View) *report.Resumption {
	if view.IsPromoted() {
		return resumeByPromotion(view, r.readOutlook(ctx, view))
	}
	return resumeByPush(view, r.outlookOf(ctx, view, nil))
}

// AfterLiftOf is AfterLift for a lift that has freed some Units, or all if freed is nil. In a promoted environment, its next step
// releases no other service.
func (r *Reader) AfterLiftOf(ctx context.Context, view *environment.View, freed []string) *report.Resumption {
	resumption := r.AfterLift(ctx, view)
	hasNext := resumption != nil && resumption.Next != nil
	if freed == nil || !hasNext || !view.IsPromoted() {
		return resumption
	}
	graph := selection.OfState(view.State)
	services := graph.WholeServices(freed)
	if resumption.Next.Operation == remedy.Converge {
		resumption.Next = nil
		if hasPublishedWork(view, services) {
			resumption.Next = convergeOf(view, services)
		}
		return resumption
	}
	policy, err := view.Rules.Policy()
	canSelect := err == nil && policy.Proven()
	if !canSelect {
		return resumption
	}
	own := slices.DeleteFunc(slices.Clone(resumption.Changes), func(name string) bool { return !slices.Contains(services, name) })
	isSelective := len(resumption.Next.Covered) > 0
	switch {
	case len(own) == 0:
		resumption.Next = nil
	case len(own) < len(resumption.Changes) || !isSelective:
		named := selection.NamedServices(view.State).Select(graph.WholeServices(own))
		resumption.Next.Services, resumption.Next.Units, resumption.Next.Covered = named.Services, named.Units, nil
		isFrozen := slices.ContainsFunc(view.Holds, func(h holds.Hold) bool { return h.All }) // it may end before the promotion starts
		resumption.Next.Entire = len(own) == len(resumption.Changes) && !isFrozen && !hasPublishedWork(view, unitsBesides(view, services))
	}
	return resumption
}

// AfterRecovery returns the converge that continues the work of some unlocked Units, or nil if a hold would stop it.
func (r *Reader) AfterRecovery(ctx context.Context, view *environment.View, unlocked []string) *remedy.Remedy {
	isPromoted, hasHolds := view.IsPromoted(), len(view.Holds) > 0
	if (isPromoted || hasHolds) && hasPublishedWork(view, view.State.Names()) { // a promotion or a rollback is unfinished
		next := new(remedy.Converging(view.Environment))
		if isPromoted || hasManualHold(view, unlocked) {
			unlocked = slices.DeleteFunc(slices.Clone(unlocked), func(name string) bool { return view.State.Unit(name) == nil })
			if len(unlocked) == 0 {
				return nil
			}
			next = convergeOf(view, selection.OfState(view.State).WholeServices(unlocked))
		}
		next.Resumes = true
		return next
	}
	if hasHolds && !isPromoted { // a hold stops only documents, which the converge of a promotion target does not read
		if resumption := r.AfterLift(ctx, view); resumption != nil {
			return resumption.Next
		}
	}
	return new(remedy.Converging(view.Environment))
}

// convergeOf returns the converge of some whole services. Without a selection, it would also deploy the releases that other teams have
// cancelled, and a manual hold would stop it.
func convergeOf(view *environment.View, units []string) *remedy.Remedy {
	named := selection.NamedServices(view.State).Select(units)
	next := new(remedy.Converging(view.Environment))
	if len(unitsBesides(view, units)) > 0 || hasManualHold(view, units) {
		next.Services, next.Units, next.Covered = named.Services, named.Units, units
	}
	return next
}

func unitsBesides(view *environment.View, units []string) []string {
	return slices.DeleteFunc(slices.Clone(view.State.Names()), func(name string) bool { return slices.Contains(units, name) })
}

func resumeByPush(view *environment.View, o outlook) *report.Resumption {
	if o.undeployed == nil || o.undeployed.Error != "" {
		return nil
	}
	next := &report.Resumption{Environment: view.Environment, Branch: o.undeployed.Branch, Held: stoppedAt(o.applying, o.undeployed.Changes),
		Changes: slices.DeleteFunc(changedUnits(o.undeployed.Changes), o.applying.Stops)}
	switch {
	case o.applying.Refusal != nil:
		next.Next = o.applying.Refusal.Others
	case len(next.Changes) > 0, len(next.Held) == 0:
		next.Next = new(remedy.Converging(view.Environment))
		next.OnlyLaterStages = len(next.Changes) == 0 && !hasPublishedWork(view, view.State.Names())
	}
	return next
}

func resumeByPromotion(view *environment.View, o outlook) *report.Resumption {
	p := o.promotion
	if p == nil {
		return nil
	}
	next := &report.Resumption{Environment: view.Environment, Source: p.Source, Changes: changedUnits(p.Changes),
		Held: stoppedAt(o.promoting, p.Held), Unclean: p.Unclean, Refused: p.Error != ""}
	free := slices.DeleteFunc(slices.Clone(view.State.Names()), func(name string) bool { return hasManualHold(view, []string{name}) })
	if next.Next = promotionOf(view, o); next.Next == nil && hasPublishedWork(view, free) {
		next.Next = new(remedy.Converging(view.Environment))
	}
	return next
}

// promotionOf returns the promotion that releases the changes which no hold stops, or nil if there is none.
func promotionOf(view *environment.View, o outlook) *remedy.Remedy {
	p, refusal := o.promotion, o.promoting.Refusal
	promotion := remedy.Remedy{Operation: remedy.Promote, Environment: view.Environment}
	switch {
	case len(p.Unclean) > 0, p.Error != "":
		return nil
	case refusal != nil && refusal.Others != nil:
		promotion = *refusal.Others
	case len(p.Changes) == 0:
		return nil
	}
	if len(view.Rules.AllowedSources()) > 1 {
		promotion.Source = p.Source
	}
	promotion.Converges, promotion.Selectable = true, p.Selects
	return &promotion
}

// hasPublishedWork reports whether one of some desired Units is not deployed with its current inputs.
func hasPublishedWork(view *environment.View, units []string) bool {
	return slices.ContainsFunc(units, func(name string) bool {
		status, _ := view.State.Status(name) // a Unit with invalid evidence does not run
		return status.Condition == observed.Ready || status.Condition == observed.Wait
	})
}

// stoppedAt returns the Units whose holds cause a hold effect. It prefers those with changes of their own to the rest of their services.
func stoppedAt(holdEffect guard.HoldEffect, changes []report.UnitChange) []string {
	changed := byUnit(changes)
	if own := slices.DeleteFunc(holdEffect.Causes(), func(name string) bool { return len(changesTo(changed, name)) == 0 }); len(own) > 0 {
		return own
	}
	holdEffect.Later = nil // without changes of their own, they are refused only if a value differs
	return holdEffect.Causes()
}

func changedUnits(changes []report.UnitChange) []string {
	return slices.Sorted(maps.Keys(byUnit(changes)))
}
