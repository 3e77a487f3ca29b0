package stage

import (
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/leases"
	"github.com/gitopsctr/gitopsctr/internal/deploy/undeclared"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// An UnfinishedPromotion has failed, was blocked or was cancelled. Whether it goes on is its owner's decision, so a push and the schedule
// leave it alone.
type UnfinishedPromotion struct {
	Environment string
	// Units lack their promoted files or settings, and Services are the names of their services. Both are sorted.
	Units, Services []string
	// Active is set if its run is known to be still going on.
	Active bool
	// Remedies delete its removed services, finish it, or roll it back.
	Remedies []remedy.Remedy
}

// Explain says why the run leaves the promotion alone.
func (p UnfinishedPromotion) Explain() *report.Explanation {
	if p.Active {
		return report.Explain("the promotion of %s to `%s` is still being deployed by another run", report.Names(p.Services), p.Environment)
	}
	return report.Explain("the promotion of %s to `%s` is unfinished, and no merge deploys it", report.Names(p.Services), p.Environment).
		Offering(p.Remedies...)
}

// findUnfinished adds the unfinished promotions of the job's environment to the verdict.
func (c *check) findUnfinished(ctx context.Context) error {
	units, err := c.op.Apply.Unfinished(ctx, c.own.view)
	if err != nil {
		return err
	}
	byCommit := map[string][]history.UnfinishedUnit{}
	for _, u := range units {
		commit := u.Promotion.Commit.Revision()
		byCommit[commit] = append(byCommit[commit], u)
	}
	for _, commit := range slices.Sorted(maps.Keys(byCommit)) {
		p, err := c.describeUnfinished(ctx, byCommit[commit])
		if err != nil {
			return err
		}
		c.verdict.Unfinished = append(c.verdict.Unfinished, p)
	}
	return nil
}

// describeUnfinished returns the report of some Units that have the same newest promotion.
func (c *check) describeUnfinished(ctx context.Context, pending []history.UnfinishedUnit) (UnfinishedPromotion, error) {
	view := c.own.view
	p := UnfinishedPromotion{Environment: c.own.name}
	var promoted []string
	for _, u := range pending {
		p.Units, promoted = append(p.Units, u.Unit), append(promoted, u.Promoted)
	}
	graph, err := workset.ServiceGraph(ctx, view)
	if err != nil {
		return p, err
	}
	p.Services = lists.Union(graph.ServiceNames(p.Units))
	finished := graph.WholeServices(p.Units)
	for _, reader := range graph.ArtifactReaders(finished) {
		finished = append(finished, reader.Unit)
	}
	finished = graph.WholeServices(finished)
	p.Remedies = append(c.deletionsOf(ctx, graph.WholeServices(p.Units)),
		remedy.Remedy{Operation: remedy.Converge, Environment: c.own.name, Units: finished, Covered: finished, Resumes: true})

	const tried = 3 // an earlier promotion may have failed too
	promotions, err := c.own.history.Promotions(ctx, view, promoted[0], tried)
	if err != nil {
		return p, err
	}
	for _, promotion := range promotions {
		if rollback := c.op.Rollback.OfPromotion(ctx, view, graph.Services(promoted), promotion.Parent.Revision(), p.Units); rollback != nil {
			p.Remedies = append(p.Remedies, *rollback)
			break
		}
	}
	p.Active, err = c.isActive(ctx, p.Units, pending[0].Promotion.Deployer())
	return p, err
}

// isActive reports whether a run is known to be deploying some Units. deployer may be "".
func (c *check) isActive(ctx context.Context, units []string, deployer string) (bool, error) {
	inspector, view := c.op.Apply.Runner.Leases, c.own.view
	isRunning := func(l *records.EffectLease) bool {
		holder, _ := inspector.HolderOf(ctx, l)
		return holder == leases.HolderRunning
	}
	if deployer != "" && isRunning(&records.EffectLease{Owner: deployer}) {
		return true, nil
	}
	held, err := inspector.Own(ctx, view.Scope, view.Desired, view.Observed)
	return slices.ContainsFunc(held, func(l leases.Lease) bool {
		return slices.Contains(units, l.QualifiedName) && isRunning(l.EffectLease)
	}), err
}

// deletionsOf returns the deletions of those of some Units whose documents the job's commit has removed. A first promotion has no earlier
// state, so nothing else takes it back.
func (c *check) deletionsOf(ctx context.Context, units []string) (deletions []remedy.Remedy) {
	view := c.own.view
	documents, err := c.op.Apply.Builder.Read(ctx, view.Scope, apply.Request{Target: view.Target, Authored: true, SourceRevision: c.commit})
	if err != nil {
		return nil // it only costs the offer
	}
	results := make([]report.UnitResult, len(units))
	for i, name := range units {
		results[i].Unit = name
	}
	undeclared.MarkUnauthored(results, view.State, view.Environment, undeclared.NotRemovedIn(ctx, c.op.Environments, documents, view, view.State))
	for _, r := range results {
		if r.DeleteWith != nil && !slices.ContainsFunc(deletions, func(known remedy.Remedy) bool { return known.UID == r.DeleteWith.UID }) {
			deletions = append(deletions, *r.DeleteWith)
		}
	}
	return deletions
}
