package desired

import (
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// State returns the promoted state, which it reads on first use.
func (p *Promotion) State() (*observed.State, error) {
	if p.loaded == nil {
		state, err := observed.Load(observed.Plane{Ref: p.DesiredRef, Revision: p.DesiredRevision, Tree: p.Tree}, p.Observed, nil)
		if err != nil {
			return nil, fmt.Errorf("the promoted state of environment %s: %w", p.Environment, err)
		}
		p.loaded = state
	}
	return p.loaded, nil
}

// stack returns the promoted state, its roots and the named Stack. It is an error if the Stack is missing or is being deleted.
func (p *Promotion) stack(name string) (*observed.State, observed.RootIndex, *observed.Root, error) {
	state, err := p.State()
	if err != nil {
		return nil, nil, nil, err
	}
	roots, err := state.Roots.All()
	if err != nil {
		return nil, nil, nil, fmt.Errorf("the promoted state of environment %s: %w", p.Environment, err)
	}
	root := roots.Stack(name)
	switch {
	case root == nil:
		return nil, nil, nil, fmt.Errorf("the promoted state of environment %s has no Stack %q", p.Environment, name)
	case root.Metadata.Deletion != nil:
		return nil, nil, nil, fmt.Errorf("the Stack %q is being deleted in the promoted state of environment %s", name, p.Environment)
	}
	return state, roots, root, nil
}

// Template returns the StackTemplate of a promoted Stack, with its lineage. It must have the given name.
func (p *Promotion) Template(stackName, name string) (*TemplateInput, error) {
	state, roots, root, err := p.stack(stackName)
	if err != nil {
		return nil, err
	}
	template := roots.Template(root.TemplateName())
	switch {
	case root.TemplateName() != name:
		return nil, fmt.Errorf("the Stack %q of environment %s is made from the template %q, not %q", stackName,
			p.Environment, root.TemplateName(), name)
	case template == nil || template.Metadata.UID != root.TemplateUID() ||
		template.ContentDigest() != root.TemplateDigest():
		return nil, fmt.Errorf("the template %q of environment %s is not the one that its Stack %q was made from",
			name, p.Environment, stackName)
	case template.Metadata.Deletion != nil:
		return nil, fmt.Errorf("the template %q is being deleted in the promoted state of environment %s", name, p.Environment)
	}
	data, err := state.Desired.Tree.ReadFile(template.Path)
	if err != nil {
		return nil, fmt.Errorf("the promoted state of environment %s: %w", p.Environment, err)
	}
	text := document.NewString
	return &TemplateInput{Name: name, Spec: template.Spec, DocumentDigest: resource.ContentHash(data), Acquired: &Acquisition{
		File:      fmt.Sprintf("%s@%.12s:%s", p.DesiredRef, p.DesiredRevision, template.Path),
		Requested: document.NewMap(document.NewField("fromPromotion", document.NewMap(document.NewField("stack", text(stackName))))),
		Resolved: document.NewMap(document.NewField("fromPromotion", document.NewMap(
			document.NewField("environment", text(p.Environment)), document.NewField("desiredRef", text(p.DesiredRef)),
			document.NewField("desiredRevision", text(p.DesiredRevision)),
			document.NewField("stack", text(stackName)), document.NewField("stackUid", text(root.Metadata.UID)),
			document.NewField("template", text(name)), document.NewField("templateUid", text(template.Metadata.UID)),
			document.NewField("templateContentDigest", template.Spec.Get("contentDigest"))))),
		Context: orNull(template.SourceContext()),
	}}, nil
}
