//go:build !light

package releases

import (
	"slices"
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

// clusterScenarios lists the scenarios of TestClusterScenarios.
var clusterScenarios = []clusterScenario{
	{name: "adoption", since: "d4b9fcee", namespaces: `"namespace/$NS" "namespace/$NS-shared"`},
	{name: "adoption_review", since: "ad3deca8", namespaces: `"namespace/$NS"`},
	{name: "delayed_and_patched", since: "0d5f5c8f", namespaces: `"namespace/$NS"`},
}

// A clusterScenario is the scenario in testdata/NAME.txtar. Its scripts also have the functions of testdata/cluster_steps.sh.
type clusterScenario struct {
	name       string
	since      string // the first release that is recorded in it
	namespaces string // the namespaces that it creates, as arguments of kubectl get
}

// TestCluster loads the objects that a release delivered in testdata/setup.sh into a real API server, and upgrades.
func TestCluster(t *testing.T) {
	server := connect(t)
	if *record != "" {
		l := newLab(t)
		server.use(l, "release-"+*record)
		l.shell(`sh "$TESTDATA/setup.sh" cluster`, "RELEASE="+*binary)
		server.record(l, "delivered",
			`"namespace/$NS" $(kubectl get deployments,configmaps,secrets --namespace "$NS" --selector owner!=helm --output name)`)
		return
	}
	for _, r := range selectedNamed(t, "cluster/delivered") {
		t.Run(r.release, func(t *testing.T) {
			t.Parallel()
			l := server.restore(t, r)
			server.use(l, "release-"+r.release)
			l.wantSettled("dev")

			// The next change touches only what it names, and prunes by the release's inventory.
			const list = `kubectl get deployments,configmaps --namespace "$NS" --output ` +
				`'jsonpath={range .items[*]}{.metadata.name} {.metadata.uid} {.metadata.labels} {.spec.replicas} {..image} {.data}{"\n"}{end}'`
			want := strings.ReplaceAll(l.shell(list+" | grep -v ^obsolete"), "app:1", "app:2")
			// For an older release it also turns off the wait for workloads, because the cluster has no nodes.
			l.shell(`for file in web/web.yaml shop/templates/shop.yaml deployment/environments/dev/units/web.yaml deployment/environments/dev/units/shop.yaml; do
					git show "HEAD:$file" | sed 's/app:1/app:2/; s/prune: true}/prune: true, waitForWorkloads: false}/' >"$file"
				done &&
				rm web/obsolete.yaml && git commit --quiet --all --message=change && git push --quiet origin HEAD:main &&
				gitopsctr converge --environment dev --yes`)
			if diff := cmp.Diff(want, l.shell(list)); diff != "" {
				t.Errorf("live objects after the next change (-want +got):\n%s", diff)
			}
		})
	}
}

// TestClusterScenarios upgrades in the middle of a team's work on a cluster, such as the adoption of its running applications.
func TestClusterScenarios(t *testing.T) {
	server := connect(t)
	for _, scenario := range clusterScenarios {
		for _, release := range releasesSince(t, scenario.since) {
			if !(recording{release, "cluster/" + scenario.name}).isSelected(t) {
				continue
			}
			t.Run(release+"/"+scenario.name, func(t *testing.T) {
				t.Parallel()
				scenario.run(t, server, release)
			})
		}
	}
}

// run continues the recording of a release, or with -record writes it.
func (a clusterScenario) run(t *testing.T, server apiServer, release string) {
	const steps = `. "$TESTDATA/cluster_steps.sh"` + "\n"
	scripts := readArchive(t, "testdata/"+a.name+".txtar")
	namespace := strings.ReplaceAll(a.name, "_", "-") + "-" + release
	if *record != "" {
		l := newLab(t)
		l.useRelease()
		server.use(l, namespace)
		l.play(steps + section(scripts, "before"))
		server.record(l, a.name, a.namespaces+` $(kubectl get configmaps,secrets --namespace "$NS" --output name)`)
		return
	}
	l := server.restore(t, recording{release, "cluster/" + a.name})
	server.use(l, namespace)
	l.play(steps + section(scripts, "after"))
}

// An apiServer is the cluster of hack/with-cluster.sh.
type apiServer struct {
	cluster  *cluster.Cluster
	identity cluster.Identity
	env      []string
}

func connect(t *testing.T) apiServer {
	t.Helper()
	env := []string{"KUBECONFIG=" + hosttest.Kubeconfig(t)}
	connected, err := (&cluster.Connector{Env: env}).Connect("admin", "")
	check(t, err)
	identity, err := connected.Identify(t.Context())
	check(t, err)
	return apiServer{cluster: connected, identity: identity, env: env}
}

// use gives the commands of a lab the server's kubeconfig, and a namespace in $NS.
func (s apiServer) use(l *lab, namespace string) {
	l.env = slices.Concat(l.env, s.env, []string{"NS=" + namespace})
}

// record writes the snapshot of a lab, with the objects that some arguments of kubectl get name.
func (s apiServer) record(l *lab, name, arguments string) {
	l.t.Helper()
	objects := l.shell("kubectl get " + arguments + ` --namespace "$NS" --show-managed-fields --output yaml`)
	snapshot := l.snapshot()
	snapshot.Files = append(snapshot.Files,
		txtar.File{Name: "identity", Data: []byte(s.identity)}, txtar.File{Name: "objects", Data: []byte(objects)})
	recording{*record, "cluster/" + name}.writeSnapshot(l.t, snapshot)
}

// restore creates the objects of a recording, and returns its lab.
func (s apiServer) restore(t *testing.T, r recording) *lab {
	t.Helper()
	snapshot := r.snapshot(t)
	// Inventories name the cluster and the objects' UIDs. The new ones have the same length, so the stream stays valid.
	renamed := createObjects(t, s.cluster, section(snapshot, "objects"))
	renamed = append(renamed, lines(section(snapshot, "identity"))[0], string(s.identity))
	return restore(t, txtar.Parse([]byte(strings.NewReplacer(renamed...).Replace(string(txtar.Format(snapshot))))))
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
