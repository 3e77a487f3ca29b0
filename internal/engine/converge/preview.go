package converge

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/schedule"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/deletion"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Nothing moves before it was told. An operation puts together what it is about to do, tells it as an Intent, and asks once
// for all of it; --yes and the Action's workflow are an answer that was given before. What a run approved covers the rest of
// that run: a Unit that becomes ready later runs without a question when it was among what may follow. What nobody could
// foresee, such as the work that another run published meanwhile, is told and asked anew, when nothing of this run is running.

// errAskLater puts a publication off that needs a person's answer until nothing of this run is running.
var errAskLater = errors.New("a question has to wait until nothing is running")

// askConsent tells what this convergence will do, as far as it can be known, and asks for it, before anything moves.
func (c *convergence) askConsent(ctx context.Context) error {
	acts, err := c.foresee(ctx)
	if err != nil {
		return err
	}
	return c.consent.Ask(ctx, acts...)
}

// foresee is everything that this convergence may do.
func (c *convergence) foresee(ctx context.Context) ([]report.Act, error) {
	view, acts, err := c.foreseen(ctx)
	if err != nil {
		return nil, err
	}
	if view.view.Desired.Revision() == "" && view.candidate == nil {
		return acts, nil // the run ends with what to do about it
	}
	if err := view.selectTargets(); err != nil {
		return nil, err
	}
	if c.leftBehind, c.othersWork, err = c.svc.Drivers.Runner.EndedLeases(ctx, c.view); err != nil {
		return nil, err
	}
	destroys, err := view.foreseenDeletions(c)
	if err != nil {
		return nil, err
	}
	applies := view.foreseenRuns(destroys)
	if c.applier != nil && len(acts) == 0 && slices.ContainsFunc(applies, func(a report.Act) bool { return a.Verb == report.MayApply }) {
		acts = c.applier.PublicationActs(nil)
	}
	return slices.Concat(acts, c.takeovers(), destroys, applies), nil
}

// takeovers are the leases of runs that are over.
func (c *convergence) takeovers() []report.Act {
	var acts []report.Act
	for _, l := range c.leftBehind {
		acts = append(acts, report.Act{Verb: report.WillTakeOver, On: l.QualifiedName,
			Reason: "the lease that " + l.Owner + " left behind; its effect had ended"})
	}
	return acts
}

// foreseen is this convergence as if its documents were applied to the present evidence, which is never published, and what
// doing so would publish. Units that are deleted to make way for documents of their name are taken as gone.
func (c *convergence) foreseen(ctx context.Context) (view *convergence, acts []report.Act, err error) {
	copied, next := *c, *c.view
	copied.standing = workset.Tracker{}
	copied.view = &next
	view = &copied
	if c.applier == nil {
		return view, nil, nil
	}
	base := *c.view
	gone := c.inTheWay()
	if len(gone) > 0 {
		// Nothing is torn down for documents that the apply refuses.
		if c.checked, err = c.applier.Candidate(ctx, c.view); err != nil {
			return nil, nil, err
		}
		if base.State, err = c.view.Without(gone); err != nil {
			return nil, nil, err
		}
	}
	candidate, err := c.applier.Candidate(ctx, &base)
	if err := c.applier.Admit(ctx, c.view, candidate); err != nil {
		return nil, nil, err
	}
	if err != nil {
		return nil, nil, err
	}
	if len(gone) == 0 {
		c.applier.Built = &apply.BuiltCandidate{Desired: c.view.Desired.Revision(),
			Observed: c.view.Observed.Revision(), Candidate: candidate}
	}
	if len(candidate.Edits()) > 0 {
		acts = c.applier.PublicationActs(candidate)
	}
	if c.gated() && c.view.Desired.Revision() != "" {
		return view, acts, nil // the accepted state is made true; the documents are proposed in the end
	}
	view.candidate = candidate
	next.State, err = observed.Next(c.view.State, observed.Plane{Ref: c.scope.Refs.Desired, Revision: c.view.Desired.Revision(),
		Tree: apply.CandidateTree(candidate, c.view.Desired)}, c.view.State.Observed)
	return view, acts, err
}

// foreseenDeletions are the Units that the run will tear down and the roots that it will finalize: those that are marked now,
// and those that publishing the documents marks.
func (c *convergence) foreseenDeletions(now *convergence) ([]report.Act, error) {
	names, goes := c.deletions(), map[string]bool{}
	known := map[string]bool{}
	for _, name := range names {
		known[name] = true
	}
	for _, name := range now.inTheWay() {
		goes[name] = true
		if !known[name] {
			names = append(names, name)
		}
	}
	var acts []report.Act
	for _, name := range c.unblocked(names) {
		u := c.view.State.Unit(name)
		if u == nil || u.Metadata.Deletion == nil {
			u = now.view.State.Unit(name)
		}
		evidence, err := deletion.Evidence(c.view.Observed, u)
		if err != nil {
			return nil, fmt.Errorf("read %s: %w", c.scope.Refs.Observed, err)
		}
		reason := "marked for deletion"
		switch d, ok := c.decision(name); {
		case goes[name]:
			reason = "marked for deletion, then made anew from its document"
		case ok && d.Disposition == desired.Marked:
			reason = apply.MarkReason(u, d)
		}
		switch blockers := deletion.Blockers(c.view.State, name); {
		case evidence != nil:
			reason = "torn down already; its deletion is finalized"
		case !c.svc.Inspect.TearsDown(u.Kind):
			continue // it waits for people, and says so
		case len(blockers) > 0:
			reason += "; after " + wording.List(blockers)
		}
		acts = append(acts, report.Act{Verb: report.WillDestroy, On: name, Kind: u.Kind, Reason: reason})
	}
	if len(c.request.Units) > 0 {
		return acts, nil
	}
	roots, err := deletion.FinalizableRoots(c.view.State, "")
	if err != nil {
		return nil, err
	}
	for _, root := range roots {
		if c.request.Partition == "" || root.Metadata.Partition() == c.request.Partition {
			acts = append(acts, report.Act{Verb: report.WillFinalize, On: root.Kind + " " + root.Name,
				Reason: "marked for deletion, and nothing needs it"})
		}
	}
	return acts, nil
}

