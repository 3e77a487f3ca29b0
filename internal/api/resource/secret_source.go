package resource

import (
	"slices"
	"strconv"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// A SecretSource names the place from which a secret is read when a driver runs (docs/spec/units.md). At most one field is set, and the
// zero value stands for an absent source. It is comparable.
type SecretSource struct {
	// Variable is a variable of the job. Documents write it as a plain string.
	Variable string
	Output   OutputSource `json:"fromOutput"`
	Sops     SopsSource   `json:"fromSops"`
}

// An OutputSource is an output of another Unit, which need not be recorded in its Receipt.
type OutputSource struct {
	Environment string `json:"environment"`
	Unit        string `json:"unit"`
	Name        string `json:"name"`
	Pointer     string `json:"pointer"`
}

// Producer returns the Unit's qualified name, or its external name if it is in another environment.
func (o OutputSource) Producer() string { return ExternalName(o.Environment, o.Unit) }

// A SopsSource is a value in a SOPS-encrypted file. File is relative to source.path, and an empty Pointer selects its whole text.
type SopsSource struct {
	File    string `json:"file"`
	Pointer string `json:"pointer"`
}

// DecodeNode implements document.Decoder.
func (s *SecretSource) DecodeNode(n *document.Node) {
	*s = SecretSource{Variable: n.Str(), Output: document.As[OutputSource](n.Get("fromOutput")), Sops: document.As[SopsSource](n.Get("fromSops"))}
}

// IsZero reports whether the source is absent.
func (s SecretSource) IsZero() bool { return s == SecretSource{} }

// String names the source for messages. Different sources have different names.
func (s SecretSource) String() string {
	switch {
	case s.Output.Unit != "":
		return "the output " + s.Output.Name + s.Output.Pointer + " of " + s.Output.Producer()
	case s.Sops.Pointer != "":
		return s.Sops.Pointer + " in " + s.Sops.File
	case s.Sops.File != "":
		return "the file " + s.Sops.File
	}
	return s.Variable
}

// secretSource is the shape of a SecretSource. A kind may use it anywhere in its spec outside free-form values, at the same place
// in the authored and the desired shape. The controller finds it there, orders the Units and resolves it for the driver.
var secretSource = &shape.Shape{Kind: shape.UnionKind, Name: "secretSource", Elem: shape.Text(envNameRule),
	Doc: "A secret that is read when the Unit runs and never stored: the name of a variable of the job, fromOutput or fromSops.",
	Variants: []shape.Variant{
		shape.Case("fromOutput", shape.Object("An output of another Unit, read from its state.",
			shape.Required("fromOutput", shape.Object("",
				shape.Omitted("environment", shape.Text(NameRule), "The environment of that Unit. Default: this environment."),
				shape.Required("unit", shape.Text(QualifiedNameRule), "The Terraform Unit that is read: NAME, or STACK/NAME."),
				shape.Required("name", shape.Text(NonEmptyRule), "The name of the output. It need not be in observeOutputs."),
				shape.Omitted("pointer", shape.Text(jsonPointer), "JSON Pointer into the output's value. Default: the whole value."),
			), "An output of another Unit, which is deployed first. This Unit runs again when it changes."))),
		shape.Case("fromSops", shape.Object("A value in a SOPS-encrypted file.",
			shape.Required("fromSops", shape.Object("",
				shape.Required("file", shape.Text(moduleRelativePath), "The encrypted file, relative to source.path."),
				shape.Omitted("pointer", shape.Text(jsonPointer),
					"JSON Pointer into the decrypted document, for example /password. Default: the whole file."),
			), "A value in a SOPS-encrypted file. This Unit runs again when the file changes."))),
	}}

// A SecretUse is a secret source at its place in a spec.
type SecretUse struct {
	SecretSource
	// At is the JSON Pointer below spec, for example /secretEnv/API_KEY.
	At   string
	Node *document.Node
}

// SecretsOf returns the secret sources of an authored, desired or templated spec, in document order.
func SecretsOf(kind string, spec *document.Node) (uses []SecretUse) {
	eachSecret(shapesOf(kind).authored, make([]string, 0, 8), spec, func(path []string, n *document.Node) {
		if source := document.As[SecretSource](n); !source.IsZero() {
			at := (&shape.Checker{Path: path}).Pointer()
			uses = append(uses, SecretUse{SecretSource: source, At: at, Node: n})
		}
	})
	return uses
}

// OutputsRead returns the secret sources of a spec that are outputs of Units.
func OutputsRead(kind string, spec *document.Node) []SecretUse {
	return slices.DeleteFunc(SecretsOf(kind, spec), func(use SecretUse) bool { return use.Output.Unit == "" })
}

// OutputProducers returns the Units whose outputs a spec reads as secrets, including those of other environments, sorted.
func OutputProducers(kind string, spec *document.Node) (names []string) {
	for _, use := range OutputsRead(kind, spec) {
		names = append(names, use.Output.Producer())
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// RenameProducers returns a copy of spec in which the producer of each fromOutput is replaced by the result of rename.
func RenameProducers(kind string, spec *document.Node, rename func(environment, unit string) (string, string)) *document.Node {
	for _, use := range OutputsRead(kind, spec) {
		environment, unit := rename(use.Output.Environment, use.Output.Unit)
		if ExternalName(environment, unit) == use.Output.Producer() {
			continue
		}
		target := use.Node.Get("fromOutput")
		renamed := *target.Get("unit")
		renamed.Text = unit
		target = target.With("unit", &renamed)
		if environment == "" {
			target = target.Without("environment")
		}
		spec = spec.WithAt(use.At, use.Node.With("fromOutput", target))
	}
	return spec
}

// LocalizeOutputs removes the field environment from each fromOutput that names the given one.
func LocalizeOutputs(kind string, spec *document.Node, own string) *document.Node {
	return RenameProducers(kind, spec, func(environment, unit string) (string, string) {
		if environment == own {
			environment = ""
		}
		return environment, unit
	})
}

// eachSecret calls visit for each secret source in n. It tolerates nodes that do not fit the shape, because a template may have a
// parameter anywhere. It runs for every Unit of every state, so it passes the path as tokens instead of joining them.
func eachSecret(s *shape.Shape, at []string, n *document.Node, visit func(at []string, n *document.Node)) {
	switch {
	case s == nil || n.IsNull():
	case s.Name == secretSource.Name:
		visit(at, n)
	case s.Kind == shape.UnionKind:
		eachSecret(s.Choose(n), at, n, visit)
	case s.Kind == shape.TypedKind:
		eachSecret(s.Elem, at, n, visit)
	case s.Kind == shape.ListKind:
		for i, item := range n.Items() {
			eachSecret(s.Elem, append(at, strconv.Itoa(i)), item, visit)
		}
	case s.Kind == shape.ObjectKind, s.Kind == shape.TableKind:
		for _, f := range n.Fields() {
			below := s.Elem
			if declared := s.Field(f.Key); declared != nil {
				below = declared.Shape
			}
			if below != nil && below.Kind != shape.TextKind {
				eachSecret(below, append(at, f.Key), f.Value, visit)
			}
		}
	}
}
