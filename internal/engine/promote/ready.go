package promote

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotioncontent"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotionsource"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// With independent services, a proven promotion leaves out the services that cannot be released, and releases the others
// (docs/spec/proven-promotions.md, "Independent services"). Leaving one out may stop those that need it, so the release is chosen again
// until no further service drops out.

// readyApplier returns the Applier for the services that can be released, and sets t.release and t.leftOut.
func (t *target) readyApplier(ctx context.Context, r Request, request apply.Request, in *builder.Documents,
	view *environment.View) (*apply.Applier, error) {
	// A gate repeats the candidate's own choice, and the preview of an unclean source shows all pending changes.
	decides := t.policy.Proven() && view.Independent() && view.Replayed == nil && !t.allowsUnclean
	for {
		request.LeaveOut = t.leftOut
		if err := t.chooseRelease(ctx, r, request, in, view); err != nil {
			return nil, err
		}
		documents := in
		if t.release != nil {
			documents = t.release.Documents
		}
		a, err := t.newApplier(r, request, documents)
		if err != nil || !decides {
			return a, err
		}
		more, err := t.nextLeftOut(ctx, r, a, view)
		if err != nil || len(more) == 0 {
			return a, err
		}
		t.leftOut = slices.Concat(t.leftOut, more)
	}
}

// nextLeftOut returns services of t.release that cannot be released, or none if all can.
func (t *target) nextLeftOut(ctx context.Context, r Request, a *apply.Applier, view *environment.View) (selection.Exclusions, error) {
	var check *readiness
	if t.takesWhatIsReady(r) {
		var err error
		if check, err = t.newReadiness(ctx, a, view); err != nil {
			return nil, err
		}
	}
	var more selection.Exclusions
	for _, service := range t.release.Services {
		var obstacle selection.Obstacle
		if service.Unmet != "" {
			obstacle = selection.Obstacle{Cause: selection.NeedsOther, Reason: service.Unmet}
		} else if check != nil {
			var err error
			if obstacle, err = check.obstacle(ctx, service); err != nil {
				return nil, err
			}
		}
		if obstacle.Cause == selection.NoCause {
			continue
		}
		if t.op.selection(r).Limited() || t.reviewed != nil {
			return nil, notReadyError{lead: service.Name + " cannot be promoted: ", obstacle: obstacle, leftOut: t.leftOut}
		}
		if check != nil {
			obstacle.Separation = check.separation(ctx, service)
		}
		more = append(more, selection.Exclusion{Service: service.Service, Obstacle: obstacle})
	}
	switch len(more) {
	case 0:
		return t.heldServices(ctx, a, view), nil
	case len(t.release.Services):
		return nil, notReadyError{lead: "no service is ready to be promoted from " + t.from.Name, leftOut: slices.Concat(t.leftOut, more)}
	}
	return more, nil
}

// A notReadyError refuses a promotion. It also lists the services that were left out, because they may be the cause.
type notReadyError struct {
	lead string
	// obstacle completes the lead. It is the zero value if no single service is the cause.
	obstacle selection.Obstacle
	leftOut  selection.Exclusions
}

func (e notReadyError) Error() string {
	return e.text(func(o selection.Obstacle) string { return o.Reason })
}

// Brief implements report.BriefError.
func (e notReadyError) Brief() string {
	return e.text(func(o selection.Obstacle) string { return cmp.Or(o.Brief, o.Reason) })
}

func (e notReadyError) text(describe func(selection.Obstacle) string) string {
	text := e.lead + describe(e.obstacle)
	for i, service := range e.leftOut.Report() {
		service.Reason = describe(e.leftOut[i].Obstacle)
		text += "; " + service.String()
	}
	return text
}

// takesWhatIsReady reports whether a request names neither services nor a release.
func (t *target) takesWhatIsReady(r Request) bool {
	namesRelease := t.pinned || r.Hotfix || r.SourceDesiredRevision != ""
	return !namesRelease && r.Authored && !t.op.selection(r).Limited()
}

// heldServices returns the services of t.release that the build leaves out, because of a hold or of a template that they share with a
// service which is left out.
func (t *target) heldServices(ctx context.Context, a *apply.Applier, view *environment.View) selection.Exclusions {
	if len(view.Holds)+len(t.leftOut) == 0 {
		return nil
	}
	built, _ := a.Build(ctx, view, builder.Predictions{}) // the promotion builds again, and reports the error then
	return slices.DeleteFunc(slices.Clone(built.Excluded), func(service selection.Exclusion) bool {
		return !slices.ContainsFunc(service.Units, t.release.Has)
	})
}

// A readiness has the evidence that decides whether a service is released without being named.
type readiness struct {
	*incoming
	// upstream is the source with its holds, and failing are its needed Units that are not clean.
	upstream *environment.View
	failing  []observed.Status
	// returns is empty if the request lifts holds, because it then means to undo rollbacks. candidate has the documents of their Units.
	returns   []history.Return
	candidate *desired.Candidate
}

