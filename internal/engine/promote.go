package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A PromoteRequest asks to build an environment's desired state from explicit documents, with the proven state of another
// environment for fromPromotion to read (chapter F, section 3).
type PromoteRequest struct {
	From, To string
	// Files are paths of documents and directories in the specification revision. Authored adds the target's own units and
	// stacks directories, and the StackTemplates of those Stacks.
	Files     []string
	Authored  bool
	Partition string
	// SourceDesiredRevision picks an older commit of the source's desired ref; "" is its head.
	SourceDesiredRevision string
	// SpecificationRevision is the commit that documents and configuration are read from; "" is HEAD.
	SpecificationRevision string
	CandidateRef          string
	// AllowOlderSource promotes by a specification revision older than the one that was promoted by last.
	AllowOlderSource bool
	// AllowEmpty and AllowUnpushed are those of ApplyRequest.
	AllowEmpty, AllowUnpushed bool
	// ForcedBranch is the branch that a push set back to SpecificationRevision, see ApplyRequest.
	ForcedBranch string
	// LiftHold is that of ApplyRequest.
	LiftHold bool
	// RequireProvenSource refuses source files that the source environment has not run.
	RequireProvenSource bool
	// GateCovers is that of ApplyRequest.
	GateCovers string
	// Dry shows what would change and publishes nothing.
	Dry bool
}

// Promote builds and publishes the target's desired state, behind its change gate where there is one. The order of the
// steps decides which error wins when several things are wrong (chapter F, 3.1).
func (e *Engine) Promote(ctx context.Context, r PromoteRequest) (Outcome, error) {
	start := e.Now()
	if err := checkGateCovers(r.GateCovers); err != nil {
		return Outcome{}, err
	}
	t, err := e.openPromotionTarget(ctx, r)
	if err != nil {
		return Outcome{}, err
	}
	e.emit(report.RunStarted{Operation: "promote", Environment: r.To})
	a, err := t.applier(ctx, r)
	if err != nil {
		return Outcome{}, err
	}
	p, err := e.environments.Read(ctx, t.scope)
	if err != nil {
		return Outcome{}, err
	}
	e.emitRefs(p)
	run := e.newRun("promote", p)
	run.SourceRevision = t.revision
	base := p.Desired
	approve := a.approveAll("promote")
	a.approve = func(ctx context.Context, p *environment.View, c *desired.Candidate) error {
		if err := t.checkProven(ctx, r, c); err != nil {
			return err
		}
		return approve(ctx, p, c)
	}
	candidate, publication, err := a.apply(ctx, p)
	if err == nil && r.Dry { // then nobody is asked
		err = t.checkProven(ctx, r, candidate)
	}
	if stale := staleText(err); stale != "" {
		return e.staleOutcome(run, start, stale), nil
	}
	if held := (*HeldError)(nil); errors.As(err, &held) {
		return e.heldOutcome(run, start, held), nil
	}
	if err != nil {
		return Outcome{Run: e.failedRun(run, start)}, err
	}
	if !r.Dry {
		e.tidyPins(ctx, p)
	}
	a.tellOlder(&run)
	for _, text := range t.carried {
		run.Problems = append(run.Problems, report.Problem{Severity: report.Warning, Message: "not proven in " + r.From + ": " + text})
		e.emit(report.Note{Word: "UNPROVEN", Text: text})
	}
	run.DesiredRevision = p.Desired.Revision()
	if run.Units, err = a.results(p, candidate); err != nil {
		return Outcome{}, err
	}
	markProposed(run.Units, candidate, publication)
	outcome := Outcome{Publication: publication}
	run.Result = report.RunUnchanged
	switch {
	case r.Dry:
		if edits := candidate.Edits(); len(edits) > 0 {
			run.Result = report.RunPlanned
			e.emitDiffs(proposedUnits(base, candidate))
		}
	case publication.Revision != "":
		run.Result = publication.Result()
		outcome.Promotion, err = t.record(publication)
	case p.Desired.Revision() != "":
		// A promotion that changes nothing says what stands published (3.1 step 17).
		outcome.Publication = Publication{Revision: p.Desired.Revision(), TargetRef: t.scope.Refs.Desired, Status: "published"}
		outcome.Promotion = &Promotion{SourceDesiredRevision: t.source.Desired.Revision()}
	}
	if err != nil {
		return Outcome{}, err
	}
	if !r.Dry {
		e.tellLineage(ctx, &run, p.Desired)
	}
	refused := unstorable(&run, candidate)
	run.Duration = e.Now().Sub(start)
	e.emit(report.RunFinished{Run: run})
	outcome.Run = run
	return outcome, refused
}

// A Promotion is what a promotion tells beside its publication.
type Promotion struct {
	// CandidateRevision is "" without a change gate.
	CandidateRevision, SourceDesiredRevision string
	// Summary is Markdown for the job summary; "" when nothing was published.
	Summary string
}

