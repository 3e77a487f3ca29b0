package application

import (
	"maps"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

func TestValuesFiles(t *testing.T) {
	t.Parallel()
	const own, foreign = "replicas: 2", "server: {}"
	rival := func(f files) files {
		f["deploy/api/Chart.yaml"] = "name: api"
		return f
	}
	for name, test := range map[string]struct {
		files files
		// want are the valuesFiles in prod, and unused the files that are reported instead.
		want, unused string
	}{
		"in the chart":             {files: files{"deploy/web/values-prod.yaml": "", "deploy/web/values-dev.yaml": ""}, want: "values-prod.yaml"},
		"only the name":            {files: files{"deploy/web/prod.yml": foreign}, want: "prod.yml"},
		"another spelling":         {files: files{"deploy/web/values/production.yaml": ""}, want: "values/production.yaml"},
		"the same spelling wins":   {files{"deploy/web/prod.yaml": "", "deploy/web/prd.yaml": ""}, "prod.yaml", "deploy/web/prd.yaml"},
		"a directory in the chart": {files: files{"deploy/web/envs/prod/values.yaml": own}, want: "envs/prod/values.yaml"},
		"beside the chart": {files: files{"deploy/values-prod.yaml": foreign, "deploy/web/values-prod.yaml": ""},
			want: "values-prod.yaml ../values-prod.yaml"},
		"a directory beside it": {files: files{"deploy/values/prod.yaml": own}, want: "../values/prod.yaml"},
		"named after the chart": {files: rival(files{"envs/prod/web.yaml": own, "envs/prod/api.yaml": own}), want: "../../envs/prod/web.yaml"},
		"beside two charts":     {files: rival(files{"deploy/values-prod.yaml": own}), unused: "deploy/values-prod.yaml"},
		"beside two charts, one of which needs it": {files: rival(files{"deploy/prod-values.yaml": own, "deploy/web/values.yaml": "",
			"deploy/web/templates/a.yaml": "{{ .Values.replicas }}"}), want: "../prod-values.yaml"},
		"beside two charts, and not read": {files: rival(files{"deploy/prod-values.yaml": own, "deploy/web/values.yaml": "",
			"deploy/web/templates/a.yaml": "{{ .Values.size }}"}), unused: "deploy/prod-values.yaml"},
		"in another chart":      {files: rival(files{"deploy/api/values-prod.yaml": own})},
		"a further qualifier":   {files: files{"deploy/web/values-prod-eu.yaml": own}, unused: "deploy/web/values-prod-eu.yaml"},
		"a common file":         {files: files{"deploy/values.yaml": own}, unused: "deploy/values.yaml"},
		"for a published chart": {files: files{"infra/values-prod.yaml": foreign}, unused: "infra/values-prod.yaml"},
		"not values":            {files: files{"config/prod.yaml": foreign, "deploy/web/templates/prod.yaml": own, "deploy/web/files/prod.yaml": foreign}},
		"a manifest":            {files: files{"deploy/values/prod.yaml": pod("a")}},
	} {
		repository := files{"deploy/web/Chart.yaml": "name: web", "deploy/web/values.yaml": own}
		maps.Copy(repository, test.files)
		f := Fitter{Repository: repository.scan(), Environments: []string{"dev", "prod"}}
		u, err := f.Fit(scaffold.Unit{Environment: "prod", Name: "web", Kind: releaseKind, SourcePath: "deploy/web"}, nil)
		if err != nil {
			t.Fatal(err)
		}
		got := strings.Join(written(t, u.Unit).Spec.Get("valuesFiles").Strs(), " ")
		unused := ""
		for _, n := range u.Notes {
			if n.Text == noteUnusedValues {
				unused = strings.Join(n.Places, " ")
			}
		}
		if got != test.want || unused != test.unused {
			t.Errorf("%s: want %q and not %q, got %q and not %q", name, test.want, test.unused, got, unused)
		}
	}
}
