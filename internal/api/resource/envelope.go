package resource

import (
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// SchemaRoot is the prefix of every "$schema" URL. It is never fetched.
const SchemaRoot = "https://niklasrosenstein.github.io/gitopsctr/schemas"

const schemaKey = "$schema"

// A Profile distinguishes the schemas of one kind.
type Profile string

// The profiles. Kinds with one form only have none.
const (
	NoProfile Profile = ""
	Authored  Profile = "authored"
	Desired   Profile = "desired"
	Observed  Profile = "receipt"
)

// SchemaPath returns the path of a schema in the catalog (docs/spec/a-documents.md, section 9), for example
// "apis/unit.gitopsctr.io/v1/Terraform/desired.schema.json".
func SchemaPath(gvk GVK, p Profile) string {
	path := "apis/" + gvk.String()
	if p != NoProfile {
		path += "/" + string(p)
	}
	return path + ".schema.json"
}

// SchemaURL returns the "$schema" of documents of that kind and profile.
func SchemaURL(gvk GVK, p Profile) string { return SchemaRoot + "/" + SchemaPath(gvk, p) }

// envelope returns the fields that begin every written document.
func envelope(gvk GVK, p Profile, metadata *document.Node) []document.Field {
	return []document.Field{
		document.NewField(schemaKey, document.NewString(SchemaURL(gvk, p))),
		document.NewField("apiVersion", document.NewString(gvk.APIVersion)),
		document.NewField("kind", document.NewString(gvk.Kind)),
		document.NewField("metadata", metadata),
	}
}

// envelopeShape returns the shape of a whole document: the common fields, then its own.
func envelopeShape(gvk GVK, doc string, metadata *shape, body ...field) *shape {
	return object(doc, append([]field{
		omittedField(schemaKey, anyText, "The address of this schema, for editors."),
		requiredField("apiVersion", oneOf(gvk.APIVersion), "Version of the document's format."),
		requiredField("kind", oneOf(gvk.Kind), "Kind of the document."),
		requiredField("metadata", metadata, "Identifying metadata."),
	}, body...)...)
}

// kindOf returns the kind of a document that must have the API version and one of the kinds.
func kindOf(file string, n *document.Node, api string, kinds []string) (string, error) {
	c := checker{file: file}
	for _, f := range []struct {
		name    string
		allowed []string
	}{{"apiVersion", []string{api}}, {"kind", kinds}} {
		v := n.Get(f.name)
		if v == nil {
			c.addError(n, fmt.Sprintf("missing field %q", f.name), "add it: "+orQuoted(f.allowed))
			continue
		}
		c.in(f.name)
		c.check(oneOf(f.allowed...), v)
		c.out()
	}
	return n.Get("kind").Str(), c.err()
}

// errorAt returns an error located at the field with the given path.
func errorAt(file string, n *document.Node, message, fix string, keys ...string) error {
	c := checker{file: file}
	for _, k := range keys {
		c.in(k)
	}
	c.addError(n.Path(keys...), message, fix)
	return c.err()
}

// checkLocalName checks that the qualified name in the mapping below the keys ends in the local name there.
func checkLocalName(file string, n *document.Node, name string, keys ...string) error {
	at := n.Path(keys...)
	local, qualified := at.Get(name).Str(), at.Get("qualifiedName").Str()
	if LocalName(qualified) == local {
		return nil
	}
	return errorAt(file, n, quote(qualified)+" does not end in the local name, "+quote(local), "", append(keys, "qualifiedName")...)
}

// nullable returns a string node, or null for "".
func nullable(s string) *document.Node {
	if s == "" {
		return document.NewNull()
	}
	return document.NewString(s)
}
