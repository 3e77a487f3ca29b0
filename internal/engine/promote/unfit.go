package promote

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/content"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A promotion combines the target's newest documents with the release that the source runs. A document that is written for a later release,
// such as one that sets its new variable, has an error until the source runs that release. Such a service is unfit, and waits.
//
// Once the source has caught up, the error fails the promotion. No other run would fail for it, so nobody would correct the document.

// unfitServices returns the unfit services of a promotion. It returns none if the order names its content or repeats a reviewed plan.
func (c chooser) unfitServices(ctx context.Context, p *promotion) (unfit selection.Exclusions, _ error) {
	if !c.order.releasesAll() || c.order.basis.isRecorded() {
		return nil, nil
	}
	own := p.applier.Builder
	trial := c.op.Apply.Trial().New(own.Scope, own.Request, p.content.documents, apply.Purpose{Promoting: own.Promoting})
	built, _ := trial.Build(ctx, c.view, builder.Predictions{}) // the promotion's own build reports the errors that stand
	invalid := built.InvalidServices(c.view)
	if len(invalid) == 0 {
		return nil, nil
	}
	lagging, err := content.Lagging(ctx, c.op.Apply.Builder, c.contentRequest(p.content.leftOut), invalid.Units())
	if err != nil {
		return nil, gitstate.UnlessLost(ctx, err)
	}
	from := c.envs.source.Environment
	for _, service := range invalid {
		isLagging := slices.ContainsFunc(service.Units, func(name string) bool { return slices.Contains(lagging, name) })
		if !isLagging || !slices.ContainsFunc(service.Units, p.content.release.Has) {
			continue
		}
		service.Because = report.Explain("its documents do not fit the older release that `%s` runs", from).Quoting(service.Reason()).
			Advising("promote again once `%s` runs the release that they are written for", from)
		unfit = append(unfit, service)
	}
	return unfit, nil
}
