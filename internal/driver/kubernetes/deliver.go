package kubernetes

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

var (
	_ driver.Planner    = (*Driver)(nil)
	_ driver.Reconciler = (*Driver)(nil)
	_ driver.Verifier   = (*Driver)(nil)
	_ driver.Comparer   = (*Driver)(nil)
)

// Reconcile applies the payload, waits for what the Unit says, and deletes what is gone from the manifests.
func (d *Driver) Reconcile(ctx context.Context, u driver.Unit) (driver.Result, error) {
	delivery := u.Spec.Get("delivery")
	if delivery.Get("mode").Str() == "external" {
		return d.observe(ctx, u)
	}
	found, err := d.payload(u)
	if err != nil {
		return driver.Result{}, err
	}
	c, err := d.connect(delivery.Get("kubeContext").Str(), "/delivery/kubeContext")
	if err != nil {
		return driver.Result{}, err
	}
	if err := d.apply(ctx, c, u, found); err != nil {
		return driver.Result{}, err
	}
	for _, w := range conditions(delivery) {
		if err := w.await(ctx, c, u); err != nil {
			return driver.Result{}, err
		}
	}
	gone, err := c.gone(u.Previous, found)
	if err != nil {
		return driver.Result{}, err
	}
	result := driver.Result{Result: applied(u)}
	if prunes(delivery) {
		return result, d.prune(ctx, c, u, gone)
	}
	for _, id := range gone {
		result.Warnings = append(result.Warnings,
			id.String()+" is gone from the manifests and stays in the cluster, since delivery.prune is false")
	}
	return result, nil
}

// say writes a line to the Unit's transcript.
func say(u driver.Unit, format string, args ...any) {
	_, _ = fmt.Fprintf(u.Log, format+"\n", args...) // a transcript that is full must not stop the work
}

// transcribe writes a text to the transcript and returns it.
func transcribe(u driver.Unit, text string) string {
	if text != "" {
		say(u, "%s", strings.TrimSuffix(text, "\n"))
	}
	return text
}

func prunes(delivery *document.Node) bool {
	prune := delivery.Get("prune")
	return prune != nil && prune.Bool
}

// applied is the evidence of a delivery.
func applied(u driver.Unit) *document.Node {
	payload := u.Spec.Get("materialization")
	return document.NewMap(document.NewField("applied", document.NewMap(
		document.NewField("manifestDigest", payload.Get("digest")),
		document.NewField("inventory", payload.Path("metadata", "inventory")))))
}

// payload reads the Unit's manifests. From here on no text shows the values of its Secrets.
func (d *Driver) payload(u driver.Unit) (objects, error) {
	found, err := readObjects(u.Payload)
	if err != nil {
		return nil, err
	}
	for _, o := range found {
		if o.secret() {
			d.options.Mask.Add(secretValues(o.content)...)
		}
	}
	return found, nil
}

// Plan says what the server would make of the manifests, by its own dry run. Where it cannot be asked, which is common for whoever
// plans a proposed change, the plan shows how the manifests differ from the published ones.
func (d *Driver) Plan(ctx context.Context, u driver.Unit) (driver.Plan, error) {
	found, err := d.payload(u)
	if err != nil {
		return driver.Plan{}, err
	}
	if u.Spec.Path("delivery", "mode").Str() == "external" {
		return d.planObserved(ctx, u, found)
	}
	plan, err := d.compare(ctx, u, found)
	if err == nil || u.Published == nil || ctx.Err() != nil || answered(err) {
		return plan, err
	}
	old, readErr := readObjects(u.Published)
	if readErr != nil {
		return driver.Plan{}, readErr
	}
	plan = planOf(payloadChanges(old, found))
	transcribe(u, plan.Text)
	plan.Warnings = append(plan.Warnings, "the cluster was not asked, so this is the difference between the manifests only: "+err.Error())
	return plan, nil
}

// planObserved shows how the manifests differ from the published ones, or for those that are published what Argo CD says of them.
func (d *Driver) planObserved(ctx context.Context, u driver.Unit, found objects) (driver.Plan, error) {
	if u.Published == nil {
		drift, err := d.look(ctx, u)
		return driver.Plan{Changes: drift.Changes, Text: drift.Text}, err
	}
	old, err := readObjects(u.Published)
	if err != nil {
		return driver.Plan{}, err
	}
	plan := planOf(payloadChanges(old, found))
	transcribe(u, plan.Text)
	return plan, nil
}

// answered tells that a failure is what the server said of the manifests.
func answered(err error) bool {
	return apierrors.IsInvalid(err) || apierrors.IsBadRequest(err)
}

// Verify compares the cluster with the manifests.
func (d *Driver) Verify(ctx context.Context, u driver.Unit) (driver.Drift, error) {
	if u.Spec.Path("delivery", "mode").Str() == "external" {
		return d.look(ctx, u)
	}
	found, err := d.payload(u)
	if err != nil {
		return driver.Drift{}, err
	}
	plan, err := d.compare(ctx, u, found)
	if err != nil {
		return driver.Drift{}, err
	}
	return driver.Drift{Drifted: plan.Changes.Any(), Changes: plan.Changes, Text: plan.Text, Warnings: plan.Warnings}, nil
}

