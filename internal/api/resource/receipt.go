package resource

import (
	"maps"
	"slices"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// A Receipt records that one version of a desired Unit was deployed.
type Receipt struct {
	// File is where it was read from, "" for a new one.
	File string
	// Subject is the Unit.
	Subject Subject
	// UnitBlob is the blob ID of the desired document that was applied. The Receipt is current as long as the desired Unit has this
	// ID.
	UnitBlob string
	// DesiredRevision is the commit of the desired branch that contained the document, or "" if it was not recorded.
	DesiredRevision string
	// ResolvedInputs is the Unit's spec.resolvedInputs without its null fields, or nil.
	ResolvedInputs *document.Node
	// Controller describes the run that wrote it; any mapping.
	Controller *document.Node
	// Result is the driver's result, complete and in written order.
	Result *document.Node
	// Artifacts are the descriptors of the Unit's artifacts, in written order.
	Artifacts []ArtifactDescriptor
}

// A Subject names the Unit of a Receipt.
type Subject struct {
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	// Name is the local name, the last part of QualifiedName.
	Name          string `json:"name"`
	QualifiedName string `json:"qualifiedName"`
}

// A Controller is the status.controller that this implementation writes.
type Controller struct {
	// Version is that of the program, Revision the commit of the source that ran it.
	Version    string    `json:"version"`
	Revision   string    `json:"revision"`
	ObservedAt time.Time `json:"observed_at"`
	// WorkflowURL is the CI run, "" outside of CI.
	WorkflowURL string `json:"workflow_url,omitzero"`
	// Lease is the token of the effect lease that the run held, or "". It proves that the run which took the lease has ended.
	Lease string `json:"lease,omitzero"`
}

// Node returns the written form.
func (c Controller) Node() *document.Node {
	c.ObservedAt = c.ObservedAt.UTC()
	return document.From(c)
}

// DecodeReceipt reads a Receipt. It returns all problems as document.Errors.
func DecodeReceipt(file string, data []byte) (*Receipt, error) {
	n, err := document.DecodeLenient(file, data)
	if err != nil {
		return nil, err
	}
	// Compact drops YAML anchors, which must not be copied into the documents that use the Receipt's values.
	return ReceiptFromNode(file, n.Compact())
}

// ReceiptFromNode reads a Receipt from a parsed document.
func ReceiptFromNode(file string, n *document.Node) (*Receipt, error) {
	if _, err := kindOf(file, n, CoreAPI, []string{"Receipt"}); err != nil {
		return nil, err
	}
	kind := n.Path("spec", "subject", "kind").Str()
	shapes, ok := unitDocuments[kind]
	if !ok {
		shapes.result = anyReceiptShape
	}
	if err := shape.Check(file, "", shapes.result, n); err != nil {
		return nil, err
	}
	if err := CheckLocalName(file, n, "name", "spec", "subject"); err != nil {
		return nil, err
	}
	if name, subject := n.Path("metadata", "name").Str(), n.Path("spec", "subject", "name").Str(); name != subject {
		return nil, errorAt(file, n, shape.Quote(name)+" is not the name of the subject, "+shape.Quote(subject), "", "metadata", "name")
	}
	return receiptOf(file, shape.Complete(shapes.result, n)), nil
}

func receiptOf(file string, n *document.Node) *Receipt {
	spec := n.Get("spec")
	status := n.Get("status")
	desired := spec.Get("desired")
	return &Receipt{
		File:            file,
		Subject:         document.As[Subject](spec.Get("subject")),
		UnitBlob:        desired.Get("unitBlob").Str(),
		DesiredRevision: desired.Get("revision").Str(),
		ResolvedInputs:  spec.Get("resolvedInputs"),
		Controller:      status.Get("controller"),
		Result:          status.Get("result"),
		Artifacts:       descriptorsOf(status.Get("artifacts")),
	}
}

// NewReceipt returns the Receipt of a Unit. It checks the result against the shape of the Unit's kind, and adds its defaults.
func NewReceipt(u *Unit, qualified, unitBlob, desiredRevision string, controller, result *document.Node,
	artifacts []ArtifactDescriptor) (*Receipt, error) {
	r := &Receipt{
		Subject:         Subject{UnitAPI, u.Kind, u.Metadata.Name, qualified},
		UnitBlob:        unitBlob,
		DesiredRevision: desiredRevision,
		Controller:      controller,
		Result:          result,
		Artifacts:       artifacts,
	}
	if inputs := u.ResolvedInputs().Node(); !inputs.IsNull() {
		r.ResolvedInputs = document.NewMap()
		for _, f := range inputs.Fields() {
			if !f.Value.IsNull() {
				r.ResolvedInputs.Add(f)
			}
		}
	}
	return ReceiptFromNode("", r.Node())
}

// Current reports whether the Receipt is about the desired document with that blob id.
func (r *Receipt) Current(unitBlob string) bool { return r.UnitBlob == unitBlob }

// Artifact returns the descriptor of an artifact.
func (r *Receipt) Artifact(name string) (ArtifactDescriptor, bool) {
	for _, a := range r.Artifacts {
		if a.Name == name {
			return a, true
		}
	}
	return ArtifactDescriptor{}, false
}

// Node returns the whole document in written order, "$schema" included.
func (r *Receipt) Node() *document.Node {
	gvk := GVK{r.Subject.APIVersion, r.Subject.Kind}
	desired := document.NewMap(document.NewField("unitBlob", document.NewString(r.UnitBlob)))
	if r.DesiredRevision != "" {
		desired.Add(document.NewField("revision", document.NewString(r.DesiredRevision)))
	}
	spec := document.NewMap(document.NewField("subject", document.From(r.Subject)), document.NewField("desired", desired))
	if !r.ResolvedInputs.IsNull() {
		spec.Add(document.NewField("resolvedInputs", r.ResolvedInputs))
	}
	status := document.NewMap(document.NewField("controller", r.Controller), document.NewField("result", r.Result))
	if len(r.Artifacts) > 0 {
		status.Add(document.NewField("artifacts", descriptorsNode(r.Artifacts)))
	}
	metadata := document.NewMap(document.NewField("name", document.NewString(r.Subject.Name)))
	return document.NewMap(envelope(GVK{CoreAPI, "Receipt"}, NoProfile, metadata)...).
		With(shape.SchemaKey, document.NewString(SchemaURL(gvk, Observed))).With("spec", spec).With("status", status)
}

// Encode writes the document. Receipts that exist are never written again: their blob ids are recorded elsewhere.
func (r *Receipt) Encode(f document.Format) ([]byte, error) { return document.Encode(f, r.Node()) }

// SemanticResult returns the part by which Receipts are compared: the result, and the artifacts without paths and media types.
func (r *Receipt) SemanticResult() *document.Node {
	n := r.Result
	if len(r.Artifacts) == 0 {
		return n
	}
	artifacts := document.NewMap()
	for _, a := range r.Artifacts {
		artifacts.Add(document.NewField(a.Name, document.NewMap(
			document.NewField("apiVersion", document.NewString(a.GVK.APIVersion)),
			document.NewField("kind", document.NewString(a.GVK.Kind)),
			document.NewField("digest", document.NewString(a.Digest)))))
	}
	return n.With("artifacts", artifacts)
}

// anyReceiptShape is the shape of Receipts in general; unitDocuments has those of each kind.
var anyReceiptShape = receiptDocument("The record of a successful deployment of one version of a Unit.",
	UnitKinds(), shape.AnyObject, shape.Table("Artifacts by name.", nil, descriptorShape))

// receiptShape returns the shape of the Receipts of one Unit kind. result is the shape of its driver's result.
func receiptShape(subject GVK, result *shape.Shape) *shape.Shape {
	artifacts := shape.Object("Artifacts by name.")
	kind, _ := UnitKindOf(subject.Kind)
	for _, name := range slices.Sorted(maps.Keys(kind.Artifacts)) {
		artifacts.Fields = append(artifacts.Fields, shape.Required(name, descriptorOf(kind.Artifacts[name]), "Where the artifact is."))
	}
	return receiptDocument("The record of a successful deployment of one "+subject.Kind+" Unit.",
		[]string{subject.Kind}, result, artifacts)
}

// receiptDocument returns the shape of a whole Receipt, given the kinds that it is for and the shapes that depend on them.
func receiptDocument(doc string, kinds []string, result, artifacts *shape.Shape) *shape.Shape {
	subject := shape.Object("The Unit.",
		shape.Required("apiVersion", shape.OneOf(UnitAPI), "API version of the Unit."),
		shape.Required("kind", shape.OneOf(kinds...), "Kind of the Unit."),
		shape.Required("name", shape.Text(NameRule), "Local name of the Unit."),
		shape.Required("qualifiedName", shape.Text(QualifiedNameRule), "NAME, or STACK/NAME."))
	published := shape.Omitted("artifacts", shape.OrNull(artifacts), "Artifacts by name; absent when the kind has none.")
	if artifacts.Kind == shape.ObjectKind && len(artifacts.Fields) > 0 {
		published = shape.Required("artifacts", artifacts, "Artifacts by name.")
	}
	resolved := shape.Object("Fingerprints of the referenced documents.")
	for _, f := range resolvedInputsShape.Fields {
		f.Shape = shape.OrNull(f.Shape)
		f.Presence = shape.IsOmitted
		resolved.Fields = append(resolved.Fields, f)
	}
	return envelopeShape(GVK{CoreAPI, "Receipt"}, doc, authoredMetadataShape(NameRule),
		shape.Required("spec", shape.Object("The deployed Unit and its inputs.",
			shape.Required("subject", subject, "The Unit."),
			shape.Required("desired", shape.Object("The desired document that was applied.",
				shape.Required("unitBlob", shape.Text(ObjectIDRule), "Git blob id of the desired document."),
				shape.Omitted("revision", shape.OrNull(shape.Text(ObjectIDRule)), "Commit of the desired ref that held it.")),
				"The desired document that was applied."),
			shape.Omitted("resolvedInputs", shape.OrNull(resolved), "Fingerprints of the referenced documents.")),
			"The deployed Unit and its inputs."),
		shape.Required("status", shape.Object("The outcome of the deployment.",
			shape.Required("controller", shape.AnyObject, "The controller that recorded the Receipt, and the time."),
			shape.Required("result", result, "The driver's result."),
			published), "The outcome of the deployment."))
}

// lastRunKey is the key of status.controller under which the Receipt of a skipped Unit names the run that produced its result.
const lastRunKey = "last_run"

// A RunStamp says when and where a driver ran.
type RunStamp struct {
	// Time is in RFC 3339 format.
	Time string
	// URL is the page of the workflow run, or "".
	URL string
}

// After reports whether a run ended later than another. An invalid time is earlier than all others.
func (s RunStamp) After(other RunStamp) bool {
	own, _ := time.Parse(time.RFC3339, s.Time)
	theirs, _ := time.Parse(time.RFC3339, other.Time)
	return own.After(theirs)
}

// Run returns the driver run that produced a Receipt's result.
func (r *Receipt) Run() RunStamp {
	run := r.Controller
	if run.Has(lastRunKey) {
		run = run.Get(lastRunKey)
	}
	return RunStamp{Time: run.Get("observed_at").Str(), URL: run.Get("workflow_url").Str()}
}

// WithLastRun returns the status.controller of a Receipt that repeats the result of an earlier run.
func WithLastRun(controller *document.Node, run RunStamp) *document.Node {
	stamp := document.NewMap(document.NewField("observed_at", document.NewString(run.Time)))
	if run.URL != "" {
		stamp = stamp.With("workflow_url", document.NewString(run.URL))
	}
	return controller.With(lastRunKey, stamp)
}
