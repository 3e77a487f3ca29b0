package moved

import (
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// RecordsPath is the directory of the records on the observed branch.
const RecordsPath = ".gitopsctr/moves/units"

// RecordPath returns the path of a Unit's record.
func RecordPath(qualified string) string { return RecordsPath + "/" + qualified + ".json" }

// A Record is the stored Log of a Unit.
type Record struct {
	// UID tells the record from one that an older release left behind when it deleted an earlier Unit of the same name.
	UID   string `json:"uid"`
	Steps Log    `json:"steps"`
}

const recordKind = "UnitMoves"

// Decode reads a record.
func Decode(file string, data []byte) (Record, error) {
	n, err := document.DecodeLenient(file, data)
	if err != nil {
		return Record{}, err
	}
	if err := shape.Check(file, "", recordShape, n); err != nil {
		return Record{}, err
	}
	return document.As[Record](n), nil
}

// Encode returns the content of the record's file.
func (r Record) Encode() ([]byte, error) {
	header := []document.Field{document.NewField("schema", document.NewInt(1)), document.NewField("kind", document.NewString(recordKind))}
	return document.Encode(document.JSON, document.NewMap(append(header, document.From(r).Fields()...)...))
}

// The shapes accept unknown fields, so that this release can read the records of later ones.
var (
	recordShape = shape.Open(shape.Object("",
		shape.Required("schema", shape.Integer(1, 0), ""),
		shape.Required("kind", shape.OneOf(recordKind), ""),
		shape.Required("uid", shape.AnyText, ""),
		shape.Required("steps", shape.List(stepShape), "")))
	stepShape = shape.Open(shape.Object("",
		shape.Required("desiredRevision", shape.AnyText, ""),
		shape.Required("unitBlob", shape.AnyText, ""),
		shape.Omitted("rollback", shape.AnyFlag, ""),
		shape.Required("moves", shape.List(moveShape), ""),
		shape.Omitted("created", shape.List(shape.AnyText), ""),
		shape.Omitted("imported", shape.List(shape.AnyText), ""),
		shape.Omitted("forgotten", shape.List(shape.AnyText), "")))
	moveShape = shape.Open(shape.Object("", shape.Required("from", shape.AnyText, ""), shape.Required("to", shape.AnyText, "")))
)
