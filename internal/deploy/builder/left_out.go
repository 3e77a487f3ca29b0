package builder

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// Under policy.services: independent, documents that would change a frozen Unit do not stop a run. It leaves out that Unit's service,
// and builds the others (docs/spec/holds.md, "Independent services").

// A Result is a candidate together with the services that it leaves out.
type Result struct {
	// Candidate is nil if the build failed. Excluded then has the services that were found before the failure.
	Candidate *desired.Candidate
	Excluded  selection.Exclusions
}

// BuildAroundHolds builds the candidate without the services of Request.LeaveOut, and without those that NotHeld would refuse. If only
// held services remain, it leaves none out, and NotHeld refuses the request as a whole.
//
// earlier are the exclusions of the run's previous build. They stay, so that no run releases only a part of a service.
func (g *Guards) BuildAroundHolds(ctx context.Context, view *environment.View, values Predictions, earlier selection.Exclusions) (Result, error) {
	b := g.builder
	built := Result{Excluded: earlier}
	var err error
	if b.documents.FromDesiredState {
		built.Candidate, err = b.Build(ctx, view, values, built.Excluded)
		return built, err
	}
	if view.Replayed != nil { // the holds may have changed since, so the candidate's record decides
		built.Excluded = selection.Unreviewed(view.ReplayedLeftOut, "the candidate does not include it")
		built.Candidate, err = b.Build(ctx, view, values, built.Excluded)
		return built, err
	}
	if len(earlier) == 0 {
		if built.Excluded, err = b.requestedExclusions(ctx, view); err != nil {
			return built, err
		}
	}
	for {
		built.Candidate, err = b.build(ctx, view, values, built.Excluded.Set())
		all := built.Excluded.With(g.furtherExclusions(ctx, view, built, err))
		if len(all) == len(built.Excluded) {
			b.reportTemplates(built.Candidate)
			return built, err
		}
		built.Excluded = all
	}
}

// furtherExclusions returns the services that cannot be released, given the result and the error of a build.
func (g *Guards) furtherExclusions(ctx context.Context, view *environment.View, built Result, buildErr error) selection.Exclusions {
	b := g.builder
	if conflict, ok := errors.AsType[*desired.TemplateConflictError](buildErr); ok {
		return b.waitingForTemplate(view, conflict)
	}
	if buildErr != nil || !view.Independent() {
		return nil
	}
	afterLift := view.WithHolds(view.Holds.After(g.Lift(view, built.Excluded)))
	return slices.Concat(b.heldServices(ctx, afterLift, built), b.waitingForOutputs(view, built))
}

// requestedExclusions returns each service that has a Unit of Request.LeaveOut. That list may come from another environment.
func (b *Builder) requestedExclusions(ctx context.Context, view *environment.View) (selection.Exclusions, error) {
	if len(b.Request.LeaveOut) == 0 {
		return nil, nil
	}
	if !view.Independent() {
		return nil, fmt.Errorf("%s cannot be left out of %s without spec.policy.services: independent", b.Request.LeaveOut[0].Name, view.Environment)
	}
	b.documents = b.documents.withSpelling(view.State)
	if _, err := b.Expand(ctx, view, nil); err != nil {
		return nil, err
	}
	var excluded selection.Exclusions
	for _, requested := range b.Request.LeaveOut {
		services := desired.LeaveOut(requested.Units)
		present := slices.DeleteFunc(b.knownUnits(view), func(name string) bool { return !services.Has(name) })
		for _, service := range b.servicesOf(view, present) {
			obstacle := requested.Obstacle
			if freezing := view.Origins().Freezing(service.Units); len(freezing) > 0 && obstacle.Remedy == nil {
				obstacle.Reason += report.QuoteHold(reasonOf(freezing))
				obstacle.Remedy = new(freezing.Remedy())
				obstacle.Because = alsoHeld(requested.Obstacle, freezing)
			}
			excluded = excluded.With(obstacle.Exclude(service))
		}
	}
	return excluded, nil
}

