package delivery_test

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests/delivery"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests/unitspec"
)

// A row runs one operation of the Unit "app" against an API server in memory. Its texts name objects without the namespace "shop" and
// without their API group, and separate the items of a list with "; ".
type row struct {
	// chart makes the manifests those of a chart. settings are fields of delivery.
	chart    bool
	settings string
	// deployed, if set, is delivered first. given then changes the situation, and run gets the manifests of next.
	deployed string
	given    func(*fixture)
	next     string
	// run is the operation, by default reconcile.
	run operation

	// plan are the actions that the reviewer gets, and writes those that the server gets. Both are always compared.
	plan, writes string
	// says and omits are parts of the transcript, the plan's text or the error. fails is a part of the error, and "" for success.
	says, omits, fails string
	// deferred are the objects that stay in the inventory, each followed by its heirs.
	deferred string
	then     func(*fixture)
}

func runRows(t *testing.T, rows map[string]row) {
	t.Parallel()
	for name, r := range rows {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t, r)
			if r.run == nil {
				r.run = reconcile
			}
			f.check(r, f.run(r.run, r.next))
			if r.then != nil {
				r.then(f)
			}
		})
	}
}

// A fixture is a cluster, and the records that Git has of the Unit and its environment.
type fixture struct {
	drivertest.NoLosses
	*kubetest.Server
	t *testing.T
	// other is a second cluster, with the context "other".
	other    *kubetest.Server
	chart    bool
	settings string
	// unit has the fields that a row sets for the next operation.
	unit      driver.Unit
	options   delivery.Options
	ownership driver.Ownership
	// refusal is the reviewer's answer.
	refusal error

	mu        sync.Mutex
	attempted []string
	began     int
	proposal  driver.Proposal
	result    driver.Result
	log       bytes.Buffer
}

// defaultWait is the setting that omits waitForWorkloads, which is otherwise false.
const defaultWait = "waitForWorkloads: null"

// manager is the field manager of the Unit "app".
const manager = "gitopsctr-dev-app"

// newFixture returns the situation before the operation of a row.
func newFixture(t *testing.T, r row) *fixture {
	f := &fixture{Server: kubetest.New(t), t: t, other: kubetest.New(t), chart: r.chart, settings: r.settings}
	f.options.Clusters = kubetest.Connector(t, map[string]*kubetest.Server{"test": f.Server, "alias": f.Server, "other": f.other})
	f.unit = drivertest.Unit(driver.Unit{Environment: "dev", QualifiedName: "app", Kind: "KubernetesManifests", Log: &f.log, Journal: f, Reviewer: f})
	drivertest.Wire(&f.unit, drivertest.Stubs{Ownership: func(context.Context) (driver.Ownership, error) { return f.ownership, nil }})
	if r.deployed != "" {
		f.deploy(r.deployed)
	}
	if r.given != nil {
		r.given(f)
	}
	return f
}

func (f *fixture) BeginChange(_ context.Context, c driver.Change) error {
	f.began++
	f.attempted = append(f.attempted, c.Inventory...)
	return nil
}

func (f *fixture) Changed(c driver.ResourceChange) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.result.Changes.Resources = append(f.result.Changes.Resources, c)
}

func (f *fixture) AttemptedInventory(context.Context) ([]string, error) { return f.attempted, nil }

func (f *fixture) Review(_ context.Context, p driver.Proposal) error {
	f.proposal = p
	return f.refusal
}

func (f *fixture) node(text string) *document.Node {
	f.t.Helper()
	n, err := document.Decode("spec.yaml", []byte("---\n"+text))
	if err != nil {
		f.t.Fatal(err)
	}
	return n
}

func payload(manifests string) map[string][]byte {
	return map[string][]byte{"manifest.yaml": []byte(manifests)}
}

// spec returns the desired spec for manifests.
func (f *fixture) spec(manifests, settings string) *document.Node {
	materialize := "{type: plain}"
	if f.chart {
		materialize = "{type: helm, releaseName: web, namespace: shop}"
	}
	fields := f.node("{mode: direct, kubeContext: test, prune: true, deletionPolicy: delete, timeoutSeconds: 1, waitForWorkloads: false}")
	for _, field := range f.node("{" + settings + "}").Fields() {
		fields = fields.With(field.Key, field.Value)
	}
	if strings.Contains(settings, defaultWait) {
		fields = fields.Without("waitForWorkloads")
	}
	spec := f.node(fmt.Sprintf("{materialize: %s, materialization: {digest: %q, metadata: {}}}", materialize, document.SHA256Hex([]byte(manifests))))
	metadata := unitspec.Metadata{Inventory: kubetest.Parse(f.t, manifests).Inventory()}
	return spec.With("delivery", fields).WithAt("/materialization/metadata", document.From(metadata))
}

