package builder

import (
	"context"
	"io/fs"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// WarnUncommitted logs uncommitted changes to documents and sources if the checked-out commit is applied.
func (g *Guards) WarnUncommitted(ctx context.Context) {
	head, known := g.reader.Store.Known(ctx, "HEAD")
	if !known || head.Revision() != g.documents.Revision || g.documents.Revision == g.reader.Commit {
		return
	}
	committed := authored.Follow(head)
	changed := slices.DeleteFunc(g.documents.Files(), func(file string) bool {
		now, nowErr := fs.ReadFile(g.reader.Work, file)
		then, err := committed.ReadFile(file)
		return err != nil || nowErr == nil && authored.SameDocument(now, then)
	})
	for _, kind := range []string{resource.UnitsPath, resource.StacksPath} {
		if g.builder.Request.Authored {
			changed = append(changed, g.reader.untracked(committed, g.builder.Scope, kind)...)
		}
	}
	for _, file := range g.changedSources(ctx) {
		if !slices.Contains(changed, file) {
			changed = append(changed, file)
		}
	}
	if len(changed) > 0 {
		g.reader.Emit(report.Notef("LOCAL", "%s changed in the worktree; commit %s is used instead",
			wording.Some(changed, 5), report.Abbreviate(head.Revision())))
	}
}

// changedSources returns the input files that are modified in the worktree.
func (g *Guards) changedSources(ctx context.Context) []string {
	var sources []*resource.Source
	var dirs []string
	for _, d := range g.documents.Units {
		if d.Unit == nil {
			continue
		}
		if src := d.Unit.Source(); src != nil {
			sources, dirs = append(sources, src), append(dirs, path.Clean(src.Path))
			if len(src.ExtraInputs) > 0 {
				dirs = append(dirs, ".")
			}
		}
	}
	slices.Sort(dirs)
	if dirs = slices.Compact(dirs); len(dirs) == 0 || len(dirs) > maxDirectories || g.documents.Index == nil {
		return nil
	}
	modified, _ := g.reader.Store.Clone.Modified(ctx, dirs)
	if len(modified) == 0 {
		return nil
	}
	selected := map[string]bool{}
	for _, src := range sources {
		inputs, err := g.documents.Index.Select(src)
		if err != nil {
			continue // reported when the Unit is built
		}
		for _, in := range inputs {
			selected[in.File.Path] = true
		}
	}
	return slices.DeleteFunc(modified, func(file string) bool { return !selected[file] })
}

// maxDirectories bounds the arguments of a Git command.
const maxDirectories = 500

// untracked returns the environment's documents that exist only in the worktree.
func (r *Reader) untracked(committed *authored.Tree, s *environment.Scope, kind string) []string {
	dir := path.Join(s.Project.EnvironmentsPath, s.Environment, kind)
	present, err := authored.Documents(r.Work, dir)
	tracked, committedErr := authored.Documents(committed, dir)
	if err != nil || committedErr != nil {
		return nil // reported when they are read
	}
	return slices.DeleteFunc(present, func(file string) bool {
		_, found := slices.BinarySearchFunc(tracked, file, source.ComparePaths)
		return found
	})
}
