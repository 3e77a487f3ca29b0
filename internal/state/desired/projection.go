package desired

import (
	"errors"
	"fmt"
	"maps"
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
	// Canonical is set if the Stack was given in desired form.
	Canonical bool
	// Context, if set, is the projection context to use for this Stack instead of that of the request.
	Context *document.Node
}

// A ProjectionInput holds the inputs of Project (docs/spec/stacks.md, section 7.4).
type ProjectionInput struct {
	Project     *resource.Project
	Environment string
	State       *observed.State
	Templates   []TemplateInput
	Stacks      []StackInput
	// SourceRevision is the commit of the request, "" for the worktree.
	SourceRevision, Partition string
	// Context is the request's projection context: the record of the configuration that its Stacks are expanded with. It is nil with
	// StacksOnly.
	Context *document.Node
	// StacksOnly re-expands the desired Stacks without documents (docs/spec/stacks.md, section 7.6). OnlyPartition, if set, limits them to a
	// partition.
	StacksOnly    bool
	OnlyPartition string
	// Selected, if not nil, is the set of Units that the request may change. Frozen are the Units that a hold protects from it.
	Selected map[string]bool
	Frozen   []string
	// MoveUnits makes every template of the request move the sources of its Units, as in releases up to a7ca6196.
	MoveUnits bool
	// PromotedSources is set if proven promotions choose the Units' files. The commit of a template then changes no Unit.
	PromotedSources bool
	// Promotion opens the promotion that a context records. Within a run it must return the same value for the same document.
	Promotion func(document *document.Node) (*Promotion, error)
	// SourceChanged reports whether a declaration's source differs between two commits.
	SourceChanged func(d *Declaration, from, to string) (bool, error)
	// Within reports whether a commit is in the history of another.
	Within func(revision, of string) (bool, error)
}

// A Projection holds the Stack and StackTemplate documents to write, and the Units that they declare.
type Projection struct {
	// Declarations are the Units of the projected Stacks, sorted by Stack and in the template's order.
	Declarations []Declaration
	stacks       []*projectedStack
	files        map[string]File
	given        map[string]bool // the roots that the request names, by kind and name
	retained     map[string]bool // the Units of the projected Stacks that have no declaration
	staysBound   map[string]bool // the retained Units whose declaration is the same as in the last projection
	// affected are the Stacks that are expanded only because the request includes their template.
	affected []string
}

// projectedStack is a Stack with a new structural projection. Its Units are bound once they are resolved.
type projectedStack struct {
	resource *resource.Root
	declared []stack.Unit
	leftOver []string // the local names of Units that stay without being declared
	file     string   // for messages
	asked    bool     // the request names it
	// movedFrom is the field of its authored document, or nil.
	movedFrom *document.Node
	// before is the current spec, or nil for a new Stack. template is set if the request changes the template.
	before   *document.Node
	template *projectedTemplate
	bound    boundStack
}

// A projector holds the working state of one call of Project.
type projector struct {
	ProjectionInput
	roots      map[string]*observed.Root
	out        *Projection
	templates  map[string]*projectedTemplate
	errs       []error
	expansions []*expansion

	contexts map[string]*boundContext // by digest
}

