package builder

import (
	"cmp"
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Version holds the documents of a request as they are at one commit, with the Environment of that commit. A hotfix compares Versions
// to find the documents that it has changed. It takes each other document from the Version that the target environment already runs. A
// nil Version has no documents.
type Version struct {
	Documents   *Documents
	Environment *resource.Environment
	// scope has the Project and the Environment of the commit.
	scope *environment.Scope
}

// ReadVersion reads the documents of a request with the Project and the Environment of its source revision, a full commit ID.
func (r *Reader) ReadVersion(ctx context.Context, s *environment.Scope, request Request) (*Version, error) {
	commit, err := r.Store.SourceSnapshot(ctx, request.SourceRevision)
	if err != nil {
		return nil, err
	}
	tree := authored.Follow(commit).Of(r.Work.Home())
	then := *s
	if then.Project, err = environment.LoadProject(tree); err != nil {
		return nil, err
	}
	if then.Configuration, _, err = environment.Load(tree, then.Project, s.Environment); err != nil {
		return nil, err
	}
	documents, err := r.Read(ctx, &then, request)
	if err != nil {
		return nil, err
	}
	return &Version{Documents: documents, Environment: then.Configuration, scope: &then}, nil
}

// VersionAt returns the documents of the request at a commit, or nil if they cannot be read there.
func (b *Builder) VersionAt(ctx context.Context, revision string) (*Version, error) {
	request := b.Request
	if v, known := b.cache.versions[revision]; known || slices.Contains(request.Files, "-") {
		return v, nil
	}
	request.SourceRevision = revision
	v, err := b.reader.ReadVersion(ctx, b.Scope, request)
	if err := gitstate.UnlessLost(ctx, err); err != nil {
		return nil, err
	}
	b.cache.versions[revision] = v
	return v, nil
}

// Unit returns the document of a direct Unit, or nil.
func (v *Version) Unit(name string) *desired.Declaration {
	if v == nil {
		return nil
	}
	return lists.Find(v.Documents.Units, func(d desired.Declaration) bool { return d.Unit != nil && d.Name() == name })
}

// Stack returns the document of a Stack, or nil.
func (v *Version) Stack(name string) *desired.StackInput {
	if v == nil {
		return nil
	}
	return lists.Find(v.Documents.Stacks, func(s desired.StackInput) bool { return s.Name == name })
}

// Template returns the document of a StackTemplate, or nil.
func (v *Version) Template(name string) *desired.TemplateInput {
	if v == nil {
		return nil
	}
	return lists.Find(v.Documents.Templates, func(t desired.TemplateInput) bool { return t.Name == name })
}

// UnitSettings returns the kind and spec of a direct Unit with its values from the Environment, or nil without a document.
func (v *Version) UnitSettings(name string) *document.Node {
	d := v.Unit(name)
	if d == nil {
		return nil
	}
	return document.NewList(document.NewString(d.Kind()), settings(v.Environment, d))
}

// StackSettings returns the spec of a Stack and the values of the Environment, or nil without a document.
func (v *Version) StackSettings(name string) *document.Node {
	s := v.Stack(name)
	if s == nil {
		return nil
	}
	return document.NewList(s.Spec, v.Environment.ReferenceValue())
}

// WithUnitOf returns the documents with a direct Unit as another version has it, which it must.
func (docs *Documents) WithUnitOf(from *Version, name string) *Documents {
	d := *from.Unit(name)
	d.Environment = from.Environment.ReferenceValue()
	return docs.withUnits(append(docs.WithoutUnit(name).Units, d))
}

// WithStackOf returns the documents with a Stack as another version has it, which it must. The Stack will be expanded with the Project
// and Environment of that version, and with the promotion p. The Stack's template is added, unless the documents have one of that name.
func (docs *Documents) WithStackOf(from *Version, name string, p resource.Promotion) (_ *Documents, err error) {
	s := *from.Stack(name)
	projection := *from.Documents.context
	projection.Promotion = p.Node()
	if s.Context, err = projection.Record(); err != nil {
		return nil, err
	}
	next := docs.WithoutStack(name)
	next.Stacks = append(next.Stacks, s)
	next.context = cmp.Or(docs.context, from.Documents.context)
	template := from.Template(s.TemplateName())
	if template != nil && !slices.ContainsFunc(docs.Templates, func(t desired.TemplateInput) bool { return t.Name == template.Name }) {
		next.Templates = append(slices.Clip(docs.Templates), *template)
	}
	return next, nil
}

// WithoutUnit returns the documents without that of a direct Unit. Input hashes stay those of the full set.
func (docs *Documents) WithoutUnit(name string) *Documents {
	return docs.withUnits(without(docs.Units, func(d desired.Declaration) bool { return d.Name() == name }))
}

// WithoutStack returns the documents without that of a Stack.
func (docs *Documents) WithoutStack(name string) *Documents {
	return docs.WithStacks(without(docs.Stacks, func(s desired.StackInput) bool { return s.Name == name }))
}

// KeepTemplate replaces the text of t with that of the stored template. If the stored template came from Git or a promotion, t also
// takes its recorded origin.
func KeepTemplate(t *desired.TemplateInput, stored *observed.Root) {
	if stored.RequestedSource().Has("fromInput") {
		*t = t.WithText(stored)
		return
	}
	reuseTemplate(t, stored)
}

// ReadsChangedEnvironment reports whether a Unit would get other values from the Environment of another version. A Stack may read all.
func ReadsChangedEnvironment(unit string, has, gets *Version) bool {
	if d := has.Unit(unit); d != nil {
		return differs(settings(has.Environment, d), settings(gets.Environment, d))
	}
	return differs(has.Environment.ReferenceValue(), gets.Environment.ReferenceValue())
}

func differs(has, gets *document.Node) bool { return gets == nil || !document.Equal(has, gets) }
