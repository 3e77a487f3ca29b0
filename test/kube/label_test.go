package kube

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

func TestDigestInALabelNamesItsRemedy(t *testing.T) {
	hosttest.Full(t)
	t.Parallel()
	const remedy = `| splitList "@" | first`
	tag := "web@sha256:" + strings.Repeat("a", 64)
	for _, kind := range []string{manifestsKind, releaseKind} {
		t.Run(kind, func(t *testing.T) {
			r := newRepository(t)
			label := func(pipeline string) {
				template := strings.Replace(web("{{ .Values.tag }}", "", ""), "{labels: {", "{labels: {version: '{{ .Values.tag "+pipeline+" }}', ", 1)
				if kind == manifestsKind {
					r.chart("app", template, "tag: '"+tag+"'")
					return
				}
				r.shopChart(template)
				r.shop("wait: false, values: {tag: '" + tag + "'}")
			}
			label("| trunc 63")
			r.contains(r.preview(1), remedy)
			r.contains(r.converge(1), remedy)
			label(remedy)
			r.converge(0)
			r.contains(spec(r.get(deployments, "web")), "version:web]", "example.test/web:"+tag)
		})
	}
}
