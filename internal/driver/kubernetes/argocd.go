package kubernetes

import (
	"context"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/retry"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kubernetes/config"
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
	spec := config.Decode(u.Spec).Delivery.Observer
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
	switch {
	case revision == "":
		return false, nil
	case revision == u.DesiredRevision:
		return true, nil
	case u.SameAt == nil:
		return false, nil
	}
	return u.SameAt(ctx, revision)
}

// observe waits until Argo CD has delivered the Unit's manifests, and returns the result for the Receipt.
func (d *Driver) observe(ctx context.Context, u driver.Unit) (driver.Result, error) {
	o, err := d.observer(u)
	if err != nil {
		return driver.Result{}, err
	}
	op := "wait for the Application " + o.namespace + "/" + o.name
	err = o.until(ctx, u, op, func(a *application) (bool, error) {
		progress, err := a.progress(ctx, u)
		if failure := progress.failure(); failure != "" {
			return false, &driver.Error{Op: op, Detail: failure + ": " + a.state(u), Fix: "fix the cause; the manifests are published"}
		}
		return progress == delivered, err
	})
	if err != nil {
		return driver.Result{}, err
	}
	observed := &config.Observed{Application: o.name, DesiredRevision: u.DesiredRevision, SyncStatus: "Synced", HealthStatus: "Healthy"}
	// Unchanged manifests keep the revision of the previous result. If the comparison fails, the new revision is correct too.
	if last := document.As[config.Result](u.Previous.Result).Observed; last != nil {
		if same, err := sameManifests(ctx, u, last.DesiredRevision); err == nil && same {
			observed.DesiredRevision = last.DesiredRevision
		}
	}
	return driver.Result{Result: document.From(config.Result{Observed: observed})}, nil
}

// until polls the Application until done returns true, and logs changes of its state.
func (o *observer) until(ctx context.Context, u driver.Unit, op string, done func(*application) (bool, error)) error {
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
				Fix:    "check that the Application tracks the path " + payloadPath(u) + " of the desired branch, or raise timeoutSeconds"}
		}
		select {
		case <-ctx.Done():
			return &driver.Error{Op: op, Err: context.Cause(ctx)}
		case <-time.After(o.every):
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
	text := "The Application " + o.name + " has not delivered the manifests: " + app.state(u) + "\n"
	_, _ = fmt.Fprint(u.Log, text)
	return driver.Drift{Drifted: true, Text: text,
		Changes: driver.Changes{Update: 1, Resources: []driver.ResourceChange{{Address: "Application " + o.namespace + "/" + o.name, Action: "update"}}}}, nil
}

// awaitDeletion waits until an operator or another controller has deleted the Application.
func (d *Driver) awaitDeletion(ctx context.Context, u driver.Unit) (*document.Node, error) {
	o, err := d.observer(u)
	if err != nil {
		return nil, err
	}
	op := "wait until the Application " + o.namespace + "/" + o.name + " is deleted"
	if err := o.until(ctx, u, op, func(a *application) (bool, error) { return a == nil, nil }); err != nil {
		return nil, err
	}
	return document.NewMap(document.NewField("application", document.NewString(o.name)),
		document.NewField("status", document.NewString("absent"))), nil
}
