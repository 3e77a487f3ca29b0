package kube

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// TestPlansOfPublicCharts plans the installation and an upgrade of each chart with each kind of access, and then a broken upgrade.
func TestPlansOfPublicCharts(t *testing.T) {
	for _, dir := range chartDirectories(t) {
		t.Run(filepath.Base(dir), func(t *testing.T) {
			l := newLifecycle(t, dir)
			l.kubectlApply(doc("apiVersion: rbac.authorization.k8s.io/v1\nkind: ClusterRole\nmetadata: {name: NS}\n" +
				"rules: [{apiGroups: ['*'], resources: ['*'], verbs: [get, list]}]"))
			l.shell("kubectl create clusterrolebinding NS --clusterrole NS --group NS-plan")
			offline := l.asReader()
			check(t, os.Remove(offline.kubeconfig))
			planners := []*repository{l.repository, l.asGroup(l.namespace + "-plan"), offline}
			l.shop("valuesFiles: [ours.yaml], wait: false")
			for _, archive := range []string{"old.tgz", "new.tgz"} {
				l.shell("rm -rf chart && mkdir chart && tar -xz --strip-components 1 -C chart -f " + wording.ShellWord(filepath.Join(dir, archive)) +
					" && cp values/values.yaml chart/ours.yaml")
				for _, planner := range planners {
					l.lacks(planner.preview(0), "could not be rendered")
				}
				l.converge(0)
				l.rememberRevisions()
			}
			l.write("chart/templates/broken.yaml", configMap("broken", "x: '{{ .Values.absent.size }}'"))
			for _, planner := range planners {
				l.contains(planner.preview(1), "nil pointer")
			}
			l.clean()
		})
	}
}
