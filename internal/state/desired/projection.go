package desired

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A StackInput is a Stack of the request.
type StackInput struct {
	File, Name string
	// Spec is the authored spec with defaults.
	Spec *document.Node
	// Line is that of the Stack's name if File is the Environment that lists it, and otherwise 0.
	Line int
	// Canonical is set if the Stack was given in desired form.
	Canonical bool
	// Context, if set, is the projection context to use for this Stack instead of that of the request.
	Context *document.Node
}

// IsListed reports whether the Stack is a name in an Environment's spec.stacks.
func (s StackInput) IsListed() bool { return s.Line > 0 }

// TemplateName returns the name of the Stack's template.
func (s StackInput) TemplateName() string { return s.Spec.Get("template").Str() }

// MovedFrom returns the Stack's former name, or "".
func (s StackInput) MovedFrom() string { return s.Spec.Get("movedFrom").Str() }

// A ProjectionInput holds the inputs of Project.
type ProjectionInput struct {
	Project     *resource.Project
	Environment string
	State       *observed.State
	Templates   []TemplateInput
	Stacks      []StackInput
	// SourceRevision is the commit of the request, "" for the worktree.
	SourceRevision, Partition string
	// Unborn has the same meaning as in Source.
	Unborn bool
	// Context is the request's projection context: the record of the configuration that its Stacks are expanded with. It is nil with
	// StacksOnly.
	Context *document.Node
	// StacksOnly re-expands the desired Stacks without documents. OnlyPartition, if set, limits them to a partition.
	StacksOnly    bool
	OnlyPartition string
	// Selected, if not nil, is the set of Units that the request may change. Frozen are the Units that a hold protects from it.
	Selected map[string]bool
	Frozen   []string
	// LeftOut has the Stacks that are expanded as they are desired, whatever their documents say.
	LeftOut LeftOut
	// PromotedSources is set if proven promotions choose the Units' files. The commit of a template then changes no Unit, unless the
	// template is in another repository.
	PromotedSources bool
	// Promotion opens the promotion that a context records. Within a run it must return the same value for the same document.
	Promotion func(document *document.Node) (*Promotion, error)
	// SourceChanged reports whether a declaration's source differs between two commits.
	SourceChanged func(d *Declaration, from, to string) (bool, error)
	// SourceLost reports whether the files of a Unit with the declared source commit no longer exist.
	SourceLost func(unit, declared string) (bool, error)
	// Within reports whether a commit is in the history of another.
	Within func(revision, of string) (bool, error)
}

// A Projection holds the Stack and StackTemplate documents to write, and the Units that they declare.
type Projection struct {
	// Declarations are the Units of the projected Stacks, sorted by Stack and in the template's order.
	Declarations []Declaration
	stacks       []*projectedStack
	// files are the StackTemplates and projection contexts to write, by path.
	files map[string]File
	given map[observed.RootKey]bool // the roots that the request names, by kind and name
	// retained holds the Units of the projected Stacks that keep their documents, and so have no declaration.
	retained map[string]bool
	// staysBound holds the retained Units that the new projection does not change. They get bound to it, so that they do not count
	// as outdated.
	staysBound map[string]bool
	// affected are the Stacks that are expanded only because the request includes their template.
	affected []string
	// deleting holds the marked Stacks that a run without documents covers.
	deleting map[string]bool
}

// A projectedStack is a Stack that has been expanded, but whose Units are not bound yet.
type projectedStack struct {
	resource *resource.Root
	declared []stack.Unit
	// leftOver are the local names of the Units that a rollback left in the Stack although it does not declare them.
	leftOver []string
	file     string // for messages
	asked    bool   // the request names it
	// movedFrom is spec.movedFrom of its authored document, or nil.
	movedFrom *document.Node
	// before is the current spec, or nil for a new Stack. template is set if the request changes the template.
	before   *document.Node
	template *projectedTemplate
	cached   cachedStack
}

// A projector holds the working state of one call of Project.
type projector struct {
	ProjectionInput
	roots      observed.RootIndex
	out        *Projection
	templates  map[string]*projectedTemplate
	errs       []error
	expansions []*expansion

	contexts map[string]*decodedContext // by digest
}

