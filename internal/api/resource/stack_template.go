package resource

import "github.com/gitopsctr/gitopsctr/internal/api/document"

// A StackTemplate is a desired StackTemplate: parameters and Unit templates, as they were acquired (docs/spec/e-stacks.md, section 3).
type StackTemplate struct {
	// File is where it was read from, "" for a new one.
	File     string
	Metadata Metadata
	// Spec is complete and in written order.
	Spec *document.Node
}

// An AuthoredStackTemplate is a StackTemplate as users write it: inline, or as a source to fetch.
type AuthoredStackTemplate struct {
	File, Name string
	// Spec is complete: {parameters, unitTemplates}, or {source: {fromGit | fromPromotion}}.
	Spec *document.Node
}

var stackTemplateGVK = GVK{CoreAPI, "StackTemplate"}

// DecodeStackTemplate reads a desired StackTemplate. It returns all problems as document.Errors.
func DecodeStackTemplate(file string, data []byte) (*StackTemplate, error) {
	n, err := document.DecodeLenient(file, data)
	if err != nil {
		return nil, err
	}
	metadata, spec, err := desiredRoot(file, n, "StackTemplate", stackTemplateShape)
	if err != nil {
		return nil, err
	}
	return &StackTemplate{file, metadata, spec}, nil
}

// Node returns the whole document in written order, "$schema" included.
func (s *StackTemplate) Node() *document.Node {
	return document.NewMap(append(envelope(stackTemplateGVK, Desired, s.Metadata.Node()), document.NewField("spec", s.Spec))...)
}

// Encode writes the document.
func (s *StackTemplate) Encode(f document.Format) ([]byte, error) {
	return document.Encode(f, s.Node())
}

// DecodeAuthoredStackTemplate reads an authored StackTemplate. It returns all problems as document.Errors.
func DecodeAuthoredStackTemplate(file string, data []byte) (*AuthoredStackTemplate, error) {
	n, err := document.Decode(file, data)
	if err != nil {
		return nil, err
	}
	return AuthoredStackTemplateFromNode(file, n)
}

// AuthoredStackTemplateFromNode reads an authored StackTemplate from a parsed document.
func AuthoredStackTemplateFromNode(file string, n *document.Node) (*AuthoredStackTemplate, error) {
	name, spec, err := authoredRoot(file, n, "StackTemplate", authoredStackTemplateShape)
	if err != nil {
		return nil, err
	}
	return &AuthoredStackTemplate{file, name, spec}, nil
}

// Node returns the authored document in written order.
func (s *AuthoredStackTemplate) Node() *document.Node {
	return authoredNode(stackTemplateGVK, s.Name, s.Spec)
}

var templateParameters = list(object("A parameter; each Stack gives it a value.",
	requiredField("name", text(identifier), "Name of the parameter."),
	requiredField("type", oneOf("string", "integer", "number", "boolean", "object", "array"), "Type of its values.")))

func unitTemplates(spec *shape) *shape {
	s := table("Unit templates by local name.", identifier, object("A Unit of each Stack.",
		requiredField("apiVersion", text(apiVersion), "API version of the Unit, unit.gitopsctr.io/v1."),
		requiredField("kind", text(kindName), "Kind of the Unit."),
		requiredField("spec", spec, "Spec of the Unit, in which values may be parameters."),
		defaultField("dependsOn", &shape{kind: listShape, elem: text(identifier), unique: true}, document.NewList(),
			"Units of the template that are deployed before this one.")))
	s.minItems = 1
	return s
}

var gitTemplateSource = object("A document in a Git repository.",
	requiredField("repository", text(gitRepository), "URL or path of the repository; . is this one."),
	requiredField("revision", text(gitRevision), "Branch, tag or commit."),
	requiredField("path", text(portablePath), "Path of the document in the repository."),
	optionalField("documentDigest", text(sha256Digest), "Digest that the document must have; null: any."))

var authoredStackTemplateShape = envelopeShape(stackTemplateGVK,
	"Parameters and Unit templates, from which Stacks are made.", authoredMetadata(identifier),
	requiredField("spec", union("The template, or where it comes from.", "",
		variant{"source", object("Where the template comes from.",
			requiredField("source", union("", "",
				variant{"fromGit", object("", requiredField("fromGit", gitTemplateSource, "A document in a Git repository."))},
				variant{"fromPromotion", object("", requiredField("fromPromotion", object("",
					requiredField("stack", text(identifier),
						"The Stack of the promoted environment whose template is taken.")), "The template of a promoted Stack."))},
			), "Where the template comes from."))},
		variant{"", object("The template itself.",
			requiredField("parameters", templateParameters, "Parameters of the template."),
			requiredField("unitTemplates", unitTemplates(stackTemplated), "Unit templates by local name."))},
	), "The template."))

var stackTemplateShape = envelopeShape(stackTemplateGVK, "Parameters and Unit templates, as published.", desiredMetadata(identifier),
	requiredField("spec", object("",
		requiredField("parameters", templateParameters, "Parameters of the template."),
		requiredField("unitTemplates", unitTemplates(stackTemplated), "Unit templates by local name."),
		requiredField("contentDigest", text(sha256Digest), "Digest of parameters and Unit templates."),
		requiredField("acquisition", object("How the template was acquired.",
			requiredField("documentDigest", text(sha256Digest), "Digest of the document as it was found."),
			requiredField("requestedSource", union("", "",
				variant{"fromInput", object("", requiredField("fromInput", noMembers, "From the applied document."))},
				variant{"fromGit", object("", requiredField("fromGit", gitTemplateSource, "From a Git repository."))},
				variant{"fromPromotion", object("", requiredField("fromPromotion", object("",
					requiredField("stack", text(identifier), "The Stack of the promoted environment.")), "From a promoted Stack."))},
			), "The requested source."),
			requiredField("resolvedSource", union("", "",
				variant{"fromInput", object("", requiredField("fromInput", noMembers, "From the applied document."))},
				variant{"fromGit", object("", requiredField("fromGit", object("",
					requiredField("repository", text(gitRepository), "Identity of the repository."),
					requiredField("revision", text(objectID), "Commit."),
					requiredField("path", text(portablePath), "Path of the document.")), "From a Git repository."))},
				variant{"fromPromotion", object("", requiredField("fromPromotion", object("",
					requiredField("environment", text(localName), "The promoted environment."),
					requiredField("desiredRef", text(nonEmpty), "Its desired branch."),
					requiredField("desiredRevision", text(objectID), "Its desired commit."),
					requiredField("stack", text(identifier), "Its Stack."),
					requiredField("stackUid", text(identifier), "UID of the Stack."),
					requiredField("template", text(identifier), "Its StackTemplate."),
					requiredField("templateUid", text(identifier), "UID of the StackTemplate."),
					requiredField("templateContentDigest", text(sha256Digest), "Content digest of the StackTemplate.")),
					"From a promoted Stack."))},
			), "The resolved source.")), "How the template was acquired."),
		optionalField("sourceContext", object("The repository and commit that sources of the Unit templates are taken from.",
			requiredField("repository", text(gitRepository), "Identity of the repository; . is this one."),
			requiredField("revision", text(objectID), "Commit.")),
			"Where sources are taken from; null when no Unit has one.")), "The template."))
