package resource

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// A UnitKind describes a kind independently of its driver (docs/spec/units.md). Each has a file kind_*.go and an entry in unitKinds.
//
// A Unit takes three forms, and a kind declares a shape for each. Users write the authored spec, which may contain references to other
// Units. The builder resolves them and publishes the desired spec. The driver deploys that, and its result is stored in a Receipt.
type UnitKind struct {
	Kind string
	// Driver and DriverVersion enter the input hash and desired documents.
	Driver        string
	DriverVersion int
	// Artifacts are the artifacts that every Receipt of the kind describes, by name; most kinds have none.
	Artifacts map[string]GVK
	// Scaffold is the text of a new document of the kind.
	Scaffold Scaffold
	// TextValues is the pointer, below spec, of a mapping whose values the tool receives as text, or "".
	TextValues string
	// CanBeTest is set if a Unit of the kind with rerunAfter and without consumers is a test, which belongs to the service that it tests.
	CanBeTest bool
	// OutputsField is the dotted path of the field that lists the outputs to record, or "".
	OutputsField string
	// OutputsInState is set if the kind's tool keeps all outputs, recorded or not.
	OutputsInState bool

	// added marks a kind that the Python implementation does not have.
	added  bool
	shapes unitShapes
	// instructions are fields of the authored spec, such as existing, that only direct the builder. See withInstructions.
	instructions []shape.Field
	// templates are the places of the authored spec that may hold references, in the order in which they are resolved.
	templates []templatePlace
	// materializes reports that the kind renders files, such as Kubernetes manifests, and publishes them beside its desired document.
	materializes bool
	// publishedOnly reports whether a Unit with this spec is only published, so that no driver deploys it. It is nil if a driver deploys
	// every Unit of the kind.
	publishedOnly func(spec *document.Node) bool
	// checkResult and checkArtifact, if set, check a reference's pointer against the producer's spec. They are called only for a
	// non-empty pointer that the shape of the result or artifact allows.
	checkResult   func(spec *document.Node, pointer string, tokens []string) error
	checkArtifact func(spec *document.Node, pointer string, tokens []string) error
}

// A Scaffold is the text of a new Unit of a kind. NAME stands for the Unit's name, REGISTRY for the registry and the path that the
// repository publishes below, and BUNDLE for the Unit that makes its bundle. MANIFESTS is the prefix of Kubernetes manifests below the
// source. IMAGE and VALUES stand for whole fields: the origin of an image, and the values of a chart.
type Scaffold struct {
	// HasSource is set if a new Unit gets spec.source.
	HasSource bool
	// Spec holds the lines after spec.source, indented by two spaces.
	Spec string
}

// unitShapes are the shapes of one Unit kind: its authored and desired spec, and the result in its Receipts.
type unitShapes struct{ authored, desired, result *shape.Shape }

// A templatePlace is a part of an authored spec that may contain references. typed is its shape, or nil if it is free-form.
type templatePlace struct {
	path  []string
	typed *shape.Shape
}

// unitKinds are the installed kinds in code point order.
var unitKinds = []*UnitKind{&command, &frontendS3Cloudfront, &helmRelease, &kubernetesManifests, &ociImages, &terraform, &viteOciBundle}

// UnitKindOf returns the description of a Unit kind, or false if the kind is unknown.
func UnitKindOf(kind string) (UnitKind, bool) {
	if k := unitKindOf(kind); k != nil {
		return *k, true
	}
	return UnitKind{}, false
}

func unitKindOf(kind string) *UnitKind {
	for _, k := range unitKinds {
		if k.Kind == kind {
			return k
		}
	}
	return nil
}

// ToolAdvice says how a Unit runs a tool that users take for a kind, such as Terragrunt. It returns "" for any other name.
func ToolAdvice(kind string) string {
	switch strings.ToLower(kind) {
	case "terragrunt":
		return "use the kind Terraform, and set spec.terraform.terragrunt to {}"
	case "opentofu", "tofu":
		return "use the kind Terraform, and set spec.terraform.tool to opentofu"
	}
	return ""
}

// UnitKinds lists the installed Unit kinds in code point order.
func UnitKinds() []string {
	names := make([]string, len(unitKinds))
	for i, k := range unitKinds {
		names[i] = k.Kind
	}
	return names
}

// Reconciles reports whether a driver runs for a Unit of this kind and spec. Otherwise the Unit is only published: its state is
// MATERIALIZED and it never has a Receipt.
func (k UnitKind) Reconciles(spec *document.Node) bool {
	return k.publishedOnly == nil || !k.publishedOnly(spec)
}

// Materializes reports whether the kind publishes rendered files, its payload, beside its desired document.
func (k UnitKind) Materializes() bool { return k.materializes }

// withInstructions returns the shape of an authored spec with the fields that only direct the builder, such as movedFrom. They are
// part of neither the input hash nor the desired spec, so that adding or removing one deploys nothing.
func (k UnitKind) withInstructions(spec *shape.Shape) *shape.Shape {
	extended := *spec
	extended.Fields = slices.Concat(spec.Fields, k.instructions, []shape.Field{movedFromField})
	return &extended
}

func shapesOf(kind string) unitShapes {
	if k := unitKindOf(kind); k != nil {
		return k.shapes
	}
	return unitShapes{authored: shape.NoMembers, desired: shape.NoMembers, result: shape.NoMembers}
}

// node returns the value at this place of a spec. If the place has a shape, the value is in normal form.
func (t templatePlace) node(spec *document.Node) *document.Node {
	n := spec.Path(t.path...)
	if t.typed != nil && !n.IsNull() {
		return shape.Complete(t.typed, n)
	}
	return n
}

func (t templatePlace) pointer() string { return "/" + strings.Join(t.path, "/") }

// declared checks that the second token of a pointer, such as id in /outputs/id, is one of the names that a producer's spec lists.
// otherwise is the start of the error message.
func declared(pointer string, tokens, names []string, otherwise string) error {
	if len(tokens) < 2 || slices.Contains(names, tokens[1]) {
		return nil
	}
	listed := "none"
	if len(names) > 0 {
		listed = fmt.Sprintf("%q", names)
	}
	return &document.PointerError{Pointer: pointer, Token: tokens[1], Index: 1, Reason: otherwise + " " + listed}
}

// HasPrepare reports whether Units of a kind accept spec.prepare.
func HasPrepare(kind string) bool { return shapesOf(kind).authored.Field("prepare") != nil }
