package releaselookup

import (
	"context"
	"maps"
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
	// err says why they could not all be read. If incomplete is set they have the valid ones, and otherwise none.
	err        error
	incomplete bool
}

// definitionsAt returns the documents of an environment at a commit, and reads them only once.
func (m *matcher) definitionsAt(ctx context.Context, name, commit string) definitions {
	key := [2]string{name, commit}
	if known, ok := m.definitions[key]; ok {
		return known
	}
	request := builder.Request{Target: environment.Target{Environment: name}, Authored: true, SourceRevision: commit}
	d, err := m.readDefinitions(ctx, request)
	if err != nil {
		d = m.validDefinitions(ctx, request)
		d.err = err
	}
	m.definitions[key] = d
	return d
}

// validDefinitions returns the documents that can be read although others cannot, so that one service's error does not hide the release
// of another. A search without a selection concerns all services, and gets none.
func (m *matcher) validDefinitions(ctx context.Context, request builder.Request) definitions {
	if len(m.Names) > 0 {
		request.SkipInvalid = true
		if d, err := m.readDefinitions(ctx, request); err == nil {
			return d
		}
	}
	return definitions{documents: builder.NoDocuments()}
}

func (m *matcher) readDefinitions(ctx context.Context, request builder.Request) (definitions, error) {
	s := &environment.Scope{Target: request.Target, Project: m.View.Project}
	version, err := m.Reader.ReadVersion(ctx, s, request)
	if err != nil {
		return definitions{}, err
	}
	s.Configuration = version.Environment
	empty, err := m.Reader.Environments.ReadAt(s, nil, nil) // the expansion must not depend on later Stacks
	if err != nil {
		return definitions{}, err
	}
	d := definitions{documents: version.Documents, environment: version.Environment, incomplete: request.SkipInvalid}
	if !d.incomplete {
		if d.documents, err = m.Reader.New(s, request, d.documents, nil).Project(ctx, empty); err != nil {
			return d, err
		}
		d.units = d.documents.Authored()
		return d, nil
	}
	d.units = map[string]*desired.Declaration{}
	for _, part := range byStack(d.documents) {
		units, _ := m.Reader.New(s, request, part, nil).Authored(ctx, empty) // a Stack that cannot be expanded defines no Units
		maps.Copy(d.units, units)
	}
	return d, ctx.Err()
}

// byStack divides documents into the direct Units, and each Stack with its template.
func byStack(documents *builder.Documents) []*builder.Documents {
	parts := []*builder.Documents{documents.WithStacks(nil).WithTemplates(nil)}
	for _, stack := range documents.Stacks {
		own := slices.DeleteFunc(slices.Clone(documents.Templates), func(t desired.TemplateInput) bool { return t.Name != stack.TemplateName() })
		parts = append(parts, documents.WithStacks([]desired.StackInput{stack}).WithTemplates(own))
	}
	return parts
}

// explains reports whether an unreadable document may be the reason why a state does not match.
func (d definitions) explains(c comparison) bool {
	lacks := func(unit string) bool { return d.units[unit] == nil }
	return d.err != nil && (!d.incomplete || slices.ContainsFunc(c.units, lacks))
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
	spec, err := resource.BuildDesiredSpec(u.Kind, resource.AsWritten(u.Kind, spec, u.Spec), source, u.ResolvedInputs().Node(), u.Materialization())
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
