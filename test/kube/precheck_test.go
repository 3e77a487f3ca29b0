package kube

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	admissionv1 "k8s.io/api/admission/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/discovery"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	helmdriver "github.com/gitopsctr/gitopsctr/internal/driver/helm"
	kubecluster "github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests"
)

// An update replaces a text in a deployed manifest.
type update struct {
	manifest, old, new string
	want               outcome
}

// An outcome is the server's answer to an update.
type outcome int

const (
	accepted outcome = iota
	refused
	// refusedLeniently is accepted by a client-side apply.
	refusedLeniently
	// refusedUnnoticed passes a read-only plan, which must say that the server has validated nothing.
	refusedUnnoticed
	// refusedBySchema is refusedUnnoticed under a client-side apply, whose check cannot tell it from an unknown field.
	refusedBySchema
	// refusedUntilDeleted is the only refusal whose remedy deletes the StatefulSet.
	refusedUntilDeleted
)

func updates() []update {
	const (
		pods      = "selector: {matchLabels: {app: a, tier: b}}, template: {metadata: {labels: {app: a, tier: b}}, spec: {containers: [{name: a, image: one}]}}"
		claim     = "accessModes: [ReadWriteOnce], resources: {requests: {storage: 1.5Gi}}"
		templates = "[{metadata: {name: data, annotations: {}}, spec: {" + claim + "}}]"
	)
	of := func(version, kind, fields string) string {
		return doc("{apiVersion: " + version + ", kind: " + kind + ", metadata: {name: NAME}, " + fields + "}")
	}
	set := of("apps/v1", "StatefulSet", "spec: {replicas: 0, serviceName: db, podManagementPolicy: OrderedReady, "+pods+", volumeClaimTemplates: "+templates+"}")
	daemons := of("apps/v1", "DaemonSet", "spec: {"+pods+"}")
	binding := of("rbac.authorization.k8s.io/v1", "RoleBinding", "roleRef: {apiGroup: '', kind: Role, name: old}, subjects: [{kind: User, name: a}]")
	service := of("v1", "Service", "spec: {type: ClusterIP, ports: [{port: 80}]}")
	volume := of("v1", "PersistentVolumeClaim", "spec: {"+claim+"}")
	slowVolume := of("v1", "PersistentVolumeClaim", "spec: {storageClassName: slow, "+claim+"}")
	bound := func(request string) string {
		return doc("{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: NAME, labels: {bound: 'true'}}, spec: {" + strings.Replace(claim, "1.5Gi", request, 1) + "}}")
	}
	custom := of("NS.example.test/v1", "Thing", "size: 1")
	suspended := job("NAME", "one", "", "suspend: true")
	mirrored := strings.Replace(job("NAME", "one", "", ""), "annotations: {}", "labels: {mirrored: 'true'}", 1)
	return []update{
		{daemons, "image: one", "image: two", accepted},
		{daemons, ", tier: b", "", refused},
		{daemons, "image: one", "image: one, resources: {limits: {memory: 1GB}}", refused},
		{daemons, "image: one", "image: one, env: [{name: A}, {name: A}]", refusedLeniently},
		{set, "image: one", "image: two", accepted},
		{set, "1.5Gi", "1536Mi", accepted},
		{set, "1.5Gi", "2Gi", refusedUntilDeleted},
		{set, ", volumeClaimTemplates: " + templates, "", refusedUntilDeleted},
		{set, templates, "null", refusedUntilDeleted},
		{set, "image: one", "image: one, resources: {memory: 1Gi}", refusedLeniently},
		{set, "image: one", "image: one, ports: [{containerPort: 99999}]", refusedUnnoticed},
		{set, "serviceName: db", "serviceName: other", refused},
		{set, "OrderedReady", "Parallel", refused},
		{set, "podManagementPolicy: OrderedReady, ", "", accepted},
		{strings.Replace(set, "OrderedReady", "Parallel", 1), "podManagementPolicy: Parallel, ", "", refused},
		{job("NAME", "one", "", ""), "job:one", "job:two", refused},
		{mirrored, "backoffLimit: 0", "backoffLimit: 1", accepted},
		{suspended, "restartPolicy", "nodeSelector: {a: b}, restartPolicy", accepted},
		{suspended, "job:one", "job:two", refused},
		{binding, "name: old", "name: new", refused},
		{binding, "name: a", "name: b", accepted},
		{service, "type: ClusterIP", "clusterIP: None", refused},
		{service, "type: ClusterIP", "clusterIP: ''", accepted},
		{service, "metadata: {", "metadata: {annotations: {timeout: 600}, ", refused},
		{volume, "ReadWriteOnce", "ReadWriteMany", refused},
		{volume, "accessModes", "storageClassName: fast, accessModes", accepted},
		{slowVolume, "slow", "fast", refused},
		{slowVolume, "slow", "null", refused},
		{bound("4Gi"), "4Gi", "2Gi", refused},
		{bound("9Gi"), "9Gi", "4Gi", refused},
		{bound("9Gi"), "9Gi", "5Gi", accepted},
		{bound("1Gi"), "bound: 'true'", "bound: 'true', a: b", accepted},
		{custom, "size: 1", "size: 2, weight: 1", accepted},
		{custom, "size: 1", "size: 1, wieght: 1", refusedLeniently},
		{custom, "size: 1", "size: big", refusedBySchema},
		{of("v1", "Secret", "type: Opaque"), "Opaque", "example.test/key", refused},
		{of("v1", "Secret", "type: Opaque"), "type: Opaque", "", accepted},
		{of("v1", "Secret", "data: {a: b25l}"), "b25l", "not-base64", refused},
		{of("v1", "Secret", "stringData: {a: one}"), "one", "{canary}", refused},
		{of("v1", "ConfigMap", "immutable: true, data: {a: one}"), "one", "two", refused},
		{of("v1", "ConfigMap", "data: {a: one}"), "data: {a: one}", "immutable: true, data: {a: two}", accepted},
	}
}

