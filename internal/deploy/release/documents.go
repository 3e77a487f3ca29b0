package release

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// definitions are the documents of one environment at a source commit, with their Stacks expanded.
type definitions struct {
	units       map[string]*desired.Declaration
	documents   *builder.Documents
	environment *resource.Environment
	// err says why they could not be read. They are empty then.
	err error
}

// definitionsAt returns the documents of an environment at a commit, and reads them only once.
func (m *matcher) definitionsAt(ctx context.Context, name, commit string) definitions {
	key := [2]string{name, commit}
	if known, ok := m.definitions[key]; ok {
		return known
	}
	d, err := m.readDefinitions(ctx, name, commit)
	if err != nil {
		d = definitions{documents: builder.NoDocuments(), err: err}
	}
	m.definitions[key] = d
	return d
}

func (m *matcher) readDefinitions(ctx context.Context, name, commit string) (definitions, error) {
	s := &environment.Scope{Target: environment.Target{Environment: name}, Project: m.View.Project}
	request := builder.Request{Target: s.Target, Authored: true, SourceRevision: commit}
	version, err := m.Reader.ReadVersion(ctx, s, request)
	if err != nil {
		return definitions{}, err
	}
	s.Configuration = version.Environment
	empty, err := m.Reader.Environments.ReadAt(s, nil, nil) // the expansion must not depend on later Stacks
	if err != nil {
		return definitions{}, err
	}
	units, err := m.Reader.New(s, request, version.Documents, nil).Authored(ctx, empty)
	return definitions{units: units, documents: version.Documents, environment: version.Environment}, err
}

// builtFrom reports whether a desired Unit has the settings of an authored document. Values from other Units and from promotions may be
// anything, but the references must be the recorded ones, if the Unit has a record. values serves fromEnvironment.
func builtFrom(u *resource.Unit, recorded references.Record, authored *resource.AuthoredUnit, values *document.Node) bool {
	source, pinned := authored.Source(), u.Source()
	if authored.Kind != u.Kind || (source == nil) != (pinned == nil) {
		return false
	}
	if source != nil {
		source.Revision = pinned.Revision
		source.DriverVersion = pinned.DriverVersion
		source.InputHash = pinned.InputHash
	}
	spec := resource.AsWritten(u.Kind, authored.Spec, u.Spec)
	var declared references.Record
	for _, template := range authored.Templates() {
		err := expression.Walk(template.Pointer, template.Node, func(ref *expression.Reference) error {
			value, err := u.Spec.At(ref.At)
			if ref.Kind == expression.FromEnvironment {
				value, err = values.At(ref.Pointer)
			}
			if err != nil {
				return err
			}
			declared = append(declared, ref)
			spec = spec.WithAt(ref.At, value)
			return nil
		})
		if err != nil {
			return false
		}
	}
	if slices.ContainsFunc(recorded, func(ref *expression.Reference) bool { return !declared.Has(ref) }) {
		return false
	}
	spec, err := resource.BuildDesiredSpec(u.Kind, resource.AsWritten(u.Kind, spec, u.Spec), source, u.ResolvedInputs(), u.Materialization())
	return err == nil && document.Equal(spec, u.Spec)
}

// editedTemplates counts the templates that a state stores with another text.
func (d definitions) editedTemplates(at *history.State) (count int) {
	roots, _ := at.Roots.All() // the operation reports an unreadable root
	for _, t := range d.documents.Templates {
		if stored := roots.Template(t.Name); stored != nil && stored.Acquisition().Get("documentDigest").Str() != t.DocumentDigest {
			count++
		}
	}
	return count
}
