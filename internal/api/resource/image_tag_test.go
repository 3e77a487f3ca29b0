package resource_test

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

func TestWithoutImageTag(t *testing.T) {
	t.Parallel()
	for image, want := range map[string]string{
		"r.test/orders:1.1.0@sha256:1":     "r.test/orders@sha256:1",
		"r.test:5000/orders:v1_a@sha256:1": "r.test:5000/orders@sha256:1",
		"r.test:5000/orders@sha256:1":      "r.test:5000/orders@sha256:1",
		"r.test/orders:1.1.0":              "r.test/orders:1.1.0",
		"r.test/orders:@sha256:1":          "r.test/orders:@sha256:1",
		"r.test/orders:1+2@sha256:1":       "r.test/orders:1+2@sha256:1",
	} {
		if got := resource.WithoutImageTag(image); got != want {
			t.Errorf("%s: want %s, got %s", image, want, got)
		}
	}
}
