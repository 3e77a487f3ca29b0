package resource

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// An Approval is what a desired branch behind a change gate records of a change that one merge approves as a whole, although some of
// its Units wait for others. It is there until the last of them has its document. It lies among the control files, where other
// implementations ignore it, and drop it with their next apply.
type Approval struct {
	// SourceRevision is the commit whose documents are approved.
	SourceRevision string
	// ObservedRevision is the evidence that the proposal was made with, "" for none.
	ObservedRevision string
	// Files are the documents, sorted; none are all of the environment's own.
	Files []string
	// Partition is the one that the documents are all of, "" for none.
	Partition string
	// Levels are the Units that the change is about, those first that the merge itself brings; each list is sorted.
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

// LevelOf is the last level, counted from 1, that one of some Units is on; 0 when none is on any.
func (a *Approval) LevelOf(units []string) int {
	for i, level := range slices.Backward(a.Levels) {
		if slices.ContainsFunc(units, func(name string) bool { return slices.Contains(level, name) }) {
			return i + 1
		}
	}
	return 0
}

var approvalShape = object("", needSchemaOne,
	requiredField("kind", oneOf("ChangeApproval"), ""),
	requiredField("covers", oneOf("chain"), ""),
	requiredField("sourceRevision", text(objectID), ""),
	optionalField("observedRevision", orNull(text(objectID)), ""),
	optionalField("files", orNull(list(text(sourcePath))), ""),
	optionalField("partition", orNull(anyText), ""),
	requiredField("levels", list(list(text(qualifiedName))), ""))
