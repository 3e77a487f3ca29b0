package apply

import (
	"context"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/promotionrecord"
)

// A Purpose holds the parts of a publication that depend on the operation, apply or promote: the commit message, the text of
// the pull request and the record of a promotion.
type Purpose struct {
	Operation publish.Operation
	Message   string
	// Context has the parameters of the operation that go into the candidate ID.
	Context *document.Node
	// Promoting is the promotion in progress and Promotion its document. Both are nil except in promote.
	Promoting *builder.Promoting
	Promotion *desired.File
	// PromotionPath is the path of that document.
	PromotionPath string
	// Deploys is set if the same run deploys the promotion, in an environment that changes only that way.
	Deploys bool
	// Plan returns the plan record that reviews a candidate of the promotion. It is nil if there is none.
	Plan func(ctx context.Context, view *environment.View, c *desired.Candidate) ([]byte, error)

	proposal        ProposalWriter // nil writes that of apply
	onlyUnitChanges bool           // see OnlyForUnitChanges
}

// A ProposalWriter returns the title and text of a candidate's pull request.
type ProposalWriter func(ctx context.Context, view *environment.View, c *desired.Candidate) (title string, text report.Proposal, err error)

// ForPublication returns an Applier that takes over from a, once the operation has chosen its content. It words its pull requests with
// write, and its first build calls ReportClone.
func (a *Applier) ForPublication(write ProposalWriter) *Applier {
	next := *a
	next.purpose.proposal = write
	next.log.clonePending = true
	return &next
}

// OnlyForUnitChanges returns an Applier that takes over from a, and drops all edits of a candidate unless a Unit changes, waits or
// stops waiting. A gated promotion uses it to avoid a pull request that only records newer commits.
func (a *Applier) OnlyForUnitChanges() *Applier {
	next := *a
	next.purpose.onlyUnitChanges = true
	return &next
}

// record writes the Promotion document and the reviewed plan, if there are any, into a candidate. If there is no
// desired commit yet and the candidate has no resources, the candidate is emptied, so that no branch is
// created for the record alone.
func (u Purpose) record(ctx context.Context, view *environment.View, c *desired.Candidate) error {
	if u.Promotion == nil {
		return nil
	}
	if view.Desired.Revision() == "" && !hasResources(c) {
		c.Clear()
		return nil
	}
	for _, path := range resource.Representations(resource.PromotionStem) {
		c.Remove(path)
	}
	c.Put(u.PromotionPath, *u.Promotion)
	if u.Plan == nil {
		return nil
	}
	plan, err := u.Plan(ctx, view, c)
	if err != nil {
		return err
	}
	c.Put(promotionrecord.PlanPath, desired.File{Blob: document.BlobID(plan), Content: plan})
	return nil
}

// hasNoEffect reports whether a candidate has nothing to deploy or review.
func (u Purpose) hasNoEffect(view *environment.View, c *desired.Candidate) bool {
	blocks := view.State.Blocks
	if u.onlyUnitChanges && len(c.ChangedUnits())+len(c.Blocks)+len(blocks) == 0 {
		return true
	}
	return c.OnlyNotesFailedRenderings(blocks) || (view.Gated() && c.OnlyNotesWaits(blocks))
}

// hasResources reports whether a candidate contains a Unit, Stack or StackTemplate.
func hasResources(c *desired.Candidate) bool {
	for path := range c.Files {
		for _, collection := range []string{resource.UnitsPath, resource.StacksPath, resource.StackTemplatesPath} {
			if strings.HasPrefix(path, collection+"/") {
				return true
			}
		}
	}
	return false
}

// MarkProposed notes in the results which Units wait for the merge of a candidate.
func MarkProposed(units []report.UnitResult, c *desired.Candidate, p publish.Publication) {
	if c == nil || p.CandidateRef == "" {
		return
	}
	changed := c.ChangedUnits() // sorted
	for i := range units {
		if _, waits := slices.BinarySearch(changed, units[i].Unit); waits {
			units[i].Reason = reason.List{{Kind: reason.AwaitsMerge, From: p.CandidateRef, To: p.TargetRef}}
		}
	}
}

// DocumentsPurpose returns the purpose of apply and converge.
func DocumentsPurpose(environment string, in *builder.Documents, partition string) Purpose {
	return Purpose{
		Operation: publish.Apply,
		Message:   "Apply desired resources to " + environment,
		Context: document.NewMap(
			document.NewField("partition", document.TextOrNull(partition)),
			document.NewField("sourceRevision", document.TextOrNull(in.Revision))),
	}
}

// change returns the commit, and behind a gate the pull request, for a candidate.
func (p *publication) change(ctx context.Context, view *environment.View, c *desired.Candidate) (*publish.Change, error) {
	a := p.applier
	out := &publish.Change{Operation: a.purpose.Operation, Context: a.purpose.Context, Edits: c.Edits(), Units: c.ChangedUnits()}
	if !a.Proposes(view) {
		out.Message = p.message(out.Units)
		return out, nil
	}
	var err error
	if out.Edits, err = view.RecordServices(out.Edits, a.LeftOut().Units()); err != nil {
		return nil, err
	}
	out.Message = p.candidateMessage(out.Units).String()
	out.Considered = p.considers
	write := p.proposal
	if a.purpose.proposal != nil {
		write = a.purpose.proposal
	}
	title, text, err := write(ctx, view, c)
	if err != nil {
		return nil, err
	}
	if text, err = p.withCoverage(ctx, view, c, text); err != nil {
		return nil, err
	}
	out.Review = &forge.PullRequest{Title: title, Body: markdown.ProposalBody(text)}
	return out, nil
}

// considers reports whether a candidate has all pending changes of a Unit. A request for the whole environment also covers the Units
// whose documents were removed.
func (p *publication) considers(unit string) bool {
	a := p.applier
	switch {
	case a.LeavesOut(unit):
		return false
	case a.selected != nil:
		return slices.Contains(a.selected, unit)
	}
	return a.Documents().Given[unit] || (a.Builder.Request.WholeEnvironment() && !a.Documents().Partial())
}

// message returns the message of a direct commit.
func (p *publication) message(units []string) string {
	a := p.applier
	m := p.candidateMessage(units)
	if a.Builder.Promoting == nil {
		m.Source = a.Documents().Revision
		m.Newest = a.guards.Older.Newest
	}
	if a.purpose.Deploys {
		m.Deployer = p.op.Environments.LeaseOwner
	}
	return m.String()
}

// candidateMessage returns the commit message of a candidate. The Python implementation recognizes candidates by their
// message, so it gets trailers only in two cases that the Python implementation lacks: the user allowed an older source commit, or
// the candidate is a later level of an approved chain.
func (p *publication) candidateMessage(units []string) publish.Message {
	a := p.applier
	m := publish.Message{Subject: a.purpose.Message, OlderThan: a.guards.Older.Than, OlderWhy: a.guards.Older.Why}
	if a.chain != nil {
		m.Approved = a.chain.Merge.Revision()
		m.Level = a.chain.LevelText(units)
	}
	return m
}
