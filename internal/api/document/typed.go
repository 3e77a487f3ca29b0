package document

import (
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"
)

// As decodes n into a T. It does not validate, because the schema has done that: null, and a value of another type such as an
// unresolved reference, leave the zero value. An absent list is therefore nil, and an empty one is not.
//
// T is built from strings, booleans, integers, time.Duration, time.Time, slices, maps, pointers, Table, and *Node for free-form values.
// Struct fields need a json tag; those that are embedded or have the option inline are inlined.
// A union is one struct with the fields of all its variants.
func As[T any](n *Node) T {
	var v T
	Into(n, &v)
	return v
}

// Into is like As, but keeps the values of target that n does not set.
func Into[T any](n *Node, target *T) { decodeValue(n, reflect.ValueOf(target).Elem()) }

// A Decoder is a pointer to a type that decodes itself, because documents write it in several forms.
type Decoder interface{ DecodeNode(n *Node) }

// A Table is a mapping with arbitrary keys, in document order.
type Table[T any] []Entry[T]

// An Entry is one key of a Table.
type Entry[T any] struct {
	Name  string
	Value T
}

// table is a marker method, by which reflection recognizes a Table of any element type.
func (Table[T]) table() {}

var (
	nodeType     = reflect.TypeFor[*Node]()
	durationType = reflect.TypeFor[time.Duration]()
	timeType     = reflect.TypeFor[time.Time]()
	decoderType  = reflect.TypeFor[Decoder]()
	tableType    = reflect.TypeFor[interface{ table() }]()
)

// decodeValue stores n in v, and reports whether n had a matching type.
func decodeValue(n *Node, v reflect.Value) bool {
	switch t := v.Type(); {
	case n.IsNull():
		return false
	case t == nodeType:
		v.Set(reflect.ValueOf(n))
	case t.Kind() == reflect.Struct && reflect.PointerTo(t).Implements(decoderType):
		decoder, _ := v.Addr().Interface().(Decoder)
		decoder.DecodeNode(n)
	case t == durationType:
		d, err := time.ParseDuration(n.Str())
		v.SetInt(int64(d))
		return err == nil
	case t == timeType:
		at, err := time.Parse(time.RFC3339, n.Str())
		v.Set(reflect.ValueOf(at))
		return err == nil
	case v.CanInt():
		i, ok := n.Int64()
		v.SetInt(i)
		return ok
	case t.Kind() == reflect.String && n.Kind == String:
		v.SetString(n.Text)
	case t.Kind() == reflect.Bool && n.Kind == Bool:
		v.SetBool(n.Bool)
	case t.Kind() == reflect.Pointer:
		p := reflect.New(t.Elem())
		if !decodeValue(n, p.Elem()) {
			return false
		}
		v.Set(p)
	case t.Kind() == reflect.Struct && n.Kind == Map:
		for _, f := range fieldsOf(t) {
			decodeValue(n.Get(f.name), v.FieldByIndex(f.index))
		}
	case n.Kind == Map && t.Implements(tableType):
		v.Set(reflect.MakeSlice(t, len(n.Fields()), len(n.Fields())))
		for i, f := range n.Fields() {
			v.Index(i).Field(0).SetString(f.Key)
			decodeValue(f.Value, v.Index(i).Field(1))
		}
	case t.Kind() == reflect.Map && n.Kind == Map:
		v.Set(reflect.MakeMap(t))
		for _, f := range n.Fields() {
			value := reflect.New(t.Elem()).Elem()
			decodeValue(f.Value, value)
			v.SetMapIndex(reflect.ValueOf(f.Key), value)
		}
	case t.Kind() == reflect.Slice && n.Kind == List:
		v.Set(reflect.MakeSlice(t, len(n.Items()), len(n.Items())))
		for i, item := range n.Items() {
			decodeValue(item, v.Index(i))
		}
	default:
		return false
	}
	return true
}

// From encodes a value of a type that As can decode, and panics for other types. Struct fields are written in the order of their
// declaration, and maps are sorted. A nil pointer becomes null, and a nil slice, map or Table becomes empty. A field with its zero
// value is omitted if it has the json option omitzero, and becomes null if it has the tag document:"nullzero".
func From[T any](v T) *Node { return encodeValue(reflect.ValueOf(v)) }

func encodeValue(v reflect.Value) *Node {
	n := NewMap()
	switch t := v.Type(); {
	case t.Kind() == reflect.Pointer && v.IsNil():
		n = NewNull()
	case t == nodeType:
		n, _ = v.Interface().(*Node)
	case t == durationType:
		n = NewString(time.Duration(v.Int()).String())
	case t == timeType:
		at, _ := v.Interface().(time.Time)
		n = NewString(at.Format(time.RFC3339))
	case t.Kind() == reflect.Map:
		for _, key := range slices.SortedFunc(v.Seq(), func(a, b reflect.Value) int { return strings.Compare(a.String(), b.String()) }) {
			n.Add(NewField(key.String(), encodeValue(v.MapIndex(key))))
		}
	case v.CanInt():
		n = NewInt(v.Int())
	case t.Kind() == reflect.String:
		n = NewString(v.String())
	case t.Kind() == reflect.Bool:
		n = NewBool(v.Bool())
	case t.Kind() == reflect.Pointer:
		n = encodeValue(v.Elem())
	case t.Implements(tableType):
		for _, entry := range v.Seq2() {
			n.Add(NewField(entry.Field(0).String(), encodeValue(entry.Field(1))))
		}
	case t.Kind() == reflect.Slice:
		n = NewList()
		for _, item := range v.Seq2() {
			n.Append(encodeValue(item))
		}
	default:
		for _, f := range fieldsOf(t) {
			switch field := v.FieldByIndex(f.index); {
			case f.omitZero && field.IsZero():
			case f.nullZero && field.IsZero():
				n.Add(NewField(f.name, NewNull()))
			default:
				n.Add(NewField(f.name, encodeValue(field)))
			}
		}
	}
	return n
}

// A taggedField is a struct field that documents have.
type taggedField struct {
	name               string
	index              []int
	omitZero, nullZero bool
}

// structFields holds the result of fieldsOf for each type, because parsing the tags costs more than decoding the values.
var structFields sync.Map

// fieldsOf returns the tagged fields of a struct and of the structs that it inlines.
func fieldsOf(t reflect.Type) []taggedField {
	known, _ := structFields.Load(t)
	fields, ok := known.([]taggedField)
	if ok {
		return fields
	}
	for f := range t.Fields() {
		switch name, option, _ := strings.Cut(f.Tag.Get("json"), ","); {
		case name == "-": // omitted, as in encoding/json
		case name != "":
			fields = append(fields, taggedField{name, f.Index, strings.HasSuffix(option, "omitzero"), f.Tag.Get("document") == "nullzero"})
		case f.Anonymous || option == "inline":
			for _, inlined := range fieldsOf(f.Type) {
				inlined.index = slices.Concat(f.Index, inlined.index)
				fields = append(fields, inlined)
			}
		}
	}
	structFields.Store(t, fields)
	return fields
}