// Project is the step before Resolve. It "projects" Stacks: it expands each Stack's template with the Stack's parameters into one
// Declaration for each Unit. It covers the Stacks of the request, and the other desired Stacks that use a template of the request.
// It returns all errors, joined.
//
// The result lacks only the Stacks' bindings, which Resolve adds once it has resolved the Units. Package stack explains the terms.
func Project(in ProjectionInput) (*Projection, error) {
	p := &projector{ProjectionInput: in, out: &Projection{files: map[string]File{}, given: map[observed.RootKey]bool{}, retained: map[string]bool{},
		staysBound: map[string]bool{}, deleting: map[string]bool{}},
		templates: map[string]*projectedTemplate{}, contexts: map[string]*decodedContext{}}
	var err error
	if p.roots, err = in.State.Roots.All(); err != nil {
		return nil, err
	}
	p.dropLeftOut()
	for i := range p.Templates {
		p.errs = append(p.errs, p.registerTemplate(&p.Templates[i]))
	}
	if err := errors.Join(p.errs...); err != nil {
		return nil, err
	}
	for i := range p.Templates {
		p.errs = append(p.errs, p.recordAcquisition(&p.Templates[i]))
	}
	p.chooseStacks()
	p.expandAll()
	if err := p.checkLeftOut(); err != nil {
		return nil, err
	}
	for i := range p.Templates {
		p.errs = append(p.errs, p.writeTemplate(&p.Templates[i]))
	}
	for _, e := range p.expansions {
		if e.err == nil {
			e.err = p.project(e)
		}
		p.errs = append(p.errs, e.err)
	}
	slices.SortFunc(p.out.stacks, func(a, b *projectedStack) int {
		return strings.Compare(a.resource.Metadata.Name, b.resource.Metadata.Name)
	})
	if err := JoinDistinct(p.errs...); err != nil {
		return nil, err
	}
	for _, record := range p.requestContexts() {
		data, err := stack.EncodeContext(record)
		if err != nil {
			return nil, err
		}
		p.out.files[stack.ContextPath(record.Get("digest").Str())] = newFile(data)
	}
	return p.out, nil
}

// rootPath returns the file of a Stack or StackTemplate in a format.
func rootPath(collection, name string, f document.Format) string {
	return collection + strings.TrimPrefix(resource.UnitPath(name, f), resource.UnitsPath)
}

// project adds an expanded Stack to the Projection, with a Declaration for each of its Units that is not retained.
func (p *projector) project(e *expansion) error {
	file := e.file
	template := e.template
	spec := stack.RestoreSpellings(e.spec)
	name := e.metadata.Name
	owner := &resource.OwnerReference{APIVersion: resource.CoreAPI, Kind: "Stack", Name: name, UID: e.metadata.UID}
	var imports *Imports
	if entries := spec.Get("artifactImports"); !entries.IsNull() && len(entries.Items()) > 0 {
		imports = &Imports{Entries: entries, StackUID: e.metadata.UID}
	}
	if current := p.roots.Stack(name); current != nil {
		e.before = current.Spec
	}
	retained, err := p.retained(e)
	if err != nil {
		return err
	}
	var errs []error
	for i, u := range e.units {
		if retained[u.Name] {
			p.out.retained[name+"/"+u.Name] = true
			continue
		}
		made := e.authored[i]
		if made.err != nil {
			errs = append(errs, made.err)
			continue
		}
		if err := p.checkIdentity(file, name, u); err != nil {
			errs = append(errs, err)
			continue
		}
		d := Declaration{File: template.content.File, Stored: template.stored, Unit: made.unit, Owner: owner, Node: made.node,
			Environment: e.context.environment, Imports: imports, Pinning: p.pinning(e, u), Published: p.repeats(e, u),
			FixedSource: u.OwnRevision || template.sourceContext.Get("repository").Str() != "."}
		if imports != nil || made.readsPromotion {
			if d.Promotion, err = p.promotion(e.context); err != nil {
				return err
			}
		}
		p.out.Declarations = append(p.out.Declarations, d)
	}
	if err := errors.Join(errs...); err != nil {
		return err
	}
	made := &projectedStack{declared: e.units, file: file, asked: e.asked, before: e.before, movedFrom: spec.Get("movedFrom")}
	made.leftOver = p.leftOver(e)
	for _, local := range made.leftOver {
		p.out.retained[name+"/"+local] = true
	}
	if p.changesTemplate(template) {
		made.template = template
	}
	made.resource = &resource.Root{Kind: "Stack", Metadata: e.metadata, Spec: e.desiredSpec(spec)}
	p.out.stacks = append(p.out.stacks, made)
	return nil
}

