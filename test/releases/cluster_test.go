//go:build !light

package releases

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/rogpeppe/go-internal/txtar"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// TestCluster loads the objects that a release delivered in testdata/setup.sh into a real API server, and upgrades.
func TestCluster(t *testing.T) {
	kubeconfig := hosttest.Kubeconfig(t)
	env := []string{"KUBECONFIG=" + kubeconfig}
	server, err := (&cluster.Connector{Env: env}).Connect("admin", "")
	check(t, err)
	identity, err := server.Identify(t.Context())
	check(t, err)
	if *record != "" {
		recordCluster(t, env, identity)
		return
	}
	for _, file := range recordings(t, "testdata/*/cluster/delivered.txtar") {
		release := strings.Split(filepath.ToSlash(file), "/")[1]
		t.Run(release, func(t *testing.T) {
			t.Parallel()
			// Inventories name the cluster and the objects' UIDs. The new ones have the same length, so the stream stays valid.
			recording := readArchive(t, file)
			renamed := append(createObjects(t, server, section(recording, "objects")), lines(section(recording, "identity"))[0], string(identity))
			l := restore(t, txtar.Parse([]byte(strings.NewReplacer(renamed...).Replace(readFile(t, file)))))
			l.env = append(append(l.env, env...), "NS=release-"+release)
			l.wantSettled("dev")

			// The next change touches only what it names, and prunes by the release's inventory.
			const list = `kubectl get deployments,configmaps --namespace "$NS" --output ` +
				`'jsonpath={range .items[*]}{.metadata.name} {.metadata.uid} {.metadata.labels} {.spec.replicas} {..image} {.data}{"\n"}{end}'`
			want := strings.ReplaceAll(l.shell(list+" | grep -v ^obsolete"), "app:1", "app:2")
			l.shell(`for file in web/web.yaml shop/templates/shop.yaml; do git show "HEAD:$file" | sed s/app:1/app:2/ >"$file"; done &&
				rm web/obsolete.yaml && git commit --quiet --all --message=change && git push --quiet origin HEAD:main &&
				gitopsctr converge --environment dev --yes`)
			if diff := cmp.Diff(want, l.shell(list)); diff != "" {
				t.Errorf("live objects after the next change (-want +got):\n%s", diff)
			}
		})
	}
}

// createObjects restores a List with its field managers, and returns each recorded UID followed by the new one.
func createObjects(t *testing.T, server *cluster.Cluster, text string) (uids []string) {
	t.Helper()
	var list unstructured.UnstructuredList
	check(t, yaml.Unmarshal([]byte(text), &list))
	for _, recorded := range list.Items {
		resource, err := server.Resource(manifest.IDOf(&recorded))
		check(t, err)
		recorded.SetResourceVersion("")
		live, err := resource.Create(t.Context(), &recorded, metav1.CreateOptions{})
		check(t, err)
		uids = append(uids, string(recorded.GetUID()), string(live.GetUID()))
		// The creation made the test the manager of all fields.
		live.SetManagedFields(recorded.GetManagedFields())
		live.SetResourceVersion("")
		_, err = resource.Update(t.Context(), live, metav1.UpdateOptions{})
		check(t, err)
	}
	return uids
}

func recordCluster(t *testing.T, env []string, identity cluster.Identity) {
	t.Helper()
	l := newLab(t)
	l.env = append(append(l.env, env...), "RELEASE="+*binary, "NS=release-"+*record)
	l.shell(`sh "$TESTDATA/setup.sh" cluster`)
	objects := l.shell(`kubectl get "namespace/$NS" $(kubectl get deployments,configmaps,secrets --namespace "$NS" --selector owner!=helm --output name) \
		--namespace "$NS" --show-managed-fields --output yaml`)
	recording := l.snapshot()
	recording.Files = append(recording.Files, txtar.File{Name: "identity", Data: []byte(identity)}, txtar.File{Name: "objects", Data: []byte(objects)})
	writeFile(t, filepath.Join("testdata", *record, "cluster", "delivered.txtar"), string(txtar.Format(recording)))
}
