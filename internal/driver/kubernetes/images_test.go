package kubernetes

import (
	"slices"
	"strings"
	"testing"
)

var builtImage = "example.test/built@sha256:" + strings.Repeat("ab", 32)

func podWith(images ...string) string {
	return "apiVersion: v1\nkind: Pod\nmetadata: {name: a}\nspec: {containers: [{image: '" + strings.Join(images, "'}, {image: '") + "'}]}\n"
}

func TestImagesWithPlaceholdersAreReplaced(t *testing.T) {
	t.Parallel()
	replaced := []string{"app:${TAG}", "app:$(GIT_SHA)", "app:${TAG:-latest}", "app:{{ tag }}", "app@${DIGEST}", "${REGISTRY}:${TAG}", "$(HOST)/web", "**IMAGE**"}
	kept := []string{"app-proxy:${TAG}", "app:5000/other:1", "vendor/app:${TAG}"}
	files := map[string]string{"pod.yaml": podWith(slices.Concat(kept, replaced)...), "Kustomization": "resources: [pod.yaml]"}
	var images []string
	for _, name := range []string{"app", "${REGISTRY}", "$(HOST)/web", "**IMAGE**"} {
		images = append(images, "{name: '"+name+"', newName: '"+builtImage+"'}")
	}
	for _, renderer := range []string{"plain", "kustomize"} {
		payload, err := render(t, files, "{type: "+renderer+", images: ["+strings.Join(images, ", ")+"]}")
		check(t, err)
		got := string(payload.Files["pod.yaml"]) + string(payload.Files[manifestFile])
		want := "  - image: " + strings.Join(kept, "\n  - image: ") + strings.Repeat("\n  - image: "+builtImage, len(replaced)) + "\n"
		if !strings.HasSuffix(got, want) || len(payload.Warnings) > 0 {
			t.Errorf("%s: want no warnings and:\n%s\ngot %q and:\n%s", renderer, want, payload.Warnings, got)
		}
	}
}
