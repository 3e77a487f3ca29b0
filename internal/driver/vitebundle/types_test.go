package vitebundle

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/resource/resourcetest"
)

func TestTypesMatchTheSchemas(t *testing.T) {
	t.Parallel()
	resourcetest.CheckTypes[spec, struct{}](t, "ViteOciBundle")
}
