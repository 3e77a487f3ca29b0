package resource

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// The collections of the desired and observed refs (docs/spec/documents.md).
const (
	UnitsPath            = "units"           // desired Units; on the observed ref, Receipts
	StacksPath           = "stacks"          // desired Stacks
	StackTemplatesPath   = "stack-templates" // desired StackTemplates
	ArtifactsPath        = "artifacts"       // artifacts, on the observed ref
	MaterializedPath     = "materialized"    // payloads
	PromotionStem        = "promotion"       // the Promotion, with a suffix
	BlocksPath           = ".gitopsctr/transition-blocks.json"
	CleanupPath          = ".gitopsctr/cleanup/units"
	TombstonesPath       = ".gitopsctr/incarnations/resources"
	ContextsPath         = ".gitopsctr/projection-contexts"
	AttemptsPath         = ".gitopsctr/attempts/units"    // on the observed ref
	DeploymentsPath      = ".gitopsctr/deployments/units" // on the observed ref
	TeardownsPath        = ".gitopsctr/teardowns/units"
	LeasesPath           = ".gitopsctr/effect-leases/units"
	LeaseStorePath       = ".gitopsctr/effect-leases/.store"
	ApprovalPath         = ".gitopsctr/approval.json" // not in the Python implementation
	ServicesPath         = ".gitopsctr/services.json"
	ExternalReceiptsPath = ".gitopsctr/external-receipts.json"
)

// DelayedPath has the next files of delayed Units. It lies among the reference records, because every release rebuilds that directory
// when it applies documents, and copies the others. So no delayed file outlives a newer commit.
const DelayedPath = ".gitopsctr/references/.delayed"

// DelayedDir returns the prefix below which a direct Unit's next files are stored while external manifests wait for a dependency.
func DelayedDir(unit string) string { return DelayedPath + "/" + unit + "/" }

// UnitPath returns the path of a desired Unit, which is also that of its Receipt on the observed branch.
func UnitPath(qualified string, f document.Format) string {
	return UnitsPath + "/" + qualified + f.Suffix()
}

// ArtifactPath returns the path of an artifact on the observed ref.
func ArtifactPath(qualified, name string, f document.Format) string {
	return ArtifactsPath + "/" + qualified + "/" + name + f.Suffix()
}

// Representations returns the possible paths of a document, in lookup order.
func Representations(stem string) []string {
	return []string{stem + ".yaml", stem + ".yml", stem + ".json"}
}

// A DuplicateRepresentationError says that one document exists in several formats.
type DuplicateRepresentationError struct {
	// Paths are the files of the document, sorted.
	Paths []string
}

func (e *DuplicateRepresentationError) Error() string {
	return fmt.Sprintf("one document in several files: %s; remove all but one", strings.Join(e.Paths, ", "))
}

// Representation returns the path under which a document exists, or "" if it does not exist. stem is the path without a suffix. It
// returns a *DuplicateRepresentationError if the document exists with several suffixes.
func Representation(stem string, exists func(path string) bool) (string, error) {
	var found []string
	for _, p := range Representations(stem) {
		if exists(p) {
			found = append(found, p)
		}
	}
	switch len(found) {
	case 0:
		return "", nil
	case 1:
		return found[0], nil
	}
	slices.Sort(found)
	return "", &DuplicateRepresentationError{found}
}

// QualifiedNameOf returns the qualified name of the document at a path, or false if the path is not a document of the collection.
func QualifiedNameOf(path, collection string) (string, bool) {
	rest, ok := strings.CutPrefix(path, collection+"/")
	if !ok {
		return "", false
	}
	for _, suffix := range []string{".yaml", ".yml", ".json"} {
		if name, ok := strings.CutSuffix(rest, suffix); ok {
			return name, isQualifiedName(name)
		}
	}
	return "", false
}

// LocalName returns the last segment of a qualified name.
func LocalName(qualified string) string { return qualified[strings.LastIndexByte(qualified, '/')+1:] }

// StackOf returns the Stack in a qualified Unit name, or "" for a Unit outside a Stack.
func StackOf(qualified string) string {
	stack, _, owned := strings.Cut(qualified, "/")
	if !owned {
		return ""
	}
	return stack
}

// Index maps the qualified names of a collection to their paths. It returns a *DuplicateRepresentationError for a document with several
// files, and a *document.Error for an invalid name.
func Index(paths []string, collection string) (map[string]string, error) {
	found := map[string]string{}
	for _, p := range paths {
		name, ok := QualifiedNameOf(p, collection)
		switch {
		case name == "":
			continue
		case !ok:
			return nil, &document.Error{File: p, Message: shape.Quote(name) + " is not " + QualifiedNameRule.Description, Fix: "rename or remove the file"}
		}
		if other, twice := found[name]; twice {
			pair := []string{other, p}
			slices.Sort(pair)
			return nil, &DuplicateRepresentationError{pair}
		}
		found[name] = p
	}
	return found, nil
}

// CheckPath checks that a document's local name matches its qualified name.
func CheckPath(file, qualified, local string) error {
	if LocalName(qualified) == local {
		return nil
	}
	return &document.Error{File: file, Pointer: "/metadata/name",
		Message: fmt.Sprintf("must be %s, the name of the file, not %s", shape.Quote(LocalName(qualified)), shape.Quote(local))}
}
