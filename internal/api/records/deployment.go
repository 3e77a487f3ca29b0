package records

import (
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// DeploymentPath returns the path of a Unit's deployment record.
func DeploymentPath(qualified string) string {
	return resource.DeploymentsPath + "/" + qualified + ".json"
}

// A Deployment holds the facts about a Unit's last successful run for which a Receipt has no field (docs/spec/records.md). The zero value
// stands for a missing record.
type Deployment struct {
	// UID is the UID of the Unit. It distinguishes the record from one that an older release left behind when it deleted an earlier Unit
	// of the same name.
	UID string `json:"uid"`
	// OutputGeneration counts the runs that changed outputs which the Receipt does not record, such as secrets. Consumers compare it to
	// notice such a change.
	OutputGeneration int64 `json:"outputGeneration"`
	// ChangeGeneration counts the runs after the first that changed something. Units that name this one in rerunAfter compare it.
	ChangeGeneration int64 `json:"changeGeneration"`
	// InputGenerations are the output generations of the Unit's producers when its driver started.
	InputGenerations Generations `json:"inputGenerations"`
	// State describes the tool's own state, in the driver's format.
	State string `json:"state"`
	// Deferred is the reason why part of the work was postponed, or "".
	Deferred string `json:"deferred"`
	// Repaired lists the earlier versions of the Unit's results that were replaced only by drift repairs, as Receipt blob IDs and
	// generation numbers. Any other run empties the list. It shows whether a consumer is out of date only because of a repair.
	Repaired []string `json:"repaired,omitzero"`
	// CheckoutVersion identifies how the source files were checked out for the run.
	CheckoutVersion CheckoutVersion `json:"checkoutVersion,omitzero"`
	// Reads are the files outside the Unit's inputs that its runs have read. They are nil if no run has observed its reads.
	Reads Reads `json:"reads,omitzero"`
	// SecretCounts has the number of secrets in each Terraform variable that is not sensitive. It is nil if they were not counted.
	SecretCounts map[string]int64 `json:"secretCounts,omitzero"`
	// Versions are those of the run's modules and providers. Unlike the ones in a Receipt, they also follow a run that keeps its Receipt.
	Versions Versions `json:"versions,omitzero"`
	// Rerun is the last successful run that kept the Unit's Receipt, or the zero value. The Receipt may have been replaced since.
	Rerun resource.RunStamp
}

// Reads maps paths of the repository to the IDs of the content that a run found there; see source.Index.RecordReads.
type Reads map[string]string

// A CheckoutVersion identifies the properties of a checkout that can affect a tool's result.
type CheckoutVersion int64

// The versions of a checkout.
const (
	// FirstCheckout gives files a fixed modification time in whole seconds, and has no Git repository for plain Terraform.
	FirstCheckout CheckoutVersion = iota
	// CurrentCheckout adds a fraction of a second to the modification time, and has the Git repository.
	CurrentCheckout
)

// Generations maps producers to their output generations. Generation 0 is left out.
type Generations map[string]int64

// RerunSuffix is appended to a Unit's name in a key of Generations if the Unit is listed in rerunAfter.
const RerunSuffix = "@changes"

// Empty reports whether all fields except UID are unset, which makes the record equivalent to a missing one.
func (d Deployment) Empty() bool {
	noGenerations := d.OutputGeneration == 0 && d.ChangeGeneration == 0 && len(d.InputGenerations) == 0
	noDetails := d.State == "" && d.Deferred == "" && len(d.Repaired) == 0 && d.Rerun == resource.RunStamp{} && d.SecretCounts == nil
	noFiles := d.CheckoutVersion == FirstCheckout && d.Reads == nil && d.Versions.Empty()
	return noGenerations && noDetails && noFiles
}

// DecodeDeployment reads a deployment record.
func DecodeDeployment(file string, data []byte) (Deployment, error) {
	n, err := decodeControl(file, data, deploymentShape)
	if err != nil {
		return Deployment{}, err
	}
	d := document.As[Deployment](n)
	d.Rerun = resource.RunStamp{Time: n.Get("rerunTime").Str(), URL: n.Get("rerunUrl").Str()}
	return d, nil
}

// Encode returns the content of the record's file.
func (d Deployment) Encode() ([]byte, error) {
	if len(d.Repaired) == 0 {
		d.Repaired = nil
	}
	fields := append([]document.Field{schemaOne, controlKind("UnitDeployment")}, document.From(d).Fields()...)
	if d.Rerun != (resource.RunStamp{}) {
		fields = append(fields, document.NewField("rerunTime", document.NewString(d.Rerun.Time)),
			document.NewField("rerunUrl", document.NewString(d.Rerun.URL)))
	}
	return encodeControl(fields...)
}

// deploymentShape accepts unknown fields, so that this release can read the records of later ones.
var deploymentShape = shape.Open(shape.Object("", needSchemaOne,
	shape.Required("kind", shape.OneOf("UnitDeployment"), ""),
	shape.Required("uid", shape.AnyText, ""),
	shape.Required("outputGeneration", shape.AnyInteger, ""),
	shape.Default("changeGeneration", shape.AnyInteger, document.NewInt(0), ""),
	shape.Required("inputGenerations", shape.Table("", nil, shape.AnyInteger), ""),
	shape.Omitted("repaired", shape.List(shape.AnyText), ""),
	shape.Omitted("checkoutVersion", shape.AnyInteger, ""),
	shape.Omitted("reads", shape.Table("", nil, shape.AnyText), ""),
	shape.Omitted("secretCounts", shape.Table("", nil, shape.AnyInteger), ""),
	shape.Omitted("versions", versionsShape, ""),
	shape.Omitted("rerunTime", shape.AnyText, ""),
	shape.Omitted("rerunUrl", shape.AnyText, ""),
	shape.Required("state", shape.AnyText, ""),
	shape.Required("deferred", shape.AnyText, "")))
