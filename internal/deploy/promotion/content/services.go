package content

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/promotionrecord"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A Service is one of the services in a Release, with the facts that decide whether it can go ahead.
type Service struct {
	selection.Service
	// Counterparts are the Units of the source that supply its content. Needed is its part of Release.Needed.
	Counterparts, Needed []string
	// Related are the undeclared producers and consumers of the Counterparts.
	Related []string
	// Unmet describes something that it needs from a service which is not released, or is "".
	Unmet string
	// RolledBack is the rollback with which a Sibling has withdrawn the release that the service gets, or nil.
	RolledBack *SiblingRollback
}

// leaveOut removes the services of Request.LeaveOut from the Release, and returns the selected Units that remain.
func (d *draft) leaveOut(selected []string) []string {
	d.result.Chosen = d.result.Names()
	leftOut := desired.LeaveOut(d.LeaveOut)
	maps.DeleteFunc(d.result.Units, func(name string, _ promotionrecord.Unit) bool { return leftOut.Has(name) })
	return slices.DeleteFunc(slices.Clone(selected), leftOut.Has)
}

// services groups the selected Units. passed is the result of passedConsumers.
func (d *draft) services(selected, passed []string) (services []Service) {
	for _, group := range d.graph.Services(selected) {
		services = append(services, d.service(group, common(group.Units, selected), passed))
	}
	return append(services, d.skippedServices()...)
}

// service returns the facts about the selected Units of one group.
func (d *draft) service(group selection.Service, units, passed []string) Service {
	service := Service{Service: group, Needed: d.needed(units, passed)}
	units = slices.DeleteFunc(slices.Clone(units), func(name string) bool { return !d.result.Has(name) })
	service.Unmet = d.leftOutCompanion(units)
	for _, name := range units {
		u := d.units[name]
		service.Unmet = cmp.Or(service.Unmet, d.missingOutput(u))
		service.Counterparts = append(service.Counterparts, desired.PromotedUnits(u.Declaration)...)
		if u.counterpart != nil {
			service.Counterparts = append(service.Counterparts, u.counterpart.Name)
		}
	}
	service.Related = d.sourceGraph().Related(service.Counterparts)
	return service
}

// sourceGraph returns the Units of the source, grouped by the services that the target declares: the target decides what it releases
// together, and its candidates and plans record only its own declarations. Call it only once the counterparts are known.
func (d *draft) sourceGraph() *selection.Graph {
	if d.theirGraph != nil {
		return d.theirGraph
	}
	ours := map[string]string{} // by the name in the source
	for name, u := range d.units {
		if theirs := u.counterpart; theirs != nil && d.units[theirs.Name] == nil {
			ours[theirs.Name] = max(ours[theirs.Name], name) // a replay must choose the same one
		}
	}
	d.theirGraph = selection.New(selection.DesiredUnits(d.source), d.Target.State.ServiceUnits.Following(ours))
	return d.theirGraph
}

// skippedServices returns the Stacks that a promotion without a selection has skipped for their template text. That is often the effect
// of a rollback in the source, for which the caller leaves them out.
func (d *draft) skippedServices() (services []Service) {
	if d.Selection.Limited() {
		return nil
	}
	for _, stack := range slices.Sorted(maps.Keys(d.skippedStacks)) {
		units := d.Target.State.Members(stack)
		if len(units) == 0 || d.leavesOut(stack) {
			continue
		}
		service := Service{Service: selection.Service{Name: stack, Units: units, Stack: true}, Counterparts: d.source.Members(stack), Needed: []string{}}
		if slices.Contains(d.unfit, stack) {
			service.Unmet = d.skippedStacks[stack]
		}
		services = append(services, service)
	}
	return services
}

// leavesOut reports whether a Stack is among the services of Request.LeaveOut.
func (d *draft) leavesOut(stack string) bool {
	return slices.ContainsFunc(d.LeaveOut, func(unit string) bool { return resource.StackOf(unit) == stack })
}

// leftOutCompanion describes a Unit that must be released with some Units but is left out, or returns "". It skips the undeclared
// producers and tests of undeclared Units, because selection.Graph.Waiting decides about those.
func (d *draft) leftOutCompanion(units []string) string {
	leftOut, declared := desired.LeaveOut(d.LeaveOut), d.Target.State.ServiceUnits
	for _, added := range d.withCompanions(units).Added {
		undeclared := !declared.Assigned(added.Unit) && !declared.Assigned(added.Because)
		if leftOut.Has(added.Unit) && (!undeclared || added.Reason == selection.ReadsRenamed) {
			return fmt.Sprintf("%s must be promoted with it, because %s", added.Unit, added.Why())
		}
	}
	return ""
}

// missingOutput describes an output that a Unit reads, and that the target's version of a producer which is not released lacks. It
// returns "" if there is none.
func (d *draft) missingOutput(u *unit) string {
	for _, ref := range u.References() {
		if ref.Kind != expression.FromReceipt || d.result.Has(ref.Unit) || !d.onlyReads(u, ref.Unit) {
			continue
		}
		receipt, _ := d.Target.State.Receipt(ref.Unit) // the build reports an invalid one
		if receipt == nil {
			continue
		}
		if _, err := ref.ValueIn(receipt.Result); err == nil || d.keepsValue(u, ref) {
			continue
		}
		remedy := "promote " + ref.Unit + " first"
		if d.Selection.Limited() && !d.isPatch() {
			remedy = "add --unit " + ref.Unit + " (the input units)"
		}
		return fmt.Sprintf("%s reads %s of %s, which the version in %s lacks; %s", u.Name(), ref.Pointer, ref.Unit, d.Target.Environment, remedy)
	}
	return ""
}

// keepsValue reports whether a hotfix or a setting leaves a Unit with the value that it took before the producer's rollback.
func (d *draft) keepsValue(u *unit, ref *expression.Reference) bool {
	origins := d.Target.Origins()
	current := d.Target.State.Unit(u.Name())
	return d.isPatch() && current != nil && origins.Hold(ref.Unit).Restored() && origins.Recorded(current).Has(ref)
}

// onlyReads reports whether a Unit takes a producer as the target has it. That is so between services that are not
// bound to each other, unless the Unit reads the producer's Artifacts.
func (d *draft) onlyReads(u *unit, producer string) bool {
	if d.Target.State.Unit(producer) == nil {
		return false
	}
	return !d.graph.Bound(u.Name(), producer) && !slices.Contains(selection.Authored(u.Unit).Artifacts, producer)
}