// A distraction is an addition to a chart that explains no refusal, and so must not change a verdict.
type distraction struct {
	name string
	add  func(manifest string) string
}

var ownMetadata = regexp.MustCompile(`metadata: \{((name: NAME, )?annotations: \{)?`)

var distractions = []distraction{
	{"a random annotation", func(manifest string) string {
		const random = "restart: 'at-{{ randAlpha 9 }}', "
		at := ownMetadata.FindStringSubmatchIndex(manifest)
		if hasAnnotations := at[2] >= 0; hasAnnotations {
			return manifest[:at[1]] + random + manifest[at[1]:]
		}
		return manifest[:at[1]] + "annotations: {" + random + "}, " + manifest[at[1]:]
	}},
	{"a post-upgrade hook", func(manifest string) string {
		return manifest + bare("ServiceAccount", "name: NAME, annotations: {helm.sh/hook: post-upgrade}")
	}},
}

// TestReadOnlyPlanRefusesWhatADryRunRefuses plans each update with full and with read-only access, and then deploys it. It repeats that
// with each distraction: at the level full for all updates, and otherwise for a seeded part of them.
func TestReadOnlyPlanRefusesWhatADryRunRefuses(t *testing.T) {
	t.Parallel()
	for seed, kind := range []string{manifestsKind, releaseKind, helm3Kind} {
		t.Run(kind, func(t *testing.T) {
			if kind == helm3Kind {
				hosttest.Full(t)
			}
			c := newCluster(t)
			c.mirrorImages()
			c.publishThings()
			deployer, reader := c.driverOf(kind), c.readOnly().driverOf(kind)
			random := rand.New(rand.NewPCG(uint64(seed), 0))
			for i, row := range updates() {
				row.want = row.want.in(kind)
				before, after := row.manifest, strings.ReplaceAll(row.manifest, row.old, row.new)
				row.judge(t, "", deployer, reader, c.updatedUnit(kind, deployer, fmt.Sprint("row", i), before, after))
				for j, d := range distractions {
					if random.IntN(hosttest.Sized(t, 4, 4, 1)) == 0 {
						row.judge(t, " with "+d.name, deployer, reader, c.updatedUnit(kind, deployer, fmt.Sprint("row", i, "-", j), d.add(before), d.add(after)))
					}
				}
			}
		})
	}
}

// in returns the outcome for a kind of Unit.
func (o outcome) in(kind string) outcome {
	switch {
	case kind == helm3Kind && o == refusedLeniently:
		return accepted
	case kind == helm3Kind && o == refusedBySchema:
		return refusedUnnoticed
	}
	return o
}

// judge compares both plans of a Unit and its deployment with the outcome of the row.
func (row update) judge(t *testing.T, variant string, deployer, reader deployingDriver, u driver.Unit) {
	t.Helper()
	_, err := deployer.Plan(t.Context(), u)
	row.check(t, "plan"+variant, err)
	switch plan, err := reader.Plan(t.Context(), u); {
	case row.want != refusedUnnoticed:
		row.check(t, "read-only plan"+variant, err)
	case err != nil || !strings.Contains(fmt.Sprint(plan.Warnings), "not validated"):
		t.Errorf("%q%s: want a read-only plan that names its gap, got %v and %q", row.new, variant, err, plan.Warnings)
	}
	_, err = deployer.Reconcile(t.Context(), u)
	row.check(t, "deployment"+variant, err)
}

