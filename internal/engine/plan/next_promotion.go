package plan

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"reflect"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// In an environment that changes by promotion, merging an edit deploys nothing. A second, nested plan shows the
// effect of the edits on the next promotion. That plan is only informative: it has no record, and only the errors that
// an unmerged commit introduces fail the run.

// maxBranchCommits bounds the search for the commit at which a change left its branch.
const maxBranchCommits = 500

// A NextPromotion has the changes that a commit is planned to bring to a promoted environment.
type NextPromotion struct {
	View *environment.View
	// Base is the commit that Commit has started from, or "".
	Commit, Base string
	Units        []string
	// Stages are those of the Request.
	Stages [][]string
}

// addNextPromotion adds the plan of the next promotion to a run, or a warning if it cannot be planned. It returns the
// documents that wait for that promotion, or nil if they cannot be read.
func (p *planning) addNextPromotion(ctx context.Context, run *report.Run) (documents *builder.Documents, _ error) {
	a, err := p.readAuthored(ctx, p.scope, p.request.SourceRevision)
	if err == nil {
		a.ReportClone(ctx)
		run.NextPromotion, err = p.planNextPromotion(ctx, a)
	}
	if err == nil && !p.request.Trial {
		p.adviseSettings(ctx, a.Documents().Revision, run)
		p.addSourceEdits(ctx, a, run)
		err = p.markHeld(ctx, a, run)
	}
	if a != nil {
		documents = a.Documents()
	}
	if errors.As(err, new(mistakeError)) {
		return nil, err
	}
	if err != nil {
		if introduced := p.introducedErrors(ctx); introduced != nil {
			return nil, introduced
		}
		note := report.Explain("%s to `%s` cannot be planned", report.NextChanges(p.request.Trial), p.scope.Environment).Quoting(err.Error()).Note("NEXT")
		run.Problems = append(run.Problems, p.op.Report.Problem(report.Warning, note))
	}
	return documents, nil
}

// adviseSettings names the promotion that brings only settings, if it has a part of the next promotion.
func (p *planning) adviseSettings(ctx context.Context, revision string, run *report.Run) {
	if len(run.NextPromotion) == 0 {
		return
	}
	for _, advice := range p.op.Promote.UnpromotedSettings(ctx, p.view, revision) {
		if !slices.ContainsFunc(run.NextPromotion, func(u report.UnitResult) bool { return slices.Contains(advice.About, u.Unit) }) {
			continue
		}
		// The hotfix of a stranded edit would copy it from the planned commit, which may not have been reviewed.
		if slices.ContainsFunc(advice.Remedies, func(r remedy.Remedy) bool { return r.Preparation != "" }) {
			advice = advice.Advising("once it is merged, `status` gives the commands that deploy it alone, as a hotfix")
			advice.Remedies = nil
		}
		if p.request.Unmerged {
			advice = advice.After("after the merge, ")
		}
		run.Problems = append(run.Problems, p.op.Report.Problem(report.Notice, advice.Note("NOTE")))
	}
}

// markHeld marks the changes of the next promotion that a hold will stop, in this environment or on their way to it.
func (p *planning) markHeld(ctx context.Context, a *apply.Applier, run *report.Run) error {
	changes := run.NextPromotion
	if len(changes) == 0 {
		return nil
	}
	stoppage, err := p.op.Apply.Quiet().DryCopy(a, p.view).Stoppage(ctx, p.view)
	upstream := p.heldUpstream(ctx, a, run)
	for _, u := range changes {
		u.Forecast.Held = u.Forecast.Held || stoppage.Stops(u.Unit) || slices.Contains(upstream, u.Unit)
	}
	if held := report.Matching(report.Run{Units: changes}, report.UnitResult.Held); len(held) > 0 {
		p.op.Report.Emit(report.Notef("HELD", "a hold keeps %s out of the next promotion", wording.Some(held, 10)))
	}
	return err
}

