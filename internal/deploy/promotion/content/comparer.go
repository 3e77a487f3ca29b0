package content

import (
	"cmp"
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/sourceenv"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/origin"
	"github.com/gitopsctr/gitopsctr/internal/state/promotionrecord"
)

// A comparer compares the request with the content that the source and the target run. It makes no choices. This file compares
// files; counterparts.go pairs the Units, and texts.go compares templates.
type comparer struct {
	Request
	reader     *builder.Reader
	documents  *builder.Documents      // the target's documents, with the choices made so far
	source     *observed.State         // the pinned state of the source environment
	previous   *promotionrecord.Record // the last promotion of each Unit of the target
	files      *inputs.Comparer
	finder     observed.CounterpartFinder
	promotions sourceenv.Reader
	tracer     *sourceenv.Tracer

	// replaced has the Units whose blocked hotfix the request replaces.
	replaced map[string]*replacement
	// texts caches textOf, by the digest of the projection.
	texts map[string]*observed.Root
	// authored caches authoredUnits. unreadable is the reason why it is incomplete, or nil.
	authored   map[string]*desired.Declaration
	unreadable error
}

func newComparer(ctx context.Context, reader *builder.Reader, r Request) (_ *comparer, err error) {
	c := &comparer{Request: r, reader: reader, documents: r.Trial.Documents(), promotions: sourceenv.Reader{Store: reader.Store},
		replaced: map[string]*replacement{}, texts: map[string]*observed.Root{}}
	c.tracer = c.promotions.NewTracer()
	c.finder = reader.NewCounterpartFinder(ctx, c.documents.Revision)
	if c.source, err = r.Source.State(); err != nil {
		return nil, err
	}
	origin.ExpectCommits(reader.Store.Remote, r.Source.Desired, c.source)
	if !r.Selection.Limited() {
		reader.Store.Remote.ExpectAll()
	}
	if c.previous, err = r.Target.Origins().Promotions(); err != nil {
		return nil, err
	}
	c.files = reader.NewComparer().WithSettingsOf(c.documents.Source).WithReads(
		inputs.Side{Environment: r.Target.Environment, State: r.Target.State}, inputs.Side{Environment: r.From.Environment, State: c.source})
	if !r.Selection.Hotfix {
		c.files = c.files.WithoutUntestedReads(c.source)
	}
	return c, nil
}

// origin returns the origin of a Unit of the target, without a hotfix that the request replaces.
func (c *comparer) origin(name string) origin.Origin {
	if r := c.replaced[name]; r != nil {
		return r.origin
	}
	o, _ := c.Target.Origins().Of(name) // newComparer has read the record
	return o
}

// stateOf returns the state of the target that has the template text of a Unit's origin.
func (c *comparer) stateOf(name string) *observed.State {
	if r := c.replaced[name]; r != nil {
		return r.state
	}
	return c.Target.State
}

// inTarget reports whether the target has a Unit of a root, or waits to create one.
func (c *comparer) inTarget(r root) bool {
	belongs := func(name string) bool { return rootOf(name) == r }
	return slices.ContainsFunc(c.Target.State.Names(), belongs) || slices.ContainsFunc(c.Target.State.Blocks.Units(), belongs)
}

// requestedRevision returns the commit that a Unit's documents take its files from.
func (c *comparer) requestedRevision(u *unit) string {
	return cmp.Or(u.SourceRevision(), c.documents.Revision)
}

// currentRevision returns the commit of the files that a Unit has in the target, or "" if there is none that can be read.
func (c *comparer) currentRevision(ctx context.Context, u *unit) string {
	if u.current == nil || u.current.Source() == nil {
		return ""
	}
	if c.replaced[u.formerName()] != nil {
		return c.filesRevision(ctx, u)
	}
	if _, err := c.reader.Analyzer.Index(ctx, u.current.Source().Revision); err != nil {
		return "" // such as the commit of a hotfix whose branch is deleted
	}
	return u.current.Source().Revision
}

// filesRevision returns the commit of the files that a Unit has in the target, or for which it waits. It returns "" if there is no such
// commit, or it cannot be read.
func (c *comparer) filesRevision(ctx context.Context, u *unit) string {
	has := c.origin(u.formerName()).Files
	if has == "" || u.Unit.Source() == nil {
		return ""
	}
	if _, err := c.reader.Analyzer.Index(ctx, has); err != nil {
		return ""
	}
	return has
}

// canKeep reports whether a Unit's documents still name the files that it has at a commit.
func (c *comparer) canKeep(ctx context.Context, u *unit, has string) bool {
	return has != "" && !c.moves(u) && c.files.Exist(ctx, u.Unit.Source(), has)
}

// moves reports whether the documents give a Unit another kind or directory. It reports false for a waiting Unit, which may have been
// promoted with that change already.
func (c *comparer) moves(u *unit) bool {
	waits := c.Target.State.Blocks[u.formerName()] != ""
	return !waits && u.current != nil && u.current.SourceKey() != u.Unit.SourceKey()
}

// unprovenFiles returns the shared files that differ between revision and the commit that the Unit's counterpart runs.
func (c *comparer) unprovenFiles(ctx context.Context, u *unit, revision string) ([]string, error) {
	if u.counterpart == nil || u.counterpart.Source() == nil {
		return nil, nil
	}
	return c.sharedChanges(ctx, u, u.counterpart.Source().Revision, revision)
}

