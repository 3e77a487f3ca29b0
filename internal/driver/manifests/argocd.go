package manifests

import (
	"cmp"
	"context"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/pause"
	"github.com/gitopsctr/gitopsctr/internal/base/retry"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests/unitspec"
)

// observeEvery is how often an Application is read. Argo CD itself polls the branch every two or three minutes.
const observeEvery = 5 * time.Second

var applications = schema.GroupVersionResource{Group: "argoproj.io", Version: "v1alpha1", Resource: "applications"}

// An observer reads one Argo CD Application.
type observer struct {
	name, namespace string
	timeout         time.Duration
	read            func(ctx context.Context) (*application, error) // nil without error when there is none
	every           time.Duration
}

// observer connects to the Unit's Application.
func (d *Driver) observer(u driver.Unit) (*observer, error) {
	spec := unitspec.Decode(u.Spec).Delivery.Observer
	if spec == nil {
		return nil, driver.ErrUnsupported
	}
	o := &observer{name: spec.Application, namespace: spec.ApplicationNamespace,
		timeout: time.Duration(spec.TimeoutSeconds) * time.Second, every: d.options.ObserveEvery}
	if spec.Access == "api" {
		read, err := d.withEnv(u.Env).overAPI(spec.ArgoCDContext, o.name, o.namespace)
		o.read = read
		return o, err
	}
	c, err := d.withEnv(u.Env).clusters.Connect(spec.KubeContext, "/delivery/observer/kubeContext")
	if err != nil {
		return nil, err
	}
	o.read = func(ctx context.Context) (*application, error) {
		found, err := c.Dynamic.Resource(applications).Namespace(o.namespace).Get(ctx, o.name, metav1.GetOptions{})
		if apierrors.IsNotFound(err) {
			return nil, nil
		}
		if err != nil {
			return nil, cluster.Error("read the Application "+o.name, err)
		}
		text, err := found.MarshalJSON()
		if err != nil {
			return nil, err
		}
		return parseApplication(text)
	}
	return o, nil
}

// sameManifests reports whether a commit of the desired branch has the same manifests for the Unit as the commit being deployed.
func sameManifests(ctx context.Context, u driver.Unit, revision string) (bool, error) {
	switch revision {
	case "":
		return false, nil
	case u.DesiredRevision:
		return true, nil
	}
	return u.History.SameAt(ctx, revision)
}

// qualifiedName names the Application in messages and for the argocd command.
func (o *observer) qualifiedName() string { return o.namespace + "/" + o.name }

// observedRevision returns the revision in the Unit's last Receipt if that is for the same manifests, and otherwise "".
func observedRevision(ctx context.Context, u driver.Unit) string {
	last := document.As[unitspec.Result](u.Previous.Result).Observed
	if last == nil {
		return ""
	}
	if same, err := sameManifests(ctx, u, last.DesiredRevision); err != nil || !same { // it is safe to take them for new ones
		return ""
	}
	return last.DesiredRevision
}

// observe waits until Argo CD has delivered the Unit's manifests, and returns the result for the Receipt.
func (d *Driver) observe(ctx context.Context, u driver.Unit) (driver.Result, error) {
	revision := observedRevision(ctx, u)
	if revision == "" {
		// Publishing has begun the deployment, so the last Receipt must not count again after a failure and its rollback.
		if err := u.BeginChange(ctx, driver.Change{Step: "wait for Argo CD"}); err != nil {
			return driver.Result{}, err
		}
		revision = u.DesiredRevision
	}
	o, err := d.observer(u)
	if err != nil {
		return driver.Result{}, err
	}
	warnings, err := o.awaitDelivery(ctx, u)
	if err != nil {
		return driver.Result{}, err
	}
	observed := &unitspec.Observed{Application: o.name, DesiredRevision: revision, SyncStatus: "Synced", HealthStatus: "Healthy"}
	return driver.Result{Result: document.From(unitspec.Result{Observed: observed}), Warnings: warnings}, nil
}