// A promotionTarget is the environment that a promotion goes to, as the specification revision has it, and its source.
type promotionTarget struct {
	engine   *Engine
	scope    *environment.Scope
	revision string // of the specification
	// from is the source environment's document, fromRefs are its branches.
	from     *resource.Environment
	fromRefs resource.Refs
	source   *promotion.Source
	// carried says which source files the candidate brings that the source environment has not run.
	carried []string
}

// promotions reads what promotions are made of.
func (e *Engine) promotions() promotion.Reader { return promotion.Reader{Store: e.store, Emit: e.emit} }

// openPromotionTarget reads the configuration of both environments from the specification revision: what the checkout says
// does not matter (chapter F, 2.2).
func (e *Engine) openPromotionTarget(ctx context.Context, r PromoteRequest) (*promotionTarget, error) {
	if slices.Contains(r.Files, "-") {
		return nil, fmt.Errorf("a promotion reads its documents from the specification revision, not from standard input; commit the document and name its file")
	}
	if r.From == r.To {
		return nil, fmt.Errorf("environment %s cannot be promoted to itself; name two environments", r.To)
	}
	revision := r.SpecificationRevision
	if revision == "" {
		revision = "HEAD"
	}
	full, err := e.store.Resolve(ctx, revision)
	if err != nil {
		return nil, fmt.Errorf("specification revision: %w", err)
	}
	snapshot, err := e.store.SourceSnapshot(ctx, full)
	if err != nil {
		return nil, err
	}
	tree := authored.Follow(snapshot).Of(e.work.Home())
	p, err := environment.LoadProject(tree)
	if err != nil {
		return nil, err
	}
	t := &promotionTarget{engine: e, revision: full}
	to, _, err := environment.Load(tree, p, r.To)
	if err != nil {
		return nil, err
	}
	refs, err := p.Refs(to, resource.RefOverrides{})
	if err != nil {
		return nil, err
	}
	if t.from, _, err = environment.Load(tree, p, r.From); err != nil {
		return nil, err
	}
	if t.fromRefs, err = p.Refs(t.from, resource.RefOverrides{}); err != nil {
		return nil, err
	}
	lease, err := p.LeaseRef(r.From)
	if err != nil {
		return nil, err
	}
	reserved := []resource.RefRole{{Role: "source's desired", Ref: t.fromRefs.Desired},
		{Role: "source's observed", Ref: t.fromRefs.Observed}, {Role: "source's lease", Ref: lease}}
	if err := resource.CheckDistinct(append([]resource.RefRole{{Role: "desired", Ref: refs.Desired},
		{Role: "observed", Ref: refs.Observed}}, reserved[:2]...)...); err != nil {
		return nil, err
	}
	leases, err := e.environments.OpenLeases(p, r.To, refs)
	if err != nil {
		return nil, err
	}
	t.scope = &environment.Scope{Target: Target{Environment: r.To, CandidateRef: r.CandidateRef}, Project: p,
		Configuration: to, Refs: refs, Leases: leases, Reserved: reserved}
	e.environments.KeepPins(t.scope, refs.Desired)
	return t, t.scope.Placed(e.environments.CheckScope(ctx, tree, t.scope))
}

// applier makes the applier of a promotion: documents, then permission, then a clean source.
func (t *promotionTarget) applier(ctx context.Context, r PromoteRequest) (*applier, error) {
	e := t.engine
	request := ApplyRequest{Target: t.scope.Target, Files: r.Files, Authored: r.Authored, SourceRevision: t.revision,
		Partition: r.Partition, AllowOlderSource: r.AllowOlderSource,
		AllowEmpty: r.AllowEmpty, AllowUnpushed: r.AllowUnpushed, ForcedBranch: r.ForcedBranch, LiftHold: r.LiftHold,
		GateCovers: r.GateCovers, Dry: r.Dry}
	in, err := e.readDocuments(ctx, t.scope, request)
	if err != nil {
		return nil, err
	}
	if in.Empty() && r.Partition == "" {
		return nil, &UsageError{Message: builder.ErrNoDocuments.Error()}
	}
	if file := in.FirstDesired(); file != "" {
		return nil, &document.Error{File: file, Pointer: "/metadata/uid",
			Message: "a promotion takes authored documents, and this one is in desired form",
			Fix:     "remove metadata.uid and write its references, or apply it"}
	}
	if !slices.Contains(t.scope.Configuration.AllowedSources, r.From) {
		return nil, &document.Error{File: t.scope.Configuration.File, Pointer: "/spec/promotion/allowedSources",
			Message: fmt.Sprintf("environment %s may not be promoted from %s; allowed: %s", r.To, r.From,
				wording.OrNone(t.scope.Configuration.AllowedSources)),
			Fix: "add it there in a commit of its own, and promote with that specification revision"}
	}
	if err := t.scope.CheckGate("promotion"); err != nil {
		return nil, err
	}
	if t.source, err = e.promotions().Pin(ctx, t.from, t.fromRefs, r.SourceDesiredRevision); err != nil {
		return nil, err
	}
	e.emit(report.RefRead{Plane: "source", Ref: t.fromRefs.Desired, Revision: t.source.Desired.Revision(),
		Subject: t.source.Desired.Subject()})
	purpose, err := t.purpose()
	if err != nil {
		return nil, err
	}
	return e.applierOf(t.scope, request, in, purpose), nil
}