// sharedChanges returns the files that a Unit shares with its counterpart and that differ between two commits.
func (c *comparer) sharedChanges(ctx context.Context, u *unit, from, to string) ([]string, error) {
	if u.counterpart == nil || u.counterpart.Source() == nil {
		return nil, nil
	}
	theirs := inputs.OfDesired(c.From.Environment, u.counterpart.Unit)
	changed, err := c.files.NotRun(ctx, c.inputsOf(u), to, theirs.At(from))
	if err != nil {
		return nil, err
	}
	return c.files.WithoutOwnSettings(ctx, changed, c.inputsOf(u), theirs, to)
}

// behindCounterpart reports whether the commit of a Unit's counterpart is newer than revision, and changes a file that both have as
// input. That includes a setting file of the target in their common directory.
func (c *comparer) behindCounterpart(ctx context.Context, u *unit, revision string) (bool, error) {
	theirs := inputs.OfDesired(c.From.Environment, u.counterpart.Unit)
	changed, err := c.files.WithForeignSettings().NotRun(ctx, c.inputsOf(u), revision, theirs)
	if err != nil || len(changed) == 0 {
		return false, err
	}
	return c.reader.Store.History.CodePrecedes(ctx, revision, theirs.Source.Revision)
}

// heldBack returns the commits of the request that a Unit's chosen files lack, and the files that differ.
func (c *comparer) heldBack(ctx context.Context, u *unit) (commits string, files []string, err error) {
	files, err = c.files.Changed(ctx, c.inputsOf(u), u.choice.Revision, c.requestedRevision(u))
	if err != nil || len(files) == 0 {
		return "", nil, err
	}
	commits, err = c.promotions.Commits(ctx, c.requestedRevision(u), files, u.choice.Revision)
	return commits, files, err
}

// running returns the files that a Unit runs in the target, including those of its Artifacts.
func (c *comparer) running(ctx context.Context, name string) ([]sourceenv.Files, error) {
	target, err := c.tracer.At(c.Target.Environment, c.Target.Desired)
	if err != nil {
		return nil, err
	}
	return c.tracer.FilesRunBy(ctx, target, name)
}

// runsSameFiles reports whether a Unit of the target and one of the source are known to run the same shared files, including those of
// their Artifacts.
func (c *comparer) runsSameFiles(ctx context.Context, ours, theirs string) (bool, error) {
	has, err := c.running(ctx, ours)
	if err != nil {
		return false, err
	}
	return c.sourceRuns(ctx, has, theirs)
}

// sourceRuns reports whether a Unit of the source is known to run the same version of the files that it shares with a list.
func (c *comparer) sourceRuns(ctx context.Context, has []sourceenv.Files, theirs string) (bool, error) {
	source, err := c.tracer.At(c.From.Environment, c.Source.Desired)
	if err != nil {
		return false, err
	}
	ran, err := c.tracer.FilesRunBy(ctx, source, theirs)
	if err != nil {
		return false, err
	}
	for _, f := range has {
		for _, other := range ran {
			if !c.correspond(f.Inputs, other.Inputs) {
				continue
			}
			if differing, err := c.files.NotRun(ctx, f.Inputs, f.Revision(), other.Inputs); err != nil || len(differing) > 0 {
				return false, ctx.Err() // a lost commit, such as that of a hotfix, counts as another version
			}
		}
	}
	return true, nil
}

// correspond reports whether two sources may be those of counterparts, whatever their names are.
func (c *comparer) correspond(a, b inputs.Unit) bool {
	return resource.SourceKeyOf(a.Kind, a.Source) == resource.SourceKeyOf(b.Kind, b.Source) ||
		c.finder.CommonEnding(observed.CounterpartKeyOf("", a.Kind, a.Spec), observed.CounterpartKeyOf("", b.Kind, b.Spec)) > 0
}

// runningVersion returns the source commit of the given files as a Unit of the target has them deployed, either as its own source or
// built into an Artifact. It returns "" if the Unit does not use them, or the commit cannot be read.
func (c *comparer) runningVersion(ctx context.Context, u *unit, files inputs.Unit) (string, error) {
	if u.current == nil {
		return "", nil
	}
	running, err := c.running(ctx, u.current.Name)
	if err != nil {
		return "", err
	}
	if revision := sourceenv.VersionOf(files, running); revision != "" && c.files.Exist(ctx, files.Source, revision) {
		return revision, nil
	}
	return "", nil
}

func (c *comparer) inputsOf(u *unit) inputs.Unit {
	return inputs.OfAuthored(c.Target.Environment, u.Unit).Named(u.formerName())
}

func contains(sorted []string, file string) bool {
	_, found := slices.BinarySearch(sorted, file)
	return found
}

// common returns the files of a that are also in b, which must be sorted.
func common(a, b []string) []string {
	return slices.DeleteFunc(slices.Clone(a), func(file string) bool { return !contains(b, file) })
}

// without returns the files of a that are not in b, which must be sorted.
func without(a, b []string) []string {
	return slices.DeleteFunc(slices.Clone(a), func(file string) bool { return contains(b, file) })
}
