package builder

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// Under policy.services: independent, documents that would change a frozen Unit do not stop a run. The Builder leaves out that Unit's
// service for the rest of the run, and builds the others (docs/spec/holds.md, "Independent services").

// LeftOut returns the services that the builds so far have left out, sorted. A build without documents releases no service, and
// passes on those that the promotion before it left out.
func (b *Builder) LeftOut() []report.LeftOut {
	if b.Documents.FromDesiredState {
		return b.Request.LeaveOut
	}
	return b.leftOutServices
}

// LeavesOut reports whether a Unit belongs to one of those services.
func (b *Builder) LeavesOut(unit string) bool { return b.leftOut.Has(unit) }

// BuildAroundHolds builds the candidate without the services of Request.LeaveOut, and without those that NotHeld would refuse. If only
// held services remain, it leaves none out, and NotHeld refuses the request as a whole.
func (g *Guards) BuildAroundHolds(ctx context.Context, view *environment.View, values Predictions) (*desired.Candidate, error) {
	b := g.builder
	if b.Documents.FromDesiredState || b.Request.NextPromotion {
		return b.Build(ctx, view, values)
	}
	if view.Replayed != nil { // the holds may have changed since, so the candidate's record decides
		b.leftOut = desired.LeaveOut(view.ReplayedLeftOut)
		return b.Build(ctx, view, values)
	}
	if err := b.leaveOutRequested(ctx, view); err != nil {
		return nil, err
	}
	for {
		candidate, err := b.build(ctx, view, values)
		var more []report.LeftOut
		if conflict, ok := errors.AsType[*desired.TemplateConflictError](err); ok {
			more = b.waitingForTemplate(view, conflict)
		} else if err == nil && view.Independent() {
			more = b.heldServices(ctx, view.WithHolds(view.Holds.After(g.Lift(view))), candidate)
			more = append(more, b.waitingForOutputs(view, candidate)...)
		}
		if !b.leaveOut(more) {
			b.reportTemplates(candidate)
			return candidate, err
		}
	}
}

// leaveOut adds services to those that are left out, and reports whether any is new.
func (b *Builder) leaveOut(services []report.LeftOut) (added bool) {
	for _, service := range services {
		if len(service.Units) == 0 || b.leftOut.Has(service.Units[0]) {
			continue
		}
		b.leftOutServices = append(b.leftOutServices, service)
		b.leftOut = desired.LeaveOut(report.UnitsLeftOut(b.leftOutServices))
		b.cache.projection = nil
		b.cache.promotedRead = b.cache.promotedRead && b.Promoting == nil // withReleased has to drop the service
		added = true
	}
	slices.SortFunc(b.leftOutServices, func(x, y report.LeftOut) int { return strings.Compare(x.Service, y.Service) })
	return added
}

// LeavingOut returns the value of Request.LeaveOut that keeps the services of some Units out for one reason.
func LeavingOut(units []string, reason string) []report.LeftOut {
	if len(units) == 0 {
		return nil
	}
	return []report.LeftOut{{Service: units[0], Units: units, Reason: reason}}
}

// leaveOutRequested leaves out each service that has a Unit of Request.LeaveOut. That list may come from another environment.
func (b *Builder) leaveOutRequested(ctx context.Context, view *environment.View) error {
	if len(b.Request.LeaveOut) == 0 || len(b.leftOutServices) > 0 {
		return nil
	}
	if !view.Independent() {
		return fmt.Errorf("%s cannot be left out of %s without spec.policy.services: independent", b.Request.LeaveOut[0].Service, view.Environment)
	}
	b.Documents.keepSpelling(view.State)
	if err := b.Expand(ctx, view); err != nil {
		return err
	}
	for _, requested := range b.Request.LeaveOut {
		services := desired.LeaveOut(requested.Units)
		present := slices.DeleteFunc(b.knownUnits(view), func(name string) bool { return !services.Has(name) })
		found := withCause(b.servicesOf(view, present), requested.Reason, requested.Remedy)
		for i, service := range found {
			if freezing := view.Origins().Freezing(service.Units); len(freezing) > 0 && service.Remedy == "" {
				found[i].Reason += ", and " + reasonOf(freezing)
				found[i].Remedy = freezing.LiftCommand()
			}
		}
		b.leaveOut(found)
	}
	return nil
}

