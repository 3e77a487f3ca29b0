package undeclared

import (
	"cmp"
	"context"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// MarkUnauthored adds a delete command to the result of each "unauthored" Unit: one that is in the desired state although the user has
// removed its document, or that of its Stack, from the source.
//
// Removing a document destroys nothing, so reports must show that the Unit is still deployed. Members of a partition are left out,
// because the next apply of the partition deletes them.
// The command keeps the resources if it would delete an existing Unit that gitopsctr has never deployed.
func MarkUnauthored(results []report.UnitResult, state *observed.State, environment string, isAuthored func(unit string) bool) {
	keeps := map[Target]bool{}
	for _, name := range state.Names() {
		if planreview.Unadopted(state, name) {
			root, _ := Unauthored(state, name, isAuthored)
			keeps[root] = true
		}
	}
	for i := range results {
		root, removed := Unauthored(state, results[i].Unit, isAuthored)
		if !removed {
			continue
		}
		results[i].DeleteWith = root.Deletion(environment, remedy.Delete)
		if keeps[root] {
			results[i].DeleteWith = root.Deletion(environment, remedy.StopManaging)
		}
	}
}

// A Target is a Unit or a Stack that a delete command can name.
type Target struct{ Kind, Name, UID string }

// Deletion returns the operation that deletes the resource, or stops managing it.
func (d Target) Deletion(environment string, op remedy.Operation) *remedy.Remedy {
	return &remedy.Remedy{Operation: op, Environment: environment, Kind: strings.ToLower(d.Kind), Name: d.Name, UID: d.UID}
}

// Unauthored returns the resource to delete if the document of a desired Unit, or of its Stack, was removed.
func Unauthored(state *observed.State, unit string, isAuthored func(unit string) bool) (Target, bool) {
	u := state.Unit(unit)
	if u == nil || u.Metadata.Deletion != nil {
		return Target{}, false
	}
	if state.Roots.PartitionOf(u) != "" || isAuthored(u.Name) {
		return Target{}, false
	}
	if owner := u.Metadata.Owner; owner != nil {
		return Target{owner.Kind, owner.Name, owner.UID}, owner.Kind == "Stack"
	}
	return Target{"Unit", u.Name, u.Metadata.UID}, true
}

// AuthoredIn returns a function that reports whether the documents define or rename a Unit or its Stack.
// documents must be all documents of the environment.
func AuthoredIn(repo *environment.Repository, documents *builder.Documents, s *environment.Scope, state *observed.State) func(unit string) bool {
	return NewPendingMoves(cmp.Or(documents.Source, repo.Work), s, state, documents.Templates).Or(documents.Defines)
}

// NotRemovedIn is AuthoredIn for advice. It also accepts a Unit that is newer than the commit of the documents.
func NotRemovedIn(ctx context.Context, repo *environment.Repository, documents *builder.Documents, view *environment.View, state *observed.State) func(unit string) bool {
	isAuthored := AuthoredIn(repo, documents, view.Scope, state)
	return func(unit string) bool { return isAuthored(unit) || view.AddedSince(ctx, documents.Revision, unit) }
}

// Authored returns a function that reports whether the worktree still defines or renames a Unit or its Stack. unitFiles is the result
// of UnitFiles.
//
// Usually that just means that the worktree has the document. But if the environment's directory for Units, or that for Stacks, has no
// documents at all, the user may apply them from other files. A Unit then counts as authored, unless the Git history shows that its
// document was once in that directory. A Unit that is newer than the checkout counts as authored too.
func Authored(ctx context.Context, repo *environment.Repository, view *environment.View, unitFiles map[string]string) func(unit string) bool {
	stacks := authored.StacksOf(view.Project.EnvironmentsPath, view.Environment)
	stackFiles, stacksErr := authored.ByName(repo.Work, stacks)
	inHistory := sync.OnceValue(func() map[string]bool { return documentsInHistory(repo, view, unitFiles, stackFiles) })
	return NewPendingMoves(repo.Work, view.Scope, view.State, nil).Or(func(unit string) bool {
		dir := authored.UnitsOf(view.Project.EnvironmentsPath, view.Environment)
		files := unitFiles
		owner := resource.StackOf(unit)
		if owner != "" {
			dir = stacks
			files = stackFiles
		}
		switch name := cmp.Or(owner, unit); {
		case owner != "" && stacksErr != nil:
			return true // never suggest a deletion because a directory is unreadable
		case files[name] != "", view.AddedSince(ctx, "", unit):
			return true
		case len(files) > 0, wasAuthored(ctx, repo, appliedFrom(view, unit), dir, name):
			return false
		case owner != "" && wasAuthored(ctx, repo, writtenFrom(ctx, repo, view, unit), dir, name): // a listed Stack leaves no file in the history
			return false
		default:
			return !inHistory()[path.Join(dir, name)]
		}
	})
}

// documentsInHistory returns the paths, without extension, of the documents of desired Units and Stacks that some commit in the history
// of HEAD had. It searches only for Units without a source, because no record says from which commit they were applied, and only in the
// directories that have no documents now.
func documentsInHistory(repo *environment.Repository, view *environment.View, unitFiles, stackFiles map[string]string) map[string]bool {
	wanted := map[string]string{} // the path without a suffix, by file
	for _, name := range view.State.Names() {
		stem := path.Join(authored.UnitsOf(view.Project.EnvironmentsPath, view.Environment), name)
		present := unitFiles
		if owner := resource.StackOf(name); owner != "" {
			stem = path.Join(authored.StacksOf(view.Project.EnvironmentsPath, view.Environment), owner)
			present = stackFiles
		}
		if len(present) > 0 || view.State.Unit(name).Source() != nil {
			continue
		}
		for _, file := range resource.Representations(stem) {
			wanted[file] = stem
		}
	}
	found := map[string]bool{}
	for len(wanted) > 0 { // each round finds the newest commit that has any of the remaining documents
		commit, _ := repo.Store.LastWith(slices.Collect(maps.Keys(wanted))...)
		if commit == nil {
			break
		}
		for file, stem := range wanted {
			if _, exists := commit.Blob(file); exists {
				found[stem] = true
			}
		}
		maps.DeleteFunc(wanted, func(_, stem string) bool { return found[stem] })
	}
	return found
}

// appliedFrom returns the commit that a Unit is pinned to or, for a Unit without source, the commit that was applied last.
func appliedFrom(view *environment.View, unit string) string {
	if u := view.State.Unit(unit); u != nil && u.Source() != nil {
		return u.Source().Revision
	}
	return publish.Parse(view.Desired.Message()).Source
}

// writtenFrom returns the commit from which the present document of a Unit without source was applied, or "".
func writtenFrom(ctx context.Context, repo *environment.Repository, view *environment.View, unit string) string {
	u := view.State.Unit(unit)
	if u == nil || u.Source() != nil {
		return ""
	}
	return recordedSource(ctx, repo, view, u)
}

// wasAuthored reports whether revision is in the history of HEAD and has the named document in dir.
func wasAuthored(ctx context.Context, repo *environment.Repository, revision, dir, name string) bool {
	if revision == "" {
		return false
	}
	store := repo.Store
	head, hasHead := store.Known(ctx, "HEAD")
	then, known := store.Known(ctx, revision)
	if !hasHead || !known {
		return false
	}
	files, err := authored.ByName(authored.Follow(then), dir)
	if err != nil || files[name] == "" {
		return false
	}
	passed, err := store.History.IsAncestor(ctx, then.Revision(), head.Revision())
	return err == nil && passed
}