// An operation calls a method of a Delivery.
type operation func(*fixture, *delivery.Delivery) error

func reconcile(f *fixture, d *delivery.Delivery) error {
	result, err := d.Reconcile(f.t.Context())
	if err == nil {
		f.result, f.attempted = result, nil
		f.unit.Previous.Result, f.ownership.Inventory = result.Result, result.Inventory
	}
	return err
}

func plan(f *fixture, d *delivery.Delivery) error {
	result, err := d.Plan(f.t.Context())
	f.log.WriteString(result.Inexact)
	return err
}

func planOffline(f *fixture, d *delivery.Delivery) error {
	_, err := d.PlanOffline(f.t.Context())
	return err
}

func verify(f *fixture, d *delivery.Delivery) error {
	drift, err := d.Verify(f.t.Context())
	fmt.Fprintf(&f.log, "drifted: %t", drift.Drifted)
	return err
}

func teardown(f *fixture, d *delivery.Delivery) error {
	deleted, err := d.Teardown(f.t.Context())
	fmt.Fprintf(&f.log, "objects: %d", deleted)
	return err
}

func planTeardown(f *fixture, d *delivery.Delivery) error {
	_, err := d.PlanTeardown(f.t.Context())
	return err
}

// run runs an operation with manifests, and forgets the output of the one before.
func (f *fixture) run(do operation, manifests string) error {
	f.t.Helper()
	f.Writes()
	f.log.Reset()
	f.proposal, f.result, f.began = driver.Proposal{}, driver.Result{}, 0
	u := f.unit
	u.Spec, u.Payload = f.spec(manifests, f.settings), payload(manifests)
	d, err := delivery.New(u, f.options)
	if err != nil {
		return err
	}
	return do(f, d)
}

func (f *fixture) deploy(manifests string) {
	f.t.Helper()
	if err := f.run(reconcile, manifests); err != nil {
		f.t.Fatal(err)
	}
	spec := f.spec(manifests, f.settings)
	drivertest.Wire(&f.unit, drivertest.Stubs{DeployedSpec: func(context.Context) *document.Node { return spec }})
	drivertest.Wire(&f.unit, drivertest.Stubs{Payloads: func(context.Context) []driver.PublishedPayload {
		return []driver.PublishedPayload{{Digest: unitspec.Decode(spec).Materialization.Digest, Files: payload(manifests)}}
	}})
}

// interrupt runs an operation that fails at a request.
func (f *fixture) interrupt(do operation, manifests, request string) {
	f.t.Helper()
	f.On(request, once(func() error { return kubetest.ErrInternal }))
	if err := f.run(do, manifests); err == nil {
		f.t.Fatalf("the operation did not fail at %q", request)
	}
}

// once returns an interceptor that acts only on the first request.
func once(do func() error) func() error {
	var first sync.Once
	return func() (err error) {
		first.Do(func() { err = do() })
		return err
	}
}

// before makes a change at the first request that begins with a prefix.
func (f *fixture) before(request string, change func()) {
	f.On(request, once(func() error {
		change()
		return nil
	}))
}

// peer adds another Unit of the same kind.
func (f *fixture) peer(name, manifests, settings string) *driver.Neighbor {
	f.ownership.Peers = append(f.ownership.Peers, driver.Neighbor{Name: name, Spec: f.spec(manifests, settings),
		Payload: func() (map[string][]byte, error) { return payload(manifests), nil }})
	return &f.ownership.Peers[len(f.ownership.Peers)-1]
}

// neighbor returns a Unit that only its driver can answer for.
func (f *fixture) neighbor(name, kind string, state driver.NeighborState, manifests string) func() []driver.Neighbor {
	var inventory driver.Inventory
	for _, o := range kubetest.Parse(f.t, manifests) {
		inventory.Entries = append(inventory.Entries, driver.InventoryEntry{ID: o.Encode()})
	}
	declares := func(context.Context, string) (driver.Inventory, error) { return inventory, nil }
	return func() []driver.Neighbor {
		return []driver.Neighbor{{Name: name, Kind: kind, State: state, Declares: declares}}
	}
}

var short = strings.NewReplacer("shop/", "", " (apiextensions.k8s.io)", "", " (example.test)", "", " (admissionregistration.k8s.io)", "").Replace

