package kube

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests"
)

// inPod tells the test's own binary that it has the files of a pod.
const inPod = "GITOPSCTR_TEST_IN_POD"

// TestPod delivers from within the cluster: with the service account of a pod, into its namespace, and only when that is asked for.
func TestPod(t *testing.T) {
	if os.Getenv(inPod) != "" {
		deliverFromPod(t)
		return
	}
	c := newCluster(t)
	if err := withPrivateMounts(t, "mount", "-t", "tmpfs", "none", "/run").Run(); err != nil {
		hosttest.Root(t, "because this system restricts user namespaces")
		hosttest.Missing(t, "this kernel does not allow private mount namespaces: %v", err)
	}
	account := c.resource(schema.GroupVersionResource{Version: "v1", Resource: "serviceaccounts"})
	_, err := account.Create(t.Context(), object("{apiVersion: v1, kind: ServiceAccount, metadata: {name: runner}}"), metav1.CreateOptions{})
	check(t, err)
	const rbac = "{apiVersion: rbac.authorization.k8s.io/v1, metadata: {name: runner}, "
	for kind, text := range map[string]string{
		"roles":        `kind: Role, rules: [{apiGroups: [""], resources: [configmaps], verbs: [get, create, patch]}]}`,
		"rolebindings": "kind: RoleBinding, roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: runner}, subjects: [{kind: ServiceAccount, name: runner, namespace: " + c.namespace + "}]}",
	} {
		_, err := c.resource(schema.GroupVersionResource{Group: "rbac.authorization.k8s.io", Version: "v1", Resource: kind}).Create(t.Context(), object(rbac+text), metav1.CreateOptions{})
		check(t, err)
	}
	token, err := account.Create(t.Context(), object("{apiVersion: authentication.k8s.io/v1, kind: TokenRequest, metadata: {name: runner}, spec: {}}"), metav1.CreateOptions{}, "token")
	check(t, err)
	text, _, err := unstructured.NestedString(token.Object, "status", "token")
	check(t, err)

	files := t.TempDir()
	authority, err := os.ReadFile(os.Getenv("GITOPSCTR_TEST_KUBE_CA"))
	check(t, err)
	for name, content := range map[string]string{"token": text, "namespace": c.namespace, "ca.crt": string(authority)} {
		check(t, os.WriteFile(filepath.Join(files, name), []byte(content), 0o600))
	}
	program, err := os.Executable()
	check(t, err)
	host, port, _ := strings.Cut(strings.TrimPrefix(c.config.Host, "https://"), ":")
	command := withPrivateMounts(t, "sh", "-ec",
		`mount -t tmpfs none /run; mkdir -p /var/run/secrets/kubernetes.io; cp -R "$1" /var/run/secrets/kubernetes.io/serviceaccount; exec "$2" -test.run=^TestPod$`, "sh", files, program)
	command.Env = append(os.Environ(), inPod+"=1", "KUBERNETES_SERVICE_HOST="+host, "KUBERNETES_SERVICE_PORT="+port)
	if out, err := command.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	c.get(configMaps, "from-pod")
}

// withPrivateMounts returns a command with its own mount namespace. Root gets no user namespace, because there it could not read the
// test binary of another user.
func withPrivateMounts(t *testing.T, command ...string) *exec.Cmd {
	args := []string{"--mount"}
	if os.Geteuid() != 0 {
		args = append(args, "--user", "--map-root-user")
	}
	return exec.CommandContext(t.Context(), "unshare", append(args, command...)...)
}

func deliverFromPod(t *testing.T) {
	t.Helper()
	c := &cluster{t: t, log: &transcript{}, driver: manifests.New(manifests.Options{Env: []string{"HOME=/nowhere"}})}
	const manifest = "{apiVersion: v1, kind: ConfigMap, metadata: {name: from-pod}}"
	c.reconcile(c.unit(manifest, "{mode: direct, kubeContext: in-cluster}", nil))
	_, err := c.driver.Reconcile(t.Context(), c.unit(manifest, "{mode: direct, kubeContext: production}", nil))
	if err == nil || !strings.Contains(err.Error(), `has no context "production"`) {
		t.Errorf("want no other cluster than the one that is named, got %v", err)
	}
}
