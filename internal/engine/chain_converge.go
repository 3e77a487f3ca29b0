package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// passesGate tells whether people have approved what this applier publishes, and the branch takes it directly.
func (a *applier) passesGate() bool { return a.chain != nil && !a.chain.refused }

// goOn has a convergence carry on the change that is on its way, if there is one, before it comes to its own documents: these are
// proposed in the end, as ever behind a gate.
func (c *convergence) goOn(ctx context.Context) error {
	if !c.scope.Gated() || c.request.GateCovers != coversChain || len(c.request.Units) > 0 {
		return nil
	}
	err := c.openChain(ctx)
	var fault *uncoveredError
	if errors.As(err, &fault) {
		c.needsApproval(fault)
		return nil
	}
	return err
}

func (c *convergence) openChain(ctx context.Context) error {
	e := c.engine
	on, err := e.openChain(ctx, c.scope, c.planes)
	if on == nil || err != nil {
		return err
	}
	a, err := e.chainApplier(ctx, c.scope, on)
	if err != nil {
		return cmp.Or(ctx.Err(), uncovered("%s", err))
	}
	a.approve = c.approvePublication
	a.keepLeased, a.FinishesDeletions = true, true
	candidate, err := a.build(ctx, c.planes)
	if err == nil {
		err = errors.Join(a.admit(ctx, c.planes, candidate), a.checkCovered(c.planes, candidate))
	}
	if err != nil {
		return cmp.Or(ctx.Err(), uncovered("%s", err))
	}
	e.emit(report.Note{Word: "CHAIN", Text: on.standing(c.planes.State.Blocks)})
	c.later, c.applier, c.chain = c.applier, a, on
	a.RememberState(c.planes)
	return nil
}

// needsApproval tells why what was begun does not go on by itself.
func (c *convergence) needsApproval(fault *uncoveredError) {
	text := fmt.Sprintf("what follows from the change on %s needs an approval of its own: %s", c.scope.Refs.Desired, fault)
	c.run.Problems = append(c.run.Problems, report.Problem{Severity: report.Warning, Message: text})
	c.engine.emit(report.Note{Word: "CHAIN", Text: text})
}

// uncoveredBy takes in that what comes next was not approved: it is left for the documents of the run, or for people.
func (c *convergence) uncoveredBy(err error) bool {
	var fault *uncoveredError
	if c.chain == nil || !errors.As(err, &fault) {
		return false
	}
	c.needsApproval(fault)
	c.chain.over = true
	return true
}

// proposeRest proposes the run's own documents behind a gate, when nothing else is left to do.
func (c *convergence) proposeRest(ctx context.Context) error {
	if c.chain != nil {
		if c.gated() && !c.chain.over { // the branch takes no direct push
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
		c.applier.RememberState(c.planes)
	}
	if !c.gated() {
		return nil
	}
	return c.advance(ctx)
}

// tellChain says how far the approved change is when this run leaves it before its end.
func (c *convergence) tellChain() {
	if c.chain.over || c.planes.Desired.BlobID(resource.ApprovalPath) != c.chain.blob {
		return
	}
	text := c.chain.standing(c.planes.State.Blocks)
	c.run.Problems = append(c.run.Problems, report.Problem{Severity: report.Notice, Message: text})
	c.engine.emit(report.Note{Word: "CHAIN", Text: text})
}

// tellCoverage has a pull request show the whole change that its merge approves; or, where it is a part of one that was approved
// already, the proof of that.
func (a *applier) tellCoverage(ctx context.Context, p *environment.View, c *desired.Candidate, text *report.Proposal) error {
	if a.chain != nil {
		a.tellProof(c, text)
		return nil
	}
	if !slices.ContainsFunc(c.Edits(), func(e gitstate.Edit) bool { return e.Path == resource.ApprovalPath && !e.Delete }) {
		return nil
	}
	levels := a.levels(c)
	if len(levels) < 2 {
		return nil
	}
	drafts, err := a.drafted(ctx, p)
	if err != nil {
		return err
	}
	at := map[string]int{}
	for i, u := range text.Units {
		at[u.Unit] = i
	}
	for i, level := range levels {
		for _, name := range level {
			if _, shown := at[name]; !shown {
				at[name] = len(text.Units)
				text.Units = append(text.Units,
					report.ProposedUnit{Unit: name, Change: "follows", Reason: "it reads values that will be new"})
			}
			u := &text.Units[at[name]]
			u.Level = i + 1
			if d, ok := drafts.Decision(name); ok && d.Draft != nil && i > 0 {
				u.Diff, _ = a.draftDiff(p, &d)
			}
		}
	}
	slices.SortStableFunc(text.Units, func(a, b report.ProposedUnit) int { return a.Level - b.Level })
	text.Next = fmt.Sprintf("Merging this approves the whole change, all %d levels of it. The converge after the merge publishes each level without another review when the values that it waits for are there, "+
		"as long as nothing else differs from these documents. No driver has run for this proposal.", len(levels))
	return nil
}

// tellProof says by what a candidate is approved already.
func (a *applier) tellProof(c *desired.Candidate, text *report.Proposal) {
	on := a.chain
	text.Lead = fmt.Sprintf("This is %s of a change that was approved as a whole. It is made of the same documents, and differs from what was approved only by values that were not known then: "+
		"gitopsctr made the approved proposal again and compared it. The branch takes no direct push, so it has to be merged, by a rule or by hand.", on.levelText(c.ChangedUnits()))
	text.Facts = append([]report.Fact{{Name: "Approved by the merge", Value: on.merge.Revision()}}, text.Facts...)
	text.Next = "The converge after the merge goes on with the next level. As a required check, gitopsctr check-candidate proves all this again."
}

// drafted is the candidate with what the authors wrote of the Units that wait.
func (a *applier) drafted(ctx context.Context, p *environment.View) (*desired.Candidate, error) {
	copied := *a
	copied.Assume(nothingAssumed{})
	copied.built = nil
	return copied.build(ctx, p)
}

// nothingAssumed implements desired.Assumed: no value stands in for one that is not known.
type nothingAssumed struct{}

// Receipt implements desired.Assumed.
func (nothingAssumed) Receipt(string) (expression.Evidence, bool) {
	return expression.Evidence{}, false
}

// Artifact implements desired.Assumed.
func (nothingAssumed) Artifact(*expression.Reference) (expression.Evidence, bool) {
	return expression.Evidence{}, false
}
