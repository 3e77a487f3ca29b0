package stale

import (
	"cmp"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
)

func TestWarnings(t *testing.T) {
	const (
		all  = "envFrom: [{configMapRef: {name: a}}]"
		base = "{apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: shop}, data: {level: info, port: http}}\n---\n" +
			"{apiVersion: v1, kind: Secret, metadata: {name: a}, stringData: {token: first}}\n---\n" +
			"{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 1, template: {spec: {containers: [{image: one, " + all + "}]}}}}"
	)
	reading := func(ref, key string) string {
		return all + "|env: [{valueFrom: {" + ref + ": {name: a, key: " + key + "}}}]"
	}
	annotated := func(annotation string) string { return "name: web|name: web, annotations: {" + annotation + "}" }
	for name, c := range map[string]struct {
		// given and release are replacements, as OLD|NEW|OLD|NEW. The default release changes the key level.
		given, release string
		unit           driver.Unit
		want           bool
	}{
		"all keys":                  {want: true},
		"a new key":                 {release: "port: http|port: http, more: x", want: true},
		"a removed key":             {release: "level: info, |", want: true},
		"only a label":              {release: "namespace: shop|namespace: shop, labels: {a: b}"},
		"the changed key":           {given: reading("configMapKeyRef", "level"), want: true},
		"another key":               {given: reading("configMapKeyRef", "port")},
		"a Secret":                  {given: "configMapRef|secretRef", release: "first|second", want: true},
		"a Secret's key":            {given: reading("secretKeyRef", "token"), release: "first|second", want: true},
		"a Secret of the same name": {release: "first|second"},
		"another namespace":         {given: "name: web|name: web, namespace: other"},
		"only a file":               {given: all + "}]|}], volumes: [{configMap: {name: a}}]"},
		"an init container":         {given: "containers|initContainers", want: true},
		"a StatefulSet":             {given: "Deployment|StatefulSet", want: true},
		"a DaemonSet":               {given: "Deployment|DaemonSet", want: true},
		"a Job":                     {given: "apps/v1|batch/v1|Deployment|Job"},
		"no pods":                   {given: "replicas: 1|replicas: 0"},
		"more pods":                 {release: "info|debug|replicas: 1|replicas: 2", want: true},
		"a new image":               {release: "info|debug|one|two"},
		"the advised checksum":      {release: "info|debug|template: {|template: {metadata: {annotations: {checksum/a: x}}, "},
		"a new workload":            {release: "info|debug|web|api"},
		"Reloader":                  {given: annotated("reloader.stakater.com/auto: 'true'")},
		"Reloader by name":          {given: annotated("configmap.reloader.stakater.com/reload: a")},
		"Reloader turned off":       {given: annotated("reloader.stakater.com/auto: 'false'"), want: true},
		"a reapply":                 {unit: driver.Unit{Mode: driver.Mode{Reapply: true}}},
		"a pending image":           {unit: driver.Unit{Guessed: []string{"/values/image"}}},
	} {
		edit := func(text, pairs string) string {
			return strings.NewReplacer(strings.Split(pairs, "|")...).Replace(text)
		}
		before := edit(base, cmp.Or(c.given, "|"))
		after := kubetest.Parse(t, edit(before, cmp.Or(c.release, "info|debug")))
		if got := Warnings(c.unit, after, diff.Manifests(kubetest.Parse(t, before), after)); (len(got) > 0) != c.want {
			t.Errorf("%s: want a warning %t, got %q", name, c.want, got)
		}
	}
}
