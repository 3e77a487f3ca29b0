package records

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// An Approval records that one merge approved a whole change behind the change gate, including Units that still wait for their producers.
// Without it, each of those Units would need another pull request once its inputs are known. The record exists until the last of them has
// its desired document. Other implementations ignore it, and drop it with their next apply.
type Approval struct {
	// SourceRevision is the commit whose documents are approved.
	SourceRevision string `json:"sourceRevision"`
	// ObservedRevision is the observed commit that the proposal was built from, or "".
	ObservedRevision string `json:"observedRevision" document:"nullzero"`
	// Files are the paths of the approved documents, sorted. Empty means all documents of the environment.
	Files []string `json:"files" document:"nullzero"`
	// Partition is the partition that the documents define, or "".
	Partition string `json:"partition" document:"nullzero"`
	// Levels are the changed Units in dependency order, starting with those in the merge itself. Each level is sorted.
	Levels [][]string `json:"levels"`
}

// DecodeApproval reads .gitopsctr/approval.json.
func DecodeApproval(file string, data []byte) (*Approval, error) {
	return decodeRecord[Approval](file, data, approvalShape)
}

// Encode writes the file.
func (a *Approval) Encode() ([]byte, error) {
	record := struct {
		Approval
		Covers string `json:"covers"`
	}{*a, "chain"}
	if len(a.Files) == 0 {
		record.Files = nil
	}
	return encodeRecord("ChangeApproval", record)
}

// LevelOf returns the highest level of the given Units, counted from 1, or 0 if none is listed.
func (a *Approval) LevelOf(units []string) int {
	for i, level := range slices.Backward(a.Levels) {
		if slices.ContainsFunc(units, func(name string) bool { return slices.Contains(level, name) }) {
			return i + 1
		}
	}
	return 0
}

var approvalShape = shape.Object("", needSchemaOne,
	shape.Required("kind", shape.OneOf("ChangeApproval"), ""),
	shape.Required("covers", shape.OneOf("chain"), ""),
	shape.Required("sourceRevision", shape.Text(resource.ObjectIDRule), ""),
	shape.Optional("observedRevision", shape.OrNull(shape.Text(resource.ObjectIDRule)), ""),
	shape.Optional("files", shape.OrNull(shape.List(shape.Text(resource.SourcePathRule))), ""),
	shape.Optional("partition", shape.OrNull(shape.AnyText), ""),
	shape.Required("levels", shape.List(shape.List(shape.Text(resource.QualifiedNameRule))), ""))
