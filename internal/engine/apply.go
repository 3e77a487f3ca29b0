package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// Apply builds the desired state from the given documents and publishes it (chapter B).
func (e *Engine) Apply(ctx context.Context, r ApplyRequest) (Outcome, error) {
	start := e.Now()
	if err := checkGateCovers(r.GateCovers); err != nil {
		return Outcome{}, err
	}
	s, err := e.environments.Open(ctx, r.Target)
	if err != nil {
		return Outcome{}, err
	}
	if err := s.CheckGate("apply"); err != nil {
		return Outcome{}, err
	}
	e.emit(report.RunStarted{Operation: "apply", Environment: r.Environment})
	a, p, err := e.readForApply(ctx, s, func() (*applier, error) { return e.newApplier(ctx, s, r) })
	if err != nil {
		return Outcome{}, err
	}
	a.approve = a.approveMarks
	e.emitRefs(p)
	run := e.newRun("apply", p)
	run.SourceRevision = a.Documents.Revision
	candidate, publication, err := a.apply(ctx, p)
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
	run.Result = report.RunUnchanged
	if publication.Revision != "" {
		run.Result = publication.Result()
	}
	run.DesiredRevision = p.Desired.Revision()
	if run.Units, err = a.results(p, candidate); err != nil {
		return Outcome{}, err
	}
	markProposed(run.Units, candidate, publication)
	e.reader().ReportInvalid(run.Units)
	e.tellLineage(ctx, &run, p.Desired)
	run.Duration = e.Now().Sub(start)
	err = unstorable(&run, candidate)
	e.emit(report.RunFinished{Run: run})
	return Outcome{Run: run, Publication: publication}, err
}

// unstorable fails a run in which Units read what no desired document can hold; what the run did for the others stands.
func unstorable(run *report.Run, c *desired.Candidate) error {
	var units []string
	for _, d := range c.Decisions {
		if d.Fault != nil {
			units = append(units, d.Unit)
		}
	}
	if len(units) == 0 {
		return nil
	}
	run.Result = report.RunFailed
	return &DriverError{Units: units}
}

// An applier builds and publishes candidates of one apply request, as often as new evidence asks for it.
type applier struct {
	builder.Intake
	engine  *Engine
	purpose purpose
	told    map[string]string // Unit → the wait that was last told, so that repeats are not
	// kept are the leased Units that the last publication left as they were, with who holds them; keepLeased leaves them
	// instead of refusing the whole publication.
	kept       map[string]string
	keepLeased bool
	// stuck are those of kept that wait for a person.
	stuck map[string]bool
	// approve is asked before a candidate is published; nil approves.
	approve func(ctx context.Context, p *environment.View, candidate *desired.Candidate) error
	// built is the candidate that was made to tell what would happen; the first publication uses it where nothing moved.
	built *builtCandidate
	// chain is the approved change that this applier carries on, nil for any other.
	chain *approvedChange
}

func (e *Engine) newApplier(ctx context.Context, s *environment.Scope, r ApplyRequest) (*applier, error) {
	if err := e.store.MayPush(); err != nil { // a plan as well, since it shows what a converge would do
		return nil, err
	}
	in, err := e.readDocuments(ctx, s, r)
	if err != nil {
		return nil, err
	}
	a := e.applierOf(s, r, in, applyPurpose(s.Environment, in, r.Partition))
	a.TellUncommitted(ctx)
	return a, nil
}

// applierOf is the applier of documents that were read.
func (e *Engine) applierOf(s *environment.Scope, r ApplyRequest, in *builder.Documents, p purpose) *applier {
	return &applier{engine: e, Intake: *e.intake.New(s, r, in, p.promoting), purpose: p, told: map[string]string{}}
}

// readDocuments reads the documents of a request.
func (e *Engine) readDocuments(ctx context.Context, s *environment.Scope, r ApplyRequest) (*builder.Documents, error) {
	in, err := e.intake.Read(ctx, s, r)
	var selection *authored.SelectionError
	switch {
	case errors.As(err, &selection):
		return nil, &UsageError{Message: selection.Message}
	case errors.Is(err, builder.ErrNoDocuments):
		return nil, &UsageError{Message: err.Error()}
	case err == nil && in.Empty() && r.Partition == "":
		e.noteNothing(s, "apply")
	}
	return in, err
}

