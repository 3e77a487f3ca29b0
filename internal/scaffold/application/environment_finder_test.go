package application

import (
	"cmp"
	"slices"
	"testing"
)

func TestEnvironmentsInTheNamesOfFiles(t *testing.T) {
	t.Parallel()
	overlays := func(dirs ...string) files {
		f := files{}
		for _, dir := range dirs {
			f[dir+"/kustomization.yaml"] = "resources: [a.yaml]"
			f[dir+"/a.yaml"] = pod("a")
		}
		return f
	}
	chart := files{"c/Chart.yaml": "name: c", "c/values-qa.yaml": "", "values-prd.yaml": "", "c/values-large.yaml": "", "c/ci/test-values.yaml": ""}
	for name, test := range map[string]struct {
		files   files
		answers *Answers
		want    []string
	}{
		"overlays":              {files: overlays("k/prod", "k/test", "k/dev", "k/local"), want: list("dev", "test", "production")},
		"regions":               {files: overlays("k/prod-eu/a", "k/prod-us/a"), want: list("prod-eu", "prod-us")},
		"spellings":             {files: overlays("a/dev", "a/prod", "b/development", "b/production"), want: list("dev", "production")},
		"plain manifests":       {files: files{"k8s-dev/a.yaml": pod("a"), "k8s-prod/a.yaml": pod("a")}, want: list("dev", "production")},
		"values files":          {files: chart, want: list("qa", "production")},
		"one environment":       {files: overlays("k/dev", "k/local")},
		"unrelated directories": {files: overlays("k/prod", "test/k", "tools/demo")},
		"fixtures":              {files: overlays("e2e/dev", "e2e/prod")},
		"the same objects":      {files: chart, answers: &Answers{KubeContexts: list("c"), Namespaces: list("shop")}},
		"separate clusters":     {files: chart, answers: &Answers{KubeContexts: list("c", "@qa:d"), Namespaces: list("shop")}, want: list("qa", "production")},
		"answers for only one":  {files: chart, answers: &Answers{KubeContexts: list("@production:c"), Namespaces: list("shop")}},
	} {
		s := Survey{Repository: test.files.scan(), Project: "shop", Answers: *cmp.Or(test.answers, &allAnswers)}
		if got := s.FindEnvironments("production"); !slices.Equal(test.want, got) {
			t.Errorf("%s: want %v, got %v", name, test.want, got)
		}
	}
}
