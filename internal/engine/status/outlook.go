package status

import (
	"cmp"
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/guard"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// An outlook holds the changes that are on their way to an environment, but have not reached its desired state. undeployed lists those
// that were pushed to the source branch and not applied yet. promotion lists those that the next promotion from another environment
// would bring. Either may be nil.
type outlook struct {
	undeployed *report.Undeployed
	promotion  *report.PendingPromotion
	// leftOut are the services that this promotion would not release.
	leftOut selection.Exclusions
	// applying and promoting are the effects of the holds on the two operations.
	applying, promoting guard.HoldEffect
}

// outlookOf previews the changes that an apply of the pushed documents and the next promotion would make. source is the view of the
// promotion's source, or nil. A preview's error is stored in the result, because the state of the Units must be shown in any case.
func (r *Reader) outlookOf(ctx context.Context, view, source *environment.View) (o outlook) {
	branch, revision := r.pushedCommit(ctx, view)
	if source != nil && source.Environment != view.Environment {
		o = r.nextPromotion(ctx, view, source, cmp.Or(revision, "HEAD"))
	}
	if revision == "" || view.IsPromoted() {
		return o
	}
	o.undeployed = &report.Undeployed{Branch: branch, Revision: revision, Changes: []report.UnitChange{}}
	candidate, holdEffect, err := r.previewApply(ctx, view, revision)
	if err != nil {
		o.undeployed.Error = r.Redact(err.Error())
		return o
	}
	o.undeployed.Changes = r.ChangesOf(ctx, view, candidate)
	o.applying = holdEffect
	return o
}

// previewApply returns the candidate with all pending changes of the documents at a revision, and the effect of the holds on it.
func (r *Reader) previewApply(ctx context.Context, view *environment.View, revision string) (*desired.Candidate, guard.HoldEffect, error) {
	target := environment.Target{Environment: view.Environment, Revision: revision}
	scope, err := r.Environments.Open(ctx, target)
	if err != nil {
		return nil, guard.HoldEffect{}, err
	}
	trial, request := r.Apply.Trial(), apply.Request{Target: target, Authored: true, SourceRevision: revision, Deploys: true}
	documents, err := trial.ReadDocuments(ctx, scope, request)
	if err != nil {
		return nil, guard.HoldEffect{}, err
	}
	a := trial.New(scope, request, documents, apply.Purpose{})
	holdEffect, err := a.HoldEffect(ctx, view)
	if err != nil {
		return nil, holdEffect, err
	}
	candidate, err := a.WithLastValues(ctx, view.WithHolds(nil))
	return candidate, holdEffect, err
}

// nextPromotion returns an outlook with only the next promotion.
func (r *Reader) nextPromotion(ctx context.Context, view, source *environment.View, revision string) outlook {
	p := &report.PendingPromotion{Source: source.Environment, Unclean: []string{}, Changes: []report.UnitChange{}}
	if policy, err := view.Rules.Policy(); err == nil { // the preview reports the error
		p.Selects = policy.Proven()
	}
	if len(source.State.Names()) == 0 {
		return outlook{promotion: p} // the source has nothing to promote yet
	}
	preview, err := r.Promote.Preview(ctx, view, source, revision)
	p.Unclean = append(p.Unclean, preview.Unclean...)
	if err != nil {
		p.Error = r.Redact(err.Error())
	}
	if preview.Candidate != nil {
		for _, change := range r.ChangesOf(ctx, view, preview.Candidate) {
			if preview.HoldEffect.Stops(change.Unit) {
				p.Held = append(p.Held, change)
			} else {
				p.Changes = append(p.Changes, change)
			}
		}
	}
	for _, note := range preview.Warnings {
		p.Warnings = append(p.Warnings, r.Redact(note.Word+" "+note.Text))
	}
	for _, service := range preview.LeftOut.Report() {
		warning := service.String()
		if service.OnHold {
			warning = report.LabelHeld + " " + warning
		}
		p.Warnings = append(p.Warnings, r.Redact(warning))
	}
	return outlook{promotion: p, leftOut: preview.LeftOut.Listed(), promoting: preview.HoldEffect}
}

// NextDeployment returns the branch whose pushes deploy an environment, and the candidate that its head gives once the holds are lifted.
// The candidate is nil if no branch has the environment.
func (r *Reader) NextDeployment(ctx context.Context, view *environment.View) (branch string, _ *desired.Candidate, _ error) {
	branch, revision := r.pushedCommit(ctx, view)
	if revision == "" {
		return "", nil, nil
	}
	candidate, _, err := r.previewApply(ctx, view.WithHolds(nil), revision)
	return branch, candidate, err
}

// pushedCommit returns the branch that an environment is deployed from, and its head on the remote. It prefers the default branch. It
// takes the checked-out branch if only that one has the environment, or only that one contains the last applied commit. Both results
// are "" if neither branch has the environment.
func (r *Reader) pushedCommit(ctx context.Context, view *environment.View) (branch, revision string) {
	store := r.Environments.Store
	defaultBranch := cmp.Or(r.Environments.SourceBranch, store.Remote.DefaultBranch(), store.Clone.KnownDefaultBranch(r.Environments.Remote))
	applied := publish.Parse(view.Desired.Message()).Source
	// The default branch comes first. There is only one entry if the two are equal, or if one of them is not known.
	branches := slices.Compact([]string{cmp.Or(defaultBranch, store.Clone.CurrentBranch()), cmp.Or(store.Clone.CurrentBranch(), defaultBranch)})
	for _, name := range branches {
		head := r.headWith(ctx, view, name)
		if head == "" {
			continue
		}
		if len(branches) == 1 || applied == "" {
			return name, head
		}
		// An error counts as "not contained": the applied commit may no longer exist.
		if contains, _ := store.History.IsAncestor(ctx, applied, head); contains {
			return name, head
		}
		if revision == "" { // the first branch is the result if neither contains the applied commit
			branch = name
			revision = head
		}
	}
	return branch, revision
}

// headWith returns the pushed head of a branch, or "" if it cannot be read or does not have the environment.
func (r *Reader) headWith(ctx context.Context, view *environment.View, branch string) string {
	if branch == "" {
		return ""
	}
	head, err := r.headOf(ctx, view, branch)
	if err != nil || head == nil {
		return ""
	}
	names, err := environment.Names(authored.Follow(head).Of(r.Environments.Work.Home()), view.Project)
	if err != nil || !slices.Contains(names, view.Environment) {
		return ""
	}
	return head.Revision()
}

// headOf returns the pushed head of a branch, or nil. The branch that the view's policy was read from needs no further request.
func (r *Reader) headOf(ctx context.Context, view *environment.View, branch string) (*gitstate.Snapshot, error) {
	if policy, err := view.Rules.Policy(); err == nil && policy.Branch == branch && policy.BranchHead != "" {
		return r.Environments.Store.SourceSnapshot(ctx, policy.BranchHead)
	}
	heads, err := r.Environments.Heads(ctx, branch)
	return heads[branch], err
}
