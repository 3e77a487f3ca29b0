package apply

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// withCoverage returns the extended text of a pull request that belongs to a chain. The first pull request lists all the
// levels that its merge approves. A later one names the merge that approved it.
func (p *publication) withCoverage(ctx context.Context, view *environment.View, c *desired.Candidate,
	text report.Proposal) (report.Proposal, error) {
	a := p.applier
	if a.chain != nil {
		return withProof(text, a.chain, c.ChangedUnits()), nil
	}
	if !slices.ContainsFunc(c.Edits(), func(e gitstate.Edit) bool { return e.Path == resource.ApprovalPath && !e.Delete }) {
		return text, nil
	}
	levels := levelsOf(a.Documents(), c)
	if len(levels) < 2 {
		return text, nil
	}
	drafts, err := a.Predict(ctx, view, builder.Predictions{Assumed: func(string) expression.Assumer { return nothingAssumed{} }})
	if err != nil {
		return text, err
	}
	text.Units = slices.Clone(text.Units)
	at := map[string]int{}
	for i, u := range text.Units {
		at[u.Unit] = i
	}
	for i, level := range levels {
		for _, name := range level {
			if _, shown := at[name]; !shown {
				at[name] = len(text.Units)
				text.Units = append(text.Units,
					report.ProposedUnit{Unit: name, Change: report.ChangeFollows, Reason: reason.InputsWillChange.List()})
			}
			u := &text.Units[at[name]]
			u.Level = i + 1
			d, _ := drafts.Decision(name)
			if delayed := drafts.Unit(name); delayed != nil && d.Changed { // it has all its values, and waits only for a dependency
				d.Draft = delayed.Spec
			}
			if d.Draft != nil && i > 0 {
				u.Diff, _ = a.DraftDiff(view, &d)
			}
		}
	}
	slices.SortStableFunc(text.Units, func(a, b report.ProposedUnit) int { return a.Level - b.Level })
	text.Next = fmt.Sprintf("Merging this approves the whole change, all %d levels of it. "+
		"The converge after the merge publishes each level without another review when its inputs are available, "+
		"as long as nothing else differs from these documents. No driver has run for this proposal.", len(levels))
	return text, nil
}

// withProof returns the text of a pull request for some Units of a chain, with the approving merge.
func withProof(text report.Proposal, on *Chain, units []string) report.Proposal {
	text.Lead = fmt.Sprintf("This is %s of a change that was approved as a whole. "+
		"It is built from the same documents, and only adds values that were unknown then: "+
		"gitopsctr replayed the approved proposal to verify that. The branch rejects direct pushes, so merge this manually or automatically.",
		on.LevelText(units))
	text.Facts = append([]report.Fact{{Name: "Approved by the merge", Value: on.Merge.Revision()}}, text.Facts...)
	text.Next = "The converge after the merge continues with the next level. " +
		"As a required check, gitopsctr check-candidate repeats the verification."
	return text
}

// nothingAssumed is an expression.Assumer that supplies no values. Passing it makes a build produce the drafts of waiting
// Units: their new specs with placeholders.
type nothingAssumed struct{}

// Assume implements expression.Assumer.
func (nothingAssumed) Assume(*expression.Reference) (expression.Evidence, bool) {
	return expression.Evidence{}, false
}

// proposal is the ProposalWriter for a pull request that applies documents.
func (p *publication) proposal(_ context.Context, view *environment.View, c *desired.Candidate) (string, report.Proposal, error) {
	a := p.applier
	source := cmp.Or(a.Documents().Revision, "none: built from a worktree or from the desired Stacks")
	next := fmt.Sprintf("Merging this is the deployment decision. %s has to be reconciled after the merge: "+
		"run converge for it. No driver has run for this proposal.", a.Scope.Environment)
	var waiting []string
	for _, d := range c.Waiting() {
		if d.Disposition != desired.Untouched {
			waiting = append(waiting, d.Unit)
		}
	}
	if len(waiting) > 0 {
		next += fmt.Sprintf(" The inputs of %s are known only after that, and are proposed then.", wording.List(waiting))
	}
	return a.purpose.Message, report.Proposal{
		Lead:  fmt.Sprintf("This updates the desired state of %s from its documents.", a.Scope.Environment),
		Facts: []report.Fact{{Name: "Source revision", Value: source}, {Name: "Built on", Value: view.Desired.Revision()}},
		Units: ProposedUnits(view.Desired, c),
		Next:  next,
	}, nil
}