// newDurable makes the applier of progress without documents. It is nil where no Stack is alive.
func (e *Engine) newDurable(s *environment.Scope, p *environment.View, r ApplyRequest) (*applier, error) {
	in, err := e.intake.Durable(s, p, r)
	if in == nil || err != nil {
		return nil, err
	}
	purpose := applyPurpose(s.Environment, in.Documents, "")
	purpose.message = "Advance durable Stack projections in " + s.Environment
	purpose.context = purpose.context.With("durableProjection", document.NewBool(true)).With("observedRevision",
		document.TextOrNull(p.Observed.Revision()))
	return &applier{engine: e, Intake: *in, purpose: purpose, told: map[string]string{}}, nil
}

// readForApply reads the documents of a request and, at the same time, the environment's refs. Faults of the documents are told
// before those of the refs.
func (e *Engine) readForApply(ctx context.Context, s *environment.Scope,
	read func() (*applier, error)) (a *applier, p *environment.View, err error) {
	reading, stop := context.WithCancel(ctx)
	defer stop()
	var group errgroup.Group
	group.Go(func() (err error) {
		p, err = e.environments.Read(reading, s)
		return err
	})
	if a, err = read(); err != nil {
		stop() // a fault of the documents does not wait for a remote that is slow, or not there
	}
	if refsErr := group.Wait(); err == nil {
		err = refsErr
	}
	return a, p, err
}

// build makes the candidate for the current planes.
func (a *applier) build(ctx context.Context, p *environment.View) (*desired.Candidate, error) {
	candidate, err := a.Build(ctx, p)
	if err != nil {
		return nil, err
	}
	a.purpose.record(candidate, p.Desired.Revision())
	if err := a.recordApproval(p, candidate); err != nil {
		return nil, err
	}
	if p.Gated() && candidate.OnlyNotesWaits(p.State.Blocks) {
		candidate.Withdraw() // there is nothing to review
	}
	return candidate, nil
}

// A builtCandidate is a candidate and the heads that it was built on.
type builtCandidate struct {
	desired, observed string
	candidate         *desired.Candidate
}

// buildOnce is build, or the candidate that was built already on the same heads.
func (a *applier) buildOnce(ctx context.Context, p *environment.View) (*desired.Candidate, error) {
	built := a.built
	a.built = nil
	if built != nil && built.desired == p.Desired.Revision() && built.observed == p.Observed.Revision() {
		return built.candidate, nil
	}
	return a.build(ctx, p)
}

// admit checks what a candidate is made of, before anybody is asked and anything is published: not older than what is there,
// not empty by mistake, and there for everybody. A nil candidate is one that could not be built.
func (a *applier) admit(ctx context.Context, p *environment.View, c *desired.Candidate) error {
	if err := a.CheckEmpty(p); err != nil {
		return err
	}
	if err := a.checkHold(p, c); err != nil {
		return err
	}
	if err := a.CheckOlder(ctx, p, c); err != nil || c == nil || a.Request.Dry || len(c.Edits()) == 0 {
		return err
	}
	return a.CheckPushed(ctx)
}