// unblocked are those of some marked Units that can go in this run: what stands before them goes itself.
func (c *convergence) unblocked(names []string) []string {
	left := map[string]bool{}
	for _, name := range names {
		left[name] = true
	}
	before := map[string][]string{} // what stands before others, with those
	var stay []string
	for _, name := range names {
		blockers := deletion.Blockers(c.view.State, name)
		for _, b := range blockers {
			before[b] = append(before[b], name)
		}
		if slices.ContainsFunc(blockers, func(b string) bool { return !left[b] }) {
			stay = append(stay, name)
		}
	}
	for len(stay) > 0 {
		name := stay[0]
		stay = stay[1:]
		if left[name] {
			delete(left, name)
			stay = append(stay, before[name]...)
		}
	}
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !left[name] })
}

// foreseenRuns are the Units that are ready, and those that may become so: whatever reads, directly or not, from a Unit that
// runs or is made anew.
func (c *convergence) foreseenRuns(destroys []report.Act) []report.Act {
	names := c.InScope()
	runs := func(name string) bool {
		status, err := c.view.State.Status(name)
		return err == nil && status.Condition == observed.Ready
	}
	if len(destroys) == 0 && !slices.ContainsFunc(names, runs) {
		return nil
	}
	producers := map[string][]string{}
	for _, name := range names {
		producers[name] = slices.DeleteFunc(c.Producers(name), func(p string) bool {
			_, covered := slices.BinarySearch(names, p)
			return !covered
		})
	}
	destroyed := map[string]bool{}
	for _, a := range destroys {
		destroyed[a.On] = true
	}
	var applies, follow []report.Act
	moves := map[string]bool{}
	for _, name := range schedule.New(producers).Order() {
		status, err := c.view.State.Status(name)
		if err != nil {
			continue // a fault of its evidence is told, and its Unit held, where the run comes to it
		}
		a := report.Act{Verb: report.WillApply, On: name, Reason: c.reason(name, status)}
		d, given := c.decision(name)
		if u := c.view.State.Unit(name); u != nil {
			a.Kind = u.Kind
		}
		if given && d.Declaration != nil {
			a.Kind = d.Declaration.Kind()
		}
		after := slices.ContainsFunc(producers[name], func(p string) bool { return moves[p] })
		switch {
		case status.Condition == observed.Ready && !c.deleting(name):
			applies = append(applies, a)
		case destroyed[name] && given && d.Declaration != nil, after && !c.deleting(name):
			a.Verb = report.MayApply
			follow = append(follow, a)
		default:
			continue
		}
		moves[name] = true
	}
	return append(applies, follow...)
}

func (c *convergence) decision(name string) (desired.Decision, bool) {
	if c.candidate == nil {
		return desired.Decision{}, false
	}
	return c.candidate.Decision(name)
}

// approvePublication asks for a candidate that is about to be published, as far as it does more than was told.
func (c *convergence) approvePublication(ctx context.Context, p *environment.View, candidate *desired.Candidate) error {
	acts := c.applier.PublicationActs(candidate)
	if !c.gated() {
		acts = append(acts, apply.MarkActs(report.WillDestroy, p, candidate)...)
	}
	if acts = c.consent.Missing(acts...); len(acts) == 0 {
		return nil
	}
	if c.running > 0 && c.consent.Interactive() {
		c.putOff = true
		return errAskLater
	}
	return c.consent.Ask(ctx, acts...)
}

// approveStart tells whether a driver may be started now. One that nobody could foresee is asked for when nothing runs.
func (c *convergence) approveStart(ctx context.Context, acts ...report.Act) (bool, error) {
	if len(c.consent.Missing(acts...)) == 0 {
		return true, nil
	}
	if c.running > 0 && c.consent.Interactive() {
		return false, nil
	}
	err := c.consent.Ask(ctx, acts...)
	return err == nil, err
}

// approveStarts are startable Units that may be started now, in their order: as many as there is room for, when what was told
// covers them; else all that may be started. Those that nobody could foresee are asked for together.
func (c *convergence) approveStarts(ctx context.Context) ([]string, error) {
	room := c.svc.Drivers.MaxParallel - int(c.pace.working.Load())
	var first, names []string
	var all []report.Act
	open := map[string]bool{} // not covered
	for name := range c.standing.Schedule.Startable() {
		status, err := c.view.State.Status(name)
		if err != nil {
			return nil, err
		}
		a := report.Act{Verb: report.WillApply, On: name, Kind: c.view.State.Unit(name).Kind, Reason: c.reason(name, status)}
		names, all = append(names, name), append(all, a)
		if len(c.consent.Missing(a)) > 0 {
			open[name] = true
		}
		if first = append(first, name); len(first) == room && len(open) == 0 && !c.contended {
			return first, nil
		}
	}
	if approved, err := c.approveStart(ctx, all...); err != nil || approved {
		return names, err
	}
	return slices.DeleteFunc(names, func(name string) bool { return open[name] }), nil
}