func (t *target) newReadiness(ctx context.Context, a *apply.Applier, view *environment.View) (_ *readiness, err error) {
	r := &readiness{}
	if r.incoming, err = t.newIncoming(ctx, a, view); err != nil {
		return nil, err
	}
	if r.upstream, err = t.readUpstream(ctx); err != nil {
		return nil, err
	}
	if !a.Builder.Request.LiftHold {
		if r.returns, r.candidate, err = r.findReturns(ctx); err != nil {
			return nil, err
		}
	}
	err = t.prove(ctx)
	if unclean, ok := errors.AsType[*promotionsource.UncleanError](err); ok {
		r.failing = unclean.Units
		return r, nil
	}
	return r, err
}

// readUpstream returns the pinned source with its present holds.
func (t *target) readUpstream(ctx context.Context) (*environment.View, error) {
	if t.previewed != nil {
		return t.previewed, nil
	}
	return t.op.Environments.ReadWithHolds(ctx, t.fromScope(), t.source.Desired, t.source.Observed)
}

// override returns the end of the reasons that apply only to a service which is not named. The name of an undeclared group may select
// only some of its Units; see workset.Catalog.SelectRelease.
func override(service selection.Service) string {
	if service.Stack || service.Declared || len(service.Units) == 1 {
		return " (name the service to promote it anyway)"
	}
	return " (name the Units " + strings.Join(service.Units, ",") + " to promote it anyway)"
}

// overrideAdvice says the same on a page. It takes the service's Units, separated by commas.
const overrideAdvice = "to promote it anyway, select the Units `%s`"

// obstacle returns the reason why a service is not ready, if there is one.
func (r *readiness) obstacle(ctx context.Context, service promotioncontent.Service) (selection.Obstacle, error) {
	for _, name := range service.Counterparts {
		if h := r.upstream.Origins().Hold(name); h.RolledBack {
			reason := fmt.Sprintf("%s has rolled back %s (%s)", r.from.Name, name, h.Rollbacks[len(h.Rollbacks)-1].Reason)
			because := report.Explain("`%s` has rolled back `%s`", r.from.Name, name).Quoting(h.Rollbacks[len(h.Rollbacks)-1].Reason)
			return selection.Obstacle{Cause: selection.HeldUpstream, Reason: reason, Because: because}, nil
		}
	}
	if obstacle := r.unclean(service); obstacle.Cause != selection.NoCause {
		return obstacle, nil
	}
	for _, name := range service.Units {
		if r.units[name] == nil {
			continue
		}
		if commits, err := r.tried(ctx, name); commits != "" || err != nil {
			reason := fmt.Sprintf("%s runs %s, which %s lacks", r.from.Name, commits, r.policy.Branch)
			because := report.Explain("`%s` runs commits that `%s` lacks", r.from.Name, r.policy.Branch).Quoting(commits).
				Advising(overrideAdvice, strings.Join(service.Units, ","))
			return selection.Obstacle{Cause: selection.Unmerged, Reason: reason + override(service.Service), Because: because}, err
		}
		if commits, err := r.lost(ctx, name); commits != "" || err != nil {
			reason := fmt.Sprintf("%s would lose %s, which %s does not run", name, commits, r.from.Name)
			because := report.Explain("`%s` would lose commits that `%s` does not run", name, r.from.Name).Quoting(commits).
				Advising(overrideAdvice, strings.Join(service.Units, ","))
			return selection.Obstacle{Cause: selection.LosesCommits, Reason: reason + override(service.Service), Because: because}, err
		}
	}
	return r.returning(ctx, service.Service)
}

// unclean describes a Unit that the service needs and that is not clean in the source, or returns the zero value. It prefers a Unit that failed to
// those that wait for it.
func (r *readiness) unclean(service promotioncontent.Service) (first selection.Obstacle) {
	for _, status := range r.failing {
		if !promotionsource.Concerns(service.Needed, status.Unit) {
			continue
		}
		if r.failed(status.Unit) {
			return selection.Obstacle{Cause: selection.NotPassed, Reason: fmt.Sprintf("%s failed in %s", status.Unit, r.from.Name),
				Because: report.Explain("`%s` failed in `%s`", status.Unit, r.from.Name)}
		}
		if first.Cause == selection.NoCause {
			text := func(why string) string {
				return fmt.Sprintf("%s is not clean in %s (%s)", status.Unit, r.from.Name, why)
			}
			first = selection.Obstacle{Cause: selection.NotPassed, Reason: text(status.Reason.String()), Brief: text(status.Reason.Quoted()),
				Because: report.Explain("`%s` has yet to deploy `%s`", r.from.Name, status.Unit).Folding(status.Reason.String())}
		}
	}
	return first
}

// failed reports whether the source's last run of a Unit had its present document, and failed or timed out.
func (r *readiness) failed(name string) bool {
	u := r.upstream.State.Unit(name)
	attempt, _ := r.upstream.State.Attempt(name) // with an invalid record, the status is the reason
	if u == nil || attempt == nil || attempt.UnitBlob != u.Blob {
		return false
	}
	return attempt.Outcome == resource.AttemptFailed || attempt.Outcome == resource.AttemptTimedOut
}

// tried lists the unmerged commits that a Unit would get only because the source runs them. The user has chosen the specification
// revision, so its own commits do not count.
func (r *readiness) tried(ctx context.Context, name string) (string, error) {
	if commits, err := r.unmerged(ctx, name, r.revision); commits == "" || err != nil {
		return "", err
	}
	return r.unmerged(ctx, name, r.policy.BranchHead)
}