// compare asks the server what an apply would change. A field that somebody else took is compared as if it were taken back, and
// warned of: an apply forces nothing.
func (d *Driver) compare(ctx context.Context, u driver.Unit, found objects) (driver.Plan, error) {
	delivery := u.Spec.Get("delivery")
	c, err := d.connect(delivery.Get("kubeContext").Str(), "/delivery/kubeContext")
	if err != nil {
		return driver.Plan{}, err
	}
	coming := map[string]bool{}
	for _, o := range found {
		if o.phase() == namespaces {
			coming[o.Name] = true
		}
	}
	changes, conflicts := make([]change, len(found)), make([]string, len(found))
	at := map[identity]int{}
	for i, o := range found {
		at[o.identity] = i
	}
	err = each(ctx, found, func(o object) error {
		i := at[o.identity]
		var err error
		changes[i], conflicts[i], err = d.compareOne(ctx, c, u, o, coming)
		return err
	})
	if err != nil {
		return driver.Plan{}, err
	}
	changes = slices.DeleteFunc(changes, func(c change) bool { return !changed(c.before, c.after) })
	gone, err := c.gone(u.Previous, found)
	if err != nil {
		return driver.Plan{}, err
	}
	for _, id := range gone {
		live, err := c.get(ctx, id)
		if err != nil {
			return driver.Plan{}, clusterError("read "+id.String(), err)
		}
		switch {
		case live == nil || !slices.Contains(appliers(live), managerOf(u)):
		case !prunes(delivery):
			changes = append(changes, change{identity: id, before: live, stays: true, note: "it stays, since delivery.prune is false"})
		case otherAppliers(live, managerOf(u)) != "":
			changes = append(changes, change{identity: id, before: live, stays: true,
				note: "it stays, since " + otherAppliers(live, managerOf(u)) + " applied it too"})
		default:
			changes = append(changes, change{identity: id, before: live})
		}
	}
	plan := planOf(changes)
	transcribe(u, plan.Text)
	plan.Warnings = slices.DeleteFunc(conflicts, func(text string) bool { return text == "" })
	return plan, nil
}

// compareOne returns an object as it is and as an apply would leave it, and the conflict that would stop the apply. coming are the
// namespaces that the apply makes.
func (d *Driver) compareOne(ctx context.Context, c *cluster, u driver.Unit, o object,
	coming map[string]bool) (_ change, conflict string, err error) {
	op := "compare " + o.String()
	resource, id, err := c.resource(o.identity)
	if meta.IsNoMatchError(err) && !errors.As(err, new(*versionError)) { // its definition may come with it
		return change{identity: o.identity, after: o.content, note: "the cluster does not know its type yet"}, "", nil
	}
	if err != nil {
		return change{}, "", clusterError(op, err)
	}
	before, err := resource.Get(ctx, o.Name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		before, err = nil, nil
	}
	if err != nil {
		return change{}, "", clusterError(op, err)
	}
	content := o.content.DeepCopy()
	content.SetNamespace(id.Namespace)
	try := func(force bool) (*unstructured.Unstructured, error) {
		return resource.Apply(ctx, o.Name, content,
			metav1.ApplyOptions{FieldManager: managerOf(u), Force: force, DryRun: []string{metav1.DryRunAll}})
	}
	after, err := try(false)
	if refused := conflictError("apply "+o.String(), err, managerOf(u)); refused != nil {
		conflict = refused.Error()
		after, err = try(true)
	}
	if apierrors.IsNotFound(err) && before == nil && coming[id.Namespace] {
		after, err = content, nil
	}
	if err != nil {
		return change{}, "", clusterError(op, err)
	}
	if before == nil {
		after = content // without what the server adds, which nobody wrote
	}
	return change{identity: id, before: before, after: after}, conflict, nil
}

// gone are the objects of the last Receipt that the manifests do not have any more, in the order of the Receipt. An object is the
// same in all versions of its type, and whether its namespace is written or comes from the context.
func (c *cluster) gone(previous *document.Node, found objects) ([]identity, error) {
	here := map[identity]bool{}
	for _, o := range found {
		here[c.same(o.identity)] = true
	}
	old, err := inventoryOf(previous)
	if err != nil {
		return nil, err
	}
	old = slices.DeleteFunc(old, func(id identity) bool { return here[c.same(id)] })
	for i, id := range old {
		old[i] = c.served(id)
	}
	return old, nil
}

// same is equal for the identities of one object.
func (c *cluster) same(id identity) identity {
	if _, resolved, err := c.resource(id); err == nil {
		id = resolved
	}
	id.APIVersion = id.gvk().Group
	return id
}

// inventoryOf reads what the last Receipt says was applied.
func inventoryOf(previous *document.Node) ([]identity, error) {
	inventory := previous.Path("applied", "inventory")
	if inventory.IsNull() {
		return nil, nil
	}
	var out []identity
	for _, item := range inventory.Items() {
		id := identity{item.Get("apiVersion").Str(), item.Get("kind").Str(), item.Get("namespace").Str(), item.Get("name").Str()}
		if id.APIVersion == "" || id.Kind == "" || id.Name == "" {
			return nil, &driver.Error{Op: "read the inventory of the last Receipt",
				Detail: "an object has no apiVersion, kind or name", Fix: "see who wrote the observed ref"}
		}
		out = append(out, id)
	}
	return out, nil
}
