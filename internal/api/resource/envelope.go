package resource

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// SchemaRoot is the prefix of every "$schema" URL. It is never fetched.
const SchemaRoot = "https://niklasrosenstein.github.io/gitopsctr/schemas"

// A Profile distinguishes the schemas of one kind.
type Profile string

// The profiles. Kinds with one form only have none.
const (
	NoProfile Profile = ""
	Authored  Profile = "authored"
	Desired   Profile = "desired"
	Observed  Profile = "receipt"
)

// SchemaPath returns the path of a schema in the catalog, for example "apis/unit.gitopsctr.io/v1/Terraform/desired.schema.json".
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
		document.NewField(shape.SchemaKey, document.NewString(SchemaURL(gvk, p))),
		document.NewField("apiVersion", document.NewString(gvk.APIVersion)),
		document.NewField("kind", document.NewString(gvk.Kind)),
		document.NewField("metadata", metadata),
	}
}

// envelopeShape returns the shape of a whole document: the common fields, then its own.
func envelopeShape(gvk GVK, doc string, metadata *shape.Shape, body ...shape.Field) *shape.Shape {
	return shape.Object(doc, append([]shape.Field{
		shape.Omitted(shape.SchemaKey, shape.AnyText, "The address of this schema, for editors."),
		shape.Required("apiVersion", shape.OneOf(gvk.APIVersion), "Version of the document's format."),
		shape.Required("kind", shape.OneOf(gvk.Kind), "Kind of the document."),
		shape.Required("metadata", metadata, "Identifying metadata."),
	}, body...)...)
}

// kindOf returns the kind of a document that must have the API version and one of the kinds.
func kindOf(file string, n *document.Node, api string, kinds []string) (string, error) {
	c := shape.Checker{File: file}
	for _, f := range []struct {
		name    string
		allowed []string
	}{{"apiVersion", []string{api}}, {"kind", kinds}} {
		v := n.Get(f.name)
		if v == nil {
			c.AddError(n, fmt.Sprintf("missing field %q", f.name), "add it: "+shape.OrQuoted(f.allowed))
			continue
		}
		if slices.Contains(f.allowed, v.Str()) {
			continue
		}
		c.In(f.name)
		isUnitKind := f.name == "kind" && api == UnitAPI
		switch meant := wording.Nearest(v.Str(), f.allowed); {
		case isUnitKind && ToolAdvice(v.Str()) != "":
			c.AddError(v, v.Str()+" is not a kind of its own", ToolAdvice(v.Str()))
		case isUnitKind && strings.EqualFold(v.Str(), "Stack"):
			c.AddError(v, "a Stack is no Unit", "write kind: Stack and apiVersion: "+CoreAPI+", and move the file to the environment's directory stacks")
		case meant != v.Str() && strings.EqualFold(meant, v.Str()):
			c.AddError(v, "must be "+shape.OrQuoted(f.allowed)+", not "+shape.Quote(v.Str()), wording.Suggestion(meant))
		default:
			c.Check(shape.OneOf(f.allowed...), v)
		}
		c.Out()
	}
	return n.Get("kind").Str(), c.Err()
}

// errorAt returns an error located at the field with the given path.
func errorAt(file string, n *document.Node, message, fix string, keys ...string) error {
	c := shape.Checker{File: file, Path: keys}
	c.AddError(n.Path(keys...), message, fix)
	return c.Err()
}

// CheckLocalName checks that a qualifiedName ends in the local name next to it. keys is the path of the mapping that has both, and
// name is the key of the local name.
func CheckLocalName(file string, n *document.Node, name string, keys ...string) error {
	at := n.Path(keys...)
	local := at.Get(name).Str()
	qualified := at.Get("qualifiedName").Str()
	if LocalName(qualified) == local {
		return nil
	}
	return errorAt(file, n, shape.Quote(qualified)+" does not end in the local name, "+shape.Quote(local), "", append(keys, "qualifiedName")...)
}