// Project expands the Stacks of a request, and all other live Stacks of its templates. It returns all errors, joined.
func Project(in ProjectionInput) (*Projection, error) {
	p := &projector{ProjectionInput: in, out: &Projection{files: map[string]File{}, given: map[string]bool{}, retained: map[string]bool{},
		staysBound: map[string]bool{}},
		templates: map[string]*projectedTemplate{}, contexts: map[string]*boundContext{}}
	var err error
	if p.roots, err = in.State.Roots.All(); err != nil {
		return nil, err
	}
	for i := range in.Templates {
		p.addError(p.registerTemplate(&in.Templates[i]))
	}
	if err := errors.Join(p.errs...); err != nil {
		return nil, err
	}
	for i := range in.Templates {
		p.addError(p.recordAcquisition(&in.Templates[i]))
	}
	p.chooseStacks()
	p.expandAll()
	for i := range in.Templates {
		p.addError(p.writeTemplate(&in.Templates[i]))
	}
	for _, e := range p.expansions {
		if e.err == nil {
			e.err = p.project(e)
		}
		p.addError(e.err)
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

// chooseStacks adds an expansion for each Stack of the request, and then for each other desired Stack that the request affects.
func (p *projector) chooseStacks() {
	asked := map[string]*StackInput{}
	for i := range p.Stacks {
		s := &p.Stacks[i]
		if other := asked[s.Name]; other != nil {
			p.addError(fmt.Errorf("%s: the Stack %q is given twice; the other document is %s", s.File, s.Name, other.File))
		}
		asked[s.Name] = s
		p.out.given["Stack "+s.Name] = true
	}
	affected := p.affectedStacks(asked)
	for _, name := range slices.Sorted(maps.Keys(asked)) {
		if p.roots["Stack "+name] == nil {
			delete(affected, asked[name].Spec.Get("movedFrom").Str()) // it is renamed
		}
		p.expansions = append(p.expansions, p.expansionOfRequested(asked[name]))
	}
	for _, name := range slices.Sorted(maps.Keys(affected)) {
		p.expansions = append(p.expansions, p.expansionOfDesired(affected[name]))
		if !p.StacksOnly {
			p.out.affected = append(p.out.affected, name)
		}
	}
}

// affectedStacks returns the desired Stacks, by name, that must be expanded again although the request does not name them.
func (p *projector) affectedStacks(asked map[string]*StackInput) map[string]*observed.Root {
	affected := map[string]*observed.Root{}
	for key, root := range p.roots {
		name, isStack := strings.CutPrefix(key, "Stack ")
		if !isStack || root.Metadata.Deletion != nil || asked[name] != nil {
			continue
		}
		if p.Partition != "" && root.Metadata.Partition() == p.Partition {
			continue // it has left the partition and will be deleted
		}
		if p.StacksOnly && p.OnlyPartition != "" && root.Metadata.Partition() != p.OnlyPartition {
			continue
		}
		template := p.templates[root.Spec.Path("templateRef", "name").Str()]
		if p.StacksOnly || (template != nil && template.applied) {
			affected[name] = root
		}
	}
	return affected
}

// addError collects an error unless it is nil.
func (p *projector) addError(err error) {
	if err != nil {
		p.errs = append(p.errs, err)
	}
}

// JoinDistinct joins errors without duplicates. Every Stack of a template repeats the template's errors.
func JoinDistinct(errs ...error) error {
	var out []error
	seen := map[string]bool{}
	var add func(err error)
	add = func(err error) {
		if several, ok := err.(interface{ Unwrap() []error }); ok {
			for _, one := range several.Unwrap() {
				add(one)
			}
		} else if text := err.Error(); !seen[text] {
			seen[text] = true
			out = append(out, err)
		}
	}
	for _, err := range errs {
		if err != nil {
			add(err)
		}
	}
	return errors.Join(out...)
}

// metadata returns the metadata of a Stack or StackTemplate: the current one, or a new one with a new UID (docs/spec/stacks.md,
// section 5). It refuses one that is being deleted or belongs to another partition.
func (p *projector) metadata(file, kind, name, partition string) (resource.Metadata, error) {
	errorAt := func(message, fix string) error {
		return &document.Error{File: file, Pointer: "/metadata/name", Message: message, Fix: fix}
	}
	if root := p.roots[kind+" "+name]; root != nil {
		m := root.Metadata
		switch {
		case m.Deletion != nil:
			return m, errorAt(fmt.Sprintf("%s %q is being deleted", kind, name), p.finishFirst())
		case partition == "" || m.Partition() == partition:
			return m, nil
		case m.Partition() != "":
			return m, errorAt(fmt.Sprintf("%s %q belongs to partition %q, not %q", kind, name, m.Partition(), partition),
				"apply it with its own partition, or delete it there first")
		}
		return m.WithLabel(resource.PartitionLabel, partition), nil
	}
	m := resource.Metadata{Name: name, UID: resource.RootUID(kind, name, p.SourceRevision, p.State.Desired.FinalizedRootUIDs(kind, name))}
	if partition != "" {
		m = m.WithLabel(resource.PartitionLabel, partition)
	}
	return m, nil
}

// finishFirst returns the remedy for the document of a root that is being deleted.
func (p *projector) finishFirst() string {
	return "remove its document; or finish the deletion with gitopsctr converge --environment " + p.Environment + " --authored=false, and then apply it again"
}

// rootPath returns the file of a Stack or StackTemplate in a format.
func rootPath(collection, name string, f document.Format) string {
	return collection + strings.TrimPrefix(resource.UnitPath(name, f), resource.UnitsPath)
}

// expansionOfRequested returns the expansion of a Stack of the request.
func (p *projector) expansionOfRequested(in *StackInput) *expansion {
	metadata, err := p.metadata(in.File, "Stack", in.Name, p.Partition)
	if err != nil {
		return &expansion{err: err}
	}
	name := in.Spec.Get("template").Str()
	template, err := p.templateOf(name)
	at := in.Spec.Get("template")
	errorAt := func(message, fix string) *expansion {
		return &expansion{err: &document.Error{File: in.File, Line: at.Line, Column: at.Column, Pointer: "/spec/template",
			Message: message, Fix: fix}}
	}
	switch {
	case err != nil:
		return &expansion{err: err}
	case template == nil:
		return errorAt(fmt.Sprintf("the StackTemplate %q is neither desired nor among the documents", name),
			"correct the name, or apply the template too: --file takes several paths")
	case template.metadata.Deletion != nil:
		return errorAt(fmt.Sprintf("the StackTemplate %q is being deleted", name), p.finishFirst())
	case p.Partition != "" && !template.applied && template.metadata.Partition() == p.Partition:
		return errorAt(fmt.Sprintf("the StackTemplate %q belongs to partition %q and is not among its documents, so that it would be deleted", name, p.Partition), "apply it too")
	}
	return &expansion{file: in.File, asked: true, metadata: metadata, template: template, spec: in.Spec, context: p.contextOf(in)}
}

// expansionOfDesired returns the expansion of a desired Stack that the request does not name, in its recorded context.
func (p *projector) expansionOfDesired(root *observed.Root) *expansion {
	t, err := p.templateOf(root.Spec.Path("templateRef", "name").Str())
	if err == nil && t == nil {
		err = &document.Error{File: root.Path, Pointer: "/spec/templateRef/name",
			Message: "names a StackTemplate that is not on this ref", Fix: "apply the template again"}
	}
	return &expansion{file: root.Path, metadata: root.Metadata, template: t, spec: root.Spec, err: err,
		context: root.Spec.Path("structuralProjection", "identity", "projectionContextDigest").Str()}
}

// project adds an expanded Stack to the projection.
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
	if current := p.roots["Stack "+name]; current != nil {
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
			Environment: e.bound.environment, Imports: imports, Pinning: p.pinning(e, u),
			FixedSource: u.OwnRevision || template.context.Get("repository").Str() != "."}
		if imports != nil || made.readsPromotion {
			if d.Promotion, err = p.promotion(e.bound); err != nil {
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
	old := p.roots["StackTemplate "+t.content.Name]
	if !t.applied || old == nil {
		return false
	}
	if old.Spec.Get("contentDigest").Str() != t.digest {
		return true
	}
	return t.movesUnits && !document.Equal(orNull(old.Spec.Get("sourceContext")), t.context)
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

// checkIdentity refuses a Unit whose kind or owner would change (docs/spec/stacks.md, section 5).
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
