package guard

import (
	"context"
	"io/fs"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// maxUncommitted is how many files a LOCAL line names.
const maxUncommitted = 20

// ReportClone logs how the user's clone differs from the applied commit: it names uncommitted files that the run leaves out, and a
// branch that needs a pull. It logs nothing unless the run applies the checked-out commit. The Expansion must have the Units of the Stacks.
func (g *Guards) ReportClone(ctx context.Context, e builder.Expansion) {
	b := e.Builder()
	g.unpulled = cloneReport{clone: g.clone, log: g.log, scope: b.Scope, documents: e.Documents, authored: b.Request.Authored,
		promotes: b.Promoting != nil}.write(ctx)
}

// A clone is the user's clone of the repository.
type clone struct {
	store *gitstate.Store
	// work holds the worktree's files, and list returns those that Git does not ignore.
	work *authored.Tree
	list func(context.Context) (source.Tree, error)
	// remote is the remote's name. It is not contacted if offline is set.
	remote  string
	offline bool
	// jobCommit is the workflow's commit, which counts as pushed; "" outside a workflow.
	jobCommit string
}

// A cloneReport compares the user's clone with the documents of a run.
type cloneReport struct {
	clone
	log       *builder.Log
	scope     *environment.Scope
	documents *builder.Documents
	// authored is builder.Request.Authored, and promotes is set in a promotion.
	authored, promotes bool
}

// write logs the differences, and reports whether the checked-out branch needs a pull.
func (c cloneReport) write(ctx context.Context) (unpulled bool) {
	head, known := c.store.Known(ctx, "HEAD")
	if !known || head.Revision() != c.documents.Revision {
		return false
	}
	committed := authored.Follow(head)
	if c.documents.Revision == c.jobCommit {
		c.warnAboutJobEdits(ctx, committed)
		return false
	}
	if leftOut := c.changedFiles(ctx, committed, c.store.Clone.Uncommitted); len(leftOut) > 0 {
		c.log.Emit(report.Notef("LOCAL", "%s changed in the worktree; commit %s is used instead\n"+
			"commit and push the changes, or preview them with gitopsctr plan --worktree",
			wording.Some(leftOut, maxUncommitted), report.Abbreviate(head.Revision())).AsWarning())
	}
	branch := c.unpulledBranch(ctx)
	if branch != "" {
		c.log.Emit(report.Notef("LOCAL", "%s has commits on %s that this clone lacks; run git pull", c.remote, branch).AsWarning())
	}
	return branch != ""
}

// warnAboutJobEdits warns about the files that an earlier step of the job edited. Untracked source files are usually build outputs,
// and missing files the result of a sparse checkout, so neither counts.
func (c cloneReport) warnAboutJobEdits(ctx context.Context, committed *authored.Tree) {
	modified := func(ctx context.Context, dirs []string) []string {
		files, _ := c.store.Clone.Modified(ctx, dirs) // if Git cannot be used, only the documents are compared
		return files
	}
	edited := slices.DeleteFunc(c.changedFiles(ctx, committed, modified), func(file string) bool {
		_, err := fs.Stat(c.work, file)
		return err != nil
	})
	if len(edited) == 0 {
		return
	}
	e := report.Explain("%s changed in the job, but commit `%s` is used instead", report.Names(edited), report.Abbreviate(c.documents.Revision)).
		Advising("commit and push the changes").
		Advising("for an image tag, see \"Deploy an image that another job built\" in `docs/guides/recipes.md`")
	c.log.Warn(e.Problem(report.Warning))
}

// A changeLister returns the changed files of the worktree below some directories.
type changeLister func(ctx context.Context, dirs []string) []string

// changedFiles returns the changed documents and input files of the run, each once.
func (c cloneReport) changedFiles(ctx context.Context, committed *authored.Tree, list changeLister) []string {
	return lists.Unique(slices.Concat(c.changedDocuments(committed), c.changedSources(ctx, list)))
}

// unpulledBranch returns the checked-out branch if the remote has newer commits on it, or "".
func (c cloneReport) unpulledBranch(ctx context.Context) string {
	if c.offline {
		return ""
	}
	branch := c.store.Clone.CurrentBranch()
	heads, err := c.store.Remote.Branches(ctx, "")
	if err != nil || heads[branch] == "" || heads[branch] == c.documents.Revision {
		return ""
	}
	// A branch that was amended or rebased lacks the remote's commit too, but needs a push.
	if behind, err := precedes(ctx, c.store.History, c.documents.Revision, heads[branch]); err != nil || !behind {
		return ""
	}
	return branch
}

// changedDocuments returns the documents of the run that are edited, removed or new in the worktree.
func (c cloneReport) changedDocuments(committed *authored.Tree) []string {
	scope, work := c.scope, c.work
	files := c.documents.Files()
	// Runs with Stacks and promotions read the Environment and the Project from the commit. Other runs read them from the worktree, so
	// they leave out no edit.
	if c.documents.HasProjectionContext() || c.promotes || len(scope.Configuration.Stacks) > 0 {
		files = append(files, scope.Configuration.File, scope.Project.File)
	}
	changed := slices.DeleteFunc(files, func(file string) bool {
		return !isEdited(work, committed, file)
	})
	if !c.authored {
		return changed
	}
	for _, dir := range authored.Collections(scope.Project.EnvironmentsPath, scope.Environment) {
		changed = append(changed, untracked(work, committed, dir)...)
	}
	return append(changed, untrackedTemplates(work, committed, scope)...)
}

// isEdited reports whether a committed document differs in the worktree, or is missing there.
func isEdited(work, committed *authored.Tree, file string) bool {
	then, err := committed.ReadFile(file)
	if err != nil {
		return false
	}
	now, err := fs.ReadFile(work, file)
	return err != nil || !authored.SameDocument(now, then)
}

// untrackedTemplates returns the StackTemplates that exist only in the worktree, and that a Stack of the environment names there.
func untrackedTemplates(work, committed *authored.Tree, s *environment.Scope) []string {
	var files []string
	for _, dir := range authored.TemplatesOf(s.Project.EnvironmentsPath, s.Environment, s.Project.StackTemplatesPath) {
		files = append(files, untracked(work, committed, dir)...)
	}
	if len(files) == 0 {
		return nil
	}
	named := map[string]bool{}
	for _, stack := range authored.Stacks(work, authored.StacksOf(s.Project.EnvironmentsPath, s.Environment)) {
		named[stack.TemplateName()] = true
	}
	return slices.DeleteFunc(files, func(file string) bool {
		name, _ := authored.Stem(file)
		return !named[name]
	})
}

// untracked returns the documents of a directory that exist only in the worktree.
func untracked(work, committed *authored.Tree, dir string) []string {
	present, err := authored.Documents(work, dir)
	tracked, committedErr := authored.Documents(committed, dir)
	if err != nil || committedErr != nil {
		return nil // reported when they are read
	}
	return slices.DeleteFunc(present, func(file string) bool {
		_, found := slices.BinarySearchFunc(tracked, file, resource.ComparePaths)
		return found
	})
}

// changedSources returns the input files among those that list returns.
func (c cloneReport) changedSources(ctx context.Context, list changeLister) []string {
	var sources []*resource.Source
	for _, d := range c.documents.Declarations {
		if d.Unit != nil && !d.FixedSource && d.Unit.Source() != nil {
			sources = append(sources, d.Unit.Source())
		}
	}
	if len(sources) == 0 || c.documents.Index == nil {
		return nil
	}
	changed := list(ctx, directoriesOf(sources))
	if len(changed) == 0 {
		return nil
	}
	selected := map[string]bool{}
	selectInputs(c.documents.Index, sources, selected)
	if index := c.worktreeIndex(ctx); index != nil { // new files are inputs only there
		selectInputs(index, sources, selected)
	}
	return slices.DeleteFunc(changed, func(file string) bool { return !selected[file] })
}

// worktreeIndex indexes the worktree, or returns nil if it cannot be read.
func (c clone) worktreeIndex(ctx context.Context) *source.Index {
	live, err := c.list(ctx)
	if err != nil {
		return nil
	}
	index, err := source.NewIndex(live)
	if err != nil {
		return nil
	}
	return index
}

// selectInputs adds the input files of sources in a tree to a set.
func selectInputs(index *source.Index, sources []*resource.Source, selected map[string]bool) {
	for _, src := range sources {
		inputs, err := index.Select(src)
		if err != nil {
			continue // reported when the Unit is built
		}
		for _, in := range inputs {
			selected[in.File.Path] = true
		}
	}
}

// maxDirectories bounds the arguments of a Git command.
const maxDirectories = 500

// directoriesOf returns directories that contain all inputs of the sources.
func directoriesOf(sources []*resource.Source) []string {
	var dirs []string
	for _, src := range sources {
		if len(src.ExtraInputs) > 0 {
			return []string{"."}
		}
		dirs = append(dirs, path.Clean(src.Path))
	}
	slices.Sort(dirs)
	if dirs = slices.Compact(dirs); len(dirs) > maxDirectories {
		return []string{"."}
	}
	return dirs
}