// apply brings the desired ref to the candidate. It moves p forward to what it published; the publication is empty for a
// no-op and for a dry run. When somebody else publishes in between, the candidate is built anew on the new head.
func (a *applier) apply(ctx context.Context, p *environment.View) (*desired.Candidate, Publication, error) {
	e, s := a.engine, a.Scope
	if err := a.CheckSuperseded(ctx, p); err != nil {
		return nil, Publication{}, err
	}
	candidate, err := a.buildOnce(ctx, p)
	if err := a.admit(ctx, p, candidate); err != nil {
		return nil, Publication{}, err
	}
	if err == nil {
		err = a.checkCovered(p, candidate)
	}
	if err != nil {
		return nil, Publication{}, err
	}
	a.kept = nil
	if !a.Request.Dry && a.approve != nil && len(candidate.Edits()) > 0 {
		if err := a.approve(ctx, p, candidate); err != nil {
			return nil, Publication{}, err
		}
	}
	if err := a.liftHold(ctx, p); err != nil {
		return nil, Publication{}, err
	}
	a.reportWaits(candidate)
	if a.Request.Dry {
		e.emit(dryNote(candidate, s))
		return candidate, Publication{}, nil
	}
	if len(candidate.Edits()) == 0 {
		if a.chain != nil {
			return candidate, Publication{}, nil // how far it is was told
		}
		if p.Gated() && len(candidate.Waiting()) > 0 {
			e.emit(report.Note{Word: "KEEP", Text: "nothing is proposed for " + s.Refs.Desired + " until what its Units wait for is there"})
		} else {
			e.emit(report.RefKept{Plane: "desired", Ref: s.Refs.Desired, Revision: p.Desired.Revision()})
		}
		return candidate, Publication{}, nil
	}
	base := p.Desired.Revision()
	maker := publish.Maker{
		Approved: a.passesGate(),
		Make: func() (*publish.Change, error) {
			if p.Desired.Revision() != base {
				base = p.Desired.Revision()
				if candidate, err = a.buildAgain(ctx, p); err != nil {
					return nil, err
				}
			}
			return a.change(ctx, p, candidate)
		},
		Admit: func(ctx context.Context, pinned map[string]*gitstate.Snapshot, _ *publish.Change) ([]gitstate.Edit, error) {
			edits, err := a.besideLeases(ctx, p, pinned, candidate)
			if a.chain != nil && len(a.kept) > 0 { // the change is not complete without them
				edits = slices.DeleteFunc(edits, func(e gitstate.Edit) bool { return e.Path == resource.ApprovalPath })
			}
			return edits, err
		},
	}
	publication, err := e.changes.Publish(ctx, p, maker)
	if maker.Approved && protected(err) {
		a.chain.refused = true
		e.emit(report.Note{Word: "PROTECTED",
			Text: fmt.Sprintf("%s takes no direct push (%s), so %s of the approved change will be proposed with the proof of its approval",
				s.Refs.Desired, err, a.chain.levelText(candidate.ChangedUnits()))})
		return candidate, Publication{}, nil
	}
	if err != nil {
		return nil, Publication{}, err
	}
	if a.chain != nil && publication.Revision != "" && publication.CandidateRef == "" {
		e.emit(report.Note{Word: "APPROVED", Text: fmt.Sprintf("%s, by the merge of %s: %s",
			a.chain.levelText(publication.Units), report.Abbreviate(a.chain.merge.Revision()), wording.List(publication.Units))})
		a.chain.over = p.Desired.BlobID(resource.ApprovalPath) == ""
	}
	a.RememberState(p)
	a.tellKept()
	return candidate, publication, nil
}

// buildAgain is build on a head that somebody else published meanwhile: what was looked at before the first publication is
// looked at once more.
func (a *applier) buildAgain(ctx context.Context, p *environment.View) (*desired.Candidate, error) {
	if err := a.CheckSuperseded(ctx, p); err != nil {
		return nil, err
	}
	candidate, err := a.build(ctx, p)
	if err == nil {
		err = a.checkCovered(p, candidate)
	}
	if err != nil {
		return nil, err
	}
	a.kept = nil
	if a.approve != nil && len(candidate.Edits()) > 0 {
		if err := a.approve(ctx, p, candidate); err != nil {
			return nil, err
		}
	}
	a.reportWaits(candidate)
	return candidate, nil
}

// reportWaits emits what waits and why, each wait once.
func (a *applier) reportWaits(c *desired.Candidate) {
	for _, d := range c.Decisions {
		if d.Reason == "" {
			delete(a.told, d.Unit)
			continue
		}
		if d.Disposition == desired.Untouched || a.told[d.Unit] == d.Reason {
			continue
		}
		a.told[d.Unit] = d.Reason
		if d.Fault != nil {
			for _, problem := range report.Problems(d.Fault) {
				problem.Unit = d.Unit
				a.engine.emit(problem)
			}
			continue
		}
		a.engine.emit(report.UnitState{Unit: d.Unit, State: report.Wait, Reason: waitReason(d), Position: position(d)})
	}
	for _, d := range c.Decisions {
		for _, r := range d.Fallbacks {
			a.engine.emit(report.Note{Word: "DRY", Text: fmt.Sprintf("%s: /spec%s is the dryFallback of %s", d.Unit, r.At, r)})
		}
	}
}

func dryNote(c *desired.Candidate, s *environment.Scope) report.Event {
	edits := c.Edits()
	if len(edits) == 0 {
		return report.Note{Word: "DRY", Text: fmt.Sprintf("%s would not change", s.Refs.Desired)}
	}
	return report.Note{Word: "DRY", Text: fmt.Sprintf("%s would change: %s", s.Refs.Desired, describeEdits(c))}
}
