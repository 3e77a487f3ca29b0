package kubernetes

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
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

// An application holds the relevant fields of an Argo CD Application.
type application struct {
	Spec *struct {
		Source  *struct{} `json:"source"`
		Sources []any     `json:"sources"`
	} `json:"spec"`
	Status struct {
		Sync struct {
			Status   string `json:"status"`
			Revision string `json:"revision"`
		} `json:"sync"`
		Health struct {
			Status  string `json:"status"`
			Message string `json:"message"`
		} `json:"health"`
		Conditions []struct {
			Type    string `json:"type"`
			Message string `json:"message"`
		} `json:"conditions"`
	} `json:"status"`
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

func parseApplication(text []byte) (*application, error) {
	a := &application{}
	if err := json.Unmarshal(text, a); err != nil {
		return nil, &driver.Error{Op: "read the Application", Detail: "its JSON cannot be read: " + err.Error(), Err: err}
	}
	if a.Spec == nil || a.Spec.Source == nil || a.Spec.Sources != nil {
		return nil, &driver.Error{Op: "read the Application", Detail: "it does not have exactly one source",
			Fix: "observe an Application whose spec.source is the desired ref"}
	}
	for _, known := range []struct {
		what, value string
		values      []string
	}{
		{"sync", a.Status.Sync.Status, []string{"", "Synced", "OutOfSync", "Unknown"}},
		{"health", a.Status.Health.Status, []string{"", "Healthy", "Progressing", "Degraded", "Suspended", "Missing", "Unknown"}},
	} {
		if !slices.Contains(known.values, known.value) {
			return nil, &driver.Error{Op: "read the Application", Detail: fmt.Sprintf("%q is not a known %s status", known.value, known.what)}
		}
	}
	return a, nil
}

// state summarizes the Application in one line.
func (a *application) state() string {
	if a == nil {
		return "it does not exist"
	}
	or := func(text string) string { return cmp.Or(text, "not known yet") }
	text := fmt.Sprintf("sync %s, health %s, at revision %s", or(a.Status.Sync.Status), or(a.Status.Health.Status),
		or(a.Status.Sync.Revision))
	if a.Status.Health.Message != "" {
		text += "; " + a.Status.Health.Message
	}
	for _, c := range a.Status.Conditions {
		text += "; " + c.Type + ": " + c.Message
	}
	return text
}

// delivered reports whether the Application has deployed the Unit's manifests: those of the desired revision, or of another commit of
// the ref that has the same ones.
func (a *application) delivered(ctx context.Context, u driver.Unit) (bool, error) {
	if a == nil || a.Status.Sync.Status != "Synced" || a.Status.Health.Status != "Healthy" {
		return false, nil
	}
	return sameManifests(ctx, u, a.Status.Sync.Revision)
}

func sameManifests(ctx context.Context, u driver.Unit, revision string) (bool, error) {
	if revision == "" || revision == u.DesiredRevision || u.SameAt == nil {
		return revision != "" && revision == u.DesiredRevision, nil
	}
	return u.SameAt(ctx, revision)
}

// observe waits until the Application has delivered the Unit, and returns the evidence.
func (d *Driver) observe(ctx context.Context, u driver.Unit) (driver.Result, error) {
	o, err := d.observer(u)
	if err != nil {
		return driver.Result{}, err
	}
	op := "wait for the Application " + o.namespace + "/" + o.name
	err = o.until(ctx, u, op, func(a *application) (bool, error) {
		done, err := a.delivered(ctx, u)
		if done || err != nil || a == nil || a.Status.Health.Status != "Degraded" {
			return done, err
		}
		// An older revision may be degraded by a problem that the new one fixes.
		if ours, err := sameManifests(ctx, u, a.Status.Sync.Revision); err != nil || !ours {
			return false, err
		}
		return false, &driver.Error{Op: op, Detail: "it is degraded: " + a.state(),
			Fix: "fix the cause; the manifests are published"}
	})
	if err != nil {
		return driver.Result{}, err
	}
	observed := &config.Observed{Application: o.name, DesiredRevision: u.DesiredRevision, SyncStatus: "Synced", HealthStatus: "Healthy"}
	if last := document.As[config.Result](u.Previous).Observed; last != nil { // the same manifests keep the same result
		if same, err := sameManifests(ctx, u, last.DesiredRevision); err == nil && same {
			observed.DesiredRevision = last.DesiredRevision
		}
	}
	return driver.Result{Result: document.From(config.Result{Observed: observed})}, nil
}

// until polls the Application until done returns true, and logs changes of its state.
func (o *observer) until(ctx context.Context, u driver.Unit, op string, done func(*application) (bool, error)) error {
	begun, logged := time.Now(), ""
	// A server that has never answered may not exist, so only later failures are retried.
	outage := retry.Policy{Attempts: 1, Delay: o.every, Notify: func(_ int, err error, _ time.Duration) {
		_, _ = fmt.Fprintf(u.Log, "retrying: %v\n", err)
	}}
	for {
		var a *application
		err := outage.Do(ctx, func() (err error) {
			a, err = o.read(ctx)
			return retry.Transient(err)
		})
		if err != nil {
			return err
		}
		outage.Attempts = int(time.Minute / observeEvery)
		if ended, err := done(a); ended || err != nil {
			return err
		}
		state := a.state()
		if state != logged {
			_, _ = fmt.Fprintf(u.Log, "waiting for the Application %s: %s\n", o.name, state)
			logged = state
		}
		if time.Since(begun) >= o.timeout {
			return &driver.Error{Op: op, Pointer: "/delivery/observer/timeoutSeconds",
				Detail: fmt.Sprintf("not within %s: %s", o.timeout, state),
				Fix:    "check that the Application tracks the desired branch, or raise timeoutSeconds"}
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
	a, err := o.read(ctx)
	if err != nil {
		return driver.Drift{}, err
	}
	if same, err := a.delivered(ctx, u); same || err != nil {
		return driver.Drift{}, err
	}
	text := "The Application " + o.name + " has not delivered the manifests: " + a.state() + "\n"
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
