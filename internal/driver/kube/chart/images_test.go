package chart

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"helm.sh/helm/v4/pkg/chart/common"
	chart "helm.sh/helm/v4/pkg/chart/v2"
)

func TestValueReads(t *testing.T) {
	t.Parallel()
	chartOf := func(name, kind, template string) *chart.Chart {
		return &chart.Chart{Metadata: &chart.Metadata{Name: name, Type: kind}, Templates: []*common.File{{Name: "all.yaml", Data: []byte(template)}}}
	}
	parent := chartOf("shop", "", `{{ with $.Values.backup }}{{ .image }}{{ end }} {{ .Values.web.image | quote }} {{ index .Values "my-job" "image" }}`)
	parent.Metadata.Dependencies = []*chart.Dependency{{Name: "db", Alias: "orders"}}
	parent.AddDependency(chartOf("db", "", "{{ .Values.image }} {{ .Values.global.image }}"), chartOf("common", "library", "{{ .Values.pods }}"))
	want := []string{"/backup", "/common/pods", "/db/global/image", "/db/image", "/global/image", "/my-job/image", "/orders/global/image", "/orders/image",
		"/pods", "/web/image"}
	if diff := cmp.Diff(want, ValueReads(parent)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
