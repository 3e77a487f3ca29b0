package manifests

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/resource/resourcetest"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests/unitspec"
)

func TestTypesMatchTheSchema(t *testing.T) {
	t.Parallel()
	resourcetest.CheckTypes[unitspec.Spec, unitspec.Result](t, Kind)
}
