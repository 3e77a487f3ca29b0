package application

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

func TestImagesAreConnectedOnlyIfNothingElseIsMeant(t *testing.T) {
	t.Parallel()
	running := func(images ...string) files { return files{"ui/Dockerfile": "", "k8s/a.yaml": pod(images...)} }
	connected := func(image string) []string { return list("shop k8s "+image+"=ui-image", "ui-image") }
	unconnected := list("shop k8s", "ui-image")
	checkLayouts(t, map[string]layout{
		"a whole name and a part": {files: running("acme/ui", "vendor/kafka-ui"), units: connected("acme/ui")},
		"the only part":           {files: running("acme/shop-ui", "vendor/kafka"), units: connected("acme/shop-ui"), notes: list("k8s (acme/shop-ui) ASSUMED")},
		"two parts":               {files: running("acme/shop-ui", "acme/kafka-ui"), units: unconnected, notes: list("k8s NO-IMAGE", "ui/Dockerfile UNUSED")},
		"two owners":              {files: running("acme/ui", "vendor/ui"), units: unconnected, notes: list("k8s NO-IMAGE", "ui/Dockerfile UNUSED")},
		"the team's registry":     {files: running("r.io/ui", "vendor/ui"), units: connected("r.io/ui"), notes: list("k8s (r.io/ui) ASSUMED")},
		"a tag with a default":    {files: running("acme/ui:${TAG:-latest}", "vendor/kafka"), units: connected("acme/ui")},
		"only placeholders":       {files: running("${REGISTRY}:${TAG}", "vendor/kafka-ui"), units: connected("${REGISTRY}"), notes: list("k8s (${REGISTRY}) ASSUMED")},
		"two placeholders":        {files: running("${A}", "${B}"), units: unconnected, notes: list("k8s NO-IMAGE", "k8s VARIABLE", "ui/Dockerfile UNUSED")},
		"placeholders with two tags": {files: running("${R}:${A}", "${R}:${B}"), units: unconnected,
			notes: list("k8s NO-IMAGE", "k8s VARIABLE", "ui/Dockerfile UNUSED")},
		"a placeholder beside the name": {files: running("acme/ui", "${PROXY}"), units: connected("acme/ui"), notes: list("k8s VARIABLE")},
		"a vendor's image in another source": {files: files{"ui/Dockerfile": "", "c/Chart.yaml": "name: ui", "c/values.yaml": standardValues,
			"k8s/a.yaml": pod("vendor/kafka-ui")}, units: list("shop k8s", "ui c image=ui-image", "ui-image"), notes: list("k8s NO-IMAGE")},
		"a vendor's image in a chart": {files: files{"ui/Dockerfile": "", "c/Chart.yaml": "name: c",
			"c/values.yaml": "{web: {image: acme/ui}, kafka: {ui: {image: vendor/kafka-ui}}}"}, units: list("c c web.image=ui-image", "ui-image")},
		"a vendor's chart beside the code": {files: files{"ui/Dockerfile": "", "ui/c/Chart.yaml": "name: c", "ui/c/values.yaml": "image: vendor/redis"},
			units: list("c ui/c", "ui-image"), notes: list("ui/Dockerfile UNUSED", "ui/c NO-IMAGE")},
		"two builds of one name": {files: files{"a/ui/Dockerfile": "", "b/ui/Dockerfile": "", "a/k8s/a.yaml": pod("a/ui"), "b/k8s/a.yaml": pod("b/ui")},
			units: list("a a/k8s a/ui=ui-image", "b b/k8s b/ui=ui-image-2", "ui-image", "ui-image-2")},
	})
}

func TestPrintedLinesConnectTheImage(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		layout
		examples int
		// want maps pointers in the first example to their values.
		want map[string]string
	}{
		"manifests without a match": {layout{files: files{"k8s/a.yaml": pod("acme/front", "vendor/kafka")}}, 1,
			map[string]string{"/spec/materialize/images/0/name": "IMAGE", "/spec/materialize/images/0/newName/fromArtifact/unit": "UNIT"}},
		"a match that lost": {layout{files: files{"a/a.yaml": pod("acme/ui"), "b/b.yaml": pod("vendor/kafka-ui")}}, 1,
			map[string]string{"/spec/materialize/images/0/name": "IMAGE"}},
		"a chart without a match": {layout{files: files{"c/Chart.yaml": "name: shop"}}, 1,
			map[string]string{"/spec/values/image/tag/fromArtifact/pointer": "/images/main/tag"}},
		"a chart with two": {layout{files: files{"c/Chart.yaml": "name: shop", "c/values.yaml": "{a: {image: x/a-ui}, b: {image: x/b-ui}}"}}, 2,
			map[string]string{"/spec/values/a/image/fromArtifact/pointer": "/images/main/uri", "/spec/values/a/image/fromArtifact/unit": "ui-image"}},
		"a Unit that exists": {layout{files: files{"k8s/a.yaml": pod("acme/api", "acme/ui")}, assignments: list("k8s:dev", "ui:dev"),
			existing: []scaffold.Unit{{Environment: "dev", Name: "shop", Kind: manifestsKind, SourcePath: "k8s"}}}, 1,
			map[string]string{"/spec/materialize/images/0/name": "acme/ui"}},
	} {
		test.files["ui/Dockerfile"] = ""
		var examples []string
		for _, n := range propose(t, test.survey(t)).Notes {
			examples = append(examples, n.Examples...)
		}
		if len(examples) != test.examples {
			t.Fatalf("%s: want %d examples, got %q", name, test.examples, examples)
		}
		lines, err := document.Decode("lines.yaml", []byte(examples[0]))
		if err != nil {
			t.Fatal(err)
		}
		for pointer, want := range test.want {
			if got, _ := lines.At(pointer); got.Str() != want { // nil if absent
				t.Errorf("%s: want %s at %s of:\n%s", name, want, pointer, examples[0])
			}
		}
	}
}