// changesTemplate reports whether the request changes the content of an existing template, or moves its Units to another commit.
func (p *projector) changesTemplate(t *projectedTemplate) bool {
	old := p.roots.Template(t.content.Name)
	if !t.applied || old == nil {
		return false
	}
	if old.ContentDigest() != t.digest {
		return true
	}
	return t.movesUnits && !document.Equal(orNull(old.SourceContext()), t.sourceContext)
}

// desiredSpec returns the spec to store for an expanded Stack. The binder fills in the active projection and the imports later.
func (e *expansion) desiredSpec(spec *document.Node) *document.Node {
	template := e.template
	stored := document.NewMap(
		document.NewField("templateRef", document.NewMap(
			document.NewField("name", document.NewString(template.content.Name)),
			document.NewField("uid", document.NewString(template.metadata.UID)),
			document.NewField("contentDigest", document.NewString(template.digest)))),
		document.NewField("parameters", spec.Get("parameters")),
		document.NewField("units", orNull(spec.Get("units"))),
		document.NewField("artifactImports", spec.Get("artifactImports")))
	if overrides := spec.Get("overrides"); !overrides.IsNull() {
		stored.Add(document.NewField("overrides", overrides))
	}
	stored = template.content.RecordSpellings(stored, e.current, e.units)
	stored.Add(
		document.NewField("resolvedArtifactImports", document.NewNull()),
		document.NewField("structuralProjection", e.structural),
		document.NewField("activeProjection", document.NewNull()))
	return stored
}

// checkIdentity refuses a Unit whose kind or owner would change.
func (p *projector) checkIdentity(file, stackName string, u stack.Unit) error {
	name := stackName + "/" + u.Name
	errorAt := func(message, fix string) error {
		return &document.Error{File: file, Pointer: "/spec/units", Message: message, Fix: fix}
	}
	remedy := "give the Unit another name, or take it out of the Stack, converge, and then add it again"
	current := p.State.Unit(name)
	switch {
	case current != nil && current.Kind != u.Kind:
		return errorAt(fmt.Sprintf("the Unit %s is desired as %s and cannot become %s", name, current.Kind, u.Kind), remedy)
	case current != nil && current.Metadata.Owner == nil:
		return errorAt(fmt.Sprintf("the Unit %s is desired and belongs to no Stack", name), remedy)
	}
	return nil
}

func orNull(n *document.Node) *document.Node {
	if n == nil {
		return document.NewNull()
	}
	return n
}

// projects reports whether a projection, which may be nil, includes a Stack.
func (p *Projection) projects(owner *resource.OwnerReference) bool {
	s := p.stack(owner.Name)
	return s != nil && s.resource.Metadata.UID == owner.UID
}

// TemplateDependencies returns the dependsOn of the Unit templates by qualified names. The projection may be nil.
func (p *Projection) TemplateDependencies() map[string][]string {
	if p == nil {
		return nil
	}
	dependencies := map[string][]string{}
	for _, s := range p.stacks {
		prefix := s.resource.Metadata.Name + "/"
		for _, u := range s.declared {
			for _, name := range u.DependsOn {
				dependencies[prefix+u.Name] = append(dependencies[prefix+u.Name], prefix+name)
			}
		}
	}
	return dependencies
}

// stack returns the named Stack, or nil if the projection is nil or does not have it.
func (p *Projection) stack(name string) *projectedStack {
	if p == nil {
		return nil
	}
	at, found := slices.BinarySearchFunc(p.stacks, name, func(s *projectedStack, name string) int { // they are sorted
		return strings.Compare(s.resource.Metadata.Name, name)
	})
	if !found {
		return nil
	}
	return p.stacks[at]
}
