package driver

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// Secrets holds the value of every secret source in a Unit's spec. The controller has registered them for redaction.
type Secrets map[resource.SecretSource]Secret

// A Secret is the value of a secret source.
type Secret struct {
	// Value is a string for a variable of the job. Outputs and encrypted files may have any type except null.
	Value *document.Node
	// Unknown is set in a plan if the value is known only after its producer's apply. Value is then the last value, or else the
	// string expression.Placeholder, and the plan must show everything that another value could change.
	Unknown bool
}

// Text returns a string as it is, any other value as JSON, and "" for an absent secret.
func (s Secret) Text() string {
	if s.Value == nil {
		return ""
	}
	return s.Value.TextOrJSON()
}

// An OutputReader is a driver that can read a Unit's outputs for the fromOutput sources of other Units.
type OutputReader interface {
	// ReadOutputs returns a mapping of a deployed Unit's current outputs, including sensitive ones. It changes nothing and logs no
	// value. The job may lack secrets that only a deployment needs, so those that cannot be resolved are left out of u.
	ReadOutputs(ctx context.Context, u Unit) (*document.Node, error)
}
