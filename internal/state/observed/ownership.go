package observed

import (
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// Lifecycle returns the value of the STATE column.
func Lifecycle(m resource.Metadata) string {
	if m.Deletion == nil {
		return "ACTIVE"
	}
	return fmt.Sprintf("DELETING(generation=%d)", m.Deletion.Generation)
}

// Partition returns the partition of a resource's owner, or else its own.
func (v *Scan) Partition(m resource.Metadata) (string, error) {
	seen := map[string]bool{}
	for m.Owner != nil {
		root, err := v.owner(m)
		if err != nil {
			return "", err
		}
		if seen[root.Path] {
			return "", fmt.Errorf("read %s: %w", v.Desired.Ref,
				&document.Error{File: root.Path, Pointer: "/metadata/ownerReferences", Message: "owns itself"})
		}
		seen[root.Path] = true
		m = root.Metadata
	}
	return m.Partition(), nil
}

// owner returns the Stack or StackTemplate that owns a resource, or an error if it is missing or has another UID.
func (v *Scan) owner(m resource.Metadata) (*Root, error) {
	var root *Root
	switch m.Owner.Kind {
	case "Stack":
		root = v.Stacks[m.Owner.Name]
	case "StackTemplate":
		root = v.Templates[m.Owner.Name]
	}
	if root == nil || root.Metadata.UID != m.Owner.UID {
		return nil, fmt.Errorf("the owner of %s, the %s %s with UID %s, is not on %s", m.Name, m.Owner.Kind, m.Owner.Name,
			m.Owner.UID, v.Desired.Ref)
	}
	return root, nil
}

// CheckAddress checks that the Stack which owns a Unit lists it in its active projection exactly once, under the name in the Unit's
// path. A Unit that is marked for deletion need not be listed.
func (v *Scan) CheckAddress(u *Unit) error {
	if u.Metadata.Owner == nil {
		return nil
	}
	stack, err := v.owner(u.Metadata)
	if err != nil {
		return fmt.Errorf("read %s: %w", v.Desired.Ref,
			&document.Error{File: u.Path, Pointer: "/metadata/ownerReferences/0", Message: err.Error()})
	}
	bound := ""
	for _, b := range stack.Bindings() {
		if !binds(b.Value, u) {
			continue
		}
		if bound != "" {
			return fmt.Errorf("read %s: %w", v.Desired.Ref, &document.Error{File: stack.Path, Pointer: "/spec/activeProjection/units",
				Message: fmt.Sprintf("binds %s twice", u.Path)})
		}
		bound = stack.Name + "/" + b.Key
	}
	if bound == "" && u.Metadata.Deletion != nil && u.Name == stack.Name+"/"+u.Metadata.Name {
		return nil
	}
	if bound != u.Name {
		return fmt.Errorf("read %s: %w", v.Desired.Ref, &document.Error{File: u.Path, Pointer: "/metadata/ownerReferences/0",
			Message: fmt.Sprintf("the Stack %s does not bind this Unit at this path", stack.Name)})
	}
	return nil
}

// TemplateOf returns the StackTemplate of a Stack, and checks their UIDs and digests.
func (v *Scan) TemplateOf(stack *Root) (*Root, error) {
	identity := stack.ProjectionIdentity()
	template := v.Templates[stack.TemplateName()]
	errorAt := func(pointer, message string) (*Root, error) {
		return nil, fmt.Errorf("read %s: %w", v.Desired.Ref, &document.Error{File: stack.Path, Pointer: pointer, Message: message})
	}
	if template == nil || template.Metadata.UID != stack.TemplateUID() {
		return errorAt("/spec/templateRef", fmt.Sprintf("the StackTemplate %s with UID %s is not on this ref",
			stack.TemplateName(), stack.TemplateUID()))
	}
	digest := template.ContentDigest()
	switch {
	case stack.TemplateDigest() != digest:
		return errorAt("/spec/templateRef/contentDigest", "is not that of the StackTemplate "+template.Name)
	case identity.Get("stackUid").Str() != stack.Metadata.UID,
		identity.Get("templateUid").Str() != template.Metadata.UID,
		identity.Get("templateContentDigest").Str() != digest:
		return errorAt("/spec/structuralProjection/identity", "is that of another Stack or StackTemplate")
	}
	return template, nil
}

// binds reports whether a binding names the Unit.
func binds(b *document.Node, u *Unit) bool {
	sameType := b.Get("apiVersion").Str() == resource.UnitAPI && b.Get("kind").Str() == u.Kind
	return sameType && b.Get("name").Str() == u.Metadata.Name && b.Get("uid").Str() == u.Metadata.UID
}
