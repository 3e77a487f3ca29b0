package stack

import (
	"encoding/base64"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// A Context is a projection context: the exact Project and Environment files that a Stack was expanded with. It is stored on the desired
// branch, so that a later run can expand the Stack again without the authored documents. The files must therefore not contain secrets.
type Context struct {
	Environment string
	// ProjectFile and EnvironmentFile are base names; the bytes are those of the files.
	ProjectFile, EnvironmentFile   string
	ProjectBytes, EnvironmentBytes []byte
	// Promotion is the Promotion document, "$schema" included; nil outside of promoted environments.
	Promotion *document.Node
}

// Record returns the record with its digest.
func (c Context) Record() (*document.Node, error) {
	project, err := document.Decode(c.ProjectFile, c.ProjectBytes)
	if err != nil {
		return nil, err
	}
	environment, err := document.Decode(c.EnvironmentFile, c.EnvironmentBytes)
	if err != nil {
		return nil, err
	}
	base64Of := func(data []byte) *document.Node {
		return document.NewString(base64.StdEncoding.EncodeToString(data))
	}
	record := document.NewMap(
		document.NewField("schema", document.NewInt(1)),
		document.NewField("kind", document.NewString("ProjectionContext")),
		document.NewField("environment", document.NewString(c.Environment)),
		document.NewField("projectFile", document.NewString(c.ProjectFile)),
		document.NewField("environmentFile", document.NewString(c.EnvironmentFile)),
		document.NewField("projectDocument", project),
		document.NewField("environmentDocument", environment),
		document.NewField("projectBytes", base64Of(c.ProjectBytes)),
		document.NewField("environmentBytes", base64Of(c.EnvironmentBytes)))
	if c.Promotion != nil {
		record = record.With("promotionDocument", c.Promotion)
	}
	return record.With("digest", document.NewString(resource.ProjectionContextDigest(record))), nil
}

// ExpandsLike reports whether two contexts are equal apart from the Environment's spec.policy and spec.stacks, which no expansion reads,
// and the formatting of its file. It is false if neither has one of those fields, as in the Python implementation.
func (c Context) ExpandsLike(other Context) bool {
	var rest [2]*document.Node
	hasUnread := false
	for i, side := range []Context{c, other} {
		record, err := side.Record()
		if err != nil {
			return false
		}
		environment := record.Get("environmentDocument")
		spec := environment.Get("spec")
		hasUnread = hasUnread || spec.Has("policy") || spec.Has("stacks")
		read := environment.With("spec", spec.Without("policy").Without("stacks"))
		rest[i] = record.Without("digest").Without("environmentBytes").With("environmentDocument", read)
	}
	parameters := func(record *document.Node) *document.Node {
		return record.Path("environmentDocument", "spec", "parameters")
	}
	return hasUnread && document.Equal(rest[0], rest[1]) && sameSpellings(parameters(rest[0]), parameters(rest[1]))
}

// ContextPath returns the path of a record on the desired branch.
func ContextPath(digest string) string {
	return resource.ContextsPath + "/" + strings.TrimPrefix(digest, "sha256:") + ".json"
}

// EncodeContext writes a record: always JSON, whatever the Project's format.
func EncodeContext(record *document.Node) ([]byte, error) {
	return document.Encode(document.JSON, record)
}

var contextKeys = []string{"schema", "kind", "environment", "projectFile", "environmentFile", "projectDocument",
	"environmentDocument", "projectBytes", "environmentBytes", "digest"}

// DecodeContext reads a record and verifies its keys, its digest, and that its bytes match its documents.
func DecodeContext(file, environment string, data []byte) (*Context, error) {
	n, err := document.DecodeLenient(file, data)
	if err != nil {
		return nil, err
	}
	invalid := func(key, message string) error {
		return &document.Error{File: file, Pointer: "/" + key, Message: message,
			Fix: "restore the file from the ref's history; a record is never changed"}
	}
	for _, key := range contextKeys {
		if !n.Has(key) {
			return nil, invalid(key, "is missing")
		}
	}
	for _, f := range n.Fields() {
		if f.Key != "promotionDocument" && !slices.Contains(contextKeys, f.Key) {
			return nil, invalid(f.Key, "is not a field of a projection context")
		}
	}
	c := &Context{Environment: n.Get("environment").Str(), ProjectFile: n.Get("projectFile").Str(),
		EnvironmentFile: n.Get("environmentFile").Str(), Promotion: n.Get("promotionDocument")}
	schema, _ := n.Get("schema").Int64()
	digest := resource.ProjectionContextDigest(n)
	switch {
	case schema != 1:
		return nil, invalid("schema", "is not 1")
	case n.Get("kind").Str() != "ProjectionContext":
		return nil, invalid("kind", "is not ProjectionContext")
	case c.Environment != environment:
		return nil, invalid("environment", fmt.Sprintf("is %q, not %q", c.Environment, environment))
	case n.Get("digest").Str() != digest:
		return nil, invalid("digest", "does not match the record")
	case path.Base(file) != path.Base(ContextPath(digest)):
		return nil, invalid("digest", "does not match the file name")
	}
	for _, part := range []struct {
		key, file string
		bytes     *[]byte
	}{{"project", c.ProjectFile, &c.ProjectBytes}, {"environment", c.EnvironmentFile, &c.EnvironmentBytes}} {
		bytes, err := base64.StdEncoding.Strict().DecodeString(n.Get(part.key + "Bytes").Str())
		if err != nil {
			return nil, invalid(part.key+"Bytes", "is not base64")
		}
		parsed, err := document.Decode(part.file, bytes)
		if err != nil {
			return nil, invalid(part.key+"Bytes", "holds no document: "+err.Error())
		}
		if string(document.CanonicalJSON(parsed)) != string(document.CanonicalJSON(n.Get(part.key+"Document"))) {
			return nil, invalid(part.key+"Document", "does not match the recorded bytes")
		}
		*part.bytes = bytes
	}
	return c, nil
}
