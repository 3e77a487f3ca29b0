package manifests

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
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

func TestImageThatNoObjectHasGetsAWarning(t *testing.T) {
	t.Parallel()
	chart := map[string]string{"Chart.yaml": "{apiVersion: v2, name: a, version: 1.0.0}", "templates/pod.yaml": podWith("{{ .Values.image }}")}
	const helm = "type: helm, releaseName: a, namespace: a, values: "
	for name, test := range map[string]struct {
		files             map[string]string
		materialize, want string
	}{
		"an overlay lacks the name":        {overlay, "type: kustomize, images: [{name: api, newName: 'IMAGE'}]", `"api"`},
		"an overlay has the tag elsewhere": {overlay, "type: kustomize, images: [{name: api, newTag: '1'}]", `"api"`},
		"an overlay renames it":            {overlay, "type: kustomize, images: [{name: web, newTag: '2'}]", ""},
		"a name is a pattern":              {overlay, "type: kustomize, images: [{name: '.*/web', newTag: '2'}]", ""},
		"a chart ignores the value":        {chart, helm + "{image: nginx, app: {image: 'IMAGE'}}", "/app/image"},
		"the image is not built yet":       {chart, helm + "{image: nginx, appImage: '" + expression.Placeholder + "'}", "/appImage"},
		"a hash of something else":         {chart, helm + "{image: nginx, checksum: " + strings.Repeat("ab", 32) + "}", ""},
		"a chart uses the value":           {chart, helm + "{image: 'IMAGE', unused: text}", ""},
	} {
		payload, err := render(t, test.files, "{"+strings.ReplaceAll(test.materialize, "IMAGE", builtImage)+"}")
		check(t, err)
		if got := strings.Join(payload.Warnings, "\n"); !strings.Contains(got, test.want) || (got == "") != (test.want == "") {
			t.Errorf("%s: want a warning about %q, got %q", name, test.want, got)
		}
	}
}

func TestReleaseThatLosesAnImageFails(t *testing.T) {
	t.Parallel()
	pod := func(name, image string) string {
		return "---\n{apiVersion: v1, kind: Pod, metadata: {name: " + name + "}, spec: {containers: [{name: main, image: '" + image + "'}]}}\n"
	}
	const (
		app, wrong = "{name: app, newName: 'IMAGE'}", "{name: wrong, newName: 'IMAGE'}"
		passes     = ""
		warns      = "warning: no "
		isNew      = "error: spec/materialize/"
		isLost     = "and Pod web would run another"
		settings   = "---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}\n"
	)
	web, other := pod("web", "app:1"), pod("web", "other:1")
	// A version has the manifests or the template, and the entries of images or the values.
	type version struct{ text, images string }
	type row struct {
		before, next version
		want         string
	}
	entries := map[string]row{
		"a new Unit":                     {next: version{web, wrong}, want: isNew},
		"a new entry":                    {version{web, ""}, version{web, wrong}, isNew},
		"an old entry":                   {version{web, wrong}, version{other, wrong}, warns},
		"its container has another":      {version{web, app}, version{other, app}, isLost},
		"its container is gone":          {version{web + pod("db", "db:1"), app}, version{pod("db", "db:2"), app}, warns},
		"another entry has taken over":   {version{web, app}, version{other, app + ", {name: other, newTag: '2'}"}, warns},
		"one of two for the same image":  {next: version{web + pod("worker", "worker:1"), app + ", " + wrong}, want: isNew + "images/1/name"},
		"both for the same image":        {next: version{web + pod("worker", "worker:1"), app + ", {name: worker, newName: 'IMAGE'}"}, want: passes},
		"each container has another one": {next: version{web, app + ", {name: worker, newTag: '7'}"}, want: warns},
		"no containers":                  {next: version{settings, app}, want: warns},
		"not built yet":                  {next: version{web, "{name: wrong, newName: " + expression.Placeholder + "}"}, want: warns},
	}
	used := pod("web", "{{ .Values.image }}")
	values := map[string]row{
		"a new value":               {next: version{web, "image: 'IMAGE'"}, want: isNew + "values/image"},
		"its container has another": {version{used, "image: 'IMAGE'"}, version{web, "image: 'IMAGE'"}, isLost},
		"a part is turned off":      {next: version{web + "{{ if .Values.enabled }}\n" + pod("job", "{{ .Values.image }}") + "{{ end }}", "image: 'IMAGE'"}, want: warns},
		"a Secret passes it on": {next: version{web + "---\n{apiVersion: v1, kind: Secret, metadata: {name: a}, data: {a: {{ toYaml .Values | b64enc }} }}",
			"image: 'IMAGE'"}, want: passes},
	}
	for _, renderer := range []string{"plain", "kustomize", "helm"} {
		rows := entries
		unit := func(v version) (files map[string]string, materialize string) {
			v.images = strings.ReplaceAll(v.images, "IMAGE", builtImage)
			if renderer == "helm" {
				return map[string]string{"Chart.yaml": "{apiVersion: v2, name: a, version: 1.0.0}", "templates/all.yaml": v.text},
					"{type: helm, releaseName: a, namespace: a, allowSecrets: true, values: {" + v.images + "}}\nresolvedInputs: {artifacts: {image/containers: a}}"
			}
			return map[string]string{"all.yaml": v.text, "Kustomization": "resources: [all.yaml]"}, "{type: " + renderer + ", images: [" + v.images + "]}"
		}
		if renderer == "helm" {
			rows = values
		}
		for name, row := range rows {
			published := func() (*document.Node, map[string][]byte) {
				if row.before.text == "" {
					return nil, nil
				}
				files, materialize := unit(row.before)
				payload, err := render(t, files, materialize)
				check(t, err)
				spec, err := document.Decode("spec.yaml", []byte("materialize: "+materialize))
				check(t, err)
				return spec, payload.Files
			}
			files, materialize := unit(row.next)
			payload, err := renderAfter(t, published, files, materialize)
			got := ""
			for _, warning := range payload.Warnings {
				got += "warning: " + warning
			}
			if err != nil {
				got = fmt.Sprint("error: ", err)
			}
			if !strings.Contains(got, row.want) || (got == "") != (row.want == passes) {
				t.Errorf("%s, %s: want %q, got %q", renderer, name, row.want, got)
			}
		}
	}
}
