package terraform

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/resource/resourcetest"
)

func TestTypesMatchSchema(t *testing.T) {
	t.Parallel()
	resourcetest.CheckTypes[spec, result](t, "Terraform")
}
