package resource

import (
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// A Root is a desired Stack or StackTemplate (docs/spec/stacks.md).
type Root struct {
	// Kind is "Stack" or "StackTemplate", here and in the functions of this file.
	Kind     string
	Metadata Metadata
	// Spec is complete and in written order.
	Spec *document.Node
}

// An AuthoredRoot is a Stack or StackTemplate as users write it.
type AuthoredRoot struct {
	File, Name string
	// Spec is complete: defaults filled in.
	Spec *document.Node
}

// TemplateName returns the name of a Stack's template.
func (r AuthoredRoot) TemplateName() string { return r.Spec.Get("template").Str() }

// MovedFrom returns a Stack's former name, or "".
func (r AuthoredRoot) MovedFrom() string { return r.Spec.Get("movedFrom").Str() }

var rootDocuments = map[string]struct{ authored, desired *shape.Shape }{
	"Stack":         {authoredStackShape, stackShape},
	"StackTemplate": {authoredStackTemplateShape, stackTemplateShape},
}

// DecodeRoot reads a desired Stack or StackTemplate. It returns all problems as document.Errors.
func DecodeRoot(kind, file string, data []byte) (*Root, error) {
	n, err := document.DecodeLenient(file, data)
	if err != nil {
		return nil, err
	}
	if n, err = completeRoot(kind, file, n, rootDocuments[kind].desired); err != nil {
		return nil, err
	}
	metadata, err := MetadataFromNode(file, n.Get("metadata"))
	if err != nil {
		return nil, err
	}
	return &Root{kind, metadata, n.Get("spec")}, nil
}

// Node returns the whole document in written order, "$schema" included.
func (r Root) Node() *document.Node {
	return document.NewMap(append(envelope(GVK{CoreAPI, r.Kind}, Desired, r.Metadata.Node()), document.NewField("spec", r.Spec))...)
}

// Encode writes the document.
func (r Root) Encode(f document.Format) ([]byte, error) { return document.Encode(f, r.Node()) }

// DecodeAuthoredRoot reads an authored Stack or StackTemplate. It returns all problems as document.Errors.
func DecodeAuthoredRoot(kind, file string, data []byte) (*AuthoredRoot, error) {
	n, err := document.Decode(file, data)
	if err != nil {
		return nil, err
	}
	return AuthoredRootFromNode(kind, file, n)
}

// AuthoredRootFromNode reads an authored Stack or StackTemplate from a parsed document.
func AuthoredRootFromNode(kind, file string, n *document.Node) (*AuthoredRoot, error) {
	n, err := completeRoot(kind, file, n, rootDocuments[kind].authored)
	if err != nil {
		return nil, err
	}
	return &AuthoredRoot{file, n.Path("metadata", "name").Str(), n.Get("spec")}, nil
}

// completeRoot checks a document and adds its defaults.
func completeRoot(kind, file string, n *document.Node, s *shape.Shape) (*document.Node, error) {
	if _, err := kindOf(file, n, CoreAPI, []string{kind}); err != nil {
		return nil, err
	}
	if err := shape.Check(file, "", s, n); err != nil {
		return nil, err
	}
	return shape.Complete(s, n), nil
}
