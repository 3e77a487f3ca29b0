package s3frontend

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/resource/resourcetest"
)

func TestTypesMatchTheSchemas(t *testing.T) {
	t.Parallel()
	resourcetest.CheckTypes[spec, result](t, "FrontendS3Cloudfront")
}
