package converge

import (
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/startpolicy"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/finalizer"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// A preview lists what a converge is about to do, so that the user can confirm it. It is derived from the view and the first
// candidate, and changes neither. It runs no driver; question.go adds the plans.
type preview struct {
	view *environment.View
	// candidate is nil if drivers run on the current desired state.
	candidate *desired.Candidate
	// built is the candidate also if it is only proposed.
	built *desired.Candidate
	// precedesRollback is set for the converge after a rollback that is not published yet. It has no candidate.
	precedesRollback bool
	// changed are the Units that the documents change, whether that is published or proposed.
	changed []string
	// next has the selected Units in the state that the drivers will run on.
	next workset.Set
	// blocking are the Units that are destroyed before the candidate is published.
	blocking  []string
	reapplied reapplied
	// verdicts say which Units of next the run does not start.
	verdicts map[string]startpolicy.Decision
	// publishNow is the first publication; publishLater describes those that follow from new Receipts.
	publishNow, publishLater []report.PlannedAction
}

// preview builds and checks the next candidate, without publishing it. If the work of another run refuses the documents, it previews the
// run that remains.
func (s *source) preview(ctx context.Context) (preview, error) {
	p, err := s.previewMode(ctx)
	if err != nil {
		if err := s.refused(ctx, err); err != nil {
			return p, err
		}
		if p, err = s.previewMode(ctx); err != nil {
			return p, err
		}
	}
	p.verdicts = s.verdictsOn(ctx, p)
	return p, nil
}

// previewMode returns the preview of the present mode.
func (s *source) previewMode(ctx context.Context) (p preview, err error) {
	p = preview{view: s.view, next: s.units(s.view.State), reapplied: s.request.reapplied()}
	if s.ended() {
		return p, nil
	}
	if len(s.view.State.Deleting()) > 0 {
		// A Stack may declare a marked Unit again, which blockingDeletions sees only after the expansion.
		p.next.Documents, _ = s.applier.Expand(ctx, s.view) // Check reports the errors
	}
	base := s.view
	if p.blocking = blockingDeletions(p.next); len(p.blocking) > 0 {
		// Build the documents both on the present state and without the blocking Units. If either fails, the run stops before it
		// destroys anything.
		if s.initial, err = s.applier.Candidate(ctx, s.view); err != nil {
			return p, err
		}
		if base, err = s.view.Without(p.blocking); err != nil {
			return p, err
		}
	}
	candidate, err := s.applier.Check(ctx, s.view, base)
	if err != nil {
		return p, err
	}
	p.next.Documents = s.applier.Documents()
	p.built = candidate
	p.changed = candidate.ChangedUnits()
	p.publishLater = s.applier.PublicationActs(s.view, nil)
	if len(candidate.Edits()) > 0 {
		p.publishNow = s.applier.PublicationActs(s.view, candidate)
	}
	if s.proposesLast() {
		return p, nil
	}
	after, err := s.view.After(candidate)
	p.candidate = candidate
	p.next.State = after.State
	return p, err
}

// actions returns everything that the run may do, in order. abandoned are the leases to release.
func (p preview) actions(abandoned []*records.EffectLease, drivers driver.Registry) ([]report.PlannedAction, error) {
	destroys, err := p.destroys(drivers)
	if err != nil {
		return nil, err
	}
	applies, followers := p.applies(destroys)
	acts := p.publishNow
	if len(acts) == 0 && slices.ContainsFunc(followers, func(a report.PlannedAction) bool { return p.rebuilds(a.On) }) {
		acts = p.publishLater
	}
	for _, l := range abandoned {
		acts = append(acts, report.PlannedAction{Verb: report.WillTakeOver, On: l.QualifiedName,
			Reason: reason.LeaseLeftBehind.Of(reason.Lease{Owner: l.Owner})})
	}
	return slices.Concat(acts, destroys, applies, followers), nil
}

// destroys returns the Units to tear down and the roots to finalize, whether they are marked already or by the candidate.
func (p preview) destroys(drivers driver.Registry) ([]report.PlannedAction, error) {
	deployed := p.deployed()
	names := completable(p.next.State, pendingDeletions(p.next), deployed)
	names = lists.AppendNew(names, completable(p.view.State, p.blocking, deployed)...)
	var acts []report.PlannedAction
	for _, name := range names {
		state := p.next.State
		if !marked(state.Unit(name)) { // it is destroyed before the publication, so the current dependents count
			state = p.view.State
		}
		u := state.Unit(name)
		evidence, err := finalizer.Evidence(p.view.Observed, u)
		if err != nil {
			return nil, fmt.Errorf("read %s: %w", p.view.Refs.Observed, err)
		}
		why := reason.Marked.List()
		switch d, _ := p.candidate.Decision(name); {
		case slices.Contains(p.blocking, name):
			why = reason.MarkedForRecreation.List()
		case d.Disposition == desired.Marked:
			why = apply.MarkReason(u, d)
		}
		why = why.And(reason.Text(drivers.Retention(u.Kind, u.Spec)))
		switch blockers := finalizer.Blockers(state, name); {
		case evidence != nil:
			why = reason.TornDownAlready.List()
		case !drivers.Destroys(u.Kind, u.Spec):
			continue // its driver has no teardown, so an operator has to remove its resources
		case len(blockers) > 0:
			why = why.And(reason.TeardownFollows.Naming(blockers...))
		}
		acts = append(acts, report.PlannedAction{Verb: report.WillDestroy, On: name, Kind: u.Kind, Reason: why})
	}
	roots, err := finalizableRoots(p.next)
	for _, root := range roots {
		acts = append(acts, report.PlannedAction{Verb: report.WillFinalize, On: root.Kind + " " + root.Name,
			Reason: reason.MarkedUnneeded.List()})
	}
	return acts, err
}

// rebuilds reports whether the run can give a Unit a new document. It cannot for a direct Unit whose document it does not read.
func (p preview) rebuilds(name string) bool {
	d, _ := p.built.Decision(name)
	advancesRollback := len(p.view.Holds) > 0 || p.precedesRollback
	return d.Declaration != nil || advancesRollback
}

// mayFollow reports whether a Unit may run after one of its producers: with a new document, or because its present one names an input
// whose value it does not contain.
func (p preview) mayFollow(name string, willRun func(string) bool) bool {
	u := p.next.State.Unit(name)
	if u == nil || p.rebuilds(name) {
		return true
	}
	readsState := func(ref *expression.Reference) bool { return ref.DeclaresStateRead() && willRun(ref.Unit) }
	return slices.ContainsFunc(slices.Concat(u.RerunAfter(), resource.OutputProducers(u.Kind, u.Spec)), willRun) ||
		slices.ContainsFunc(references.Read(p.next.State.Desired.Tree, name, u.Spec), readsState)
}

// deployed returns the Units that the run may deploy without any teardown.
func (p preview) deployed() map[string]bool {
	deployed := map[string]bool{}
	ready, followers := p.applies(nil)
	for _, act := range slices.Concat(ready, followers) {
		deployed[act.On] = true
	}
	return deployed
}

// applies returns the Units that are ready, and those that may follow because a producer runs or because they are recreated.
func (p preview) applies(destroys []report.PlannedAction) (ready, followers []report.PlannedAction) {
	destroyed, runs := map[string]bool{}, map[string]bool{}
	willRun := func(name string) bool { return runs[name] }
	stopped := map[string]bool{} // the ready Units that do not start, and their consumers
	isStopped := func(name string) bool { return stopped[name] }
	for _, a := range destroys {
		destroyed[a.On] = true
	}
	for _, name := range p.next.Schedule().Order() {
		status, err := p.next.State.Status(name)
		if err != nil {
			continue // reported when the run reaches the Unit
		}
		a := report.PlannedAction{Verb: report.WillApply, On: name, Reason: workset.Reason(p.candidate, name, status)}
		u := p.next.State.Unit(name)
		d, _ := p.candidate.Decision(name)
		if d.Declaration != nil {
			a.Kind = d.Declaration.Kind()
		} else if u != nil {
			a.Kind = u.Kind
		}
		recreated := destroyed[name] && d.Declaration != nil
		producers, verdict := p.next.Producers(name), p.verdicts[name]
		followsProducer := !marked(u) && slices.ContainsFunc(producers, willRun) && p.mayFollow(name, willRun)
		staysReady := status.Condition == observed.Ready && verdict != startpolicy.Start
		again := p.reapplied.reason(p.next.State, status)
		switch {
		case slices.ContainsFunc(producers, isStopped) && !p.view.Origins().Hold(name).Restored():
			stopped[name] = true
			continue
		case verdict == startpolicy.Failed && followsProducer:
			a.Verb = report.MayApply
			followers = append(followers, a)
		case staysReady:
			stopped[name] = true
			continue
		case status.Condition == observed.Ready && !marked(u):
			ready = append(ready, a)
		case again != nil && verdict == startpolicy.Start:
			a.Reason = again
			ready = append(ready, a)
		case recreated, followsProducer:
			a.Verb = report.MayApply
			followers = append(followers, a)
		default:
			continue
		}
		runs[name] = true
	}
	return ready, followers
}
