package kube

import (
	"fmt"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	kubecluster "github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kubernetes"
)

func TestReadOnlyPlanRefusesWhatADryRunRefuses(t *testing.T) {
	const (
		pods  = "selector: {matchLabels: {app: a, tier: b}}, template: {metadata: {labels: {app: a, tier: b}}, spec: {containers: [{name: a, image: one}]}}"
		claim = "accessModes: [ReadWriteOnce], resources: {requests: {storage: 1024Mi}}"
	)
	of := func(version, kind, fields string) string {
		return doc("{apiVersion: " + version + ", kind: " + kind + ", metadata: {name: NAME}, " + fields + "}")
	}
	set := of("apps/v1", "StatefulSet", "spec: {replicas: 0, serviceName: db, podManagementPolicy: OrderedReady, "+pods+
		", volumeClaimTemplates: [{metadata: {name: data, annotations: {}}, spec: {"+claim+"}}]}")
	daemons := of("apps/v1", "DaemonSet", "spec: {"+pods+"}")
	binding := of("rbac.authorization.k8s.io/v1", "RoleBinding", "roleRef: {apiGroup: '', kind: Role, name: old}, subjects: [{kind: User, name: a}]")
	service := of("v1", "Service", "spec: {type: ClusterIP, ports: [{port: 80}]}")
	volume := of("v1", "PersistentVolumeClaim", "spec: {"+claim+"}")
	suspended := job("NAME", "one", "", "suspend: true")
	c := newCluster(t)
	options := c.options
	options.Env, options.Mask = []string{"KUBECONFIG=" + c.readOnly().kubeconfig}, driver.NewMasker()
	planners := map[string]*kubernetes.Driver{"full": c.driver, "read-only": kubernetes.New(options)}
	for i, row := range []struct {
		manifest, old, new string
		refused            bool
	}{
		{daemons, "image: one", "image: two", false},
		{daemons, ", tier: b", "", true},
		{daemons, "image: one", "image: one, resources: {limits: {memory: 1GB}}", true},
		{daemons, "image: one", "image: one, env: [{name: A}, {name: A}]", true},
		{set, "image: one", "image: two", false},
		{set, "1024Mi", "1Gi", false},
		{set, "1024Mi", "2Gi", true},
		{set, "serviceName: db", "serviceName: other", true},
		{set, "OrderedReady", "Parallel", true},
		{set, "podManagementPolicy: OrderedReady, ", "", false},
		{job("NAME", "one", "", ""), "job:one", "job:two", true},
		{job("NAME", "one", "", ""), "backoffLimit: 0", "backoffLimit: 1", false},
		{suspended, "restartPolicy", "nodeSelector: {a: b}, restartPolicy", false},
		{suspended, "job:one", "job:two", true},
		{binding, "name: old", "name: new", true},
		{binding, "name: a", "name: b", false},
		{service, "type: ClusterIP", "clusterIP: None", true},
		{service, "type: ClusterIP", "clusterIP: ''", false},
		{volume, "ReadWriteOnce", "ReadWriteMany", true},
		{volume, "accessModes", "storageClassName: fast, accessModes", false},
		{of("v1", "PersistentVolumeClaim", "spec: {storageClassName: slow, "+claim+"}"), "slow", "fast", true},
		{of("v1", "Secret", "type: Opaque"), "Opaque", "example.test/key", true},
		{of("v1", "Secret", "data: {a: b25l}"), "b25l", "not-base64", true},
		{of("v1", "ConfigMap", "immutable: true, data: {a: one}"), "one", "two", true},
		{of("v1", "ConfigMap", "data: {a: one}"), "data: {a: one}", "immutable: true, data: {a: two}", false},
	} {
		manifest := strings.Replace(row.manifest, "NAME", fmt.Sprint("row", i), 1)
		last := c.deliver(c.unit(manifest, delivery(""), nil))
		for access, d := range planners {
			_, err := d.Plan(t.Context(), c.next(last, strings.ReplaceAll(manifest, row.old, row.new), delivery("")))
			if (err != nil) != row.refused || kubecluster.IsInvalid(err) != row.refused {
				t.Errorf("%q to %q, with %s access: want refused to be %t, got %v\n%s", row.old, row.new, access, row.refused, err, manifest)
			}
		}
	}
}
