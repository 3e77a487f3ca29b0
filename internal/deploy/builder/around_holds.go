package builder

import (
	"context"
	"errors"
	"slices"
	"strings"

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

// Documents that would change a frozen Unit do not stop a run. It leaves out that Unit's service, and builds the others.

// A LiftFunc returns the effect of --lift-hold on the view of a build, given its Result.
type LiftFunc func(Result) holds.Lift

// BuildAroundHolds builds the candidate without the services of Request.LeaveOut, and without those that the guard NotHeld would refuse.
// If only held services and those that wait with them remain, it leaves none out, and that guard refuses the request as a whole.
//
// Request.LeaveOut must have the services that wait with its own, because only its author knows what those would have got.
//
// The exclusions of the run's previous build stay, so that no run releases only a part of a service.
func (b *Builder) BuildAroundHolds(ctx context.Context, view *environment.View, values Predictions, previous Result, lift LiftFunc) (Result, error) {
	built := b.resume(previous)
	if b.documents.FromDesiredState {
		return b.Build(ctx, view, values, built)
	}
	if view.Replayed != nil { // the holds may have changed since, so the candidate's record decides
		built.Excluded = selection.Unreviewed(view.ReplayedLeftOut, "the candidate does not include it")
		return b.Build(ctx, view, values, built)
	}
	built.previous = previous.Candidate
	var err error
	if len(built.Excluded) == 0 && len(b.Request.LeaveOut) > 0 {
		if built, err = built.withRequestedExclusions(ctx, view); err != nil {
			return built, err
		}
	}
	for {
		built, err = b.build(ctx, view, values, built)
		if err == nil && built.foreseen == nil && len(view.Holds) > 0 {
			built.foreseen = built.foresee(ctx, view)
		}
		all := built.Excluded.With(built.furtherExclusions(ctx, view, err, lift))
		if len(all) == len(built.Excluded) {
			return built.withTemplateNotices(), err
		}
		built.Excluded = all
	}
}

// furtherExclusions returns the services that cannot be released, given the error of the build.
func (r Result) furtherExclusions(ctx context.Context, view *environment.View, buildErr error, lift LiftFunc) selection.Exclusions {
	if conflict, ok := errors.AsType[*desired.TemplateConflictError](buildErr); ok {
		return r.waitingForTemplate(view, conflict)
	}
	if buildErr != nil {
		return nil
	}
	afterLift := view.WithHolds(view.Holds.After(lift(r)))
	needing := r.waitingForOutputs(view)
	waiting, _ := r.waitingWith(ctx, view, needing, nil)
	return slices.Concat(r.heldServices(ctx, afterLift), needing, waiting)
}

// withRequestedExclusions excludes each service that has a Unit of Request.LeaveOut. That list may come from another environment.
func (r Result) withRequestedExclusions(ctx context.Context, view *environment.View) (_ Result, err error) {
	if r.Expansion, err = r.withSpelling(view).Expand(ctx, view, nil); err != nil {
		return r, err
	}
	for _, requested := range r.builder.Request.LeaveOut {
		services := desired.LeaveOut(requested.Units)
		present := slices.DeleteFunc(r.KnownUnits(view), func(name string) bool { return !services.Has(name) })
		for _, service := range r.servicesOf(view, present) {
			obstacle := requested.Obstacle
			if freezing := view.Origins().Freezing(service.Units); len(freezing) > 0 && obstacle.Remedy == nil {
				obstacle.Remedy = new(r.liftFor(view, freezing, service.Units))
				obstacle.Because = alsoHeld(requested.Obstacle, freezing)
			}
			r.Excluded = r.Excluded.With(obstacle.Exclude(service))
		}
	}
	return r, nil
}

// heldServices returns the services in which a candidate would change frozen Units, and those that wait with them. It returns nil if the
// request has no other service.
func (r Result) heldServices(ctx context.Context, view *environment.View) (held selection.Exclusions) {
	c := r.Candidate
	frozen := r.refused(ctx, view)
	for _, service := range r.servicesOf(view, frozen) {
		freezing := view.Origins().Freezing(service.Units)
		names := slices.Clone(service.Units)
		for from, to := range c.Moves() {
			if slices.Contains(service.Units, from) {
				names = append(names, to)
			}
		}
		own := slices.DeleteFunc(slices.Clone(frozen), func(name string) bool { return !slices.Contains(service.Units, name) })
		held = append(held, heldBy(freezing, r.liftFor(view, freezing, own)).Exclude(r.servicesOf(view, names)...)...)
	}
	if len(held) == 0 {
		return nil
	}
	waiting, idle := r.waitingWith(ctx, view, held, frozen)
	refused := desired.LeaveOut(slices.Concat(held.Units(), waiting.Units(), idle))
	remains := func(d desired.Decision) bool {
		requested := r.Documents.selects(d.Unit) && (d.Changed || r.Documents.Defines(d.Unit))
		return requested && !refused.Has(d.Unit) && !view.Origins().Hold(d.Unit).Frozen()
	}
	if !slices.ContainsFunc(c.Decisions, remains) {
		return nil
	}
	return append(held, waiting...)
}

// waitingForTemplate returns the Stacks that share a template with a left-out Stack which its edit does not fit.
func (e Expansion) waitingForTemplate(view *environment.View, conflict *desired.TemplateConflictError) selection.Exclusions {
	units := slices.DeleteFunc(e.KnownUnits(view), func(name string) bool { return !slices.Contains(conflict.Others, resource.StackOf(name)) })
	because := report.Explain("the new version of its template does not fit another service that is left out").Folding(conflict.Error()).
		Advising("to release it alone, let its Stack use a copy of the template under another name, which recreates nothing")
	return selection.Obstacle{Cause: selection.SharesTemplate, Because: because}.Exclude(e.servicesOf(view, units)...)
}

// waitingForOutputs returns the services that read a Unit or an output which only the release of a left-out service would bring.
// A proven promotion finds those itself, because it must refuse a named service instead of leaving it out.
func (r Result) waitingForOutputs(view *environment.View) (services selection.Exclusions) {
	if r.builder.Promoting != nil && r.builder.Promoting.Proven != nil {
		return nil
	}
	for _, d := range r.Candidate.Decisions {
		for _, w := range d.Waits {
			missing := w.Cause == expression.OutputRolledBack || view.State.Unit(w.Producer) == nil
			if missing && r.Excluded.Has(w.Producer) && !r.Excluded.Has(d.Unit) {
				obstacle := selection.Obstacle{Cause: selection.NeedsOther,
					Because: report.Explain("`%s` needs the new version of `%s`, which is left out", d.Unit, w.Producer)}
				services = append(services, obstacle.Exclude(r.graph(view).ServiceOf(d.Unit))...)
			}
		}
	}
	return services
}

// addLeftOut adds the left-out Units to the input of a build. They keep their documents, and take only the values that their holds allow.
func (e Expansion) addLeftOut(ctx context.Context, view *environment.View, leftOut desired.LeftOut, in *desired.Input) {
	in.LeftOut = leftOut
	// Like a producer that was rolled back, a left-out one may lack outputs that the documents read.
	in.Followed = slices.Concat(in.Followed, slices.DeleteFunc(e.KnownUnits(view), func(name string) bool { return !leftOut.Has(name) }))
	in.Follows = map[string]references.Record{}
	held := selection.OfState(view.State).WholeServices(view.Origins().Frozen())
	for _, name := range view.State.Names() {
		u := view.State.Unit(name)
		if !leftOut.Has(name) || !e.undeclared(in, u) {
			continue
		}
		if u.Metadata.Deletion != nil || keepsWaiting(view, u) {
			continue
		}
		if u.Metadata.Owner == nil && in.Partition != "" && u.Metadata.Partition() != in.Partition {
			continue // a declaration would move it into the partition
		}
		in.Follows[name] = liveReferences(ctx, view, u)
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

// alsoHeld words the obstacle of a service that some holds freeze too. It keeps its first cause, which a lift does not remove.
func alsoHeld(first selection.Obstacle, freezing holds.List) *report.Explanation {
	if len(first.Because.Fact) == 0 {
		return freezing.Explain("it is on hold").Folding(first.Reason())
	}
	held := freezing.Explain("it is also on hold")
	if len(held.Quotes) == 0 {
		return first.Because.Advising("%s", held.Fact)
	}
	return first.Because.Advising("%s: %s", held.Fact, strings.Join(held.Quotes, "; ")) // a quote would seem to explain the first cause
}
