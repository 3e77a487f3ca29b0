package plan

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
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

// propose selects an existing candidate to plan. It must be based on the desired head.
func (p *planning) propose(ctx context.Context, revision string) error {
	commit, err := p.op.Candidate(ctx, revision)
	if err != nil {
		return err
	}
	if err := publish.CheckParent(ctx, p.op.Environments.Store, commit, p.view.Desired.Revision()); err != nil {
		return err
	}
	p.op.Report.Emit(report.Notef("PROPOSED", "%s: %s", report.Abbreviate(commit.Revision()), commit.Subject()))
	if err := p.startFrom(ctx, commit); err != nil || commit.BlobID(resource.ApprovalPath) == "" {
		return err
	}
	err = p.followChain(ctx, commit)
	if uncovered, ok := errors.AsType[*apply.UncoveredError](err); ok {
		p.proposed.unverified = true
		note := report.Explain("the later steps of this change are not planned, because its approval cannot be verified").
			Folding(uncovered.Error()).Note("CHAIN")
		p.proposed.problems = append(p.proposed.problems, p.op.Report.Problem(report.Warning, note))
		return nil
	}
	return err
}

// startFrom makes a commit on top of the desired head the candidate.
func (p *planning) startFrom(ctx context.Context, commit *gitstate.Snapshot) error {
	next, err := observed.Next(p.view.State,
		observed.Plane{Ref: p.scope.Refs.Desired, Revision: p.view.Desired.Revision(), Tree: commit}, p.view.State.Observed)
	if err != nil {
		return fmt.Errorf("the candidate cannot be read: %w", err)
	}
	if next, err = p.op.Environments.ReadExternal(ctx, p.scope, next); err != nil {
		return err
	}
	p.useExternal(next.External())
	p.known.next = next
	p.known.candidate = desired.Proposed(p.view.State, next)
	p.proposed = &proposal{candidate: p.known.candidate, state: next}
	p.proposed.rollback, _ = publish.ParseRollback(commit.Message())
	return nil
}

// restores reports whether the plan previews a rollback of a Unit, before it is published or in its pull request.
func (p *planning) restores(name string) bool {
	return slices.Contains(p.request.RolledBack, name) || p.rollbackTarget(name) != ""
}

// rollbackTarget returns the desired commit from which the candidate restores a Unit, or "".
func (p *planning) rollbackTarget(name string) string {
	if p.proposed == nil || !slices.Contains(p.proposed.rollback.Materialized, name) {
		return ""
	}
	return p.proposed.rollback.Target
}

// followRollback lets the plan give the restored values to their readers, as the converge after the rollback will.
func (p *planning) followRollback(ctx context.Context, after *environment.View) {
	if a := p.op.ApplierAfter(ctx, after); a != nil {
		p.applier = p.op.Apply.Quiet().DryCopy(a, after)
		p.proposed.chainView = after.WithExternal(p.known.next.External())
	}
}

// ApplierAfter returns the Applier of the converge that follows an unpublished rollback, or nil if it has nothing to build.
func (op *Operation) ApplierAfter(ctx context.Context, after *environment.View) *apply.Applier {
	a, err := op.Apply.Quiet().WithoutDocuments(ctx, after.Scope, after, apply.Request{Target: after.Target, Dry: true, Deploys: true})
	if err != nil { // it must not prevent the rollback
		op.Report.Emit(report.Notef("WARN", "the consumers are planned without new values: %s", err))
	}
	return a
}

// followChain switches to the documents that the candidate approves, as the converge after its merge will. The approval is
// verified first, or those documents could hide a manual edit of the candidate.
func (p *planning) followChain(ctx context.Context, commit *gitstate.Snapshot) error {
	if p.request.Untrusted != nil { // verifying it would render the documents
		return apply.Uncovered("the candidate is untrusted")
	}
	merged, err := p.op.Environments.ReadUnder(p.view.Rules, commit, p.view.Observed)
	if err != nil {
		return err
	}
	merged = merged.WithExternal(p.known.next.External())
	chain, err := p.op.Gate.OpenChain(ctx, p.scope, merged)
	if err != nil {
		return err
	}
	a, err := p.op.Gate.ChainApplier(ctx, p.scope, chain, true)
	if err != nil {
		return cmp.Or(ctx.Err(), apply.Uncovered("%s", err))
	}
	next, err := a.Check(ctx, merged, merged)
	if err != nil {
		return cmp.Or(ctx.Err(), apply.Uncovered("%s", err))
	}
	p.useExternal(next.External)
	p.applier = p.op.Apply.DryCopy(a, merged)
	p.proposed.chainView = merged
	return nil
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

// read returns the plan's Applier and view. The Applier has no documents if an existing candidate is planned.
func (op *Operation) read(ctx context.Context, s *environment.Scope, r Request) (*apply.Applier, *environment.View, error) {
	r.Deploys = true
	if r.Candidate == "" {
		return op.Apply.Read(ctx, s, r.ApplyRequest)
	}
	view, err := op.Environments.Read(ctx, s)
	return op.Apply.New(s, r.ApplyRequest, builder.NoDocuments(), apply.Purpose{}), view, err
}
