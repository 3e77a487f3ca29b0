package resource

import "github.com/gitopsctr/gitopsctr/internal/api/shape"

// A ServicesRecord has the services that a candidate was built with. The change gate builds the candidate again from the record, because
// the policy and the holds may have changed since.
type ServicesRecord struct {
	// LeftOut are the Units of the services whose documents the run did not apply, sorted.
	LeftOut []string `json:"leftOut"`
	// ServiceUnits are the declared services that the run used.
	ServiceUnits ServiceUnits `json:"serviceUnits,omitzero"`
}

// DecodeServicesRecord reads the file at ServicesPath.
func DecodeServicesRecord(data []byte) (*ServicesRecord, error) {
	return decodeRecord[ServicesRecord](ServicesPath, data, servicesRecordShape)
}

// Encode writes the file.
func (r ServicesRecord) Encode() ([]byte, error) {
	return encodeRecord("IndependentServices", r)
}

var servicesRecordShape = shape.Object("", needSchemaOne,
	shape.Required("kind", shape.OneOf("IndependentServices"), ""),
	shape.Required("leftOut", shape.List(shape.Text(qualifiedName)), ""),
	shape.Omitted("serviceUnits", serviceUnitsShape, ""))
