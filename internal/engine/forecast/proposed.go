package forecast

import (
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A proposal is a desired commit that is planned in place of documents. It is the candidate of a pull request behind a
// change gate, or the unpublished commit of a promotion or rollback.
type proposal struct {
	candidate *desired.Candidate
	// state is the state of that commit.
	state *observed.State
	// chainView is the environment after the merge, if the merge also approves later levels. They are built on it.
	chainView *environment.View
	// unverified is set if the candidate claims to approve later levels, but they cannot be planned.
	unverified bool
	problems   []report.Problem
	// rollback describes a candidate that is one, and is otherwise zero.
	rollback publish.Rollback
}

// Candidate returns the commit that a value of Request.Candidate names.
func (op *Operation) Candidate(ctx context.Context, revision string) (*gitstate.Snapshot, error) {
	id, err := op.Environments.Store.Resolve(ctx, revision)
	if err != nil {
		// The revision may name a candidate branch, which the clone has usually not fetched.
		branch, on, remoteErr := op.Environments.Store.Remote.Head(ctx, revision)
		if remoteErr != nil || !on {
			return nil, fmt.Errorf("the candidate: %w", err)
		}
		id = branch
	}
	return op.Environments.Store.SourceSnapshot(ctx, id)
}

// Propose returns the Input that plans the Candidate of the Request, and that commit. It must be based on the desired head.
func (op *Operation) Propose(ctx context.Context, in Input) (Input, *gitstate.Snapshot, error) {
	commit, err := op.Candidate(ctx, in.Request.Candidate)
	if err != nil {
		return in, nil, err
	}
	if err := publish.CheckParent(ctx, op.Environments.Store, commit, in.View.Desired.Revision()); err != nil {
		return in, nil, err
	}
	op.Report.Emit(report.Notef("PROPOSED", "%s: %s", report.Abbreviate(commit.Revision()), report.PlainSubject(commit.Subject())))
	in, err = op.startFrom(ctx, in, commit)
	return in, commit, err
}

// startFrom returns the Input whose candidate is a commit on top of the desired head.
func (op *Operation) startFrom(ctx context.Context, in Input, commit *gitstate.Snapshot) (Input, error) {
	view := in.View
	next, err := observed.Next(view.State, observed.Plane{Ref: view.Refs.Desired, Revision: view.Desired.Revision(), Tree: commit}, view.State.Observed)
	if err != nil {
		return in, fmt.Errorf("the candidate cannot be read: %w", err)
	}
	if next, err = op.Environments.ReadExternal(ctx, view.Scope, next); err != nil {
		return in, err
	}
	in.View = view.WithExternal(next.External())
	in.proposal = &proposal{candidate: desired.Proposed(in.View.State, next), state: next}
	in.proposal.rollback, _ = publish.ParseRollback(commit.Message())
	return in, nil
}

// After returns a view that has the proposed commit, with the other environments that the commit reads.
func (in Input) After(view *environment.View) *environment.View {
	return view.WithExternal(in.proposal.state.External())
}

// Continuing returns the Input that also plans the later dependency levels of its proposal. The Applier builds them on a result of After.
func (in Input) Continuing(after *environment.View, a *apply.Applier) Input {
	in.proposal = new(*in.proposal)
	in.proposal.chainView, in.Applier = after, a
	return in
}

// Unverified returns the Input whose proposal claims to approve later levels, which cannot be planned. The report gets the warning.
func (in Input) Unverified(warning report.Problem) Input {
	in.proposal = new(*in.proposal)
	in.proposal.unverified, in.proposal.problems = true, []report.Problem{warning}
	return in
}

// restores reports whether the plan previews a rollback of a Unit, before it is published or in its pull request.
func (p *planning) restores(name string) bool {
	return slices.Contains(p.rolledBack, name) || p.rollbackTarget(name) != ""
}

// rollbackTarget returns the desired commit from which the candidate restores a Unit, or "".
func (p *planning) rollbackTarget(name string) string {
	if p.proposed == nil || !slices.Contains(p.proposed.rollback.Materialized, name) {
		return ""
	}
	return p.proposed.rollback.Target
}

// addCauses copies the reasons why the proposal changes each Unit into a candidate that was built on top of the proposal.
// That candidate already starts from those changes, so it would not report them. A nil proposal does nothing.
func (p *proposal) addCauses(c *desired.Candidate) {
	if p == nil {
		return
	}
	for i := range c.Decisions {
		if first, _ := p.candidate.Decision(c.Decisions[i].Unit); first.Changed {
			c.Decisions[i].Causes = first.Causes
		}
	}
}
