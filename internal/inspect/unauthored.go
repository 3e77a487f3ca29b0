package inspect

import (
	"context"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Unit that its authors remove from the source stays desired, with all that it manages: only a deletion that somebody asks
// for, or a partition that omits it, takes it away. That is told wherever Units are listed, with the command, so that nobody
// takes its silence for its end.

// MarkUnauthored notes the Units that are desired and not among the documents, of which given tells. Units of Stacks and of
// partitions belong to what they were applied with, and go with it.
func MarkUnauthored(results []report.UnitResult, state *observed.State, environment string, given func(name string) bool) {
	for i := range results {
		u := state.Unit(results[i].Unit)
		if u == nil || given(u.Name) || u.Metadata.Deletion != nil || u.Metadata.Owner != nil || state.PartitionOf(u) != "" {
			continue
		}
		results[i].DeleteWith = fmt.Sprintf("gitopsctr delete unit --environment %s --name %s --uid %s",
			environment, u.Name, u.Metadata.UID)
	}
}

// Authored tells of a Unit whether it is among the environment's own documents in the worktree, where files are those. Where there are none
// at all, the Units may have come from elsewhere, or the worktree is of something else: then a Unit is missed only if the commit that
// it is pinned to had a document of it there, and is in the worktree's history.
func (r *Reader) Authored(ctx context.Context, view *environment.View, files map[string]string) func(name string) bool {
	if len(files) > 0 {
		return func(name string) bool { return files[name] != "" }
	}
	store := r.Environments.Store
	head, known := store.Known(ctx, "HEAD")
	return func(name string) bool {
		u := view.State.Unit(name)
		if !known || u == nil || u.Source() == nil || u.Source().Revision == "" {
			return true
		}
		then, known := store.Known(ctx, u.Source().Revision)
		if !known {
			return true
		}
		file, err := UnitFile(authored.Follow(then).Of(r.Environments.Work.Home()), view.Scope, name)
		if err != nil || file == "" {
			return true
		}
		passed, err := store.IsAncestor(ctx, then.Revision(), head.Revision())
		return err != nil || !passed
	}
}

// ReportUnauthored tells the Units that markUnauthored found.
func (r *Reader) ReportUnauthored(results []report.UnitResult) {
	for _, result := range results {
		if result.DeleteWith != "" {
			r.Emit(report.Note{Word: "STAYS", Text: result.Unit + ": " + result.Unauthored()})
		}
	}
}
