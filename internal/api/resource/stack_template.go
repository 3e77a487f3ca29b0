package resource

import (
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

var stackTemplateGVK = GVK{CoreAPI, "StackTemplate"}

var templateParameters = shape.List(shape.Object("A parameter. Its value comes from the Stack, the Environment or its default.",
	shape.Required("name", shape.Text(IdentifierRule), "Name of the parameter."),
	shape.Required("type", shape.OneOf("string", "integer", "number", "boolean", "object", "array"), "Type of its values."),
	shape.Added("default", shape.AnyValue, "The value if neither the Stack nor the Environment gives one.")))

var interpolateField = shape.Added("interpolate", shape.AnyFlag,
	"Replaces ${{ stack }}, ${{ environment }} and ${{ parameters.NAME }} in Unit specs, defaults and overrides. Default: false.")

var spellingsField = shape.Added("spellings", shape.Table("", nil, shape.Text(NonEmptyRule)),
	"The text of numbers such as 1.10, by JSON Pointer below spec, for Units that receive them as text.")

// unitTemplates returns the shape of spec.unitTemplates. spec is the shape of each Unit's spec.
func unitTemplates(spec *shape.Shape) *shape.Shape {
	s := shape.Table("Unit templates by local name.", IdentifierRule, shape.Object("A Unit of each Stack.",
		shape.Required("apiVersion", shape.Text(apiVersion), "API version of the Unit, unit.gitopsctr.io/v1."),
		shape.Required("kind", shape.Text(kindName), "Kind of the Unit."),
		shape.Required("spec", spec, "Spec of the Unit, in which values may be parameters."),
		shape.Default("dependsOn", &shape.Shape{Kind: shape.ListKind, Elem: shape.Text(IdentifierRule), Unique: true}, document.NewList(),
			"Units of the template that are deployed before this one.")))
	s.MinItems = 1
	return s
}

var gitTemplateSource = shape.Object("A document in a Git repository.",
	shape.Required("repository", shape.Text(gitRepository), "URL or path of the repository; . is this one."),
	shape.Required("revision", shape.Text(gitRevision), "Branch, tag or commit."),
	shape.Required("path", shape.Text(portablePath), "Path of the document in the repository."),
	shape.Optional("documentDigest", shape.Text(sha256Digest), "Digest that the document must have; null: any."))

// authoredStackTemplateShape is the shape of a StackTemplate as users write it (docs/spec/stacks.md). Its spec either contains the
// template, or names a source to fetch it from.
var authoredStackTemplateShape = envelopeShape(stackTemplateGVK,
	"Parameters and Unit templates, from which Stacks are made.", authoredMetadataShape(IdentifierRule),
	shape.Required("spec", shape.Union("The template, or where it comes from.", "",
		shape.Case("source", shape.Object("Where the template comes from.",
			shape.Required("source", shape.Union("", "",
				shape.Case("fromGit", shape.Object("", shape.Required("fromGit", gitTemplateSource, "A document in a Git repository."))),
				shape.Case("fromPromotion", shape.Object("", shape.Required("fromPromotion", shape.Object("",
					shape.Required("stack", shape.Text(IdentifierRule),
						"The Stack of the promoted environment whose template is taken.")), "The template of a promoted Stack."))),
			), "Where the template comes from."))),
		shape.Case("", shape.Object("The template itself.",
			interpolateField,
			shape.Default("parameters", templateParameters, document.NewList(),
				"Parameters of the template. The Python implementation requires the field."),
			shape.Required("unitTemplates", unitTemplates(stackTemplated), "Unit templates by local name."))),
	), "The template."))

// stackTemplateShape is the shape of a desired StackTemplate. It always contains the template itself. Its field acquisition records the
// source that the user asked for, and the exact commit that this source resolved to.
var stackTemplateShape = envelopeShape(stackTemplateGVK, "Parameters and Unit templates, as published.", DesiredMetadataShape(IdentifierRule),
	shape.Required("spec", shape.Object("",
		interpolateField,
		shape.Required("parameters", templateParameters, "Parameters of the template."),
		shape.Required("unitTemplates", unitTemplates(stackTemplated), "Unit templates by local name."),
		spellingsField,
		shape.Required("contentDigest", shape.Text(sha256Digest), "Digest of parameters and Unit templates."),
		shape.Required("acquisition", shape.Object("How the template was acquired.",
			shape.Required("documentDigest", shape.Text(sha256Digest), "Digest of the document as it was found."),
			shape.Required("requestedSource", shape.Union("", "",
				shape.Case("fromInput", shape.Object("", shape.Required("fromInput", shape.NoMembers, "From the applied document."))),
				shape.Case("fromGit", shape.Object("", shape.Required("fromGit", gitTemplateSource, "From a Git repository."))),
				shape.Case("fromPromotion", shape.Object("", shape.Required("fromPromotion", shape.Object("",
					shape.Required("stack", shape.Text(IdentifierRule), "The Stack of the promoted environment.")), "From a promoted Stack."))),
			), "The requested source."),
			shape.Required("resolvedSource", shape.Union("", "",
				shape.Case("fromInput", shape.Object("", shape.Required("fromInput", shape.NoMembers, "From the applied document."))),
				shape.Case("fromGit", shape.Object("", shape.Required("fromGit", shape.Object("",
					shape.Required("repository", shape.Text(gitRepository), "Identity of the repository."),
					shape.Required("revision", shape.Text(ObjectIDRule), "Commit."),
					shape.Required("path", shape.Text(portablePath), "Path of the document.")), "From a Git repository."))),
				shape.Case("fromPromotion", shape.Object("", shape.Required("fromPromotion", shape.Object("",
					shape.Required("environment", shape.Text(NameRule), "The promoted environment."),
					shape.Required("desiredRef", shape.Text(NonEmptyRule), "Its desired branch."),
					shape.Required("desiredRevision", shape.Text(ObjectIDRule), "Its desired commit."),
					shape.Required("stack", shape.Text(IdentifierRule), "Its Stack."),
					shape.Required("stackUid", shape.Text(IdentifierRule), "UID of the Stack."),
					shape.Required("template", shape.Text(IdentifierRule), "Its StackTemplate."),
					shape.Required("templateUid", shape.Text(IdentifierRule), "UID of the StackTemplate."),
					shape.Required("templateContentDigest", shape.Text(sha256Digest), "Content digest of the StackTemplate.")),
					"From a promoted Stack."))),
			), "The resolved source.")), "How the template was acquired."),
		shape.Optional("sourceContext", shape.Object("The repository and commit that sources of the Unit templates are taken from.",
			shape.Required("repository", shape.Text(gitRepository), "Identity of the repository; . is this one."),
			shape.Required("revision", shape.Text(ObjectIDRule), "Commit.")),
			"Where sources are taken from; null when no Unit has one.")), "The template."))
