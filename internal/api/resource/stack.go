package resource

import "github.com/gitopsctr/gitopsctr/internal/api/document"

// A Stack is a desired set of Units made from a StackTemplate (docs/spec/e-stacks.md, section 3). The projection checks the consistency of
// its spec.
type Stack struct {
	// File is where it was read from, "" for a new one.
	File     string
	Metadata Metadata
	// Spec is complete and in written order.
	Spec *document.Node
}

// An AuthoredStack is a Stack as users write it.
type AuthoredStack struct {
	File, Name string
	// Spec is complete: defaults filled in.
	Spec *document.Node
}

var stackGVK = GVK{CoreAPI, "Stack"}

// DecodeStack reads a desired Stack. It returns all problems as document.Errors.
func DecodeStack(file string, data []byte) (*Stack, error) {
	n, err := document.DecodeLenient(file, data)
	if err != nil {
		return nil, err
	}
	metadata, spec, err := desiredRoot(file, n, "Stack", stackShape)
	if err != nil {
		return nil, err
	}
	return &Stack{file, metadata, spec}, nil
}

// Node returns the whole document in written order, "$schema" included.
func (s *Stack) Node() *document.Node {
	return document.NewMap(append(envelope(stackGVK, Desired, s.Metadata.Node()), document.NewField("spec", s.Spec))...)
}

// Encode writes the document.
func (s *Stack) Encode(f document.Format) ([]byte, error) { return document.Encode(f, s.Node()) }

// DecodeAuthoredStack reads an authored Stack. It returns all problems as document.Errors.
func DecodeAuthoredStack(file string, data []byte) (*AuthoredStack, error) {
	n, err := document.Decode(file, data)
	if err != nil {
		return nil, err
	}
	return AuthoredStackFromNode(file, n)
}

// AuthoredStackFromNode reads an authored Stack from a parsed document.
func AuthoredStackFromNode(file string, n *document.Node) (*AuthoredStack, error) {
	name, spec, err := authoredRoot(file, n, "Stack", authoredStackShape)
	if err != nil {
		return nil, err
	}
	return &AuthoredStack{file, name, spec}, nil
}

// Node returns the authored document in written order.
func (s *AuthoredStack) Node() *document.Node { return authoredNode(stackGVK, s.Name, s.Spec) }

// desiredRoot checks and completes a desired Stack or StackTemplate.
func desiredRoot(file string, n *document.Node, kind string, s *shape) (Metadata, *document.Node, error) {
	if _, err := kindOf(file, n, CoreAPI, []string{kind}); err != nil {
		return Metadata{}, nil, err
	}
	if err := checkShape(file, "", s, n); err != nil {
		return Metadata{}, nil, err
	}
	if err := checkMetadata(file, n.Get("metadata")); err != nil {
		return Metadata{}, nil, err
	}
	n = complete(s, n)
	return metadataOf(n.Get("metadata")), n.Get("spec"), nil
}

func authoredRoot(file string, n *document.Node, kind string, s *shape) (string, *document.Node, error) {
	if _, err := kindOf(file, n, CoreAPI, []string{kind}); err != nil {
		return "", nil, err
	}
	if err := checkShape(file, "", s, n); err != nil {
		return "", nil, err
	}
	n = complete(s, n)
	return n.Path("metadata", "name").Str(), n.Get("spec"), nil
}

func authoredNode(gvk GVK, name string, spec *document.Node) *document.Node {
	metadata := document.NewMap(document.NewField("name", document.NewString(name)))
	return document.NewMap(append(envelope(gvk, Authored, metadata), document.NewField("spec", spec))...)
}

var artifactImport = object("An artifact of the environment that is promoted from.",
	requiredField("unit", text(identifier), "The Unit that the reference names."),
	requiredField("name", text(identifier), "Name of the artifact."),
	requiredField("apiVersion", text(apiVersion), "API version of the artifact."),
	requiredField("kind", text(kindName), "Kind of the artifact."),
	requiredField("fromPromotion", object("",
		requiredField("stack", text(identifier), "The Stack of the source environment.")), "Where it comes from."))

var stackParts = []field{
	defaultField("parameters", anyObject, document.NewMap(), "A value for each parameter of the template."),
	optionalField("units", &shape{kind: listShape, elem: text(identifier), minItems: 1, unique: true},
		"The template's Units to include. null includes all."),
	defaultField("artifactImports", list(artifactImport), document.NewList(),
		"Artifacts to import from the source environment of a promotion, for Units that this Stack omits."),
}

