package resource

import (
	"cmp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// The digests of docs/spec/digests.md. All are "sha256:" and 64 hexadecimal digits.

// ContentHash returns the digest of a file's bytes.
func ContentHash(data []byte) string { return "sha256:" + document.SHA256Hex(data) }

// ContentDigest returns the digest that a deletion mark records. It covers the whole document, including "$schema", except for the
// mark itself.
func ContentDigest(doc *document.Node) string {
	if metadata := doc.Get("metadata"); metadata.Has("deletion") {
		doc = doc.With("metadata", metadata.Without("deletion"))
	}
	return document.Digest(doc)
}

// BindingDigest returns the digest by which a Stack identifies this version of its Unit, in spec.activeProjection. It covers the kind,
// local name and spec, so a deletion mark does not change it.
func (u *Unit) BindingDigest() string {
	return document.Digest(document.NewMap(
		document.NewField("apiVersion", document.NewString(UnitAPI)),
		document.NewField("kind", document.NewString(u.Kind)),
		document.NewField("name", document.NewString(u.Metadata.Name)),
		document.NewField("spec", u.Spec)))
}

// TemplateContentDigest returns contentDigest of a StackTemplate's spec. The order of parameters, templates and dependencies does
// not matter.
func TemplateContentDigest(spec *document.Node) string {
	sorted := document.NewList(slices.Clone(spec.Get("parameters").Items())...)
	slices.SortStableFunc(sorted.Items(), func(a, b *document.Node) int { return cmp.Compare(a.Get("name").Str(), b.Get("name").Str()) })
	content := document.NewMap(
		document.NewField("parameters", sorted),
		document.NewField("unitTemplates", withSortedDependencies(spec.Get("unitTemplates"))))
	if spec.Has("interpolate") {
		content.Add(document.NewField("interpolate", spec.Get("interpolate")))
	}
	return document.Digest(content)
}

// StructuralProjectionDigest returns the projectionDigest of a Stack's structuralProjection, which lists the Units that its template
// declares.
func StructuralProjectionDigest(projection *document.Node) string {
	identity := projection.Get("identity").Without("projectionDigest")
	return document.Digest(identity.With("units", withSortedDependencies(projection.Get("units"))))
}

// ActiveProjectionDigest returns the projectionDigest of a Stack's activeProjection, which lists its current desired Units.
func ActiveProjectionDigest(projection *document.Node) string {
	return document.Digest(projection.Without("projectionDigest").With("units", withSortedDependencies(projection.Get("units"))))
}

// ProjectionContextDigest returns the digest of a projection context: the stored Project and Environment with which a Stack was expanded.
func ProjectionContextDigest(record *document.Node) string {
	return document.Digest(record.Without("digest"))
}

// withSortedDependencies returns a copy of a mapping of Units in which each dependsOn is sorted. A missing dependsOn becomes an empty
// list.
func withSortedDependencies(units *document.Node) *document.Node {
	out := document.NewMap()
	for _, f := range units.Fields() {
		dependsOn := f.Value.Get("dependsOn").Strs()
		slices.Sort(dependsOn)
		out.Add(document.NewField(f.Key, f.Value.With("dependsOn", document.NewStrings(dependsOn))))
	}
	return out
}

// An InputFile is a file that enters a digest: a source file of a Unit, a file that a Unit has rendered, or a file of a candidate.
type InputFile struct {
	// Path is relative and uses "/". That of a source file starts at source.path if the Unit has inputs, and otherwise at the root of the
	// repository.
	Path string
	// Mode is "100644", "100755", "120000" or "160000". Candidates have no modes.
	Mode string
	// SHA256 is the hash of the content, 64 hexadecimal digits without prefix. The content of a symbolic link is its text, and that of a
	// submodule is its commit ID.
	SHA256 string
}

func (f InputFile) node() *document.Node {
	fields := []document.Field{document.NewField("path", document.NewString(f.Path))}
	if f.Mode != "" {
		fields = append(fields, document.NewField("mode", document.NewString(f.Mode)))
	}
	return document.NewMap(append(fields, document.NewField("contentHash", document.NewString(f.SHA256)))...)
}

// filesNode returns the files as a sorted list. The order affects the digests that are computed from it.
func filesNode(files []InputFile, order func(a, b InputFile) int) *document.Node {
	n := document.NewList()
	for _, f := range slices.SortedStableFunc(slices.Values(files), order) {
		n.Append(f.node())
	}
	return n
}

func byPath(a, b InputFile) int { return strings.Compare(a.Path, b.Path) }

func bySegments(a, b InputFile) int { return ComparePaths(a.Path, b.Path) }

// ComparePaths orders paths segment by segment, so that "a/b" comes before "a-b". It is the order of a materialized payload's digest
// (docs/spec/digests.md); input hashes use the plain order of strings instead.
func ComparePaths(a, b string) int {
	return slices.Compare(strings.Split(a, "/"), strings.Split(b, "/"))
}

// MaterializationDigest returns the digest of the files that a Unit has rendered (docs/spec/digests.md).
func MaterializationDigest(files []InputFile) string {
	return document.Digest(document.NewMap(
		document.NewField("materializationHashVersion", document.NewInt(1)),
		document.NewField("files", filesNode(files, bySegments))))
}

// InputHash returns the identity of a Unit's authored spec and input files, "sha256:" and 64 hexadecimal digits (docs/spec/digests.md). The
// spec is that of AuthoredUnit.Normal.
func InputHash(kind UnitKind, normal *document.Node, files []InputFile) string {
	return document.Digest(InputIdentity(kind, normal, files))
}

// InputIdentity returns the value that InputHash hashes.
func InputIdentity(kind UnitKind, normal *document.Node, files []InputFile) *document.Node {
	return document.NewMap(
		document.NewField("inputHashVersion", document.NewInt(1)),
		document.NewField("kind", document.NewString("unit")),
		document.NewField("driver", document.NewString(kind.Driver)),
		document.NewField("driverVersion", document.NewInt(int64(kind.DriverVersion))),
		document.NewField("specification", normal),
		document.NewField("files", filesNode(files, byPath)))
}

// A CandidateIdentity identifies a change under review.
type CandidateIdentity struct {
	Operation, Environment string
	// TargetRef is the short desired ref, TargetRevision its head, "" when it does not exist.
	TargetRef, TargetRevision string
	Context                   *document.Node
	// Files are all files of the tree; their modes do not count.
	Files []InputFile
}

// ID returns the candidate id: 12 hexadecimal digits.
func (c CandidateIdentity) ID() string {
	files := make([]InputFile, len(c.Files))
	for i, f := range c.Files {
		files[i] = InputFile{Path: f.Path, SHA256: f.SHA256}
	}
	return document.SHA256Hex(document.CanonicalJSON(document.NewMap(
		document.NewField("candidateIdVersion", document.NewInt(1)),
		document.NewField("operation", document.NewString(c.Operation)),
		document.NewField("environment", document.NewString(c.Environment)),
		document.NewField("targetRef", document.NewString(c.TargetRef)),
		document.NewField("targetRevision", document.NewString(c.TargetRevision)),
		document.NewField("context", c.Context),
		document.NewField("files", filesNode(files, byPath)))))[:12]
}
