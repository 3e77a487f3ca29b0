package resource

import (
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// An Artifact is a document that a Unit publishes beside its Receipt (docs/spec/documents.md).
type Artifact struct {
	// Kind is ContainerImages or FrontendBundle.
	Kind string
	// Name is the local name: containers, frontend.
	Name     string
	Producer Producer
	// Payload is a mapping of the fields that follow producer, in written order.
	Payload *document.Node
}

// A Producer is the Unit, and the exact source of it, that an artifact came from.
type Producer struct {
	Kind           string `json:"kind"`
	Name           string `json:"name"`
	QualifiedName  string `json:"qualifiedName"`
	DriverVersion  int64  `json:"driverVersion"`
	SourceRevision string `json:"sourceRevision"`
	InputHash      string `json:"inputHash"`
}

// noRevision is Git's ID for no commit.
const noRevision = "0000000000000000000000000000000000000000"

// ProducerOf returns the Producer that artifacts of the Unit must name. For a Unit without a source, the input hash covers only its
// spec.
func ProducerOf(u *Unit, qualified string) (Producer, error) {
	source := u.Source()
	if source == nil {
		kind, _ := UnitKindOf(u.Kind)
		if len(kind.Artifacts) == 0 {
			return Producer{}, fmt.Errorf("the Unit %s has no source and so cannot publish artifacts", qualified)
		}
		source = &Source{DriverVersion: int64(kind.DriverVersion), Revision: noRevision,
			InputHash: InputHash(kind, SpecEffect(u.Spec), nil)}
	}
	return Producer{u.Kind, u.Metadata.Name, qualified, source.DriverVersion, source.Revision, source.InputHash}, nil
}

func (p Producer) node() *document.Node {
	return document.NewMap(
		document.NewField("apiVersion", document.NewString(UnitAPI)),
		document.NewField("kind", document.NewString(p.Kind)),
		document.NewField("name", document.NewString(p.Name)),
		document.NewField("qualifiedName", document.NewString(p.QualifiedName)),
		document.NewField("driverVersion", document.NewInt(p.DriverVersion)),
		document.NewField("sourceRevision", document.NewString(p.SourceRevision)),
		document.NewField("inputHashVersion", document.NewInt(1)),
		document.NewField("inputHash", document.NewString(p.InputHash)))
}

// ArtifactKinds lists the kinds of artifacts in code point order.
func ArtifactKinds() []string { return []string{"ContainerImages", "FrontendBundle"} }

// IsArtifact reports whether a type is one of the artifact types.
func IsArtifact(gvk GVK) bool {
	return gvk.APIVersion == ArtifactAPI && slices.Contains(ArtifactKinds(), gvk.Kind)
}

// DecodeArtifact reads an artifact document. It returns all problems as document.Errors.
func DecodeArtifact(file string, data []byte) (*Artifact, error) {
	n, err := document.DecodeLenient(file, data)
	if err != nil {
		return nil, err
	}
	return artifactFromNode(file, n)
}

func artifactFromNode(file string, n *document.Node) (*Artifact, error) {
	kind, err := kindOf(file, n, ArtifactAPI, ArtifactKinds())
	if err != nil {
		return nil, err
	}
	declared := artifactShapes[kind]
	if err := shape.Check(file, "", declared, n); err != nil {
		return nil, err
	}
	if err := CheckLocalName(file, n, "name", "producer"); err != nil {
		return nil, err
	}
	n = shape.Complete(declared, n)
	a := &Artifact{
		Kind: kind, Name: n.Path("metadata", "name").Str(),
		Producer: document.As[Producer](n.Get("producer")),
		Payload:  document.NewMap(),
	}
	for _, f := range n.Fields() {
		switch f.Key {
		case shape.SchemaKey, "apiVersion", "kind", "metadata", "producer":
		default:
			a.Payload.Add(f)
		}
	}
	return a, nil
}

// NewArtifact builds an artifact document from a driver's result.
func NewArtifact(gvk GVK, name string, producer Producer, payload *document.Node) (*Artifact, error) {
	if gvk.APIVersion != ArtifactAPI {
		return nil, fmt.Errorf("%s is not an artifact type", gvk)
	}
	a := &Artifact{Kind: gvk.Kind, Name: name, Producer: producer, Payload: payload}
	return artifactFromNode("", a.Node())
}

// GVK names the document type.
func (a *Artifact) GVK() GVK { return GVK{ArtifactAPI, a.Kind} }

// Node returns the whole document in written order, "$schema" included.
func (a *Artifact) Node() *document.Node {
	return document.NewMap(append([]document.Field{
		document.NewField(shape.SchemaKey, document.NewString(SchemaURL(a.GVK(), NoProfile)))}, a.ReferenceValue().Fields()...)...)
}

// ReferenceValue is the value that fromArtifact points into: the document without "$schema".
func (a *Artifact) ReferenceValue() *document.Node {
	n := document.NewMap(envelope(a.GVK(), NoProfile, document.NewMap(document.NewField("name", document.NewString(a.Name))))[1:]...)
	n.Add(document.NewField("producer", a.Producer.node()))
	if a.Payload != nil {
		n.Add(a.Payload.Fields()...)
	}
	return n
}

// Encode writes the document.
func (a *Artifact) Encode(f document.Format) ([]byte, error) { return document.Encode(f, a.Node()) }

// An ArtifactDescriptor is a Receipt's entry for an artifact.
type ArtifactDescriptor struct {
	// Name is the key in status.artifacts.
	Name string
	GVK  GVK
	// Path is relative to the root of the observed tree.
	Path string
	// Digest is "sha256:" and the hash of the file's bytes.
	Digest    string
	MediaType string
}

// Describe returns the descriptor of an artifact and the bytes of its file.
func (a *Artifact) Describe(f document.Format) (ArtifactDescriptor, []byte, error) {
	data, err := a.Encode(f)
	if err != nil {
		return ArtifactDescriptor{}, nil, err
	}
	path := ArtifactPath(a.Producer.QualifiedName, a.Name, f)
	return ArtifactDescriptor{a.Name, a.GVK(), path, ContentHash(data), MediaType(a.Kind, path)}, data, nil
}

// MediaType returns the media type of an artifact file: a .yml file counts as YAML.
func MediaType(kind, path string) string {
	base := map[string]string{
		"ContainerImages": "application/vnd.gitopsctr.container-images.v1",
		"FrontendBundle":  "application/vnd.gitopsctr.frontend-bundle.v1",
	}[kind]
	if document.FormatOf(path) == document.JSON {
		return base + "+json"
	}
	return base + "+yaml"
}

func descriptorsOf(n *document.Node) []ArtifactDescriptor {
	var all []ArtifactDescriptor
	for _, f := range n.Fields() {
		v := f.Value
		all = append(all, ArtifactDescriptor{
			f.Key, GVK{v.Get("apiVersion").Str(), v.Get("kind").Str()}, v.Get("path").Str(),
			v.Get("digest").Str(), v.Get("mediaType").Str(),
		})
	}
	return all
}

func descriptorsNode(all []ArtifactDescriptor) *document.Node {
	n := document.NewMap()
	for _, a := range all {
		n.Add(document.NewField(a.Name, document.NewMap(
			document.NewField("apiVersion", document.NewString(a.GVK.APIVersion)),
			document.NewField("kind", document.NewString(a.GVK.Kind)),
			document.NewField("path", document.NewString(a.Path)),
			document.NewField("digest", document.NewString(a.Digest)),
			document.NewField("mediaType", document.NewString(a.MediaType)))))
	}
	return n
}

var descriptorShape = shape.Object("Where an artifact is.",
	shape.Required("apiVersion", shape.Text(NonEmptyRule), "API version of the artifact."),
	shape.Required("kind", shape.Text(kindName), "Kind of the artifact."),
	shape.Required("path", shape.Text(portablePath), "Path in the observed tree."),
	shape.Required("digest", shape.Text(sha256Digest), "Digest of the file's bytes."),
	shape.Required("mediaType", shape.AnyText, "Media type of the file."))

// descriptorOf returns the shape of a descriptor that accepts only one type of artifact.
func descriptorOf(gvk GVK) *shape.Shape {
	s := *descriptorShape
	s.Fields = append([]shape.Field(nil), s.Fields...)
	s.Fields[0].Shape = shape.OneOf(gvk.APIVersion)
	s.Fields[1].Shape = shape.OneOf(gvk.Kind)
	return &s
}

var producerShape = shape.Object("The Unit, and the exact source of it, that published the artifact.",
	shape.Required("apiVersion", shape.OneOf(UnitAPI), "API version of the Unit."),
	shape.Required("kind", shape.Text(kindName), "Kind of the Unit."),
	shape.Required("name", shape.Text(NameRule), "Local name of the Unit."),
	shape.Required("qualifiedName", shape.Text(QualifiedNameRule), "NAME, or STACK/NAME."),
	shape.Required("driverVersion", shape.AnyInteger, "Version of the driver's behaviour."),
	shape.Required("sourceRevision", shape.Text(ObjectIDRule), "Commit of the source, or 40 zeros for a Unit without one."),
	shape.Required("inputHashVersion", shape.Integer(1, 0), "Version of the input hash."),
	shape.Required("inputHash", shape.Text(sha256Digest), "Input hash of the Unit."))

var artifactShapes = map[string]*shape.Shape{
	"ContainerImages": artifactShape("ContainerImages", "Images that an OciImages Unit published.",
		shape.Required("images", shape.Table("Images by target.", nil,
			shape.Object("", shape.Required("uri", shape.AnyText, "The image, by digest."))), "One image for each target of the Unit.")),
	"FrontendBundle": artifactShape("FrontendBundle", "The bundle that a ViteOciBundle Unit published.",
		shape.Required("bundle", shape.Object("The bundle.",
			shape.Required("uri", shape.AnyText, "The bundle, by digest."),
			shape.Required("artifactType", shape.AnyText, "Its OCI artifact type.")), "The bundle.")),
}

func artifactShape(kind, doc string, payload shape.Field) *shape.Shape {
	return envelopeShape(GVK{ArtifactAPI, kind}, doc, authoredMetadataShape(NameRule),
		shape.Required("producer", producerShape, "The Unit that published it."), payload)
}
