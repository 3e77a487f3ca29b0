package builder

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/parallel"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// An UnpushedError refuses to publish what only this clone has: what the refs name, others must be able to get.
type UnpushedError struct {
	// Revision is the commit that no branch of the remote has, "" when that is not the fault.
	Revision string
	// Files are documents of the worktree that no commit has as they are.
	Files  []string
	Remote string
}

func (e *UnpushedError) Error() string {
	const publish = "what is published on a shared branch has to be there for everybody"
	if len(e.Files) > 0 {
		return fmt.Sprintf("no commit has %s as in the worktree: %s; commit, push, and give --source-revision HEAD, or give --allow-unpushed", wording.Some(e.Files, 5), publish)
	}
	return fmt.Sprintf("commit %s is on no branch or tag of %s: %s; push it first, or give --allow-unpushed",
		report.Abbreviate(e.Revision), e.Remote, publish)
}

// An EmptyPartitionError refuses to delete all members of a partition because no document was found: more often a path is wrong.
type EmptyPartitionError struct {
	Partition string
	Members   []string
	Paths     []string
}

func (e *EmptyPartitionError) Error() string {
	return fmt.Sprintf("there are no documents in %s, so that all Units of partition %s would be deleted: %s; look whether the paths are right; if that is meant, give --allow-empty (the input allow-empty)",
		wording.OrNone(e.Paths), e.Partition, wording.Some(e.Members, 10))
}

// CheckEmpty refuses an empty set of documents that deletes something, unless that was asked for.
func (a *Intake) CheckEmpty(p *environment.View) error {
	if !a.Documents.Empty() || a.Request.Partition == "" || a.Request.AllowEmpty {
		return nil
	}
	fault := &EmptyPartitionError{Partition: a.Request.Partition, Paths: a.Request.Files}
	for _, name := range p.State.Names() {
		if u := p.State.Unit(name); u.Metadata.Deletion == nil && p.State.PartitionOf(u) == a.Request.Partition {
			fault.Members = append(fault.Members, name)
		}
	}
	if a.Request.Authored {
		fault.Paths = append(fault.Paths, "the environment's own directories")
	}
	if len(fault.Members) == 0 {
		return nil
	}
	return fault
}

// CheckPushed refuses to publish what the remote does not have. The commit that a workflow runs on comes from there: it may be
// a merge commit of a pull request, or of a branch that is gone by now.
func (a *Intake) CheckPushed(ctx context.Context) error {
	if a.pushed || a.Request.AllowUnpushed {
		return nil
	}
	fault := &UnpushedError{Remote: a.Environments.Remote}
	revision := a.Documents.Revision
	if revision == "" {
		var err error
		if fault.Files, revision, err = a.uncommitted(ctx); err != nil || len(fault.Files) > 0 {
			return cmp.Or(err, error(fault))
		}
	}
	if revision != "" && revision != a.Commit {
		on, err := a.Store.IsOnRemote(ctx, revision, func(branch string) bool { return strings.HasPrefix(branch, "gitopsctr/") })
		if err != nil {
			return err
		}
		if fault.Revision = revision; !on {
			return fault
		}
	}
	a.pushed = true
	return nil
}

// uncommitted are the documents from the worktree that its commit does not have as they are. Documents from outside of the
// worktree, and from standard input, are nobody's commit. revision is the commit that the others are of, "" without any.
func (a *Intake) uncommitted(ctx context.Context) (files []string, revision string, err error) {
	head, known := a.Store.Known(ctx, "HEAD")
	for _, file := range a.Documents.Files() {
		if file == "-" || filepath.IsAbs(file) || !fs.ValidPath(file) {
			continue
		}
		now, err := fs.ReadFile(a.Work, file)
		if err != nil {
			continue // it lies outside
		}
		if known {
			if then, err := authored.Follow(head).ReadFile(file); err == nil && authored.SameDocument(now, then) {
				revision = head.Revision()
				continue
			}
		}
		files = append(files, file)
	}
	return files, revision, nil
}