func (f *fixture) check(want row, err error) {
	f.t.Helper()
	output := f.log.String() + f.proposal.Text + f.result.Deferred
	if err != nil {
		output += err.Error()
	}
	output = short(output)
	f.wantError(want.fails, err)
	f.equal("plan", want.plan, actions(f.proposal.Resources))
	f.equal("writes", want.writes, f.Writes())
	f.equal("deferred", want.deferred, f.deferred())
	if pending := strings.Contains(want.says, "deferred until"); pending != (f.result.Deferred != "") {
		f.t.Errorf("want pending work %t, got %q", pending, f.result.Deferred)
	}
	if !strings.Contains(output, want.says) || (want.omits != "" && strings.Contains(output, want.omits)) {
		f.t.Errorf("want %q and no %q in:\n%s", want.says, want.omits, output)
	}
}

func (f *fixture) wantError(part string, err error) {
	f.t.Helper()
	if (err == nil) != (part == "") || (err != nil && !strings.Contains(short(err.Error()), part)) {
		f.t.Errorf("want the error %q, got %v", part, err)
	}
}

func (f *fixture) equal(what, want string, got []string) {
	f.t.Helper()
	if joined := short(strings.Join(got, "; ")); joined != want {
		f.t.Errorf("%s: want %q, got %q", what, want, joined)
	}
}

func actions(resources []changeset.Resource) (all []string) {
	for _, r := range resources {
		all = append(all, string(r.Action)+" "+r.Address)
	}
	return all
}

func (f *fixture) deferred() (all []string) {
	for _, entry := range cmp.Or(f.result.Inventory, &driver.Inventory{}).Entries {
		if entry.Deferred {
			name := entry.ID[strings.LastIndex(entry.ID, "|")+1:]
			all = append(all, strings.Join(slices.Concat([]string{name}, entry.Heirs), " "))
		}
	}
	return all
}

// object returns a manifest. metadata begins with its name.
func object(apiVersion, kind, metadata, fields string) string {
	return fmt.Sprintf("---\n{apiVersion: %s, kind: %s, metadata: {name: %s}, %s}\n", apiVersion, kind, metadata, fields)
}

func configMap(metadata string) string { return object("v1", "ConfigMap", metadata, "data: {x: one}") }
func changed(metadata string) string   { return object("v1", "ConfigMap", metadata, "data: {x: two}") }
func secret(metadata string) string {
	return object("v1", "Secret", metadata, "data: {x: c2VjcmV0LW9uZQ==}")
}
func namespace(metadata string) string { return object("v1", "Namespace", metadata, "spec: {x: one}") }
func thing(metadata string) string     { return object("example.test/v1", "Thing", metadata, "size: 1") }

func claim(metadata string) string {
	return object("v1", "PersistentVolumeClaim", metadata, "spec: {x: one}")
}

// job returns a Job that has ended with a condition.
func job(metadata, condition string) string {
	return object("batch/v1", "Job", metadata, "spec: {template: {x: one}}, status: {conditions: [{type: "+condition+", status: 'True'}]}")
}

// definition returns the CRD of Thing, with the properties of its schema.
func definition(metadata, properties string) string {
	return object("apiextensions.k8s.io/v1", "CustomResourceDefinition", "things.example.test, "+metadata,
		"spec: {group: example.test, scope: Namespaced, names: {plural: things, kind: Thing}, "+
			"versions: [{name: v1, served: true, schema: {openAPIV3Schema: {properties: {"+properties+"}}}}]}")
}

// hook returns the metadata of a hook. policy is its delete policy, or "".
func hook(name, phases, policy string) string {
	return fmt.Sprintf("%s, annotations: {helm.sh/hook: %q, helm.sh/hook-delete-policy: %q}", name, phases, policy)
}

// inCRDDirectory marks a manifest as part of a chart's crds/.
func inCRDDirectory(manifest string) string {
	return strings.Replace(manifest, "---\n", "---\n# Source: web/crds/things.yaml\n", 1)
}

const (
	kept    = ", annotations: {helm.sh/resource-policy: keep}"
	ignored = ", annotations: {kustomize.toolkit.fluxcd.io/ssa: Ignore}"
	crd     = "CustomResourceDefinition things.example.test"
)

var (
	app    = configMap("app")
	a      = configMap("a")
	team   = namespace("team")
	inTeam = configMap("a, namespace: team")
	things = definition("", "size: {type: integer}")
)
