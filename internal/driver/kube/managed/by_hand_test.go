package managed_test

import (
	"strings"
	"testing"

	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
)

func TestEditWarnings(t *testing.T) {
	const (
		paused = "is paused by .spec.paused, which is not in its manifest, so its pods keep the old version; " +
			"to resume it, run kubectl rollout resume deployment/web --namespace shop --context prod"
		variable = `"f:env": {".": {}, "k:{\"name\":\"A\"}": {".": {}, "f:name": {}, "f:value": {}}}`
	)
	for name, row := range map[string]struct {
		// live and body are fields of the spec, and owned those that manager has.
		manager, live, body, owned string
		takeover                   managed.Takeover
		want                       string
	}{
		"a pause":              {manager: "kubectl-rollout", live: "paused: true", owned: `"f:paused": {}`, want: paused},
		"by another editor":    {manager: "k9s", live: "paused: true", owned: `"f:paused": {}`, want: paused},
		"in the manifest":      {manager: "kubectl-rollout", live: "paused: true", body: "paused: true", owned: `"f:paused": {}`},
		"that the Unit ends":   {manager: "unit", live: "paused: true", owned: `"f:paused": {}`, takeover: managed.Takeover{Manager: "unit"}},
		"false":                {manager: "kubectl-patch", live: "suspend: false", owned: `"f:suspend": {}`},
		"true":                 {manager: "kubectl-patch", live: "suspend: true", owned: `"f:suspend": {}`, want: ": .spec.suspend;"},
		"by a controller":      {manager: "operator", live: "suspend: true", owned: `"f:suspend": {}`},
		"a variable":           {manager: "kubectl-set", live: "env: [{name: A, value: canary}]", owned: variable, want: `: .spec.env[name="A"];`},
		"its value":            {manager: "kubectl-set", live: "env: [{name: A, value: canary}]", body: "env: [{name: A}]", owned: variable, want: `: .spec.env[name="A"].value;`},
		"a removed variable":   {manager: "kubectl-set", owned: `"f:env": {}`},
		"an item of a set":     {manager: "kubectl-edit", live: "hosts: [a, canary]", body: "hosts: [a]", owned: `"f:hosts": {"v:\"canary\"": {}}`, want: ": .spec.hosts;"},
		"a struct":             {manager: "kubectl-edit", live: "probe: {a: 1, b: 2}", owned: `"f:probe": {"f:a": {}, "f:b": {}}`, want: ": .spec.probe;"},
		"a restart":            {manager: "kubectl-rollout", live: "template: {metadata: {annotations: {at: now}}}", owned: `"f:template": {"f:metadata": {"f:annotations": {"f:at": {}}}}`},
		"no replicas":          {manager: "kubectl, subresource: scale", live: "replicas: 0", owned: `"f:replicas": {}`, want: ": .spec.replicas;"},
		"the default replicas": {manager: "kubectl, subresource: scale", live: "replicas: 1", owned: `"f:replicas": {}`},
		"a creator's default":  {manager: "kubectl-create", live: "revisionHistoryLimit: 10", owned: `"f:revisionHistoryLimit": {}`},
		"a creator's variable": {manager: "kubectl-create", live: "env: [{name: A, value: canary}]", owned: variable, want: `: .spec.env[name="A"];`},
		"an earlier deployer":  {manager: "kubectl", live: "suspend: true", owned: `"f:suspend": {}`, takeover: managed.Takeover{From: []string{"kubectl"}}},
		"taken back": {manager: "kubectl-patch", live: "suspend: true", owned: `"f:suspend": {}`,
			takeover: managed.Takeover{Fields: []fieldpath.Path{fieldpath.MakePathOrDie("spec", "suspend")}}},
	} {
		const head = "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: shop, "
		live := kubetest.Parse(t, head+"managedFields: [{manager: "+row.manager+`, operation: Update, fieldsV1: {"f:spec": {`+row.owned+"}}}]}, spec: {"+row.live+"}}")
		body := kubetest.Parse(t, head+"}, spec: {"+row.body+"}}")
		got := row.takeover.EditWarnings(body[0].Content, nil, live[0].Content, "prod")
		text := strings.Join(got, "\n")
		if (text == "") != (row.want == "") || len(got) > 1 || !strings.Contains(text, row.want) || strings.Contains(text, "canary") {
			t.Errorf("%s: want one warning with %q and no value, got %q", name, row.want, got)
		}
	}
}
