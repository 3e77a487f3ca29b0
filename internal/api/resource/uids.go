package resource

import (
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/lists"
)

// A UnitProvenance holds the inputs of a new root Unit's UID (docs/spec/digests.md).
type UnitProvenance struct {
	Kind, Name string
	// Source is the desired source, nil for a Unit without a source.
	Source *Source
	// SourceRevision is the applied commit, "" for none.
	SourceRevision string
	// FinalizedUIDs are the UIDs of deleted Units with the same kind and qualified name, from their tombstones, in any order.
	FinalizedUIDs []string
}

// UID returns the UID of the new Unit.
func (p UnitProvenance) UID() string {
	return document.UID(canonical(
		document.NewField("apiVersion", document.NewString(UnitAPI)),
		document.NewField("kind", document.NewString(p.Kind)),
		document.NewField("name", document.NewString(p.Name)),
		document.NewField("source", p.Source.Node()),
		document.NewField("sourceRevision", document.TextOrNull(p.SourceRevision)),
		document.NewField("finalizedUids", document.NewStrings(lists.Union(p.FinalizedUIDs)))))
}

// RootUID returns the UID of a new Stack or StackTemplate. finalized are the UIDs of its earlier incarnations.
func RootUID(kind, name, sourceRevision string, finalized []string) string {
	provenance := canonical(
		document.NewField("apiVersion", document.NewString(CoreAPI)),
		document.NewField("kind", document.NewString(kind)),
		document.NewField("name", document.NewString(name)),
		document.NewField("sourceRevision", document.TextOrNull(sourceRevision)))
	if len(finalized) > 0 {
		provenance += "\x00reincarnations:" + strings.Join(lists.Union(finalized), "\x00")
	}
	return document.UID(provenance)
}

// OwnedUID returns the UID of a Unit that a Stack owns. It depends neither on its kind nor on its source.
func OwnedUID(name, stack, stackUID string) string {
	return document.UID(canonical(
		document.NewField("apiVersion", document.NewString(UnitAPI)),
		document.NewField("kind", document.NewString("generated")),
		document.NewField("name", document.NewString(name)),
		document.NewField("stack", document.NewString(stack)),
		document.NewField("stackUid", document.NewString(stackUID))))
}

// SuccessorUID returns the UID of a Unit that is added to its Stack again after its deletion. finalized is the UID that it had before.
func SuccessorUID(finalized string) string {
	return document.UID(canonical(document.NewField("successorOf", document.NewString(finalized))))
}

// DocumentUID returns the UID of a Unit that was given to apply in desired form.
func DocumentUID(doc *document.Node) string {
	return document.UID(document.SHA256Hex(document.CanonicalJSON(doc)))
}

func canonical(fields ...document.Field) string {
	return string(document.CanonicalJSON(document.NewMap(fields...)))
}
