package resource

import (
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// This file declares the shapes of a Stack, which instantiates a StackTemplate with parameter values (docs/spec/stacks.md). The published
// Stack also records the outcome of that expansion, in two lists of Units that the format calls projections.

var stackGVK = GVK{CoreAPI, "Stack"}

var artifactImport = shape.Object("An artifact of the environment that is promoted from.",
	shape.Required("unit", shape.Text(IdentifierRule), "The Unit that the reference names."),
	shape.Required("name", shape.Text(IdentifierRule), "Name of the artifact."),
	shape.Required("apiVersion", shape.Text(apiVersion), "API version of the artifact."),
	shape.Required("kind", shape.Text(kindName), "Kind of the artifact."),
	shape.Required("fromPromotion", shape.Object("",
		shape.Required("stack", shape.Text(IdentifierRule), "The Stack of the source environment.")), "Where it comes from."))

// stackParts are the fields of spec that the authored and the desired Stack share.
var stackParts = []shape.Field{
	shape.Default("parameters", shape.AnyObject, document.NewMap(),
		"Values of the template's parameters. They take precedence over the Environment's values and the defaults."),
	shape.Optional("units", &shape.Shape{Kind: shape.ListKind, Elem: shape.Text(IdentifierRule), MinItems: 1, Unique: true},
		"The template's Units to include. null includes all."),
	shape.Default("artifactImports", shape.List(artifactImport), document.NewList(),
		"Artifacts to import from the source environment of a promotion, for Units that this Stack omits."),
	shape.Added("overrides", shape.Table("", IdentifierRule, shape.AnyObject),
		"A JSON merge patch for the spec of each named Unit: mappings are merged, null removes a field, and other values replace it."),
}

var authoredStackShape = envelopeShape(stackGVK, "A set of Units made from a StackTemplate.", authoredMetadataShape(IdentifierRule),
	shape.Required("spec", shape.Object("", append([]shape.Field{
		shape.Required("template", shape.Text(IdentifierRule), "Name of the StackTemplate."),
		shape.Added("movedFrom", shape.Text(IdentifierRule), "The earlier name of this Stack. Its Units take over what those of that one deployed."),
	}, stackParts...)...), "The Stack."))

// stackShape is the shape of a desired Stack.
var stackShape = envelopeShape(stackGVK, "A set of Units made from a StackTemplate, as published.", DesiredMetadataShape(IdentifierRule),
	shape.Required("spec", shape.Object("", append(append([]shape.Field{
		shape.Required("templateRef", shape.Object("The exact template.",
			shape.Required("name", shape.Text(IdentifierRule), "Name of the template."),
			shape.Required("uid", shape.Text(IdentifierRule), "UID of the template."),
			shape.Required("contentDigest", shape.Text(sha256Digest), "Content digest of the template.")), "The exact template.")},
		stackParts...),
		spellingsField,
		shape.Optional("resolvedArtifactImports", shape.Table("", nil, importedArtifact), "Evidence of the imported artifacts, by UNIT/NAME."),
		shape.Required("structuralProjection", structuralProjection, "The Units as the template declares them."),
		shape.Optional("activeProjection", activeProjection, "The Stack's current desired Units."))...), "The Stack."))

// importedArtifact is the shape of an artifact that a Stack took from the source environment of a promotion: a copy of the artifact, and
// the exact Unit and commits that it came from.
var importedArtifact = shape.Object("Evidence of an imported artifact.",
	shape.Required("sourceStack", shape.Text(IdentifierRule), "Stack of the source environment."),
	shape.Required("sourceStackUid", shape.Text(IdentifierRule), "UID of that Stack."),
	shape.Required("sourceUnit", shape.Text(IdentifierRule), "Local name of its Unit."),
	shape.Required("sourceUnitUid", shape.Text(IdentifierRule), "UID of that Unit."),
	shape.Required("sourceDesiredRevision", shape.Text(ObjectIDRule), "Desired commit of the source environment."),
	shape.Required("sourceObservedRevision", shape.Text(ObjectIDRule), "Observed commit of the source environment."),
	shape.Required("receiptUnitBlob", shape.Text(ObjectIDRule), "Blob id in the Receipt of that Unit."),
	shape.Required("artifactName", shape.Text(IdentifierRule), "Name of the artifact."),
	shape.Required("apiVersion", shape.Text(apiVersion), "API version of the artifact."),
	shape.Required("kind", shape.Text(kindName), "Kind of the artifact."),
	shape.Required("artifactDigest", shape.Text(anyDigest), "Digest of the artifact's file."),
	shape.Required("targetStackUid", shape.Text(IdentifierRule), "UID of this Stack."),
	shape.Required("artifactDocument", shape.AnyObject, "The artifact."))

// structuralProjection is the shape of the list of all Units that the Stack should have. Their specs are expanded from the template, but
// references to other Units are not resolved. The projection context is a stored copy of the Project and Environment documents that were
// used.
var structuralProjection = shape.Object("The Units as the template declares them.",
	shape.Required("identity", shape.Object("",
		shape.Required("stackUid", shape.Text(IdentifierRule), "UID of this Stack."),
		shape.Required("templateUid", shape.Text(IdentifierRule), "UID of the template."),
		shape.Required("templateContentDigest", shape.Text(sha256Digest), "Content digest of the template."),
		shape.Required("projectionContextDigest", shape.Text(sha256Digest), "Digest of the projection context."),
		shape.Required("projectionDigest", shape.Text(sha256Digest), "Digest of this projection.")), "The inputs of the projection."),
	shape.Required("units", shape.Table("Units by local name.", IdentifierRule, shape.Object("",
		shape.Required("apiVersion", shape.Text(apiVersion), "API version of the Unit."),
		shape.Required("kind", shape.Text(kindName), "Kind of the Unit."),
		shape.Required("spec", shape.AnyObject, "Spec of the Unit; parameters are replaced, other references are not."),
		shape.Default("dependsOn", shape.List(shape.Text(IdentifierRule)), document.NewList(), "Units that are deployed first."))),
		"Units by local name."))

// activeProjection is the shape of the list of desired Units that the Stack has now. Each entry, a binding, identifies one Unit document.
// The list lags behind the structural projection while Units wait for their producers.
var activeProjection = shape.Object("The desired Units that stand for the declared ones.",
	shape.Required("sourceProjectionDigest", shape.Text(sha256Digest), "Digest of the structural projection."),
	shape.Required("projectionContextDigest", shape.Text(sha256Digest), "Digest of the projection context."),
	shape.Required("units", shape.Table("Bindings by local name.", IdentifierRule, shape.Object("",
		shape.Required("apiVersion", shape.Text(apiVersion), "API version of the Unit."),
		shape.Required("kind", shape.Text(kindName), "Kind of the Unit."),
		shape.Required("name", shape.Text(IdentifierRule), "Local name of the Unit."),
		shape.Required("uid", shape.Text(IdentifierRule), "UID of the Unit."),
		shape.Required("desiredDigest", shape.Text(sha256Digest), "Binding digest of the desired Unit."),
		shape.Required("sourceProjectionDigest", shape.Text(sha256Digest), "Digest of the structural projection that it was made from."),
		shape.Required("projectionContextDigest", shape.Text(sha256Digest), "Digest of the projection context that it was made in."),
		shape.Default("dependsOn", shape.List(shape.Text(IdentifierRule)), document.NewList(), "Units that are deployed first."))),
		"Bindings by local name."),
	shape.Required("projectionDigest", shape.Text(sha256Digest), "Digest of this projection."))