// TellUncommitted notes documents and files of sources that were changed in the worktree and are not what is applied, when its commit is.
func (a *Intake) TellUncommitted(ctx context.Context) {
	head, known := a.Store.Known(ctx, "HEAD")
	if !known || head.Revision() != a.Documents.Revision || a.Documents.Revision == a.Commit {
		return
	}
	committed := authored.Follow(head)
	documents := a.suspects(ctx, head, a.Documents.Files())
	differs := make([]bool, len(documents))
	parallel.Each(len(documents), func(i int) { differs[i] = differsFrom(a.Work, head, committed, documents[i]) })
	var changed []string
	for i := range differs {
		if differs[i] {
			changed = append(changed, documents[i])
		}
	}
	for _, kind := range []string{resource.UnitsPath, resource.StacksPath} {
		if a.Request.Authored {
			changed = append(changed, a.untracked(head, committed, a.Scope, kind)...)
		}
	}
	for _, file := range a.changedSources(ctx) {
		if !slices.Contains(changed, file) {
			changed = append(changed, file)
		}
	}
	if len(changed) > 0 {
		a.Emit(report.Note{Word: "LOCAL", Text: fmt.Sprintf("%s changed in the worktree; commit %s is what counts here",
			wording.Some(changed, 5), report.Abbreviate(head.Revision()))})
	}
}

// changedSources are the inputs of the given Units that Git knows to be others in the worktree.
func (a *Intake) changedSources(ctx context.Context) []string {
	var sources []*resource.AuthoredSource
	var dirs []string
	for _, d := range a.Documents.Units {
		if d.Unit == nil {
			continue
		}
		if src := d.Unit.Source(); src != nil {
			sources, dirs = append(sources, src), append(dirs, path.Clean(src.Path))
		}
	}
	slices.Sort(dirs)
	if dirs = slices.Compact(dirs); len(dirs) == 0 || len(dirs) > mostDirectories || a.Documents.Index == nil {
		return nil
	}
	modified, _ := a.Store.Modified(ctx, dirs)
	if len(modified) == 0 {
		return nil
	}
	selected := map[string]bool{}
	for _, src := range sources {
		inputs, err := a.Documents.Index.Select(src.Path, src.Inputs, src.HasInputs)
		if err != nil {
			continue // it is told when the Unit is built
		}
		for _, in := range inputs {
			selected[in.File.Path] = true
		}
	}
	return slices.DeleteFunc(modified, func(file string) bool { return !selected[file] })
}

// suspects are those of the documents that may differ between the worktree and its commit. Git knows of most files that they do not,
// without reading them.
func (r *Reader) suspects(ctx context.Context, head *gitstate.Snapshot, documents []string) []string {
	var dirs []string
	for _, file := range documents {
		if dir := path.Dir(file); len(dirs) == 0 || dirs[len(dirs)-1] != dir {
			dirs = append(dirs, dir)
		}
	}
	slices.Sort(dirs)
	if dirs = slices.Compact(dirs); len(dirs) == 0 || len(dirs) > mostDirectories {
		return documents
	}
	modified, known := r.Store.Modified(ctx, dirs)
	if !known {
		return documents
	}
	return slices.DeleteFunc(slices.Clone(documents), func(file string) bool {
		_, found := slices.BinarySearch(modified, file)
		return !found && head.BlobID(file) != "" // the others are there through links
	})
}

// mostDirectories bounds the arguments of a Git command.
const mostDirectories = 500

// differsFrom tells whether a document is another one in the worktree than in its commit.
func differsFrom(work fs.FS, head *gitstate.Snapshot, committed *authored.Tree, file string) bool {
	now, nowErr := fs.ReadFile(work, file)
	if blob := head.BlobID(file); blob != "" && nowErr == nil && document.BlobID(now) == blob {
		return false
	}
	then, err := committed.ReadFile(file) // through links
	return err == nil && (nowErr != nil || !authored.SameDocument(now, then))
}

// untracked are documents of the environment that the worktree has and its commit has not.
func (r *Reader) untracked(head *gitstate.Snapshot, committed *authored.Tree, s *environment.Scope, kind string) []string {
	dir := path.Join(s.Project.EnvironmentsPath, s.Environment, kind)
	if r.hasNoNewNames(head, dir) {
		return nil
	}
	present, err := authored.Documents(r.Work, dir)
	tracked, committedErr := authored.Documents(committed, dir)
	if err != nil || committedErr != nil {
		return nil // who reads them tells why they cannot be read
	}
	return slices.DeleteFunc(present, func(file string) bool {
		_, found := slices.BinarySearchFunc(tracked, file, source.ComparePaths)
		return found
	})
}

// hasNoNewNames tells of a directory of plain files whether the worktree has no name in it that the commit has not. To list names costs a
// tenth of looking at each file. false is also where there may be more to it: directories below, and links.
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
