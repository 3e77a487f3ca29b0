// Package resourcetest keeps the Go types of a Unit kind in agreement with its published schemas.
package resourcetest

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/schemas"
)

// CheckTypes fails unless Spec and Result have exactly the fields of the kind's desired spec and result, with matching types.
// Spec may leave out the fields that the controller handles for every kind, such as those of resource.Settings.
func CheckTypes[Spec, Result any](t testing.TB, kind string) {
	t.Helper()
	common := []string{"$schema", "inputs", "resolvedInputs"}
	for name := range fieldsOf(reflect.TypeFor[resource.Settings]()) {
		common = append(common, name)
	}
	check := func(profile string, typ reflect.Type, optional []string, path ...string) {
		raw, _ := schemas.Raw(resource.UnitAPI + "/" + kind + "/" + profile)
		schema, err := document.Decode(kind+".json", raw)
		if err != nil {
			t.Fatal(err)
		}
		c := comparison{t, schema.Get("$defs")}
		at := []*document.Node{schema}
		for _, name := range path {
			at = properties(c.expand(at))[name]
		}
		c.compare("/"+strings.Join(path, "/"), typ, at, optional...)
	}
	check("desired", reflect.TypeFor[Spec](), common, "spec")
	check("receipt", reflect.TypeFor[Result](), nil, "status", "result")
}

// A comparison compares Go types with one JSON Schema, whose $defs are in defs.
type comparison struct {
	t    testing.TB
	defs *document.Node
}

// compare fails the test where typ differs from the alternative schemas of the value at pointer. The fields in optional may be missing
// on either side.
func (c comparison) compare(pointer string, typ reflect.Type, alternatives []*document.Node, optional ...string) {
	all := c.expand(alternatives)
	declared := properties(all)
	if typ.Kind() == reflect.Pointer {
		typ = typ.Elem()
	}
	want := map[reflect.Kind]string{reflect.String: "string", reflect.Bool: "boolean", reflect.Int: "integer", reflect.Int64: "integer"}[typ.Kind()]
	switch {
	case typ == reflect.TypeFor[document.Node]():
		if len(declared) > 0 {
			c.t.Errorf("%s: the schema declares fields, so use a struct", pointer)
		}
		return
	case typ == reflect.TypeFor[resource.SecretSource]():
		if declared["fromSops"] == nil {
			c.t.Errorf("%s: the schema is not that of a secret source", pointer)
		}
		return
	case typ == reflect.TypeFor[time.Duration]():
		want = "string"
	case strings.HasPrefix(typ.Name(), "Table["):
		want = "object"
		c.compare(pointer+"/*", typ.Elem().Field(1).Type, keyword(all, "additionalProperties"))
	case typ.Kind() == reflect.Slice:
		want = "array"
		c.compare(pointer+"/*", typ.Elem(), keyword(all, "items"))
	case typ.Kind() == reflect.Struct:
		want = "object"
		fields := fieldsOf(typ)
		for name, field := range fields {
			if declared[name] != nil {
				c.compare(pointer+"/"+name, field, declared[name])
			} else if !slices.Contains(optional, name) {
				c.t.Errorf("%s/%s: not in the schema", pointer, name)
			}
		}
		for name := range declared {
			if fields[name] == nil && !slices.Contains(optional, name) {
				c.t.Errorf("%s/%s: not in the struct", pointer, name)
			}
		}
	}
	var types []string
	for _, n := range keyword(all, "type") {
		types = append(append(types, n.Str()), n.Strs()...)
	}
	types = slices.Compact(slices.DeleteFunc(types, func(s string) bool { return s == "" || s == "null" }))
	if !slices.Equal(types, []string{want}) {
		c.t.Errorf("%s: %s cannot hold %q", pointer, typ, types)
	}
}

// expand adds the definitions and variants that the schemas refer to.
func (c comparison) expand(schemas []*document.Node) []*document.Node {
	var all []*document.Node
	for _, s := range schemas {
		if s == nil {
			continue
		}
		nested := []*document.Node{s.Get("then"), s.Get("else"), c.defs.Get(strings.TrimPrefix(s.Get("$ref").Str(), "#/$defs/"))}
		nested = slices.Concat(nested, document.As[[]*document.Node](s.Get("anyOf")), document.As[[]*document.Node](s.Get("allOf")))
		all = append(append(all, s), c.expand(nested)...)
	}
	return all
}

// keyword returns the values of a JSON Schema keyword in those schemas that have it.
func keyword(schemas []*document.Node, name string) []*document.Node {
	var values []*document.Node
	for _, s := range schemas {
		if s.Has(name) {
			values = append(values, s.Get(name))
		}
	}
	return values
}

// properties returns the schemas of all declared properties, by name.
func properties(schemas []*document.Node) map[string][]*document.Node {
	all := map[string][]*document.Node{}
	for _, n := range keyword(schemas, "properties") {
		for _, f := range n.Fields() {
			all[f.Key] = append(all[f.Key], f.Value)
		}
	}
	return all
}

// fieldsOf returns the types of a struct's fields, by their JSON names.
func fieldsOf(typ reflect.Type) map[string]reflect.Type {
	fields := map[string]reflect.Type{}
	for _, f := range reflect.VisibleFields(typ) {
		if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" {
			fields[name] = f.Type
		}
	}
	return fields
}
