package engine

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A purpose is why an applier changes the desired state: what its commits say, and what identifies its candidates
// (chapter F, 2.3). Apply and promote build and publish alike; they differ in this.
type purpose struct {
	operation string
	message   string
	context   *document.Node
	// review makes the title and the text of a candidate's pull request; nil is that of an apply.
	review func(p *environment.View, c *desired.Candidate) (title string, text report.Proposal)
	// promoting is the promotion that is made, and promotion the file that records it; nil but for promote.
	promoting *builder.Promoting
	promotion *desired.File
	// promotionPath is where promotion lies.
	promotionPath string
}

// record puts the Promotion document into a candidate, in place of an earlier one in whatever format (3.5). A promotion that
// would begin an environment without any resource begins nothing (3.1 step 12).
func (u purpose) record(c *desired.Candidate, base string) {
	if u.promotion == nil {
		return
	}
	if base == "" && !holdsResources(c) {
		c.Clear()
		return
	}
	for _, path := range resource.Representations(resource.PromotionStem) {
		c.Remove(path)
	}
	c.Put(u.promotionPath, *u.promotion)
}

func holdsResources(c *desired.Candidate) bool {
	for path := range c.Files {
		for _, collection := range []string{resource.UnitsPath, resource.StacksPath, resource.StackTemplatesPath} {
			if strings.HasPrefix(path, collection+"/") {
				return true
			}
		}
	}
	return false
}

// markProposed says of the Units that a candidate changes that they wait for its merge.
func markProposed(units []report.UnitResult, c *desired.Candidate, p Publication) {
	if c == nil || p.CandidateRef == "" {
		return
	}
	changed := c.ChangedUnits()
	for i := range units {
		if _, waits := slices.BinarySearch(changed, units[i].Unit); waits { // they are sorted
			units[i].Reason = fmt.Sprintf("its new desired state waits for the merge of %s into %s", p.CandidateRef, p.TargetRef)
		}
	}
}

// applyPurpose is that of apply, and of converge with documents.
func applyPurpose(environment string, in *builder.Documents, partition string) purpose {
	return purpose{
		operation: "apply",
		message:   "Apply desired resources to " + environment,
		context: document.NewMap(
			document.NewField("partition", document.TextOrNull(partition)),
			document.NewField("sourceRevision", document.TextOrNull(in.Revision))),
	}
}

// change is the change that a candidate of this applier makes.
func (a *applier) change(ctx context.Context, p *environment.View, c *desired.Candidate) (*publish.Change, error) {
	out := &publish.Change{Operation: a.purpose.operation, Context: a.purpose.context, Edits: c.Edits(), Units: c.ChangedUnits()}
	if !p.Gated() || a.passesGate() {
		out.Message = a.message(out.Units)
		return out, nil
	}
	out.Message = a.proposal(out.Units).String()
	review := a.review
	if a.purpose.review != nil {
		review = a.purpose.review
	}
	title, text := review(p, c)
	if err := a.tellCoverage(ctx, p, c, &text); err != nil {
		return nil, err
	}
	out.Review = &forge.PullRequest{Title: title, Body: report.ProposalBody(text)}
	return out, nil
}

// review is the text of the pull request that applies documents.
func (a *applier) review(p *environment.View, c *desired.Candidate) (title string, text report.Proposal) {
	source := a.Documents.Revision
	if source == "" {
		source = "none: documents of a worktree, or what Stacks come to"
	}
	next := fmt.Sprintf("Merging this is the deployment decision. %s has to be reconciled after the merge: run converge for it. No driver has run for this proposal.", a.Scope.Environment)
	var waiting []string
	for _, d := range c.Waiting() {
		if d.Disposition != desired.Untouched {
			waiting = append(waiting, d.Unit)
		}
	}
	if len(waiting) > 0 {
		next += fmt.Sprintf(" What %s read is known only after that; their change is proposed then.", wording.List(waiting))
	}
	return a.purpose.message, report.Proposal{
		Lead:  fmt.Sprintf("This changes what is desired of %s to what its documents say.", a.Scope.Environment),
		Facts: []report.Fact{{Name: "Source revision", Value: source}, {Name: "Built on", Value: p.Desired.Revision()}},
		Units: proposedUnits(p.Desired, c),
		Next:  next,
	}
}

// message is what a commit of this applier says on the desired branch itself, where it changes some Units.
func (a *applier) message(units []string) string {
	m := a.proposal(units)
	if a.Promoting == nil {
		m.Source, m.Newest = a.Documents.Revision, a.Older.Newest
	}
	return m.String()
}

// proposal is what a commit says that other implementations may have to know again: it has no trailer of ours, unless it goes
// back on purpose.
func (a *applier) proposal(units []string) publish.Message {
	m := publish.Message{Subject: a.purpose.message, OlderThan: a.Older.Than, OlderWhy: a.Older.Why}
	if a.chain != nil {
		m.Approved, m.Level = a.chain.merge.Revision(), a.chain.levelText(units)
	}
	return m
}
