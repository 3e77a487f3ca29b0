package apply

import (
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// An Applier builds and publishes candidates of one apply request, as often as new evidence asks for it.
type Applier struct {
	builder.Intake
	svc      *Service
	purpose  Purpose
	Reported map[string]string // Unit → the wait that was last told, so that repeats are not
	// Kept are the leased Units that the last publication left as they were, with who holds them; keepLeased leaves them
	// instead of refusing the whole publication.
	Kept       map[string]string
	KeepLeased bool
	// Stuck are those of kept that wait for a person.
	Stuck map[string]bool
	// Approve is asked before a candidate is published; nil approves.
	Approve func(ctx context.Context, view *environment.View, candidate *desired.Candidate) error
	// Built is the candidate that was made to tell what would happen; the first publication uses it where nothing moved.
	Built *BuiltCandidate
	// Chain is the approved change that this applier carries on, nil for any other.
	Chain *Chain
}

// Candidate makes the candidate for the current planes.
func (a *Applier) Candidate(ctx context.Context, view *environment.View) (*desired.Candidate, error) {
	candidate, err := a.Build(ctx, view)
	if err != nil {
		return nil, err
	}
	a.purpose.record(candidate, view.Desired.Revision())
	if err := a.recordApproval(view, candidate); err != nil {
		return nil, err
	}
	if view.Gated() && candidate.OnlyNotesWaits(view.State.Blocks) {
		candidate.Withdraw() // there is nothing to review
	}
	return candidate, nil
}

// A BuiltCandidate is a candidate and the heads that it was built on.
type BuiltCandidate struct {
	Desired, Observed string
	Candidate         *desired.Candidate
}

// buildOnce is build, or the candidate that was built already on the same heads.
func (a *Applier) buildOnce(ctx context.Context, view *environment.View) (*desired.Candidate, error) {
	built := a.Built
	a.Built = nil
	if built != nil && built.Desired == view.Desired.Revision() && built.Observed == view.Observed.Revision() {
		return built.Candidate, nil
	}
	return a.Candidate(ctx, view)
}

// Admit checks what a candidate is made of, before anybody is asked and anything is published: not older than what is there,
// not empty by mistake, and there for everybody. A nil candidate is one that could not be built.
func (a *Applier) Admit(ctx context.Context, view *environment.View, c *desired.Candidate) error {
	if err := a.CheckEmpty(view); err != nil {
		return err
	}
	if err := a.CheckHold(view, c); err != nil {
		return err
	}
	if err := a.CheckOlder(ctx, view, c); err != nil || c == nil || a.Request.Dry || len(c.Edits()) == 0 {
		return err
	}
	return a.CheckPushed(ctx)
}

// Apply brings the desired ref to the candidate. It moves p forward to what it published; the publication is empty for a
// no-op and for a dry run. When somebody else publishes in between, the candidate is built anew on the new head.
func (a *Applier) Apply(ctx context.Context, view *environment.View) (*desired.Candidate, publish.Publication, error) {
	svc, s := a.svc, a.Scope
	if err := a.CheckSuperseded(ctx, view); err != nil {
		return nil, publish.Publication{}, err
	}
	candidate, err := a.buildOnce(ctx, view)
	if err := a.Admit(ctx, view, candidate); err != nil {
		return nil, publish.Publication{}, err
	}
	if err == nil {
		err = a.CheckCovered(view, candidate)
	}
	if err != nil {
		return nil, publish.Publication{}, err
	}
	a.Kept = nil
	if !a.Request.Dry && a.Approve != nil && len(candidate.Edits()) > 0 {
		if err := a.Approve(ctx, view, candidate); err != nil {
			return nil, publish.Publication{}, err
		}
	}
	if err := a.liftHold(ctx, view); err != nil {
		return nil, publish.Publication{}, err
	}
	a.ReportWaits(candidate)
	if a.Request.Dry {
		svc.Report.Emit(DryRunEvent(candidate, s))
		return candidate, publish.Publication{}, nil
	}
	if len(candidate.Edits()) == 0 {
		if a.Chain != nil {
			return candidate, publish.Publication{}, nil // how far it is was told
		}
		if view.Gated() && len(candidate.Waiting()) > 0 {
			svc.Report.Emit(report.Note{Word: "KEEP", Text: "nothing is proposed for " + s.Refs.Desired + " until what its Units wait for is there"})
		} else {
			svc.Report.Emit(report.RefKept{Plane: "desired", Ref: s.Refs.Desired, Revision: view.Desired.Revision()})
		}
		return candidate, publish.Publication{}, nil
	}
	base := view.Desired.Revision()
	maker := publish.Maker{
		Approved: a.PassesGate(),
		Make: func() (*publish.Change, error) {
			if view.Desired.Revision() != base {
				base = view.Desired.Revision()
				if candidate, err = a.buildAgain(ctx, view); err != nil {
					return nil, err
				}
			}
			return a.change(ctx, view, candidate)
		},
		Admit: func(ctx context.Context, pinned map[string]*gitstate.Snapshot, _ *publish.Change) ([]gitstate.Edit, error) {
			edits, err := a.besideLeases(ctx, view, pinned, candidate)
			if a.Chain != nil && len(a.Kept) > 0 { // the change is not complete without them
				edits = slices.DeleteFunc(edits, func(svc gitstate.Edit) bool { return svc.Path == resource.ApprovalPath })
			}
			return edits, err
		},
	}
	publication, err := svc.Publisher.Publish(ctx, view, maker)
	if maker.Approved && protected(err) {
		a.Chain.Refused = true
		svc.Report.Emit(report.Note{Word: "PROTECTED",
			Text: fmt.Sprintf("%s takes no direct push (%s), so %s of the approved change will be proposed with the proof of its approval",
				s.Refs.Desired, err, a.Chain.LevelText(candidate.ChangedUnits()))})
		return candidate, publish.Publication{}, nil
	}
	if err != nil {
		return nil, publish.Publication{}, err
	}
	if a.Chain != nil && publication.Revision != "" && publication.CandidateRef == "" {
		svc.Report.Emit(report.Note{Word: "APPROVED", Text: fmt.Sprintf("%s, by the merge of %s: %s",
			a.Chain.LevelText(publication.Units), report.Abbreviate(a.Chain.Merge.Revision()), wording.List(publication.Units))})
		a.Chain.Over = view.Desired.BlobID(resource.ApprovalPath) == ""
	}
	a.RememberState(view)
	a.tellKept()
	return candidate, publication, nil
}

// buildAgain is build on a head that somebody else published meanwhile: what was looked at before the first publication is
// looked at once more.
func (a *Applier) buildAgain(ctx context.Context, view *environment.View) (*desired.Candidate, error) {
	if err := a.CheckSuperseded(ctx, view); err != nil {
		return nil, err
	}
	candidate, err := a.Candidate(ctx, view)
	if err == nil {
		err = a.CheckCovered(view, candidate)
	}
	if err != nil {
		return nil, err
	}
	a.Kept = nil
	if a.Approve != nil && len(candidate.Edits()) > 0 {
		if err := a.Approve(ctx, view, candidate); err != nil {
			return nil, err
		}
	}
	a.ReportWaits(candidate)
	return candidate, nil
}

// ReportWaits emits what waits and why, each wait once.
func (a *Applier) ReportWaits(c *desired.Candidate) {
	for _, d := range c.Decisions {
		if d.Reason == "" {
			delete(a.Reported, d.Unit)
			continue
		}
		if d.Disposition == desired.Untouched || a.Reported[d.Unit] == d.Reason {
			continue
		}
		a.Reported[d.Unit] = d.Reason
		if d.Fault != nil {
			for _, problem := range report.Problems(d.Fault) {
				problem.Unit = d.Unit
				a.svc.Report.Emit(problem)
			}
			continue
		}
		a.svc.Report.Emit(report.UnitState{Unit: d.Unit, State: report.Wait, Reason: waitReason(d), Position: position(d)})
	}
	for _, d := range c.Decisions {
		for _, r := range d.Fallbacks {
			a.svc.Report.Emit(report.Note{Word: "DRY", Text: fmt.Sprintf("%s: /spec%s is the dryFallback of %s", d.Unit, r.At, r)})
		}
	}
}

func DryRunEvent(c *desired.Candidate, s *environment.Scope) report.Event {
	edits := c.Edits()
	if len(edits) == 0 {
		return report.Note{Word: "DRY", Text: fmt.Sprintf("%s would not change", s.Refs.Desired)}
	}
	return report.Note{Word: "DRY", Text: fmt.Sprintf("%s would change: %s", s.Refs.Desired, describeEdits(c))}
}
