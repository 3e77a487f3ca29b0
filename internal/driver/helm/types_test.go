package helm

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/resource/resourcetest"
)

func TestTypesMatchTheSchema(t *testing.T) {
	t.Parallel()
	resourcetest.CheckTypes[spec, result](t, Kind)
}
