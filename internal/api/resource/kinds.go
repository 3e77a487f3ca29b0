// Package resource holds the typed documents of gitopsctr: their kinds, names, addresses and metadata, strict decoding and canonical
// encoding, digests and UIDs (docs/spec/documents.md). It knows no git, no drivers and no file access. The controller's hidden
// records are in package records.
package resource

// API versions of the documents (docs/spec/documents.md).
const (
	CoreAPI     = "gitopsctr.io/v1"
	UnitAPI     = "unit.gitopsctr.io/v1"
	ArtifactAPI = "artifact.gitopsctr.io/v1"
)

// A GVK names a document type, as apiVersion and kind do in the document.
type GVK struct {
	APIVersion string `json:"apiVersion" document:"nullzero"`
	Kind       string `json:"kind" document:"nullzero"`
}

// String returns "apiVersion/Kind".
func (g GVK) String() string { return g.APIVersion + "/" + g.Kind }
