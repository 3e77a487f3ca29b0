// Package delivery deploys a rendered payload to a cluster and removes it again.
//
// Every operation has two stages. The first only reads and sends dry runs, and produces a changeSet with the action for
// each object. Plan and Verify report it; Reconcile and Teardown pass it to begin and then execute it. Execution may do
// less than the changeSet says, but never deletes an object that it does not list.
//
// Which objects a Unit owns comes from Git (history.go), as does what other Units declare (peers.go).
package delivery

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kubernetes/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kubernetes/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kubernetes/manifest"
)

// A Delivery is one operation on one Unit.
type Delivery struct {
	unit     driver.Unit
	options  Options
	settings settings
	manager  string
	// objects and hooks get their final namespaces in connect.
	objects, hooks manifest.Objects

	cluster  *cluster.Cluster
	identity cluster.Identity
	history  history
	peers    *peers
	// declared are the objects that this Unit still needs. It is empty in a teardown.
	declared map[manifest.Key]manifest.ID

	mu       sync.Mutex
	warnings []string
	// applied holds the latest known state of the declared objects and hooks.
	applied map[manifest.Key]*unstructured.Unstructured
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
	o.Clusters.Mask.Add(all.SecretValues()...)
	d := &Delivery{unit: u, options: o, settings: parseSettings(u.Spec), manager: fieldManager(u.Environment, u.QualifiedName),
		declared: map[manifest.Key]manifest.ID{}, applied: map[manifest.Key]*unstructured.Unstructured{}}
	d.settings.force = d.settings.force || u.Reapply
	d.objects, d.hooks = d.settings.split(all)
	return d, nil
}

// Reconcile runs the hooks, applies the objects, waits and prunes. Result.Result is left to the caller.
func (d *Delivery) Reconcile(ctx context.Context) (driver.Result, error) {
	set, err := d.planRelease(ctx, forApply)
	if err == nil {
		err = d.release(ctx, set)
	}
	if err != nil {
		return driver.Result{Warnings: d.warnings}, err
	}
	done := diff.Plan(set.changes())
	return driver.Result{Changes: done.Changes, Text: done.Text, Warnings: d.warnings, Inventory: d.inventory(set),
		Deferred: deferredWork(set.removals)}, nil
}

// Plan previews Reconcile. If the cluster is inaccessible, as is common in pull requests, it compares manifests instead.
func (d *Delivery) Plan(ctx context.Context) (driver.Plan, error) {
	set, err := d.planRelease(ctx, forPlan)
	switch {
	case err == nil:
		d.markUnknown(set)
		return d.propose(ctx, set.changes())
	case d.unit.Published == nil || ctx.Err() != nil || errors.As(err, new(*rejectedError)):
		return driver.Plan{}, err
	}
	d.warn("the cluster was not asked, so this is the difference between the manifests only: %v", err)
	return d.PlanOffline(ctx)
}

// Verify compares the live objects with the manifests. Hooks are not compared.
func (d *Delivery) Verify(ctx context.Context) (driver.Drift, error) {
	set, err := d.planRelease(ctx, forVerify)
	if err != nil {
		return driver.Drift{}, err
	}
	plan := d.report(slices.DeleteFunc(set.changes(), func(c diff.Change) bool { return c.Action == diff.Import }))
	return driver.Drift{Drifted: plan.Changes.Any(), Changes: plan.Changes, Text: plan.Text, Warnings: plan.Warnings}, nil
}

// connect identifies the cluster, assigns namespaces and loads the ownership records.
func (d *Delivery) connect(ctx context.Context) (err error) {
	if d.cluster, err = d.options.Clusters.Connect(d.settings.context, "/delivery/kubeContext"); err != nil {
		return err
	}
	if d.identity, err = d.cluster.Identify(ctx); err == nil {
		err = d.cluster.Discover()
	}
	if err != nil {
		return cluster.Error("connect to the cluster "+d.settings.context, err)
	}
	d.place()
	if err := d.loadPeers(ctx); err != nil {
		return err
	}
	return d.loadHistory(ctx)
}

// place assigns the default namespace to the objects that need one.
func (d *Delivery) place() {
	namespace := cmp.Or(d.settings.namespace, d.cluster.Namespace)
	var defaulted []string
	for _, objects := range []manifest.Objects{d.objects, d.hooks} {
		for i, o := range objects {
			objects[i].ID = d.cluster.Place(o.ID, namespace)
			if o.Namespace == "" && objects[i].Namespace != "" {
				defaulted = append(defaulted, o.String())
			}
		}
	}
	if s := d.settings; len(defaulted) > 0 && s.helm && s.namespace == "" && s.releaseNamespace != namespace {
		d.warn("the chart is rendered for namespace %s, but objects without a namespace go to %s (%s); "+
			"set delivery.namespace to %[2]s to keep them there, or to %[1]s to create them there instead",
			s.releaseNamespace, namespace, abridge(defaulted))
	}
}

// report prints a plan to the transcript and returns it.
func (d *Delivery) report(changes []diff.Change) driver.Plan {
	plan := diff.Plan(changes)
	if plan.Text != "" {
		d.log("%s", strings.TrimSuffix(plan.Text, "\n"))
	}
	plan.Warnings = d.warnings
	return plan
}

func (d *Delivery) log(format string, args ...any) {
	d.mu.Lock()
	defer d.mu.Unlock()
	_, _ = fmt.Fprintf(d.unit.Log, format+"\n", args...) // a full transcript must not stop the delivery
}

// warn adds a warning to the result and to the transcript.
func (d *Delivery) warn(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	d.log("WARN    %s", text)
	d.mu.Lock()
	defer d.mu.Unlock()
	d.warnings = append(d.warnings, text)
}

// abridge joins the first names of a list and counts the rest.
func abridge(names []string) string {
	const shown = 20
	if len(names) > shown {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:shown], ", "), len(names)-shown)
	}
	return strings.Join(names, ", ")
}