// heldServices returns the services in which a candidate would change frozen Units, or nil if the request has no other service.
func (b *Builder) heldServices(ctx context.Context, view *environment.View, built Result) (held selection.Exclusions) {
	c := built.Candidate
	frozen := b.frozenChanges(ctx, view, c, built.Excluded)
	for _, service := range b.servicesOf(view, frozen) {
		freezing := view.Origins().Freezing(service.Units)
		names := slices.Clone(service.Units)
		for from, to := range c.Moves() {
			if slices.Contains(service.Units, from) {
				names = append(names, to)
			}
		}
		held = append(held, heldBy(freezing).Exclude(b.servicesOf(view, names)...)...)
	}
	if len(held) == 0 {
		return nil
	}
	refused := held.Set()
	remains := func(d desired.Decision) bool {
		selected := b.documents.selected == nil || b.documents.selected[d.Unit]
		requested := selected && (d.Changed || b.documents.Defines(d.Unit))
		return requested && !refused.Has(d.Unit) && !view.Origins().Hold(d.Unit).Frozen()
	}
	if !slices.ContainsFunc(c.Decisions, remains) {
		return nil
	}
	return b.withSeparations(view, c, held, frozen)
}

// waitingForTemplate returns the Stacks that share a template with a left-out Stack which its edit does not fit.
func (b *Builder) waitingForTemplate(view *environment.View, conflict *desired.TemplateConflictError) selection.Exclusions {
	units := slices.DeleteFunc(b.knownUnits(view), func(name string) bool { return !slices.Contains(conflict.Others, resource.StackOf(name)) })
	because := report.Explain("the new version of its template does not fit another service that is left out").Folding(conflict.Error())
	return selection.Obstacle{Cause: selection.SharesTemplate, Reason: conflict.Error(), Because: because}.Exclude(b.servicesOf(view, units)...)
}

// waitingForOutputs returns the services that read a Unit or an output which only the release of a left-out service would bring.
// A proven promotion finds those itself, because it must refuse a named service instead of leaving it out.
func (b *Builder) waitingForOutputs(view *environment.View, built Result) (services selection.Exclusions) {
	if b.Promoting != nil && b.Promoting.Proven != nil {
		return nil
	}
	for _, d := range built.Candidate.Decisions {
		for _, w := range d.Waits {
			missing := w.Cause == expression.OutputRolledBack || view.State.Unit(w.Producer) == nil
			if missing && built.Excluded.Has(w.Producer) {
				reason := fmt.Sprintf("%s needs the new version of %s, which is left out", d.Unit, w.Producer)
				obstacle := selection.Obstacle{Cause: selection.NeedsOther, Reason: reason,
					Because: report.Explain("`%s` needs the new version of `%s`, which is left out", d.Unit, w.Producer)}
				services = append(services, obstacle.Exclude(b.graph(view).ServiceOf(d.Unit))...)
			}
		}
	}
	return services
}

// addLeftOut adds the left-out Units to the input of a build. They keep their documents, and take only the values that their holds allow.
func (b *Builder) addLeftOut(ctx context.Context, view *environment.View, leftOut desired.LeftOut, in *desired.Input) {
	in.LeftOut = leftOut
	// Like a producer that was rolled back, a left-out one may lack outputs that the documents read.
	in.Followed = slices.Concat(in.Followed, slices.DeleteFunc(b.knownUnits(view), func(name string) bool { return !leftOut.Has(name) }))
	in.Follows = map[string]references.Record{}
	held := selection.OfState(view.State).WholeServices(view.Origins().Frozen())
	for _, name := range view.State.Names() {
		u := view.State.Unit(name)
		if !leftOut.Has(name) || !b.undeclared(in, u) || u.Metadata.Deletion != nil || keepsWaiting(view, u) {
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

// alsoHeld words the obstacle of a service that some holds freeze too. A page keeps its first cause, which a lift does not remove.
func alsoHeld(first selection.Obstacle, freezing holds.List) *report.Explanation {
	if first.Because == nil {
		return heldBy(freezing).Because.Folding(first.Reason)
	}
	held := freezing.Explain("it is also on hold")
	return first.Because.Advising("%s", held.Fact).Quoting(held.Quotes...)
}
