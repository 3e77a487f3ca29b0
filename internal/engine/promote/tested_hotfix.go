package promote

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/deploy/releaselookup"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// explainHotfix returns the notice that the plan of a form is a hotfix, because the same field takes the target of a rollback. If the
// source has run that commit, it also returns the promotion of it as a release.
func (p *promotion) explainHotfix(ctx context.Context, view *environment.View) ([]report.Problem, *remedy.Remedy) {
	o, from := p.order, p.envs.source.Environment
	if !o.Identifies || o.kind() != hotfix || p.content.release == nil {
		return nil, nil
	}
	e := report.Explain("this promotion is a hotfix: it brings the changes of commit `%s`, and not the state of `%s`", report.Abbreviate(p.envs.revision), from)
	notices := []report.Problem{p.op.Report.Problem(report.Notice, e.Note("NOTE"))}
	if len(p.content.release.Unproven) == 0 || !p.sourceHasRun(ctx, view) {
		return notices, nil
	}
	return notices, &remedy.Remedy{Operation: remedy.Promote, Environment: o.To, Services: o.Stacks, Units: o.Units, Source: from,
		Release: p.envs.revision, Converges: true, Intent: remedy.ReleaseTested}
}

// sourceHasRun reports whether the source has run the commit of a hotfix. An error only costs the advice.
func (p *promotion) sourceHasRun(ctx context.Context, view *environment.View) bool {
	head, err := p.op.Sources.Pin(ctx, p.envs.source, "")
	if err != nil {
		return false
	}
	search, err := p.op.newSearch(p.order, view, p.envs.source, head)
	if err != nil {
		return false
	}
	_, err = search.Find(ctx, releaselookup.Name{Text: report.Abbreviate(p.envs.revision), Commit: p.envs.revision})
	return err == nil
}
