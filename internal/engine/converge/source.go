package converge

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// gated tells whether the documents of this convergence go behind a change gate. Such a run makes the accepted state true
// first, and proposes the documents once, in the end: every Receipt that arrives would otherwise make another candidate.
func (c *convergence) gated() bool {
	return c.applier != nil && c.scope.Gated() && !c.applier.PassesGate()
}

// applyFirst applies the documents before the first driver runs. Behind a gate it only checks them, unless there is no accepted
// state yet that drivers could work on.
func (c *convergence) applyFirst(ctx context.Context) (err error) {
	if err := c.svc.Apply.Publisher.CheckMerged(ctx, c.view); err != nil {
		return err
	}
	if c.gated() && c.view.Desired.Revision() != "" {
		_, err = c.applier.Candidate(ctx, c.view)
		return err
	}
	return c.advance(ctx)
}

// goOn has a convergence carry on the change that is on its way, if there is one, before it comes to its own documents: these are
// proposed in the end, as ever behind a gate.
func (c *convergence) goOn(ctx context.Context) error {
	if !c.scope.Gated() || c.request.GateCovers != apply.CoversChain || len(c.request.Units) > 0 {
		return nil
	}
	err := c.openChain(ctx)
	var fault *apply.UncoveredError
	if errors.As(err, &fault) {
		c.needsApproval(fault)
		return nil
	}
	return err
}

func (c *convergence) openChain(ctx context.Context) error {
	svc := c.svc
	on, err := svc.Gate.OpenChain(ctx, c.scope, c.view)
	if on == nil || err != nil {
		return err
	}
	a, err := svc.Gate.ChainApplier(ctx, c.scope, on)
	if err != nil {
		return cmp.Or(ctx.Err(), apply.Uncovered("%s", err))
	}
	a.Approve = c.approvePublication
	a.KeepLeased, a.FinishesDeletions = true, true
	candidate, err := a.Candidate(ctx, c.view)
	if err == nil {
		err = errors.Join(a.Admit(ctx, c.view, candidate), a.CheckCovered(c.view, candidate))
	}
	if err != nil {
		return cmp.Or(ctx.Err(), apply.Uncovered("%s", err))
	}
	svc.Report.Emit(report.Note{Word: "CHAIN", Text: on.Progress(c.view.State.Blocks)})
	c.later, c.applier, c.chain = c.applier, a, on
	a.RememberState(c.view)
	return nil
}

// needsApproval tells why what was begun does not go on by itself.
func (c *convergence) needsApproval(fault *apply.UncoveredError) {
	text := fmt.Sprintf("what follows from the change on %s needs an approval of its own: %s", c.scope.Refs.Desired, fault)
	c.run.Problems = append(c.run.Problems, report.Problem{Severity: report.Warning, Message: text})
	c.svc.Report.Emit(report.Note{Word: "CHAIN", Text: text})
}

// uncoveredBy takes in that what comes next was not approved: it is left for the documents of the run, or for people.
func (c *convergence) uncoveredBy(err error) bool {
	var fault *apply.UncoveredError
	if c.chain == nil || !errors.As(err, &fault) {
		return false
	}
	c.needsApproval(fault)
	c.chain.Over = true
	return true
}

// proposeRest proposes the run's own documents behind a gate, when nothing else is left to do.
func (c *convergence) proposeRest(ctx context.Context) error {
	if c.chain != nil {
		if c.gated() && !c.chain.Over { // the branch takes no direct push
			if err := c.advance(ctx); err != nil || c.publication.CandidateRef != "" {
				c.tellChain()
				return err
			}
		}
		c.tellChain()
		if c.later == nil {
			return nil
		}
		c.applier, c.later, c.chain = c.later, nil, nil
		c.applier.RememberState(c.view)
	}
	if !c.gated() {
		return nil
	}
	return c.advance(ctx)
}

// tellChain says how far the approved change is when this run leaves it before its end.
func (c *convergence) tellChain() {
	if c.chain.Over || c.view.Desired.BlobID(resource.ApprovalPath) != c.chain.Blob {
		return
	}
	text := c.chain.Progress(c.view.State.Blocks)
	c.run.Problems = append(c.run.Problems, report.Problem{Severity: report.Notice, Message: text})
	c.svc.Report.Emit(report.Note{Word: "CHAIN", Text: text})
}

// withoutHeld puts the documents of a convergence aside when a hold keeps what they would change, before anything is told or
// done: the run is then one without documents.
func (c *convergence) withoutHeld(ctx context.Context) error {
	if c.applier == nil || c.applier.Durable || c.view.Hold == nil || c.request.LiftHold {
		return nil
	}
	candidate, err := c.applier.Candidate(ctx, c.view)
	if err != nil {
		return err
	}
	if !c.heldBackBy(c.applier.CheckHold(c.view, candidate)) {
		return nil
	}
	c.applier, c.request.Files, c.request.Authored = nil, nil, false
	return c.readDurable()
}

// heldBackBy takes in that a hold keeps what the documents would change: the run goes on with what the desired ref holds.
func (c *convergence) heldBackBy(err error) bool {
	var held *apply.HeldError
	if !errors.As(err, &held) {
		return false
	}
	c.superseded, c.candidate, c.held = true, nil, held
	return true
}

// supersededBy takes in that a newer commit was applied by another run: this one goes on with what the desired ref holds, and
// applies its own documents no more.
func (c *convergence) supersededBy(err error) bool {
	var superseded *builder.SupersededError
	if !errors.As(err, &superseded) {
		return false
	}
	c.superseded, c.candidate = true, nil
	c.svc.Report.Emit(report.Note{Word: "STALE", Text: superseded.Error()})
	return true
}
