package rollout

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
)

func TestSecretsOf(t *testing.T) {
	pod := merged[corev1.Pod](t, `spec:
  imagePullSecrets: [{name: registry}]
  initContainers: [{env: [{value: a}, {valueFrom: {secretKeyRef: {name: variable}}}]}]
  containers: [{envFrom: [{configMapRef: {name: settings}}, {secretRef: {name: all, optional: true}}, {secretRef: {name: variable, optional: true}}]}]
  volumes: [{secret: {secretName: volume}}, {projected: {sources: [{configMap: {name: settings}}, {secret: {name: projected}}]}}]`)
	want := map[string]bool{"variable": true, "all": false, "volume": true, "projected": true}
	if diff := cmp.Diff(want, secretsOf(pod)); diff != "" {
		t.Errorf("required (-want +got):\n%s", diff)
	}
}
