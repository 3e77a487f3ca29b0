package resource

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// An Approval records a gated change that one merge approves as a whole, although some of its Units still wait. It exists until the last of
// them has its document. Other implementations ignore it and drop it with their next apply.
type Approval struct {
	// SourceRevision is the commit whose documents are approved.
	SourceRevision string
	// ObservedRevision is the observed commit that the proposal was built from, or "".
	ObservedRevision string
	// Files are the documents, sorted. Empty means all documents of the environment.
	Files []string
	// Partition is the partition that the documents define, or "".
	Partition string
	// Levels are the changed Units in dependency order, starting with those in the merge itself. Each level is sorted.
	Levels [][]string
}

// DecodeApproval reads .gitopsctr/approval.json.
func DecodeApproval(file string, data []byte) (*Approval, error) {
	n, err := decodeControl(file, data, approvalShape)
	if err != nil {
		return nil, err
	}
	a := &Approval{SourceRevision: n.Get("sourceRevision").Str(), ObservedRevision: n.Get("observedRevision").Str(),
		Partition: n.Get("partition").Str()}
	if files := n.Get("files"); !files.IsNull() {
		a.Files = files.Strs()
	}
	for _, level := range n.Get("levels").Items() {
		a.Levels = append(a.Levels, level.Strs())
	}
	return a, nil
}

// Encode writes the file.
func (a *Approval) Encode() ([]byte, error) {
	levels := &document.Node{Kind: document.List}
	for _, units := range a.Levels {
		levels.Append(document.NewStrings(units))
	}
	files := document.NewNull()
	if len(a.Files) > 0 {
		files = document.NewStrings(a.Files)
	}
	return encodeControl(schemaOne, controlKind("ChangeApproval"),
		document.NewField("covers", document.NewString("chain")),
		document.NewField("sourceRevision", document.NewString(a.SourceRevision)),
		document.NewField("observedRevision", nullable(a.ObservedRevision)),
		document.NewField("files", files),
		document.NewField("partition", nullable(a.Partition)),
		document.NewField("levels", levels))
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
	shape.Required("sourceRevision", shape.Text(objectID), ""),
	shape.Optional("observedRevision", shape.OrNull(shape.Text(objectID)), ""),
	shape.Optional("files", shape.OrNull(shape.List(shape.Text(sourcePath))), ""),
	shape.Optional("partition", shape.OrNull(shape.AnyText), ""),
	shape.Required("levels", shape.List(shape.List(shape.Text(qualifiedName))), ""))
