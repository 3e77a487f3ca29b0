// Package delivery deploys a payload, the rendered manifests of a KubernetesManifests Unit, to a cluster and removes it again. One
// deployment is called a release, whether or not the manifests come from a Helm chart.
//
// Every operation has two stages. The first only reads and sends dry runs, and produces a changeSet with the action for each
// object. Plan and Verify report it; Reconcile and Teardown pass it to begin and then execute it. Execution may do less than the
// changeSet says, but never deletes an object that it does not list.
//
// Git records which objects the Unit owns, its inventory (history.go), and which objects the other Units of the environment, its
// peers, declare in their manifests (peers.go).
package delivery

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/deployers"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/judge"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/transcript"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests/unitspec"
)

// A Delivery is one operation on one Unit. It orders the steps, and its parts do the work.
type Delivery struct {
	unit    driver.Unit
	spec    *unitspec.Spec
	options Options
	out     *transcript.Transcript
	payload *payload
	peers   *peers
	pruner  *pruner

	// These are set by connect.
	cluster    *cluster.Cluster
	history    *history
	previewer  *previewer
	applier    *applier
	waiter     *waiter
	hookRunner *hookRunner

	// found is set by planRelease.
	found findings
}

// Options are the settings that all Units of a run share.
type Options struct {
	Clusters *cluster.Connector
	// DeleteByDefault makes "delete" the deletion policy of Units that set none.
	DeleteByDefault bool
}

// New parses the Unit's payload and registers its Secret values for redaction.
func New(u driver.Unit, o Options) (*Delivery, error) {
	all, err := manifest.Read(u.Payload)
	if err != nil {
		return nil, err
	}
	spec := unitspec.Decode(u.Spec)
	registerSecrets(o.Clusters.Mask, all, spec.Delivery.Namespace, formerNames(u))
	spec.Delivery.ForceConflicts = spec.Delivery.ForceConflicts || u.Mode.Reapply
	d := &Delivery{unit: u, spec: &spec, options: o, out: &transcript.Transcript{Output: u.Log},
		payload: &payload{spec: &spec, declared: map[manifest.Key]manifest.ID{}},
		peers:   &peers{unit: u, spec: &spec, options: o, manager: managed.UnitManager(u.Environment, u.QualifiedName)}}
	d.pruner = &pruner{spec: &spec, manager: d.peers.manager, rolledBack: u.Mode.RolledBack, preserves: u.Mode.Preserve,
		payload: d.payload, peers: d.peers, out: d.out, changed: u.Changed}
	d.payload.objects, d.payload.hooks = split(&spec, all)
	d.payload.generated = generatedFields(&spec, u.Payload, all)
	return d, nil
}

// Reconcile runs the hooks, applies the objects, waits and prunes.
func (d *Delivery) Reconcile(ctx context.Context) (driver.Result, error) {
	set, err := d.planRelease(ctx, forApply)
	d.passOnWarnings()
	if err != nil {
		return driver.Result{Warnings: d.out.Warnings()}, err
	}
	err = d.release(ctx, set)
	d.passOnWarnings()
	if err != nil {
		return driver.Result{Warnings: d.out.Warnings()}, err
	}
	applied := &unitspec.Applied{ManifestDigest: d.spec.Materialization.Digest, Inventory: d.spec.Materialization.Metadata.Inventory}
	done := diff.Plan(set.changes())
	return driver.Result{Changes: done.Changes, Text: done.Text, Warnings: d.out.Warnings(), Inventory: d.inventory(set),
		Deferred: deferredWork(set.removals), Result: document.From(unitspec.Result{Applied: applied})}, nil
}

// Plan previews Reconcile. If the cluster is inaccessible, as is common in pull requests, it compares manifests instead.
func (d *Delivery) Plan(ctx context.Context) (driver.Plan, error) {
	if d.clusterMayChange() && d.unit.Previous.Result != nil {
		d.out.Warn("its cluster is known only after an apply; if that is replaced, all objects are created in the new one")
	}
	set, err := d.planRelease(ctx, forPlan)
	if err != nil {
		return d.planWithoutCluster(ctx, err)
	}
	d.passOnWarnings()
	d.markGenerated(set)
	d.markUnknown(set)
	return d.propose(ctx, set.changes())
}

const plannedOffline = "it was planned without access to the cluster"

// planWithoutCluster is the fallback after planning against the cluster has failed with cause. It returns cause if the server
// rejected the manifests, or if there is no published payload to compare with.
func (d *Delivery) planWithoutCluster(ctx context.Context, cause error) (driver.Plan, error) {
	if errors.As(cause, new(*rejectedError)) {
		return driver.Plan{FailsAnyway: judge.IsFinal(cause)}, cause
	}
	if d.unit.Published == nil || ctx.Err() != nil {
		return driver.Plan{}, cause
	}
	if d.unit.Existing.IsMarked() || d.found.adopts {
		return d.planUncompared(ctx, cause)
	}
	if d.clusterMayChange() && d.unit.Previous.Result == nil { // the cluster does not exist yet, so all objects are new
		return d.compareManifests(ctx, nil, d.unit.Payload)
	}
	d.out.Warn("the cluster was not asked, so this is the difference between the manifests only: %v", cause)
	plan, err := d.PlanOffline(ctx)
	plan.Inexact = plannedOffline
	return plan, err
}

