package apply

import (
	"cmp"
	"context"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/sourceenv"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// Unmerged returns the warnings about Units that get changes which the source branch lacks, usually because a feature branch is checked
// out. A promoted commit gets none, because its promotion has warned, and neither does the preview of a pull request.
func (a *Applier) Unmerged(ctx context.Context, view *environment.View, units []string) ([]report.Note, error) {
	policy, err := view.Rules.Policy()
	if err != nil {
		return nil, err
	}
	revision, head := a.Documents().Revision, policy.BranchHead
	differs := revision != "" && head != "" && revision != head
	if len(units) == 0 || !differs {
		return nil, nil
	}
	if last, _ := view.Promotions().Last(); last != nil && last.SpecificationRevision == revision { // the build reports an invalid record
		return nil, nil
	}
	if isPreview, err := a.op.isPreview(ctx, a.Builder.Request, a.Documents(), head); isPreview || err != nil {
		return nil, err
	}
	files := a.op.Builder.NewComparer()
	sources := sourceenv.Reader{Store: a.op.Environments.Store, Emit: a.op.Report.Emit}
	lacking := map[string]string{}
	for name, contents := range contentsOf(a.Scope, a.Documents(), sources, files, units) {
		var found []string
		for _, content := range contents {
			commits, err := sources.Unmerged(ctx, content, head)
			if err != nil {
				return nil, err
			}
			if commits != "" && !slices.Contains(found, commits) {
				found = append(found, commits)
			}
		}
		lacking[name] = strings.Join(found, ", ")
	}
	return UnmergedNotes(policy.Branch, lacking), nil
}

// isPreview reports whether the documents are a partition that exists only beside the source branch, whose head is given.
func (op *Operation) isPreview(ctx context.Context, r Request, in *builder.Documents, head string) (bool, error) {
	if r.Partition == "" || r.Authored {
		return false, nil
	}
	commit, err := op.Environments.Store.SourceSnapshot(ctx, head)
	if err != nil {
		return false, err
	}
	return !slices.ContainsFunc(in.Files(), func(file string) bool { return commit.BlobID(file) != "" }), nil
}

// contentsOf returns the files and the documents that Units take from the applied commit, by Unit.
func contentsOf(s *environment.Scope, in *builder.Documents, sources sourceenv.Reader, files *inputs.Comparer,
	units []string) map[string][]sourceenv.Content {
	revision := in.Revision
	contents := map[string][]sourceenv.Content{}
	for _, name := range units {
		documents := DeclaringFiles(in, s.Configuration, name)
		if documents == nil {
			documents = usualFiles(s, name) // the commit may have removed it
		}
		contents[name] = []sourceenv.Content{sources.Documents(revision, documents)}
	}
	for _, d := range in.Declarations {
		// A commit that the document names is its author's choice.
		hasOwnFiles := d.Unit != nil && d.Unit.Source() != nil && !d.FixedSource
		if contents[d.Name()] != nil && hasOwnFiles {
			own := sourceenv.Files{Name: d.Name(),
				Inputs: inputs.OfAuthored(s.Environment, d.Unit).At(cmp.Or(d.SourceRevision(), revision))}
			contents[d.Name()] = append(contents[d.Name()], own.Content(files))
		}
	}
	return contents
}

// usualFiles returns the paths that the document of a Unit, or of its Stack, has in the environment's own directories, sorted.
func usualFiles(s *environment.Scope, unit string) []string {
	root, env := s.Project.EnvironmentsPath, s.Environment
	files := resource.Representations(path.Join(authored.UnitsOf(root, env), unit))
	if stack := resource.StackOf(unit); stack != "" { // the Environment may have listed it
		files = append(resource.Representations(path.Join(authored.StacksOf(root, env), stack)), s.Configuration.File)
	}
	return slices.Sorted(slices.Values(files))
}

// UnmergedNotes returns the warnings for the commits that a branch lacks. lacking lists them by Unit, with "" for none. Units with the same
// commits share a warning.
func UnmergedNotes(branch string, lacking map[string]string) (notes []report.Note) {
	units := map[string][]string{}
	for _, name := range slices.Sorted(maps.Keys(lacking)) {
		if commits := lacking[name]; commits != "" {
			units[commits] = append(units[commits], name)
		}
	}
	for _, commits := range slices.Sorted(maps.Keys(units)) {
		e := report.Explain("`%s` lacks commits of %s", branch, report.Names(units[commits])).Quoting(commits)
		notes = append(notes, e.Note("UNMERGED"))
	}
	return notes
}

// DeclaringFiles returns the files that declare a Unit, sorted: its own document or its Stack and template, and the Environment. It returns
// nil if the documents lack the Unit.
func DeclaringFiles(in *builder.Documents, env *resource.Environment, unit string) []string {
	documents := &builder.Version{Documents: in}
	var files []string
	if s := documents.Stack(resource.StackOf(unit)); s != nil {
		files = append(files, s.File)
		if template := documents.Template(s.TemplateName()); template != nil {
			files = append(files, template.File)
		}
	} else if d := documents.Unit(unit); d != nil {
		files = append(files, d.File)
	} else {
		return nil
	}
	return slices.Compact(slices.Sorted(slices.Values(append(files, env.File))))
}
