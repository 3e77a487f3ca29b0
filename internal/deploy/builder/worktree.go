package builder

import (
	"context"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/parallel"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// WarnUncommitted logs uncommitted changes to documents and sources if the checked-out commit is applied.
func (g *Guards) WarnUncommitted(ctx context.Context) {
	head, known := g.Store.Known(ctx, "HEAD")
	if !known || head.Revision() != g.Documents.Revision || g.Documents.Revision == g.Commit {
		return
	}
	committed := authored.Follow(head)
	documents := g.suspects(ctx, head, g.Documents.Files())
	differs := make([]bool, len(documents))
	parallel.Each(len(documents), func(i int) { differs[i] = differsFrom(g.Work, head, committed, documents[i]) })
	var changed []string
	for i := range differs {
		if differs[i] {
			changed = append(changed, documents[i])
		}
	}
	for _, kind := range []string{resource.UnitsPath, resource.StacksPath} {
		if g.Request.Authored {
			changed = append(changed, g.untracked(head, committed, g.Scope, kind)...)
		}
	}
	for _, file := range g.changedSources(ctx) {
		if !slices.Contains(changed, file) {
			changed = append(changed, file)
		}
	}
	if len(changed) > 0 {
		g.Emit(report.WorktreeIgnored{Files: changed, Revision: head.Revision()})
	}
}

// changedSources returns the input files that are modified in the worktree.
func (g *Guards) changedSources(ctx context.Context) []string {
	var sources []*resource.Source
	var dirs []string
	for _, d := range g.Documents.Units {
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
	if dirs = slices.Compact(dirs); len(dirs) == 0 || len(dirs) > maxDirectories || g.Documents.Index == nil {
		return nil
	}
	modified, _ := g.Store.Clone.Modified(ctx, dirs)
	if len(modified) == 0 {
		return nil
	}
	selected := map[string]bool{}
	for _, src := range sources {
		inputs, err := g.Documents.Index.Select(src)
		if err != nil {
			continue // reported when the Unit is built
		}
		for _, in := range inputs {
			selected[in.File.Path] = true
		}
	}
	return slices.DeleteFunc(modified, func(file string) bool { return !selected[file] })
}

// suspects returns those of the documents that may differ between the worktree and its commit. Git knows of most files that they do
// not, without reading them.
func (r *Reader) suspects(ctx context.Context, head *gitstate.Snapshot, documents []string) []string {
	var dirs []string
	for _, file := range documents {
		if dir := path.Dir(file); len(dirs) == 0 || dirs[len(dirs)-1] != dir {
			dirs = append(dirs, dir)
		}
	}
	slices.Sort(dirs)
	if dirs = slices.Compact(dirs); len(dirs) == 0 || len(dirs) > maxDirectories {
		return documents
	}
	modified, known := r.Store.Clone.Modified(ctx, dirs)
	if !known {
		return documents
	}
	return slices.DeleteFunc(slices.Clone(documents), func(file string) bool {
		_, found := slices.BinarySearch(modified, file)
		return !found && head.BlobID(file) != "" // the others are there through links
	})
}

// maxDirectories bounds the arguments of a Git command.
const maxDirectories = 500

// differsFrom reports whether a document is modified in the worktree.
func differsFrom(work fs.FS, head *gitstate.Snapshot, committed *authored.Tree, file string) bool {
	now, nowErr := fs.ReadFile(work, file)
	if blob := head.BlobID(file); blob != "" && nowErr == nil && document.BlobID(now) == blob {
		return false
	}
	then, err := committed.ReadFile(file) // through links
	return err == nil && (nowErr != nil || !authored.SameDocument(now, then))
}

// untracked returns the environment's documents that exist only in the worktree.
func (r *Reader) untracked(head *gitstate.Snapshot, committed *authored.Tree, s *environment.Scope, kind string) []string {
	dir := path.Join(s.Project.EnvironmentsPath, s.Environment, kind)
	if r.hasNoNewNames(head, dir) {
		return nil
	}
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

// hasNoNewNames reports of a directory of plain files whether the worktree has no name in it that the commit has not. To list names
// costs a tenth of looking at each file. false is also where there may be more to it: directories below, and links.
func (r *Reader) hasNoNewNames(head *gitstate.Snapshot, dir string) bool {
	opened, err := r.Work.Open(dir)
	if err != nil {
		return false
	}
	defer func() { _ = opened.Close() }()
	lister, ok := opened.(interface{ Readdirnames(n int) ([]string, error) })
	if !ok {
		return false
	}
	names, err := lister.Readdirnames(-1)
	if err != nil {
		return false
	}
	tracked := make(map[string]bool, len(names))
	for _, f := range head.Files(dir) {
		name := strings.TrimPrefix(f.Path, dir+"/")
		if !f.Mode.IsRegular() || strings.Contains(name, "/") {
			return false
		}
		tracked[name] = true
	}
	return !slices.ContainsFunc(names, func(name string) bool { return !tracked[name] })
}
