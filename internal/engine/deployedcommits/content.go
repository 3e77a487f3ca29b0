package deployedcommits

import (
	"cmp"
	"context"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/sourceenv"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A content is a document of a Unit or a set of its files, at the source commit from which the Unit has it.
type content struct {
	sourceenv.Content
	// name identifies the same content in another version of the Unit.
	name string
	// concerns is set for a document that other Units share. It reports whether a commit has changed this Unit's part of it.
	concerns func(context.Context, gitstate.LogEntry) (bool, error)
}

// at returns contents at another commit.
func at(contents []content, commit string) []content {
	moved := slices.Clone(contents)
	for i := range moved {
		moved[i].Commit = commit
	}
	return moved
}

// A reader reads the contents of an environment's Units, and the commits between them.
type reader struct {
	view   *environment.View
	policy *environment.Policy
	// head is that of the source branch, or "". limit is the most commits that are listed for one content.
	head  string
	limit int

	builder  *builder.Reader
	sources  sourceenv.Reader
	tracer   *sourceenv.Tracer
	files    *inputs.Comparer
	versions map[string]*builder.Version // by source commit
}

func (op *Operation) newReader(view *environment.View, limit int) (_ *reader, err error) {
	r := &reader{view: view, head: view.Rules.MainlineHead(), limit: limit, builder: op.Builder, versions: map[string]*builder.Version{},
		sources: sourceenv.Reader{Store: op.Environments.Store, Emit: func(report.Event) {}}}
	r.tracer = r.sources.NewTracer()
	if r.policy, err = view.Rules.Policy(); err != nil {
		return nil, err
	}
	r.files = op.Builder.NewComparer()
	return r, nil
}

// stateAt returns the environment at a desired commit, or nil for "".
func (r *reader) stateAt(ctx context.Context, revision string) (*sourceenv.EnvironmentState, error) {
	if revision == "" {
		return nil, nil
	}
	desired, err := r.sources.Store.SourceSnapshot(ctx, revision)
	if err != nil {
		return nil, err
	}
	return r.tracer.At(r.view.Environment, desired)
}

// contentOf returns the files that a Unit runs in a state, including those of its Artifacts, and its documents. The state may be nil.
func (r *reader) contentOf(ctx context.Context, s *sourceenv.EnvironmentState, unit string) ([]content, error) {
	if blobOf(s, unit) == "" {
		return nil, nil
	}
	contents, err := r.documentsOf(ctx, s, unit)
	if err != nil {
		return nil, err
	}
	files, err := r.tracer.FilesRunBy(ctx, s, unit)
	for _, f := range files {
		contents = append(contents, content{Content: f.Content(r.files), name: f.Inputs.Kind + " " + path.Clean(f.Inputs.Source.Path)})
	}
	return contents, gitstate.UnlessLost(ctx, err)
}

// documentsOf returns the documents that declare a Unit on the source branch, or none if their commit in the state is not recorded.
func (r *reader) documentsOf(ctx context.Context, s *sourceenv.EnvironmentState, unit string) ([]content, error) {
	commit, err := r.documentsCommit(ctx, s, unit)
	if commit == "" || err != nil {
		return nil, err
	}
	declared, err := r.versionAt(ctx, r.head)
	if declared == nil {
		return nil, err
	}
	inFile := func(file, commit string) content {
		return content{Content: r.sources.Documents(commit, []string{file}), name: file}
	}
	settings := inFile(declared.Environment.File, commit)
	settings.concerns = func(ctx context.Context, c gitstate.LogEntry) (bool, error) { return r.changesValues(ctx, c, unit) }
	contents := []content{settings}
	if d := declared.Unit(unit); d != nil {
		return append(contents, inFile(d.File, commit)), nil
	}
	stack := declared.Stack(resource.StackOf(unit))
	if stack == nil {
		return nil, nil
	}
	if !stack.IsListed() {
		contents = append(contents, inFile(stack.File, commit))
	}
	template := declared.Template(stack.TemplateName())
	if template == nil {
		return contents, nil
	}
	proven, err := r.provenText(ctx, s, unit)
	return append(contents, inFile(template.File, cmp.Or(proven, commit))), err
}

// documentsCommit returns the source commit from which a Unit has its documents, or "".
func (r *reader) documentsCommit(ctx context.Context, s *sourceenv.EnvironmentState, unit string) (string, error) {
	if r.policy.ByPromotion() {
		return s.PromotionOf(unit).SpecificationRevision, nil
	}
	return r.tracer.AppliedFrom(ctx, s, unit)
}

// provenText returns the commit of the template that a proven promotion has taken from its source, or "".
func (r *reader) provenText(ctx context.Context, s *sourceenv.EnvironmentState, unit string) (string, error) {
	if !r.policy.Proven() {
		return "", nil
	}
	source, err := r.tracer.SourceOf(ctx, s.PromotionOf(unit))
	if source == nil {
		return "", gitstate.UnlessLost(ctx, err)
	}
	return r.tracer.AppliedFrom(ctx, source, unit)
}

// changesValues reports whether a commit changes the values that a Unit can read from the Environment, or its Stack by listing it there.
func (r *reader) changesValues(ctx context.Context, c gitstate.LogEntry, unit string) (bool, error) {
	before, err := r.versionAt(ctx, c.Parent)
	if before == nil {
		return false, err
	}
	after, err := r.versionAt(ctx, c.Revision)
	if after == nil {
		return false, err
	}
	was, is := before.Stack(resource.StackOf(unit)), after.Stack(resource.StackOf(unit))
	changesListed := is != nil && is.IsListed() && (was == nil || !document.Equal(was.Spec, is.Spec))
	return changesListed || builder.ReadsChangedEnvironment(unit, before, after), nil
}

// versionAt returns the environment's documents at a source commit, or nil if they are invalid there.
func (r *reader) versionAt(ctx context.Context, commit string) (*builder.Version, error) {
	if v, known := r.versions[commit]; known {
		return v, nil
	}
	v, err := r.builder.ReadVersion(ctx, r.view.Scope, builder.Request{Target: r.view.Target, Authored: true, SourceRevision: commit})
	r.versions[commit] = v
	return v, gitstate.UnlessLost(ctx, err)
}
