package manifests

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

func TestPlainManifestsTakeImages(t *testing.T) {
	t.Parallel()
	const untouched = "# a comment\n{apiVersion: v1, kind: Pod, metadata: {name: other}, spec: {containers: [{image: 'host:5000/web-proxy:1'}]}}\n"
	files := map[string]string{"other.yaml": untouched, "web.yaml": `
apiVersion: v1
kind: ConfigMap
metadata: {name: web}
data: {image: "host:5000/web:1", enabled: "yes", zip: "0123"}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: web}
spec: {jobTemplate: {spec: {activeDeadlineSeconds: 12345678901, template: {spec: {
  initContainers: [{image: "host:5000/web:1"}], containers: [{image: "host:5000/web:1"}]}}}}}
`}
	for fields, want := range map[string]string{
		"newName: 'new/web:2@sha256:ab'": "new/web:2@sha256:ab",
		"newName: 'new/web@sha256:ab'":   "new/web@sha256:ab",
		"newName: new/web":               "new/web:1",
		"newTag: '2'":                    "host:5000/web:2",
		"digest: 'sha256:ab'":            "host:5000/web@sha256:ab",
	} {
		got, err := render(t, files, "{type: plain, images: [{name: 'host:5000/web', "+fields+"}, {name: gone, newTag: a}]}")
		check(t, err)
		edited := strings.ReplaceAll(files["web.yaml"], `[{image: "host:5000/web:1"}]`, `[{image: "`+want+`"}]`)
		if diff := cmp.Diff(contents(t, []byte(edited)), contents(t, got.Files["web.yaml"])); diff != "" {
			t.Errorf("%s: (-want +got):\n%s", fields, diff)
		}
		if text := string(got.Files["other.yaml"]); text != untouched {
			t.Errorf("%s: a file without the image became %q", fields, text)
		}
		if !slices.Equal(got.Warnings, []string{`no container has the image "gone", so materialize.images does not replace it; ` +
			"use the name that the image has in the manifests"}) {
			t.Errorf("%s: the warnings are %q", fields, got.Warnings)
		}
	}
}

func contents(t *testing.T, data []byte) (all []map[string]any) {
	t.Helper()
	objects, err := manifest.Read(map[string][]byte{"file.yaml": data})
	check(t, err)
	for _, o := range objects {
		all = append(all, o.Content.Object)
	}
	return all
}
