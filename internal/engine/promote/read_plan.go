package promote

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/content"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/sourceenv"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A promotion with the ID of a plan reads the commits of that plan. The ID is user input, so it must allow nothing that the heads of the
// branches forbid.

// atReadDocuments returns a request with the documents of its plan's ID, and the commits of the branch since then, newest first.
func (op *Operation) atReadDocuments(ctx context.Context, r Request) (_ Request, later []gitstate.LogEntry, _ error) {
	if r.Read.IsZero() {
		return r, nil, nil
	}
	store := op.Environments.Store
	head, err := store.Resolve(ctx, cmp.Or(r.SpecificationRevision, "HEAD"))
	if err != nil {
		return r, nil, fmt.Errorf("specification revision: %w", err)
	}
	refusal := report.Explain("the plan was made from commit `%s`, which the branch has never had as its head", r.Read.Documents).
		Advising("start the run with the entries that the plan's summary gives, or make a new plan")
	if r.SpecificationRevision, err = store.ResolveIn(ctx, head, r.Read.Documents); err != nil {
		return r, nil, cmp.Or(gitstate.UnlessLost(ctx, err), refusal.Quoting(err.Error()).Err())
	}
	if r.SpecificationRevision == head || r.Hotfix {
		return r, nil, nil
	}
	r.ForcedBranch = ""
	found := false
	err = store.History.Log(ctx, head, func(c gitstate.LogEntry) (bool, error) {
		later, found = append(later, c), c.Parent == r.SpecificationRevision
		return !found, nil
	})
	if err == nil && !found { // it is a commit of a merged branch, which nobody may have reviewed
		err = refusal.Err()
	}
	return r, later, err
}

// readsSource reports whether the plan's ID names the state of the source. For a setting or a hotfix, the target's last promotion does.
func (o order) readsSource(policy *environment.Policy) bool {
	return !o.Read.IsZero() && (!o.wantsLastState() || (o.Hotfix && !policy.Proven()))
}

// checkNotWithdrawn refuses a promotion that names an earlier state of the source, if the source or the branch has withdrawn what it brings.
func (p *promotion) checkNotWithdrawn(ctx context.Context, view *environment.View) error {
	o := p.order
	namesState := o.kind() == namedRelease || o.readsSource(p.policy)
	if o.basis != live || (!namesState && len(o.later) == 0) {
		return nil
	}
	in, err := p.newIncoming(ctx, view)
	if err != nil {
		return gitstate.UnlessLost(ctx, err) // the build reports or replaces an invalid record
	}
	withdrawn := ""
	if namesState {
		w := sourceenv.PlannedPromotion{Tracer: in.tracer, Files: in.files, Planned: in.ours, Now: in.ours, After: in.ours,
			AcceptsReverts: o.SourceDesiredRevision != ""}
		withdrawn, err = w.Withdrawn(ctx, p.withoutMereConsumers(), p.content.source.Desired.Revision())
	}
	if withdrawn == "" && err == nil {
		withdrawn, err = in.revertedSetting(ctx, o.later, p.applier.LeavesOut)
	}
	if withdrawn == "" {
		return err
	}
	return report.Explain("nothing was promoted, because this release was withdrawn").Quoting(withdrawn).
		Advising("to release what `%s` runs now, plan a promotion that names neither a release nor a plan", p.envs.source.Environment).Err()
}

// withoutMereConsumers returns the source without the needed Units that only prove the new values of a released one. Their rollback does
// not withdraw that release.
func (p *promotion) withoutMereConsumers() *sourceenv.Source {
	source, release := p.content.source, p.content.release
	if release == nil || source.Needed == nil {
		return source
	}
	return source.Needing(slices.DeleteFunc(slices.Clone(source.Needed), func(name string) bool {
		_, proves := release.Values[name]
		supplies := slices.ContainsFunc(release.Services, func(s content.Service) bool { return slices.Contains(s.Counterparts, name) })
		return proves && !supplies && !release.Has(name)
	}))
}

// revertedSetting describes an edit that the promotion brings and that one of some later commits has reverted, or returns "".
func (in *incoming) revertedSetting(ctx context.Context, later []gitstate.LogEntry, leavesOut func(unit string) bool) (string, error) {
	if len(later) == 0 {
		return "", nil
	}
	for _, name := range slices.Sorted(maps.Keys(in.units)) {
		if leavesOut(name) {
			continue
		}
		contents, err := in.brought(ctx, name)
		if err != nil {
			return "", err
		}
		has, err := in.view.Origins().Of(name)
		if err != nil || has.Document == "" {
			continue // nothing of a new Unit was there before
		}
		file, err := in.revertedFile(ctx, contents, has.Document, later)
		if err != nil {
			return "", err
		}
		if file != "" {
			return fmt.Sprintf("since the plan, a commit has reverted the change of %s for %s", file, name), nil
		}
	}
	return "", nil
}

// revertedFile returns a file in which some content differs from the commit since, and whose edit a later commit has reverted, or "".
func (in *incoming) revertedFile(ctx context.Context, contents []sourceenv.Content, since string, later []gitstate.LogEntry) (reverted string, _ error) {
	var files []string
	for _, content := range contents {
		changed, err := content.Changed(ctx, since, content.Commit)
		if err != nil {
			return "", gitstate.UnlessLost(ctx, err)
		}
		files = append(files, changed...)
	}
	slices.Sort(files)
	err := in.op.Environments.Store.Changes(ctx, in.envs.revision, files, []string{since}, func(c gitstate.LogEntry) (more bool, err error) {
		reverted, err = in.op.Sources.FirstUndone(ctx, files, c, later)
		return reverted == "", err
	})
	return reverted, err
}
