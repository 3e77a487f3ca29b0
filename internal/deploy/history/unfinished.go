package history

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/origin"
)

// An UnfinishedUnit Unit does not run the files, the settings or the image that a promotion has given it, although a run has set out to deploy
// them.
type UnfinishedUnit struct {
	// Promoted is the Unit itself, or the producer of that image.
	Unit, Promoted string
	// Promotion is the newest one of Promoted.
	Promotion Promotion
	// Failed is set if the Unit's last run with those files and settings has failed or is blocked, whatever values it has got since.
	Failed bool
}

// A Promotion is a desired commit that has promoted a Unit.
type Promotion struct{ Commit, Parent *gitstate.Snapshot }

// Deployer returns the run that has published the promotion in order to deploy it, or "".
func (p Promotion) Deployer() string { return publish.Parse(p.Commit.Message()).Deployer }

// Plan returns the plan that was published with the promotion, or nil if it has no valid one.
func (p Promotion) Plan() *changeset.Record {
	records := origin.RecordsAt(p.Commit)
	plan, err := records.Plan()
	if err != nil || plan.Promotion == nil || records.PlanID() == origin.RecordsAt(p.Parent).PlanID() {
		return nil
	}
	return plan
}

// IsBystander reports whether the Unit's Promotion has only recorded it. A hotfix or a setting without a selection records all Units, and
// deploys those of its plan.
func (u UnfinishedUnit) IsBystander() bool {
	plan := u.Promotion.Plan()
	if plan == nil {
		return false
	}
	_, planned := plan.Units[u.Unit]
	return !planned && plan.Promotion.Selection.PatchesAll()
}

// Unfinished returns those Units of a view, sorted. The view must have the History's state. trial has the next documents of the Units that
// wait for a producer, and may be nil.
func (h *History) Unfinished(ctx context.Context, view *environment.View, trial *desired.Candidate, files FileComparer) (units []UnfinishedUnit, _ error) {
	search := unfinishedSearch{history: h, view: view, trial: trial, files: files}
	for _, name := range lists.Union(view.State.Names(), view.State.Blocks.Units()) {
		promoted := search.lackedPromotion(ctx, name)
		if promoted == "" {
			continue
		}
		newest, err := h.Promotions(ctx, view, promoted, 1)
		if err != nil {
			return nil, err
		}
		if len(newest) > 0 && (newest[0].Deployer() != "" || search.wasAttempted(ctx, name)) {
			units = append(units, UnfinishedUnit{Unit: name, Promoted: promoted, Promotion: newest[0], Failed: search.hasFailed(ctx, name)})
		}
	}
	return units, ctx.Err()
}

// An unfinishedSearch has the arguments of History.Unfinished.
type unfinishedSearch struct {
	history *History
	view    *environment.View
	trial   *desired.Candidate
	files   FileComparer
}

// next returns the next version of a Unit by a trial, which may be nil, and the Comparer for it.
func (s unfinishedSearch) next(trial *desired.Candidate, name string) (Version, Comparer) {
	next, read := Next(s.view, trial, name)
	return next, Comparer{Files: s.files, Environment: s.view.Environment, References: read}
}

// lackedPromotion returns the Unit whose promoted files or settings have not reached a Unit, or "".
func (s unfinishedSearch) lackedPromotion(ctx context.Context, name string) string {
	if s.view.State.Unit(name) == nil { // it waits for its first document
		if s.hasDeletedStack(name) {
			return ""
		}
		return name
	}
	next, compare := s.next(s.trial, name)
	if !next.Exists() {
		return ""
	}
	running := s.history.Running(ctx, name)
	if !compare.Same(ctx, running, next) {
		return name
	}
	compare.References = slices.DeleteFunc(slices.Clone(compare.References), func(ref *expression.Reference) bool {
		return ref.Kind != expression.FromArtifact || resource.IsExternal(ref.Unit)
	})
	receipt, _ := s.view.State.Receipt(name) // the converge reports an invalid one
	for _, producer := range compare.NewValues(running, next) {
		if receipt != nil && !s.hadAt(ctx, nil, producer, receipt.DesiredRevision) { // otherwise its image was only built again
			return producer
		}
	}
	return ""
}

// hasDeletedStack reports whether the Stack of a waiting Unit is gone or marked for deletion. The note of the wait outlasts it.
func (s unfinishedSearch) hasDeletedStack(name string) bool {
	roots, err := s.view.State.Roots.All()
	if resource.StackOf(name) == "" || err != nil { // the converge reports an unreadable Stack
		return false
	}
	stack := roots.Stack(resource.StackOf(name))
	return stack == nil || stack.Metadata.Deletion != nil
}

// wasAttempted reports whether the attempt record of a Unit is for its next files and settings.
func (s unfinishedSearch) wasAttempted(ctx context.Context, name string) bool {
	attempt, _ := s.view.State.Attempt(name) // the converge reports an invalid one
	return attempt != nil && s.hadAt(ctx, s.trial, name, attempt.DesiredRevision)
}

// hasFailed reports whether that record is one of a failure.
func (s unfinishedSearch) hasFailed(ctx context.Context, name string) bool {
	attempt, _ := s.view.State.Attempt(name) // the converge reports an invalid one
	return attempt != nil && attempt.Outcome.IsFailure() && s.wasAttempted(ctx, name)
}

// hadAt reports whether a Unit had its next files and settings at a desired commit. It had none at a commit that cannot be read.
func (s unfinishedSearch) hadAt(ctx context.Context, trial *desired.Candidate, name, revision string) bool {
	var then Version
	if commit, err := s.history.store.SourceSnapshot(ctx, revision); err == nil {
		then = versionIn(commit, name)
	}
	next, compare := s.next(trial, name)
	return compare.Same(ctx, then, next)
}

// Promotions returns at most n promotions of a Unit of a view since its last rollback, newest first.
func (h *History) Promotions(ctx context.Context, view *environment.View, unit string, n int) (promotions []Promotion, err error) {
	if view.Origins().Hold(unit).RolledBack {
		return nil, nil
	}
	read := h.store.History.Reader(ctx, view.Desired.Revision())
	commit := view.Desired
	for i := 0; i < maxCommits && len(promotions) < n && commit.Revision() != ""; i++ {
		parent := gitstate.EmptySnapshot()
		if parents := commit.Parents(); len(parents) > 0 {
			if parent, err = read(parents[0]); err != nil {
				return nil, err
			}
		}
		switch rollback, isRollback := publish.ParseRollback(commit.Message()); {
		case isRollback && slices.Contains(rollback.Materialized, unit):
			return promotions, nil
		case !isRollback && origin.RecordsAt(commit).Promotes(parent, unit):
			promotions = append(promotions, Promotion{commit, parent})
		}
		commit = parent
	}
	return promotions, nil
}
