package desired

import (
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A TemplateInput is a StackTemplate of the request, with its content in place.
type TemplateInput struct {
	File, Name string
	// Spec holds parameters and unitTemplates.
	Spec *document.Node
	// DocumentDigest is the digest of the file that holds the content.
	DocumentDigest string
	// Acquired is the origin of the content, or nil if it is inline.
	Acquired *Acquisition
	// Unread is the warning that the template keeps its content because its repository cannot be read, or nil.
	Unread *report.Problem
	// Canonical is set if the template was given in desired form.
	Canonical bool
	// Implied is set if the request does not name the template, but has a Stack that uses it. Such a template joins no partition.
	// It also keeps its source commit while its content and its Units' files are unchanged, so that nothing is redeployed.
	Implied bool
	stored  bool // the text is that on the desired branch; WithText sets it
}

// WithText returns a copy of an inline template that has the content of a template on the desired branch.
func (t TemplateInput) WithText(stored *observed.Root) TemplateInput {
	t.Spec = stored.Spec
	t.DocumentDigest = stored.Acquisition().Get("documentDigest").Str()
	t.stored = true
	return t
}

// AsWritten returns a copy of a template in which numbers in text fields are the strings that the author wrote, such as "1.10"; see
// resource.AsWritten. current is the desired template, or nil.
func (t TemplateInput) AsWritten(current *observed.Root) TemplateInput {
	var stored *document.Node
	if current != nil {
		stored = current.Spec.Get("unitTemplates")
	}
	for _, f := range t.Spec.Get("unitTemplates").Fields() {
		authored := f.Value.Get("spec")
		if spec := resource.AsWritten(f.Value.Get("kind").Str(), authored, stored.Path(f.Key, "spec")); spec != authored {
			t.Spec = t.Spec.WithAt("/unitTemplates/"+document.PointerToken(f.Key)+"/spec", spec)
		}
	}
	return t
}

// An Acquisition records the origin of a StackTemplate's content.
type Acquisition struct {
	// File names the origin in messages.
	File string
	// Requested and Resolved are requestedSource and resolvedSource.
	Requested, Resolved *document.Node
	// Context is the sourceContext, null for none.
	Context *document.Node
}

// A projectedTemplate is a StackTemplate that Stacks are expanded from. It comes from the request or the desired branch.
type projectedTemplate struct {
	content  *stack.Template
	digest   string // of the content
	metadata resource.Metadata
	// sourceContext names the repository and the commit of its Units' files. It is null if they have none.
	sourceContext *document.Node
	applied       bool // the request includes it
	stored        bool // its text is that on the desired branch
	// movesUnits is set if the Units take the source commit even when their inputs are unchanged.
	movesUnits bool
	// acquisition is spec.acquisition of an applied template.
	acquisition *document.Node
}

// registerTemplate decodes a StackTemplate of the request, chooses its partition and its source context, and adds it to
// p.templates. It skips an implied template that belongs to another partition.
func (p *projector) registerTemplate(in *TemplateInput) error {
	if p.templates[in.Name] != nil {
		return fmt.Errorf("%s: the StackTemplate %q is given twice", in.File, in.Name)
	}
	current := p.roots.Template(in.Name)
	partition := p.Partition
	if in.Implied {
		partition = ""
		if current != nil {
			partition = current.Metadata.Partition()
		}
		if partition != "" && partition != p.Partition && p.Partition != "" {
			return nil // it belongs to another partition
		}
	}
	file := in.File
	if in.Acquired != nil {
		file = in.Acquired.File
	}
	content, err := stack.NewTemplate(file, in.Name, in.Spec)
	if err != nil {
		return err
	}
	metadata, err := p.metadata(in.File, "StackTemplate", in.Name, partition)
	if err != nil {
		return err
	}
	t := &projectedTemplate{content: content, digest: content.ContentDigest(), metadata: metadata,
		sourceContext: document.NewNull(), applied: true, stored: in.stored, movesUnits: !in.Implied}
	switch {
	case in.Acquired != nil:
		t.sourceContext = in.Acquired.Context
	case !content.HasRepositorySource() && !p.overridesSource(in.Name): // no Unit needs a source commit
	case p.SourceRevision != "":
		t.sourceContext = document.NewMap(document.NewField("repository", document.NewString(".")),
			document.NewField("revision", document.NewString(p.SourceRevision)))
	case current != nil && current.ContentDigest() == t.digest:
		t.sourceContext = current.SourceContext()
	default:
		return &document.Error{File: in.File, Pointer: "/spec/unitTemplates",
			Message: "a Unit takes files of the repository, but no source revision is given to pin them to",
			Fix:     pinRemedy(p.Unborn)}
	}
	p.templates[in.Name] = t
	p.out.given[observed.TemplateKey(in.Name)] = true
	return nil
}

// recordAcquisition sets the acquisition and the final source context of a registered StackTemplate.
func (p *projector) recordAcquisition(in *TemplateInput) error {
	t := p.templates[in.Name]
	if t == nil {
		return nil
	}
	requested := document.NewMap(document.NewField("fromInput", document.NewMap()))
	resolved := document.NewMap(document.NewField("fromInput", document.NewMap()))
	if in.Acquired != nil {
		requested, resolved = in.Acquired.Requested, in.Acquired.Resolved
	}
	t.acquisition = document.NewMap(
		document.NewField("documentDigest", document.NewString(in.DocumentDigest)),
		document.NewField("requestedSource", requested), document.NewField("resolvedSource", resolved))
	if in.Implied && !resolved.Has("fromPromotion") {
		return p.keepSourceContext(t)
	}
	return nil
}

// writeTemplate writes the document of a registered StackTemplate, after its Stacks were expanded.
func (p *projector) writeTemplate(in *TemplateInput) error {
	t := p.templates[in.Name]
	if t == nil || !t.applied {
		return nil
	}
	var current *document.Node
	if root := p.roots.Template(in.Name); root != nil {
		current = root.Spec
	}
	var units []stack.Unit
	for _, e := range p.expansions {
		if e.template == t {
			units = append(units, e.units...)
		}
	}
	doc := &resource.Root{Kind: "StackTemplate", Metadata: t.metadata, Spec: t.content.RecordSpellings(t.content.Content(), current, units)}
	doc.Spec.Add(
		document.NewField("contentDigest", document.NewString(t.digest)),
		document.NewField("acquisition", t.acquisition),
		document.NewField("sourceContext", t.sourceContext))
	data, err := doc.Encode(p.Project.WriteFormat)
	if err != nil {
		return err
	}
	p.out.files[rootPath(resource.StackTemplatesPath, in.Name, p.Project.WriteFormat)] = newFile(data)
	return nil
}

// keepSourceContext gives a template back the source commit that it has on the desired branch, if the request's commit changes
// neither the template nor the files of any requested Unit. Otherwise every unrelated commit would change all Stacks of the
// template.
func (p *projector) keepSourceContext(template *projectedTemplate) error {
	current := p.roots.Template(template.content.Name)
	if current == nil || !template.sameApartFromCommit(current) {
		return nil
	}
	from, to := current.SourceRevision(), template.sourceContext.Get("revision").Str()
	if from == to {
		return nil
	}
	seen := map[string]bool{}
	for _, s := range p.Stacks {
		if s.TemplateName() != template.content.Name {
			continue
		}
		bound, err := p.context(p.contextOf(&s))
		if err != nil {
			return err
		}
		expander := template.content.For(bound.configuration, s.File, s.Name, s.Spec)
		expander.Revision = from
		units, err := expander.Expand()
		if err != nil {
			return nil //nolint:nilerr // reported when the Stack is projected
		}
		for _, u := range units {
			key := u.Kind + " " + document.Digest(u.Spec)
			followsTemplate := !u.OwnRevision && !u.Spec.Get("source").IsNull()
			if seen[key] || !followsTemplate || !p.selects(s.Name+"/"+u.Name) {
				continue
			}
			seen[key] = true
			unit, node, err := expander.Authored(u, units)
			if err != nil {
				return nil //nolint:nilerr // reported when the Stack is projected
			}
			if moved, err := p.SourceChanged(&Declaration{File: template.content.File, Unit: unit, Node: node}, from, to); err != nil || moved {
				return err
			}
		}
	}
	template.sourceContext = current.SourceContext()
	if template.acquisition.Path("resolvedSource", "fromGit") != nil { // both must name the same commit
		template.acquisition = current.Acquisition()
	}
	return nil
}

// sameApartFromCommit reports whether the desired template has the same content, requested source and source repository. It is
// false if either has no source context.
func (t *projectedTemplate) sameApartFromCommit(current *observed.Root) bool {
	if current.ContentDigest() != t.digest {
		return false
	}
	if current.SourceContext().IsNull() || t.sourceContext.IsNull() {
		return false
	}
	sameRepository := current.SourceRepository() == t.sourceContext.Get("repository").Str()
	return sameRepository && document.Equal(current.RequestedSource(), t.acquisition.Get("requestedSource"))
}

// overridesSource reports whether a Stack of a template, in the request or desired, sets a source in an override.
func (p *projector) overridesSource(template string) bool {
	for _, root := range p.roots {
		if root.TemplateName() == template && stack.OverridesSource(root.Spec) {
			return true
		}
	}
	return slices.ContainsFunc(p.Stacks, func(s StackInput) bool {
		return s.TemplateName() == template && stack.OverridesSource(s.Spec)
	})
}

// templateOf returns a template from the request, or else from the desired state.
func (p *projector) templateOf(name string) (*projectedTemplate, error) {
	if t := p.templates[name]; t != nil {
		return t, nil
	}
	root := p.roots.Template(name)
	if root == nil {
		return nil, nil
	}
	content, err := stack.NewTemplate(root.Path, name, root.Spec)
	if err != nil {
		return nil, err
	}
	t := &projectedTemplate{content: content, digest: content.ContentDigest(), metadata: root.Metadata,
		sourceContext: root.SourceContext(), stored: true}
	p.templates[name] = t
	return t, nil
}