// awaitDelivery waits until the Application has delivered the Unit's manifests or failed to.
func (o *observer) awaitDelivery(ctx context.Context, u driver.Unit) (warnings []string, err error) {
	name := o.qualifiedName()
	op := "wait for the Application " + name
	advise := func(a *application) string {
		return cmp.Or(a.obstacle(ctx, u, name), findCause(name)+", or raise timeoutSeconds")
	}
	err = o.until(ctx, u, op, advise, func(a *application) (bool, error) {
		at, err := a.progress(ctx, u)
		switch {
		case at == partlyRead:
			return false, &driver.Error{Op: op, Detail: at.failure(), Fix: advise(a)}
		case at.failure() != "":
			return false, &driver.Error{Op: op, Detail: at.failure() + ": " + a.state(u), Fix: "fix the cause; the manifests are published"}
		case at == unpruned:
			warnings = []string{a.Status.Resources.list("Argo CD has not pruned ", argoObject.isUnpruned) +
				"; drift checks report such objects until they are deleted, for example by syncPolicy.automated.prune; " + keepingUnpruned}
		}
		return at == delivered || at == unpruned, err
	})
	return warnings, err
}

// until polls the Application until done returns true, and logs changes of its state. advise returns the remedy after a timeout.
func (o *observer) until(ctx context.Context, u driver.Unit, op string, advise func(*application) string,
	done func(*application) (bool, error)) error {
	u.Waiting()
	begun := time.Now()
	logged := ""
	// A server that has never answered may not exist, so only later failures are retried.
	outage := retry.Policy{Attempts: 1, Delay: o.every, Notify: func(_ int, err error, _ time.Duration) {
		_, _ = fmt.Fprintf(u.Log, "retrying: %v\n", err)
	}}
	for {
		var app *application
		err := outage.Do(ctx, func() (err error) {
			app, err = o.read(ctx)
			return retry.Transient(err)
		})
		if err != nil {
			return err
		}
		outage.Attempts = int(time.Minute / observeEvery)
		if ended, err := done(app); ended || err != nil {
			return err
		}
		state := app.state(u)
		if state != logged {
			_, _ = fmt.Fprintf(u.Log, "waiting for the Application %s: %s\n", o.name, state)
			logged = state
		}
		if time.Since(begun) >= o.timeout {
			return &driver.Error{Op: op, Pointer: "/delivery/observer/timeoutSeconds",
				Detail: fmt.Sprintf("not within %s: %s", o.timeout, state),
				Fix:    advise(app)}
		}
		if err := pause.For(ctx, o.every); err != nil {
			return &driver.Error{Op: op, Err: err}
		}
	}
}

// verifyApplication compares the Application with the Unit, once.
func (d *Driver) verifyApplication(ctx context.Context, u driver.Unit) (driver.Drift, error) {
	o, err := d.observer(u)
	if err != nil {
		return driver.Drift{}, err
	}
	app, err := o.read(ctx)
	if err != nil {
		return driver.Drift{}, err
	}
	if progress, err := app.progress(ctx, u); progress == delivered || err != nil {
		return driver.Drift{}, err
	}
	text := "The Application " + o.name + " has not delivered the manifests: " + app.state(u) + "\n" +
		wording.Capitalize(app.driftRemedy(ctx, u, o.qualifiedName())) + "\n"
	_, _ = fmt.Fprint(u.Log, text)
	return driver.Drift{Drifted: true, Text: text,
		Changes: driver.Changes{Update: 1, Resources: []driver.ResourceChange{{Address: "Application " + o.qualifiedName(), Action: "update"}}}}, nil
}

// awaitDeletion waits until an operator or another controller has deleted the Application.
func (d *Driver) awaitDeletion(ctx context.Context, u driver.Unit) (*document.Node, error) {
	o, err := d.observer(u)
	if err != nil {
		return nil, err
	}
	op := "wait until the Application " + o.qualifiedName() + " is deleted"
	advise := func(*application) string { return "delete the Application, and run again" }
	if err := o.until(ctx, u, op, advise, func(a *application) (bool, error) { return a == nil, nil }); err != nil {
		return nil, err
	}
	return document.NewMap(document.NewField("application", document.NewString(o.name)),
		document.NewField("status", document.NewString("absent"))), nil
}
