package promote

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// tightenEvidence gives the pinned source the minimumEvidence of the default branch and the source branch, if that is stricter than the
// specification's. The exceptions are those of checkAllowed: a hotfix or setting that keeps the last promoted state takes nothing new
// from the source, and a preview only warns, so that the pull request which changes the field can be planned.
func (t *target) tightenEvidence(ctx context.Context, r Request, view *environment.View) error {
	branch := t.evidenceBranch(ctx)
	if branch == "" {
		return nil
	}
	if keeps, err := t.keepsLastState(ctx, r, view); keeps || err != nil {
		return err
	}
	if r.publishes() {
		t.source.EvidenceBranch = branch
		return nil
	}
	t.sourceWarnings = append(t.sourceWarnings, report.Notef("WARN",
		"%s requires minimumEvidence: reconciled, so a Unit that is only MATERIALIZED in %s cannot be promoted", branch, t.from.Name).
		Explained(report.Explain("`%s` requires `minimumEvidence: reconciled`, so a Unit that is only rendered in `%s` cannot be promoted", branch, t.from.Name)))
	return nil
}

// evidenceBranch returns the branch that requires more evidence of the source than the specification revision does, or "".
func (t *target) evidenceBranch(ctx context.Context) string {
	if t.from.MinimumEvidence == resource.ReconciledEvidence { // the rules need not be read
		return ""
	}
	return t.op.Environments.ReadRules(ctx, t.fromScope()).EvidenceBranch()
}