// Verify compares the live objects with the manifests. Hooks are not compared.
func (d *Delivery) Verify(ctx context.Context) (driver.Drift, error) {
	set, err := d.planRelease(ctx, forVerify)
	if err != nil {
		return driver.Drift{}, err
	}
	plan := d.out.Plan(slices.DeleteFunc(set.changes(), func(c diff.Change) bool { return c.Action == diff.Import }))
	return driver.Drift{Drifted: plan.Changes.Any(), Changes: plan.Changes, Text: plan.Text, Warnings: plan.Warnings}, nil
}

// Declares lists the objects of the payload, with the namespaces that they have in the cluster.
func (d *Delivery) Declares(ctx context.Context) (driver.Inventory, error) {
	if err := d.connect(ctx); err != nil {
		return driver.Inventory{}, err
	}
	return *d.inventory(&changeSet{}), nil
}

// connect identifies the cluster, assigns namespaces and loads the ownership records.
func (d *Delivery) connect(ctx context.Context) (err error) {
	if d.cluster, err = d.open(); err != nil {
		return err
	}
	op := "connect to the cluster " + d.spec.Delivery.ClusterName()
	identity, err := d.cluster.Identify(ctx)
	if err != nil {
		return cluster.Error(op, err)
	}
	if err := d.cluster.Discover(); err != nil {
		return cluster.Error(op, err)
	}
	d.place()
	d.attach(ctx, identity)
	if err := d.peers.load(ctx); err != nil {
		return err
	}
	return d.history.load(ctx, d.unit, d.peers)
}

// attach creates the parts that need the cluster, and passes the cluster to the existing ones.
func (d *Delivery) attach(ctx context.Context, identity cluster.Identity) {
	c := d.cluster
	manager := d.peers.manager
	d.history = &history{cluster: c, identity: identity, owned: map[manifest.Key]record{}, markers: map[marker]bool{}}
	d.waiter = &waiter{cluster: c, timeout: d.spec.Delivery.Timeout(), out: d.out, waiting: d.unit.Waiting}
	d.peers.deployers = deployers.New(d.unit, c, identity)
	versions := d.versions()
	resolver := managed.NewConflictResolver(c, d.payload.objects, d.prunes, d.unit.Mode, versions)
	d.previewer = &previewer{cluster: c, spec: d.spec, manager: manager, resolver: resolver, judge: d.newJudge(), versions: versions,
		adoptsAgain: managed.AdoptsAgain(ctx, d.unit), answersForConflicts: d.answersForConflicts(), deployed: d.deployedObjects,
		history: d.history, peers: d.peers, out: d.out}
	d.applier = &applier{cluster: c, spec: d.spec, manager: manager, resolver: resolver, waiter: d.waiter, out: d.out, changed: d.unit.Changed,
		applied: map[manifest.Key]*unstructured.Unstructured{}}
	d.hookRunner = &hookRunner{cluster: c, applier: d.applier, waiter: d.waiter, peers: d.peers, out: d.out}
	d.pruner.cluster = c
	d.pruner.waiter = d.waiter
	d.peers.cluster = c
	d.peers.identity = identity
}

// place assigns the default namespace to the objects that need one.
func (d *Delivery) place() {
	namespace := cmp.Or(d.spec.Delivery.Namespace, d.cluster.Namespace)
	var defaulted []string
	for _, objects := range []manifest.Objects{d.payload.objects, d.payload.hooks} {
		for i, o := range objects {
			objects[i].ID = d.cluster.WithNamespace(o.ID, namespace)
			if o.Namespace == "" && objects[i].Namespace != "" {
				defaulted = append(defaulted, o.String())
			}
		}
	}
	renderedForOther := d.spec.Helm() && d.spec.Materialize.Namespace != namespace
	if len(defaulted) > 0 && renderedForOther && d.spec.Delivery.Namespace == "" {
		d.out.Warn("the chart is rendered for namespace %s, but objects without a namespace go to %s (%s); "+
			"set delivery.namespace to %[2]s to keep them there, or to %[1]s to create them there instead",
			d.spec.Materialize.Namespace, namespace, abridge(defaulted))
	}
}

// passOnWarnings adds the server's new warnings to those of the operation.
func (d *Delivery) passOnWarnings() {
	if d.cluster == nil {
		return
	}
	d.out.WarnAll(d.cluster.NewWarnings()...)
}

// abridge joins the first names of a list and counts the rest.
func abridge(names []string) string { return wording.Some(names, 20) }