// heldServices returns the services in which a candidate would change frozen Units, or nil if the request has no other service.
func (b *Builder) heldServices(ctx context.Context, view *environment.View, c *desired.Candidate) []report.LeftOut {
	var held []report.LeftOut
	for _, service := range b.servicesOf(view, b.frozenChanges(ctx, view, c)) {
		freezing := view.Origins().Freezing(service.Units)
		names := slices.Clone(service.Units)
		for from, to := range c.Moves() {
			if slices.Contains(service.Units, from) {
				names = append(names, to)
			}
		}
		held = append(held, withCause(b.servicesOf(view, names), reasonOf(freezing), freezing.LiftCommand())...)
	}
	if len(held) == 0 {
		return nil
	}
	refused := desired.LeaveOut(report.UnitsLeftOut(held))
	remains := func(d desired.Decision) bool {
		selected := b.Documents.selected == nil || b.Documents.selected[d.Unit]
		requested := selected && (d.Changed || b.Documents.Defines(d.Unit))
		return requested && !refused.Has(d.Unit) && !view.Origins().Hold(d.Unit).Frozen()
	}
	if !slices.ContainsFunc(c.Decisions, remains) {
		return nil
	}
	return held
}

// waitingForTemplate returns the Stacks that share a template with a left-out Stack which its edit does not fit.
func (b *Builder) waitingForTemplate(view *environment.View, conflict *desired.TemplateConflictError) []report.LeftOut {
	units := slices.DeleteFunc(b.knownUnits(view), func(name string) bool { return !slices.Contains(conflict.Others, resource.StackOf(name)) })
	return withCause(b.servicesOf(view, units), conflict.Error(), "")
}

// waitingForOutputs returns the services that read a Unit or an output which only the release of a left-out service would bring.
// A proven promotion finds those itself, because it must refuse a named service instead of leaving it out.
func (b *Builder) waitingForOutputs(view *environment.View, c *desired.Candidate) (services []report.LeftOut) {
	if b.Promoting != nil && b.Promoting.Proven != nil {
		return nil
	}
	for _, d := range c.Decisions {
		for _, w := range d.Waits {
			missing := w.Cause == expression.OutputRolledBack || view.State.Unit(w.Producer) == nil
			if missing && b.leftOut.Has(w.Producer) {
				reason := fmt.Sprintf("%s needs the new version of %s, which is left out", d.Unit, w.Producer)
				services = append(services, withCause(b.servicesOf(view, []string{d.Unit}), reason, "")...)
			}
		}
	}
	return services
}

// withCause sets the reason and the remedy of each service.
func withCause(services []report.LeftOut, reason, remedy string) []report.LeftOut {
	for i := range services {
		services[i].Reason = reason
		services[i].Remedy = remedy
	}
	return services
}

// addLeftOut adds the left-out Units to the input of a build. They keep their documents, and take only the values that their holds allow.
func (b *Builder) addLeftOut(ctx context.Context, view *environment.View, in *desired.Input) {
	in.LeftOut = b.leftOut
	// Like a producer that was rolled back, a left-out one may lack outputs that the documents read.
	in.Followed = slices.Concat(in.Followed, slices.DeleteFunc(b.knownUnits(view), func(name string) bool { return !b.leftOut.Has(name) }))
	in.Follows = map[string]references.Record{}
	held := selection.OfState(view.State).WholeServices(view.Origins().Frozen())
	for _, name := range view.State.Names() {
		u := view.State.Unit(name)
		if !b.leftOut.Has(name) || !b.undeclared(in, u) || u.Metadata.Deletion != nil || keepsWaiting(view, u) {
			continue
		}
		if u.Metadata.Owner == nil && in.Partition != "" && u.Metadata.Partition() != in.Partition {
			continue // a declaration would move it into the partition
		}
		in.Follows[name] = b.liveReferences(ctx, view, u)
		if !slices.Contains(held, name) { // a value of another environment may be the release that the caller keeps out
			in.Follows[name] = slices.DeleteFunc(in.Follows[name], func(r *expression.Reference) bool { return resource.IsExternal(r.Unit) })
		}
		freeze(in, u)
	}
}

// keepsWaiting reports whether a direct Unit waits for the values of a published change that no hold has stopped.
func keepsWaiting(view *environment.View, u *observed.Unit) bool {
	stopped := view.Origins().Hold(u.Name).Frozen() && !view.Origins().Unfinished(u.Name)
	return u.Metadata.Owner == nil && view.State.Blocks[u.Name] != "" && !stopped
}
