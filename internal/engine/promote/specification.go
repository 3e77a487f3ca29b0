package promote

import (
	"cmp"
	"context"

	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// Specification returns the view of a promotion's target and the request for its documents, without starting the promotion. If the run
// has a reviewed plan, that plan supplies the commit, the files and the declared services.
func (op *Operation) Specification(ctx context.Context, r Request) (*environment.View, apply.Request, error) {
	t := &target{op: op}
	if reviewed := op.Apply.Runner.Review.Files; len(reviewed) == 1 && reviewed[0].Promotion != nil { // Promote refuses other files
		t.reviewed = reviewed[0]
		r.SpecificationRevision = t.reviewed.Promotion.SpecificationRevision
		op.selectAgain(&r, t.reviewed.Promotion.Selection)
	}
	revision := cmp.Or(r.SpecificationRevision, "HEAD")
	documents := apply.Request{Target: environment.Target{Environment: r.To, Revision: revision}, SourceRevision: revision,
		Files: r.Files, Authored: r.Authored || len(r.Files) == 0}
	var err error
	if t.scope, err = op.Environments.Open(ctx, documents.Target); err != nil {
		return nil, documents, err
	}
	view, err := t.read(ctx)
	return view, documents, err
}