// heldUpstream returns the Units of the next promotion that the holds of other environments stop, and adds the warnings to the run.
func (p *planning) heldUpstream(ctx context.Context, a *apply.Applier, run *report.Run) (held []string) {
	next := NextPromotion{View: p.view, Commit: a.Documents().Revision, Units: report.UnitNames(run.NextPromotion), Stages: p.request.Stages}
	f, err := p.forkOf(ctx, next.Commit)
	if f.point != next.Commit {
		next.Base = f.point
	}
	var warnings []report.Problem
	if err == nil {
		held, warnings, err = p.op.HeldUpstream(ctx, next)
	}
	if err != nil {
		warnings = append(warnings, report.Explain("the holds of other environments could not be checked").Quoting(err.Error()).Problem(report.Warning))
	}
	for _, warning := range warnings {
		p.op.Report.Emit(report.Notef("HELD", "%s", warning))
	}
	run.Problems = append(run.Problems, warnings...)
	return held
}

// planNextPromotion plans the Units that the commit has edited and their consumers as if no hold were in force, and returns the results
// that change something.
func (p *planning) planNextPromotion(ctx context.Context, a *apply.Applier) ([]report.UnitResult, error) {
	r := Request{ApplyRequest: p.request.ApplyRequest, Units: p.request.Units, WithoutDependencies: p.request.WithoutDependencies,
		Stacks: p.request.Stacks, Static: p.request.Static, Unmerged: p.request.Unmerged, Trial: p.request.Trial}
	next := p.op.nested("next-promotion").newPlanning(p.scope, r, a, p.view.WithHolds(nil))
	next.known.next = next.view.State
	commit, err := next.commitEdits(ctx, a)
	edited := commit.own()
	if err != nil || !next.narrow(edited) {
		return nil, err
	}
	if err := next.openSession(ctx); err != nil {
		return nil, err
	}
	if err := next.checkEdits(ctx, edited); err != nil {
		return nil, err
	}
	// Drop the edits that give the same document as the main plan does: a promotion would change nothing there.
	maps.DeleteFunc(edited, func(name string, _ bool) bool { return next.known.sameAs(&p.initial, name) })
	if !next.narrow(edited) {
		return nil, nil
	}
	p.op.Report.Emit(report.Notef("NEXT", "planning %s to %s", report.NextChanges(p.request.Trial), p.scope.Environment))
	defer next.redactChanged(ctx)
	if err := next.planUnits(ctx); err != nil {
		return nil, err
	}
	next.planTeardowns(ctx)
	results, err := next.results(ctx, next.newSummary())
	if r.Trial {
		for i := range results {
			commit.explainInTrial(&results[i])
		}
	}
	// Producers, and consumers whose values stay the same, may have older unpromoted changes. This commit did not
	// cause those, so they are not listed.
	listed := next.withConsumers(edited, next.known.passesOn)
	return slices.DeleteFunc(results, func(u report.UnitResult) bool {
		return !listed[u.Unit] || (u.Is(report.Unchanged) && !u.Teardown())
	}), err
}

// readAuthored returns the Applier for the environment's documents at a commit, with their Stacks expanded.
func (p *planning) readAuthored(ctx context.Context, s *environment.Scope, revision string) (*apply.Applier, error) {
	r := p.request.ApplyRequest
	r.Authored = r.Authored || len(r.Files) == 0
	r.Default = false
	r.Deploys = true
	r.NextPromotion = true
	r.SourceRevision = revision
	documents, err := p.op.Apply.Builder.Read(ctx, s, r)
	if err != nil {
		return nil, err
	}
	a := p.op.Apply.New(s, r, documents, apply.DocumentsPurpose(s.Environment, documents, r.Partition))
	_, err = a.Expand(ctx, p.view)
	return a, err
}

// endsPromotions reports whether an edit of the Environment may release the documents that were waiting for a promotion.
func endsPromotions(before, after *resource.Environment) bool {
	if len(before.AllowedSources) == 0 {
		return false
	}
	return len(after.AllowedSources) == 0 || before.Policy.ChangesBy != after.Policy.ChangesBy || before.Policy.Promote != after.Policy.Promote
}

