package promote

import (
	"cmp"
	"context"
	"errors"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// explainOldHotfix replaces the error of a hotfix whose branch is older than the Project or the target. A release is named after the last
// change of its files, so the commit that reports show can be that old. It returns other errors unchanged.
func (op *Operation) explainOldHotfix(ctx context.Context, r Request, cause error) error {
	lacksDocuments := errors.Is(cause, resource.ErrNoProject) || environment.IsMissing(cause)
	if !r.Hotfix || !lacksDocuments {
		return cause
	}
	view, err := op.Environments.View(ctx, environment.Target{Environment: r.To})
	if err != nil {
		return cause // the checkout lacks the documents too
	}
	all := view.State.Names()
	selected := selection.Named(all, slices.Concat(r.Units, r.Given), slices.Concat(r.Stacks, r.Given))
	for _, members := range selection.NamedServices(view.State) {
		if slices.Contains(r.Given, members.Service) {
			selected = append(selected, members.Units...)
		}
	}
	for _, name := range slices.Concat(selected, all) {
		origin, _ := view.Origins().Of(name) // an invalid record names no commit
		commit := cmp.Or(origin.Files, origin.Document)
		if commit == "" {
			continue
		}
		start := report.Explain("the hotfix `%s` has no documents of `%s`: start its branch from commit `%s`, from which `%s` runs `%s`",
			r.SpecificationRevision, r.To, report.Abbreviate(commit), r.To, name)
		file := view.Configuration.File
		if code, err := op.Environments.Store.SourceSnapshot(ctx, commit); err == nil && code.BlobID(file) == "" && origin.Document != "" {
			return start.Advising("that code is older than `%s`, so also commit its documents to the branch: `git checkout %s -- %s`",
				r.To, report.Abbreviate(origin.Document), path.Dir(file)).Err()
		}
		return start.Advising("to move the fix there, use `git cherry-pick`").Err()
	}
	return cause
}