// checkProven finds what the candidate brings that is not proven, and refuses it when it is to be.
func (t *promotionTarget) checkProven(ctx context.Context, r PromoteRequest, c *desired.Candidate) (err error) {
	if t.carried, err = t.source.Unproven(ctx, c, t.revision, t.engine.reader().SameSource(t.scope)); err == nil &&
		r.RequireProvenSource && len(t.carried) > 0 {
		return &promotion.UnprovenError{From: r.From, Units: t.carried}
	}
	return err
}

// purpose says what the promotion's commit, candidate and document are.
func (t *promotionTarget) purpose() (purpose, error) {
	promotion := &resource.Promotion{
		Environment: t.from.Name,
		DesiredRef:  t.fromRefs.Desired, DesiredRevision: t.source.Desired.Revision(),
		ObservedRef: t.fromRefs.Observed, ObservedRevision: t.source.Observed.Revision(),
		SpecificationRevision: t.revision,
	}
	data, err := promotion.Encode(t.scope.Project.WriteFormat)
	if err != nil {
		return purpose{}, err
	}
	return purpose{
		operation: "promotion",
		message:   fmt.Sprintf("Promote %s to %s from %s", t.from.Name, t.scope.Environment, promotion.DesiredRevision),
		context:   promotion.CandidateContext(),
		promoting: &builder.Promoting{Document: promotion.Node(), From: &desired.Promotion{
			Environment: t.from.Name, Tree: t.source.Desired, DesiredRef: t.fromRefs.Desired, DesiredRevision: t.source.Desired.Revision(),
			Observed: observed.Plane{Ref: t.fromRefs.Observed, Revision: t.source.Observed.Revision(), Tree: t.source.Observed}}},
		promotion:     &desired.File{Blob: document.BlobID(data), Content: data},
		promotionPath: resource.PromotionStem + t.scope.Project.WriteFormat.Suffix(),
		review:        t.review,
	}, nil
}

// review is the pull request's text.
func (t *promotionTarget) review(p *environment.View, c *desired.Candidate) (title string, text report.Proposal) {
	observedRevision := t.source.Observed.Revision()
	if observedRevision == "" {
		observedRevision = "none"
	}
	return fmt.Sprintf("Promote %s to %s", t.from.Name, t.scope.Environment), report.Proposal{
		Lead: fmt.Sprintf("This changes what is desired of %s: its own documents, with the values that they take from %s. All Units of %s were reconciled at the source revision below.",
			t.scope.Environment, t.from.Name, t.from.Name),
		Warning: fmt.Sprintf("%s has not run all of the source files that this brings to %s.", t.from.Name,
			t.scope.Environment), Warned: t.carried,
		Facts: []report.Fact{
			{Name: "Source desired revision", Value: t.source.Desired.Revision()},
			{Name: "Source observed revision", Value: observedRevision},
			{Name: "Specification revision", Value: t.revision},
			{Name: "Built on", Value: p.Desired.Revision()},
		},
		Units: proposedUnits(p.Desired, c),
		Next: fmt.Sprintf("Merging this is the deployment decision. %s has to be reconciled after the merge: run converge for it. No driver has run for this proposal.",
			t.scope.Environment),
	}
}

// record is what the publication's summary says.
func (t *promotionTarget) record(p Publication) (*Promotion, error) {
	images, err := t.source.Images()
	if err != nil {
		return nil, err
	}
	record := report.PromotionRecord{From: t.from.Name, To: t.scope.Environment, SourceDesired: t.source.Desired.Revision(),
		SourceObserved: t.source.Observed.Revision(),
		Specification:  t.revision, Images: images}
	out := &Promotion{SourceDesiredRevision: t.source.Desired.Revision()}
	if p.CandidateRef != "" {
		record.CandidateRef, record.CandidateRevision, out.CandidateRevision = p.CandidateRef, p.Revision, p.Revision
	} else {
		record.PublishedRef, record.PublishedRevision = p.TargetRef, p.Revision
	}
	out.Summary = report.PromotionSummary(record)
	return out, nil
}

// tellLineage puts the lineage into a run and into the log.
func (e *Engine) tellLineage(ctx context.Context, run *report.Run, head *gitstate.Snapshot) {
	if run.Lineage = e.promotions().Lineage(ctx, run.Environment, head); run.Lineage != nil {
		e.emit(report.Note{Word: "LINEAGE", Text: fmt.Sprint(run.Lineage)})
	}
}

// emitDiffs shows a dry run's planned changes in the log.
func (e *Engine) emitDiffs(units []report.ProposedUnit) {
	for _, u := range units {
		text := u.Unit + " is " + u.Change
		if u.Change == "waits" {
			text = u.Unit + " waits: " + u.Reason
		}
		e.emit(report.Note{Word: "DIFF", Text: text})
		for _, line := range report.PlainLines(u.Diff) {
			e.emit(report.Note{Word: "|", Text: e.Masker.String(line)})
		}
	}
}
