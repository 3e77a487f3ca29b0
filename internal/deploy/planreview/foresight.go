package planreview

import (
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A Promotion describes a planned promotion, as far as the review of its deployment depends on it.
type Promotion struct {
	// Revision is its unpublished desired commit.
	Revision string
	// Immediate is that of its changeset.Record.
	Immediate bool
	// Approvals are the codes that its deployment will get.
	Approvals []string
}

// A foresight is the approval that the deployment of a planned Unit will need.
type foresight struct {
	// objections are those that a planned code overrides. A teardown has none, because its own code is known in advance.
	objections []objection
	// identity is the plannedIdentity, if the Unit needs a planned code.
	identity []string
	// approval has the changes. Its Code is "" if that is the planned code, which depends on the finished record.
	approval report.ApprovalCode
}

// Foresee runs the guards of a promotion's deployment for a plan that Add has got, with that plan as the review. PlannedCodes has the
// result. An incomparable plan gets no code, because its deployment could not be held to it.
func (r *Reviewer) Foresee(ctx context.Context, s Subject, p driver.Proposal, promotion Promotion) error {
	if p.Incomparable != "" {
		return nil
	}
	if s.tearsDown() {
		p.Resources = effectsOf(p)
	}
	deployment := s
	deployment.DesiredRevision = promotion.Revision
	deployment.Rollback = s.Restores && !s.tearsDown()
	deployment.ownReview = &reviewedPlan{Unit: changeset.Unit{Changes: r.changesOf(p), RunningImages: r.runningImages(p.Adoption)},
		source: "this plan", immediate: promotion.Immediate}
	found, err := r.examine(ctx, deployment, p)
	if err != nil || len(found.objections) == 0 || s.answers(found.objections) {
		return err
	}
	f, err := r.newForesight(ctx, s, p, found.objections, promotion.Approvals)
	if err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.foreseen[s.Unit.Name] = f
	return nil
}

// newForesight keeps a given code if the deployment will accept it, such as that of an earlier blocked run.
func (r *Reviewer) newForesight(ctx context.Context, s Subject, p driver.Proposal, objections []objection, given []string) (f foresight, err error) {
	f.approval = report.ApprovalCode{Unit: s.Unit.Name, Planned: true}.Listing(s.Unit.Kind, r.blockedChanges(p, objections))
	if s.tearsDown() {
		f.approval.Code, err = r.codeFor(s, p, objections)
		return f, err
	}
	f.objections = objections
	if f.approval.Code, err = r.accepted(ctx, s, p, objections, given); err != nil {
		return f, err
	}
	f.identity, err = r.plannedIdentity(ctx, r.finder.initial(s))
	return f, err
}

// PlannedCodes returns the approval codes that Foresee has found to be needed, sorted by Unit. Like Record, call it last.
func (r *Reviewer) PlannedCodes() (codes []report.ApprovalCode, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(r.foreseen)) {
		f := r.foreseen[name]
		if f.approval.Code == "" {
			if f.approval.Code, err = (reviewedPlan{Unit: r.recordOf(name)}).plannedCode(name, f.identity); err != nil {
				return nil, err
			}
		}
		codes = append(codes, f.approval)
	}
	return codes, nil
}