// check compares the error of an operation with the outcome of the row.
func (row update) check(t *testing.T, operation string, err error) {
	t.Helper()
	wantRefusal, wantDeletion := row.want != accepted, row.want == refusedUntilDeleted
	text := fmt.Sprint(err)
	if (err != nil) != wantRefusal || kubecluster.IsInvalid(err) != wantRefusal ||
		strings.Contains(text, "delete statefulset") != wantDeletion || strings.Contains(text, "canary") {
		t.Errorf("%s of %q to %q: want refused to be %t, the advice to delete to be %t and no secret, got %v\n%s",
			operation, row.old, row.new, wantRefusal, wantDeletion, err, row.manifest)
	}
}

// A deployingDriver is the driver of either kind.
type deployingDriver interface {
	Plan(context.Context, driver.Unit) (driver.Plan, error)
	Reconcile(context.Context, driver.Unit) (driver.Result, error)
}

func (c *cluster) driverOf(kind string) deployingDriver {
	env := []string{"KUBECONFIG=" + c.kubeconfig}
	if kind == manifestsKind {
		return manifests.New(manifests.Options{Env: env, Mask: driver.NewMasker()})
	}
	return helmdriver.New(helmdriver.Options{Env: env, Mask: driver.NewMasker()})
}

// updatedUnit deploys a manifest, and returns the Unit with the next one. A claim with the label bound gets a volume of 4Gi.
func (c *cluster) updatedUnit(kind string, d deployingDriver, name, manifest, next string) driver.Unit {
	c.t.Helper()
	first := c.unitWith(kind, name, manifest)
	if kind == helm3Kind {
		c.helm("install", name, first.Checkout.Dir, "--server-side=false")
	}
	last, err := d.Reconcile(c.t.Context(), first)
	check(c.t, err)
	if strings.Contains(manifest, "bound:") {
		const status = `{"status": {"phase": "Bound", "capacity": {"storage": "4Gi"}}}`
		_, err := c.resource(claims).Patch(c.t.Context(), name, types.MergePatchType, []byte(status), metav1.PatchOptions{}, "status")
		check(c.t, err)
	}
	u := c.unitWith(kind, name, next)
	u.Previous = driver.Previous{Result: last.Result, State: last.State}
	if kind != manifestsKind {
		return u
	}
	drivertest.Wire(&u, drivertest.Stubs{Ownership: func(context.Context) (driver.Ownership, error) {
		return driver.Ownership{Inventory: last.Inventory}, nil
	}})
	drivertest.Wire(&u, drivertest.Stubs{Payloads: func(context.Context) []driver.PublishedPayload {
		return []driver.PublishedPayload{{Digest: first.Spec.Path("materialization", "digest").Str(), Files: first.Payload}}
	}})
	return u
}

// unitWith returns a Unit of a kind with a manifest. KubernetesManifests gets a chart only if the manifest needs one.
func (c *cluster) unitWith(kind, name, manifest string) driver.Unit {
	c.t.Helper()
	manifest = c.fill(strings.ReplaceAll(manifest, "NAME", name))
	needsChart := strings.Contains(manifest, "{{") || strings.Contains(manifest, "helm.sh/hook")
	if kind == manifestsKind && !needsChart {
		return c.unit(manifest, delivery(""), nil)
	}
	dir := c.t.TempDir()
	check(c.t, os.Mkdir(filepath.Join(dir, "templates"), 0o755))
	check(c.t, os.WriteFile(filepath.Join(dir, "Chart.yaml"), []byte("{apiVersion: v2, name: shop, version: 1.0.0}"), 0o644))
	check(c.t, os.WriteFile(filepath.Join(dir, "templates", "all.yaml"), []byte(manifest), 0o644))
	if kind == manifestsKind {
		return c.renderedUnit(dir, "{type: helm, releaseName: "+name+", namespace: NS, values: {}, allowSecrets: true}", delivery(""), nil)
	}
	return drivertest.Unit(driver.Unit{Environment: c.namespace, QualifiedName: name, Kind: helmdriver.Kind, Checkout: driver.Checkout{Dir: dir}, Log: io.Discard,
		Spec: node(c.fill("{source: {path: .}, releaseName: " + name + ", namespace: NS, cluster: {kubeContext: admin}, wait: false, timeoutSeconds: 60}"))})
}