var authoredStackShape = envelopeShape(stackGVK, "A set of Units made from a StackTemplate.", authoredMetadata(identifier),
	requiredField("spec", object("", append([]field{requiredField("template", text(identifier),
		"Name of the StackTemplate.")}, stackParts...)...), "The Stack."))

var stackShape = envelopeShape(stackGVK, "A set of Units made from a StackTemplate, as published.", desiredMetadata(identifier),
	requiredField("spec", object("", append(append([]field{
		requiredField("templateRef", object("The exact template.",
			requiredField("name", text(identifier), "Name of the template."),
			requiredField("uid", text(identifier), "UID of the template."),
			requiredField("contentDigest", text(sha256Digest), "Content digest of the template.")), "The exact template.")},
		stackParts...),
		optionalField("resolvedArtifactImports", table("", nil, importedArtifact), "Evidence of the imported artifacts, by UNIT/NAME."),
		requiredField("structuralProjection", structuralProjection, "The Units as the template declares them."),
		optionalField("activeProjection", activeProjection, "The Stack's current desired Units."))...), "The Stack."))

var importedArtifact = object("Evidence of an imported artifact.",
	requiredField("sourceStack", text(identifier), "Stack of the source environment."),
	requiredField("sourceStackUid", text(identifier), "UID of that Stack."),
	requiredField("sourceUnit", text(identifier), "Local name of its Unit."),
	requiredField("sourceUnitUid", text(identifier), "UID of that Unit."),
	requiredField("sourceDesiredRevision", text(objectID), "Desired commit of the source environment."),
	requiredField("sourceObservedRevision", text(objectID), "Observed commit of the source environment."),
	requiredField("receiptUnitBlob", text(objectID), "Blob id in the Receipt of that Unit."),
	requiredField("artifactName", text(identifier), "Name of the artifact."),
	requiredField("apiVersion", text(apiVersion), "API version of the artifact."),
	requiredField("kind", text(kindName), "Kind of the artifact."),
	requiredField("artifactDigest", text(anyDigest), "Digest of the artifact's file."),
	requiredField("targetStackUid", text(identifier), "UID of this Stack."),
	requiredField("artifactDocument", anyObject, "The artifact."))

var structuralProjection = object("The Units as the template declares them.",
	requiredField("identity", object("",
		requiredField("stackUid", text(identifier), "UID of this Stack."),
		requiredField("templateUid", text(identifier), "UID of the template."),
		requiredField("templateContentDigest", text(sha256Digest), "Content digest of the template."),
		requiredField("projectionContextDigest", text(sha256Digest), "Digest of the projection context."),
		requiredField("projectionDigest", text(sha256Digest), "Digest of this projection.")), "The inputs of the projection."),
	requiredField("units", table("Units by local name.", identifier, object("",
		requiredField("apiVersion", text(apiVersion), "API version of the Unit."),
		requiredField("kind", text(kindName), "Kind of the Unit."),
		requiredField("spec", anyObject, "Spec of the Unit; parameters are replaced, other references are not."),
		defaultField("dependsOn", list(text(identifier)), document.NewList(), "Units that are deployed first."))), "Units by local name."))

var activeProjection = object("The desired Units that stand for the declared ones.",
	requiredField("sourceProjectionDigest", text(sha256Digest), "Digest of the structural projection."),
	requiredField("projectionContextDigest", text(sha256Digest), "Digest of the projection context."),
	requiredField("units", table("Bindings by local name.", identifier, object("",
		requiredField("apiVersion", text(apiVersion), "API version of the Unit."),
		requiredField("kind", text(kindName), "Kind of the Unit."),
		requiredField("name", text(identifier), "Local name of the Unit."),
		requiredField("uid", text(identifier), "UID of the Unit."),
		requiredField("desiredDigest", text(sha256Digest), "Binding digest of the desired Unit."),
		requiredField("sourceProjectionDigest", text(sha256Digest), "Digest of the structural projection that it was made from."),
		requiredField("projectionContextDigest", text(sha256Digest), "Digest of the projection context that it was made in."),
		defaultField("dependsOn", list(text(identifier)), document.NewList(), "Units that are deployed first."))), "Bindings by local name."),
	requiredField("projectionDigest", text(sha256Digest), "Digest of this projection."))