// authoredAt returns the Applier for the environment's documents at an earlier commit, or nil if they are invalid or missing there.
func (p *planning) authoredAt(ctx context.Context, revision string) *apply.Applier {
	target := p.scope.Target
	target.Revision = revision
	scope, err := p.op.Environments.Open(ctx, target)
	if err != nil {
		return nil
	}
	a, err := p.readAuthored(ctx, scope, revision)
	if err != nil {
		return nil
	}
	return a
}

// A fork says where a commit has left its base branch. It is the zero value if there is no such branch.
type fork struct {
	branch, head string
	// point is the newest commit of the branch that the commit contains, or "" if none was found.
	point string
}

// forkOf finds the fork of a revision.
func (p *planning) forkOf(ctx context.Context, revision string) (f fork, err error) {
	policy, err := p.view.Rules.Policy()
	if err != nil || policy.Branch == "" || revision == "" {
		return fork{}, err
	}
	f.branch = cmp.Or(p.request.Base, policy.Branch)
	if f.head, _, err = p.op.Environments.Store.Remote.Head(ctx, f.branch); err != nil || f.head == "" {
		return fork{}, err
	}
	f.point, err = p.forkPoint(ctx, revision, f.head)
	return f, err
}

func (p *planning) forkPoint(ctx context.Context, revision, head string) (base string, err error) {
	if head == revision {
		return head, nil
	}
	store := p.op.Environments.Store
	// GitHub plans a merge with the head of the base, for which a shallow checkout need not fetch any history.
	if commit, known := store.Known(ctx, revision); known && slices.Contains(commit.Parents(), head) {
		return head, nil
	}
	branch, err := store.History.FirstParents(ctx, head, maxBranchCommits)
	if err != nil {
		return "", err
	}
	visited := 0
	err = store.History.Ancestors(ctx, revision, func(commit string) bool {
		visited++
		if slices.Contains(branch, commit) {
			base = commit
		}
		return base == "" && visited < maxBranchCommits
	})
	return base, err
}

// narrow limits the plan to the edited Units of its selection and their consumers, and reports whether there are any.
func (p *planning) narrow(edited map[string]bool) bool {
	p.request.Units = slices.Sorted(maps.Keys(p.withConsumers(edited, func(string, string) bool { return true })))
	p.request.Stacks = nil
	return len(p.request.Units) > 0
}

// withConsumers returns the selected Units that are edited, and their transitive consumers. It follows a dependency only if
// reaches returns true for it.
func (p *planning) withConsumers(edited map[string]bool, reaches func(producer, consumer string) bool) map[string]bool {
	set := p.units()
	found := map[string]bool{}
	for _, name := range set.Schedule().Order() {
		if edited[name] || slices.ContainsFunc(set.Producers(name), func(producer string) bool { return found[producer] && reaches(producer, name) }) {
			found[name] = true
		}
	}
	return found
}

// sameAs reports whether a Unit is the same in two forecasts: it gets the same desired document, or it waits in both with
// the same source and authored spec.
func (k *forecast) sameAs(other *forecast, name string) bool {
	a, _ := k.candidate.Decision(name)
	b, _ := other.candidate.Decision(name)
	if len(a.Waits) > 0 || a.Err != nil { // there is no new desired document, so compare the sources and the authored specs
		if len(a.Waits) == 0 || len(b.Waits) == 0 || !reflect.DeepEqual(a.Source, b.Source) {
			return false
		}
		if a.Declaration.Unit == nil || b.Declaration.Unit == nil {
			return false
		}
		return document.Equal(a.Declaration.Unit.Spec.Without("source"), b.Declaration.Unit.Spec.Without("source"))
	}
	ours, theirs := k.next.Unit(name), other.next.Unit(name)
	if ours == nil || theirs == nil {
		return ours == theirs
	}
	return ours.Blob == theirs.Blob
}

// passesOn reports whether the deployment of a producer may give a consumer other values, or makes it run again.
func (k *forecast) passesOn(producer, consumer string) bool {
	plan, u := k.plans[producer], k.next.Unit(consumer)
	if plan == nil || plan.result.Outcome != report.Planned || u == nil {
		return true
	}
	return plan.result.Changes.Outputs > 0 || !k.drivers.Capabilities(plan.result.Kind).ProposesChanges || k.rereadReason(consumer) != nil
}
