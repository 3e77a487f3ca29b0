package judge_test

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/judge"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

func TestHookMayDelete(t *testing.T) {
	job := func(pod string) string {
		return "---\n{apiVersion: batch/v1, kind: Job, metadata: {name: migrate, annotations: {helm.sh/hook: pre-upgrade}}, " +
			"spec: {template: {spec: {containers: [{image: 'app:1', command: [migrate]}], " + pod + "}}}}\n"
	}
	migration := job("")
	edited := func(old, replacement string) string { return strings.Replace(migration, old, replacement, 1) }
	type row struct {
		deployed, next   string
		rolledBack, want bool
	}
	standing := func(pod string, want bool) row { return row{deployed: job(pod), next: job(pod), want: want} }
	for name, r := range map[string]row{
		"an unchanged hook":      standing("", false),
		"another image":          {deployed: migration, next: edited("app:1", "app:2")},
		"another name":           {deployed: migration, next: edited("name: migrate", "name: migrate-2")},
		"new labels of its pods": {deployed: migration, next: edited("template: {", "template: {metadata: {labels: {chart: v2}}, ")},
		"a new post hook":        {next: edited("pre-upgrade", "post-upgrade")},
		"a blank account":        standing("serviceAccountName: ''", false),
		"a mounted ConfigMap":    standing("volumes: [{configMap: {name: scripts}}]", false),
		"a variable of a Secret": standing("initContainers: [{envFrom: [{secretRef: {name: database}}]}]", false),

		"a new hook":                       {next: migration, want: true},
		"a second one":                     {deployed: migration, next: migration + edited("name: migrate", "name: tidy"), want: true},
		"a former post hook":               {deployed: edited("pre-upgrade", "post-upgrade"), next: migration, want: true},
		"another command":                  {deployed: migration, next: edited("[migrate]", "[kubectl]"), want: true},
		"an account":                       standing("serviceAccountName: upgrader", true),
		"its older spelling":               standing("serviceAccount: upgrader", true),
		"a mounted Secret":                 standing("volumes: [{secret: {secretName: access}}]", true),
		"a projected volume":               standing("volumes: [{projected: {sources: [{serviceAccountToken: {path: token}}]}}]", true),
		"a kubeconfig in a variable":       standing("initContainers: [{env: [{name: KUBECONFIG_DATA, valueFrom: {secretKeyRef: {name: access, key: a}}}]}]", true),
		"kubectl with the default account": standing("initContainers: [{command: [sh, -c, 'kubectl delete deployment web']}]", true),
		"a rollback":                       {deployed: migration, next: migration, rolledBack: true, want: true},
	} {
		got := judge.Judge{RolledBack: r.rolledBack}.HookMayDelete(manifest.PreUpgrade, kubetest.Parse(t, r.next), kubetest.Parse(t, r.deployed))
		if got != r.want {
			t.Errorf("%s: want %t, got %t", name, r.want, got)
		}
	}
}
