package apply

import (
	"context"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// Read returns the Applier for a request and the current view. In an environment that changes only by promotion, a request
// that names no documents reads none: its Applier continues the last promotion instead.
func (op *Operation) Read(ctx context.Context, s *environment.Scope, r Request) (*Applier, *environment.View, error) {
	in, view, err := op.readWithView(ctx, s, func() (*builder.Documents, error) {
		if r.Default && s.Configuration.Policy.ChangesBy == resource.ChangesByPromotion {
			return nil, nil // the documents will not be used, so an error in them must not stop the run
		}
		return op.readToPublish(ctx, s, r)
	})
	if err != nil {
		return nil, nil, err
	}
	policy, err := view.Rules.Policy()
	if err != nil {
		return nil, nil, err
	}
	if r.Default && policy.ByPromotion() {
		a, err := op.WithoutDocuments(ctx, s, view, r)
		return a, view, err
	}
	r.GateCovers = policy.WithOptions(resource.Policy{GateCovers: r.GateCovers}).GateCovers
	return op.forDocuments(s, r, in, nil), view, nil
}

// PolicyEffects are the result of ReportPolicy.
type PolicyEffects struct {
	Problems []report.Problem
	// AwaitsPromotion is set if one of them is that edits wait for a promotion.
	AwaitsPromotion bool
}

// ReportPolicy logs and returns two effects of the policy that a user may not expect: that a looser policy in the
// run's own Environment document is not in force yet, and that edited documents wait for a promotion. The Applier may
// be nil. revision is the commit of the request, or "".
func (op *Operation) ReportPolicy(ctx context.Context, rep operation.Reporter, view *environment.View, a *Applier,
	revision string) (effects PolicyEffects, err error) {
	s := view.Scope
	policy, err := view.Rules.Policy()
	if err != nil {
		return effects, err
	}
	if len(policy.Loosened) > 0 {
		problem := loosenedWarning(s, policy)
		rep.Emit(problem)
		effects.Problems = append(effects.Problems, problem)
	}
	continuesPromotion := policy.ByPromotion() && a != nil && a.Documents().FromDesiredState
	if effects.AwaitsPromotion = continuesPromotion && op.HasUnpromotedEdits(ctx, view, revision); effects.AwaitsPromotion {
		e := report.Explain("`%s` changes by promotion: edits to its documents and source files take effect with the next promote", s.Environment)
		effects.Problems = append(effects.Problems, rep.Problem(report.Notice, e.OmittedFromPages().Note("NOTE")))
	}
	return effects, nil
}

// loosenedWarning returns the warning that the looser policy of an Environment document is not in force yet.
func loosenedWarning(s *environment.Scope, policy *environment.Policy) report.Problem {
	line, column := s.Configuration.Document.Locate("/spec/policy")
	problem := report.Explain("this commit loosens the policy of `%s`, which takes effect only once it is on `%s`",
		s.Environment, policy.Branch).Quoting(strings.Join(policy.Loosened, ", ")).Problem(report.Warning)
	problem.Position = report.Position{File: s.Configuration.File, Line: int(line), Column: int(column)}
	return problem
}
