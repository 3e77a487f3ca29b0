package bench

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"time"
)

const serviceManifest = `apiVersion: apps/v1
kind: Deployment
metadata: {name: NAME}
spec: {template: {spec: {containers: [{name: main, image: acme/NAME}]}}}
`

// serviceLayouts are the files of one service besides its Dockerfile and its workflow.
var serviceLayouts = map[string]map[string]string{
	"charts": {"charts/NAME/Chart.yaml": "name: NAME", "charts/NAME/values.yaml": "image: {repository: acme/NAME, tag: a}",
		"charts/NAME/templates/all.yaml": serviceManifest, "charts/NAME/values-dev.yaml": "size: 1", "charts/values/NAME-prod.yaml": "size: 2"},
	"overlays": {"k8s/NAME/base/all.yaml": serviceManifest, "k8s/NAME/base/kustomization.yaml": "resources: [all.yaml]",
		"k8s/NAME/dev/kustomization.yaml": "resources: [../base]", "k8s/NAME/prod/kustomization.yaml": "resources: [../base]"},
	"directories":   {"services/NAME/k8s/all.yaml": serviceManifest},
	"one-directory": {"k8s/NAME.yaml": serviceManifest},
}

// BenchmarkInit reports how the CPU time of init grows with the number of services, and with a 5 MB OpenAPI file.
//
//	go test -run - -bench 'Init$' -benchtime 1x ./test/bench
func BenchmarkInit(b *testing.B) {
	program := benchedProgram(b)
	for name, layout := range serviceLayouts {
		b.Run(name, func(b *testing.B) {
			few := newServices(b, layout, 15)
			small := initTime(b, program, few)
			medium := initTime(b, program, newServices(b, layout, 150))
			b.ReportMetric(medium/small, "150/15")
			b.ReportMetric(initTime(b, program, newServices(b, layout, 600))/medium, "600/150")
			few.write(b, "charts/openapi.yaml", openAPI(5<<20))
			b.ReportMetric(initTime(b, program, few)/small, "openapi/without")
		})
	}
}

func newServices(b *testing.B, layout map[string]string, n int) environment {
	b.Helper()
	e := emptyEnvironment(b)
	for i := range n {
		named := strings.NewReplacer("NAME", fmt.Sprintf("service-%d", i)).Replace
		e.write(b, named("services/NAME/Dockerfile"), "FROM scratch\nCOPY . /\n")
		e.write(b, named(".github/workflows/NAME.yml"), named("run: helm upgrade NAME charts/NAME"))
		for file, text := range layout {
			e.write(b, named(file), named(text))
		}
	}
	e.publish(b)
	return e
}

// initTime returns the median CPU time of a dry run, in seconds.
func initTime(b *testing.B, program string, e environment) float64 {
	b.Helper()
	var times []time.Duration
	for range 3 {
		c := exec.Command(program, "init", "--dry-run", "--registry", "example.test/acme", "--kube-context", "lab", "--namespace", "{environment}")
		c.Dir = e.clone
		times = append(times, measure(b, c).cpu)
	}
	return median(times).Seconds()
}

func openAPI(size int) string {
	var text strings.Builder
	text.WriteString("openapi: 3.0.0\ncomponents:\n  schemas:\n")
	for i := 0; text.Len() < size; i++ {
		fmt.Fprintf(&text, "    Type%d:\n      properties:\n        apiVersion: {type: string}\n        kind: {type: string}\n", i)
	}
	return text.String()
}