// publishThings defines the kind Thing with the field weight, and waits for its schema.
func (c *cluster) publishThings() {
	c.t.Helper()
	c.kubectlApply(thingCRD("weight", "v1"))
	c.awaitSchema()
}

// awaitSchema waits until the server has published the schema of Thing.
func (c *cluster) awaitSchema() {
	c.t.Helper()
	client, err := discovery.NewDiscoveryClientForConfig(c.config)
	check(c.t, err)
	eventually(c.t, "the schema", func() bool {
		paths, err := client.OpenAPIV3().Paths()
		check(c.t, err)
		return paths[c.fill("apis/NS.example.test/v1")] != nil
	})
}

// The Unit db has the definition, and app does not depend on it.
func TestReadOnlyPlanOfARedefinedResource(t *testing.T) {
	forEachMigration(t, nativeMigrations, func(s *subject, _ previousTool) {
		define := func(field string) {
			if s.kind == manifestsKind {
				s.plain("db", thingCRD(field, "v1"), delivery(""))
				return
			}
			s.write("db/Chart.yaml", "apiVersion: v2\nname: db\nversion: 1.0.0\n")
			s.write("db/crds/all.yaml", thingCRD(field, "v1"))
			s.helmUnit("db", "source: {path: db}, releaseName: db, namespace: NS, cluster: {kubeContext: admin}, crds: upgrade")
		}
		define("unused")
		s.converge(0)
		s.awaitSchema()
		s.deploy(thing("a", "v1", "size: 1"))
		reader := s.asReader()
		s.shell("kubectl create clusterrole NS --verb get --resource customresourcedefinitions --resource-name things.NS.example.test && " +
			"kubectl create clusterrolebinding NS --clusterrole NS --user reader")

		s.set(thing("a", "v1", "weight: 1"), noWait)
		s.contains(reader.preview(1), ".weight: field not declared in schema")
		define("weight")
		s.contains(reader.preview(0), "was not checked, because Unit db may change its definition")
	})
}

// mirrorImages starts an admission webhook that replaces the image of the namespace's Jobs with the label mirrored.
func (c *cluster) mirrorImages() {
	c.t.Helper()
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var review admissionv1.AdmissionReview
		if err := json.NewDecoder(r.Body).Decode(&review); err != nil {
			c.t.Error(err)
			return
		}
		review.Response = &admissionv1.AdmissionResponse{UID: review.Request.UID, Allowed: true, PatchType: new(admissionv1.PatchTypeJSONPatch),
			Patch: []byte(`[{"op": "replace", "path": "/spec/template/spec/containers/0/image", "value": "mirror.test/job"}]`)}
		if err := json.NewEncoder(w).Encode(review); err != nil {
			c.t.Error(err)
		}
	}))
	c.t.Cleanup(server.Close)
	authority := base64.StdEncoding.EncodeToString(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))
	webhooks := c.client.Resource(schema.GroupVersionResource{Group: "admissionregistration.k8s.io", Version: "v1", Resource: "mutatingwebhookconfigurations"})
	_, err := webhooks.Create(c.t.Context(), object(c.fill("{apiVersion: admissionregistration.k8s.io/v1, kind: MutatingWebhookConfiguration, metadata: {name: NS-mirror}, "+
		"webhooks: [{name: mirror.example.test, admissionReviewVersions: [v1], sideEffects: None, timeoutSeconds: 30, "+
		"rules: [{apiGroups: [batch], apiVersions: [v1], resources: [jobs], operations: [CREATE, UPDATE]}], "+
		"namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: NS}}, objectSelector: {matchLabels: {mirrored: 'true'}}, ")+
		"clientConfig: {url: '"+server.URL+"', caBundle: '"+authority+"'}}]}"), metav1.CreateOptions{})
	check(c.t, err)
	c.t.Cleanup(func() {
		check(c.t, webhooks.Delete(context.WithoutCancel(c.t.Context()), c.fill("NS-mirror"), metav1.DeleteOptions{}))
	})

	probe := object(job("probe", "one", "", ""))
	probe.SetLabels(map[string]string{"mirrored": "true"})
	eventually(c.t, "the webhook", func() bool {
		created, err := c.resource(jobs).Create(c.t.Context(), probe, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
		check(c.t, err)
		return strings.Contains(fmt.Sprint(created.Object), "mirror.test")
	})
}
