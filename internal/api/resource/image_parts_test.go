package resource_test

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

func TestImageParts(t *testing.T) {
	artifact, err := document.DecodeLenient("containers.yaml",
		[]byte(`images: {main: {uri: "registry.test:5000/acme/shop@sha256:12"}, local: {uri: "shop:34"}}`))
	if err != nil {
		t.Fatal(err)
	}
	for pointer, want := range map[string]string{ // "" if it does not resolve
		"/images/main/uri":         "registry.test:5000/acme/shop@sha256:12",
		"/images/main/repository":  "registry.test:5000/acme/shop",
		"/images/main/registry":    "registry.test:5000",
		"/images/main/path":        "acme/shop",
		"/images/main/digest":      "sha256:12",
		"/images/main/tag":         "shop@sha256:12",
		"/images/local/repository": "shop",
		"/images/local/tag":        "34",
		"/images/local/registry":   "",
		"/images/local/digest":     "",
		"/images/other/tag":        "",
	} {
		got, err := resource.ArtifactFor(artifact, pointer).At(pointer)
		if got.Str() != want || (err != nil) != (want == "") {
			t.Errorf("%s: want %q, got %q, %v", pointer, want, got.Str(), err)
		}
	}
	for _, pointer := range []string{"", "/images", "/images/main"} {
		if !document.Equal(artifact, resource.ArtifactFor(artifact, pointer)) {
			t.Errorf("%q: want the stored document", pointer)
		}
	}
}
