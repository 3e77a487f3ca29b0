package records

import (
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// Services records the services that a candidate was built with. The change gate builds the candidate again from the record, because
// the policy and the holds may have changed since.
type Services struct {
	// LeftOut are the Units of the services whose documents the run did not apply, sorted.
	LeftOut []string `json:"leftOut"`
	// ServiceUnits are the declared services that the run used.
	ServiceUnits resource.ServiceUnits `json:"serviceUnits,omitzero"`
}

// DecodeServices reads the file at ServicesPath.
func DecodeServices(data []byte) (*Services, error) {
	return decodeRecord[Services](resource.ServicesPath, data, servicesShape)
}

// Encode writes the file.
func (r Services) Encode() ([]byte, error) {
	return encodeRecord("IndependentServices", r)
}

var servicesShape = shape.Object("", needSchemaOne,
	shape.Required("kind", shape.OneOf("IndependentServices"), ""),
	shape.Required("leftOut", shape.List(shape.Text(resource.QualifiedNameRule)), ""),
	shape.Omitted("serviceUnits", resource.ServiceUnitsShape, ""))
