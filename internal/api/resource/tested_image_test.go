package resource_test

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

func TestSameBuildSettings(t *testing.T) {
	t.Parallel()
	digests := strings.NewReplacer("ONE", "sha256:"+strings.Repeat("1", 64), "TWO", "sha256:"+strings.Repeat("2", 64))
	for name, test := range map[string]struct {
		a, b string
		want bool
	}{
		"targets and variables": {"{build: {}, publish: {tags: [a]}, env: {A: b}}", "{build: {}}", true},
		"the default context":   {"{build: {dockerfile: ./Dockerfile, context: .}}", "{build: {dockerfile: Dockerfile}}", true},
		"copies of one base":    {"{build: {args: {BASE: dev/a@ONE}}}", "{build: {args: {BASE: prod/a@ONE}}}", true},
		"another base":          {"{build: {args: {BASE: dev/a@ONE}}}", "{build: {args: {BASE: dev/a@TWO}}}", false},
		"another argument":      {"{build: {args: {STAGE: dev}}}", "{build: {args: {STAGE: prod}}}", false},
		"a further argument":    {"{build: {}}", "{build: {args: {STAGE: ''}}}", false},
		"another context":       {"{build: {context: a}}", "{build: {}}", false},
		"another stage":         {"{build: {target: debug}}", "{build: {}}", false},
		"a further platform":    {"{build: {platforms: [a]}}", "{build: {platforms: [a, b]}}", false},
		"a secret":              {"{build: {secrets: {npm: TOKEN}}}", "{build: {}}", false},
		"prepare":               {"{build: {}, prepare: [make]}", "{build: {}}", false},
		"the Git repository":    {"{build: {}, gitInRoot: true}", "{build: {}}", false},
	} {
		var specs []*document.Node
		for _, text := range []string{test.a, test.b} {
			spec, err := document.Decode("spec.yaml", []byte(digests.Replace(text)))
			if err != nil {
				t.Fatal(err)
			}
			specs = append(specs, spec)
		}
		if resource.SameBuildSettings(specs[0], specs[1]) != test.want || resource.SameBuildSettings(specs[1], specs[0]) != test.want {
			t.Errorf("%s: want %t in both directions", name, test.want)
		}
	}
}
