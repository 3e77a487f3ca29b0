package helm

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"

	"helm.sh/helm/v4/pkg/action"
	"helm.sh/helm/v4/pkg/kube"
	releaser "helm.sh/helm/v4/pkg/release"
	release "helm.sh/helm/v4/pkg/release/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
)

// reconcile previews the step, has it reviewed and runs it.
func (o *operation) reconcile(ctx context.Context) (driver.Result, error) {
	o.unattended = o.unit.Reviewer == nil
	in, err := o.prepare(ctx)
	if err != nil {
		return driver.Result{Warnings: o.warnings}, err
	}
	o.warnAboutLeftovers(in)
	changes := o.changes(in)
	if err = o.review(ctx, in, changes); err == nil {
		err = o.execute(ctx, in, changes)
	}
	if err != nil {
		return driver.Result{Warnings: o.warnings}, err
	}
	var recorded result
	r := &recorded.Release
	r.Name, r.Namespace, r.Chart = o.spec.ReleaseName, o.spec.Namespace, in.chartID
	r.Revision, r.AppVersion = o.recordedRevision(ctx, in), in.rendering.revision.Chart.AppVersion()
	done := diff.Plan(changes)
	return driver.Result{Result: document.From(recorded), State: string(o.identity), Changes: done.Changes, Text: done.Text, Warnings: o.warnings}, nil
}

// recordedRevision returns the revision that deployed the document. Running it again must give the same result, unless a secret
// has changed.
func (o *operation) recordedRevision(ctx context.Context, in *intent) int {
	u := o.unit
	switch {
	case u.PreviousSpec != nil && !u.SecretsChanged && document.Equal(u.PreviousSpec(ctx), u.Spec):
		return document.As[result](u.Previous).Release.Revision
	case in.idle():
		return in.target.Version
	}
	return o.history.nextRevision()
}

// prepare changes nothing.
func (o *operation) prepare(ctx context.Context) (*intent, error) {
	if err := o.connect(ctx); err != nil {
		return nil, err
	}
	if err := errors.Join(o.checkOwner(ctx), o.checkUnfinished(ctx)); err != nil {
		return nil, err
	}
	in, err := o.decide(ctx)
	if err == nil {
		err = o.preview(ctx, in)
	}
	if err == nil && in.idle() && o.unit.Redeploy { // with nothing to repair, the operator wants the lookups and hooks
		in.step, in.target = upgrade, nil
		if err = o.loadChart(ctx, in); err == nil {
			err = o.preview(ctx, in)
		}
	}
	if err != nil {
		return nil, err
	}
	return in, in.conflicts()
}

// execute runs the step.
func (o *operation) execute(ctx context.Context, in *intent, changes []diff.Change) error {
	ours := o.history.owner() == o.self()
	if in.idle() && ours {
		o.log("HELM    revision %d of %s is up to date", in.target.Version, o.spec)
		return nil
	}
	op, revision := "helm "+string(in.step), o.history.nextRevision()
	if err := o.unit.BeginChange(ctx, driver.Change{Step: op, Planned: diff.Count(changes), Inventory: []string{o.attemptEntry(revision)}}); err != nil {
		return err
	}
	err := o.failUnfinished()
	if err == nil && !in.idle() {
		o.log("HELM    %s %s to revision %d with the chart %s", in.step, o.spec, revision, in.chartID)
		err = o.runAction(ctx, in)
	}
	if err == nil && in.target != nil && (!ours || history{in.target}.owner() != o.self()) {
		err = o.claim()
	}
	if err != nil {
		return o.failure(ctx, op, err)
	}
	return o.deleteLeftovers(ctx, in)
}

// failure describes an error of Helm.
func (o *operation) failure(ctx context.Context, op string, err error) error {
	if ctx.Err() != nil {
		return &driver.Error{Op: op, Err: context.Cause(ctx)}
	}
	return &driver.Error{Op: op, Detail: o.secrets.redact(err.Error()), Err: err}
}

func (o *operation) runAction(ctx context.Context, in *intent) error {
	config, description := o.helm.config, describedAs+string(in.chartID)
	force := o.serverSide(in) && (o.forces(in, effect{}) || slices.ContainsFunc(in.effects, func(e effect) bool { return e.foreign && !e.shared }))
	waiting := []kube.WaitOption{kube.WithWaitContext(ctx)}
	if in.target != nil {
		a := action.NewRollback(config)
		a.Version, a.DisableHooks, a.MaxHistory = in.target.Version, in.step == restore, maxHistory
		a.Timeout, a.WaitStrategy, a.WaitForJobs = o.spec.timeout(), o.waitStrategy(), o.spec.WaitForJobs
		a.Description, a.ForceConflicts, a.WaitOptions = description, force, waiting
		return a.Run(o.spec.ReleaseName)
	}
	loaded, err := in.chart.load()
	if err == nil {
		err = in.rendering.annotate(loaded, in.values)
	}
	if err != nil {
		return err
	}
	var deployed releaser.Releaser
	if in.step == install {
		a := o.installAction(config)
		a.Description, a.ForceConflicts, a.WaitOptions = description, force, waiting
		deployed, err = a.Run(loaded, in.values.copy())
	} else if err = o.applyCRDs(ctx, in); err == nil {
		a := o.upgradeAction(config)
		a.Description, a.ForceConflicts, a.WaitOptions = description, force, waiting
		deployed, err = a.Run(o.spec.ReleaseName, loaded, in.values.copy())
	}
	if revision, _ := deployed.(*release.Release); err != nil && revision != nil {
		_, _ = o.objectsOf(revision.Manifest) // the error may quote a value that was generated after the preview
	}
	return err
}

func (o *operation) installAction(config *action.Configuration) *action.Install {
	a := action.NewInstall(config)
	a.ReleaseName, a.Namespace, a.CreateNamespace = o.spec.ReleaseName, o.spec.Namespace, o.spec.CreateNamespace
	a.Timeout, a.WaitStrategy, a.WaitForJobs = o.spec.timeout(), o.waitStrategy(), o.spec.WaitForJobs
	a.Labels, a.TakeOwnership, a.SkipCRDs = o.self().labels(), o.spec.TakeOwnership, o.spec.CRDs == skipCRDs
	a.Replace = true                  // a failed installation is repeated, because an upgrade would skip its hooks
	a.DisableOpenAPIValidation = true // Helm would download the schemas only to learn that the server validates
	return a
}

func (o *operation) upgradeAction(config *action.Configuration) *action.Upgrade {
	a := action.NewUpgrade(config)
	a.Namespace, a.MaxHistory = o.spec.Namespace, maxHistory
	a.Timeout, a.WaitStrategy, a.WaitForJobs = o.spec.timeout(), o.waitStrategy(), o.spec.WaitForJobs
	a.Labels, a.TakeOwnership = o.self().labels(), o.spec.TakeOwnership
	a.ResetValues = true // otherwise removing the last value would keep all the old ones
	a.DisableOpenAPIValidation = true
	return a
}

func (o *operation) waitStrategy() kube.WaitStrategy {
	if o.spec.Wait {
		return kube.StatusWatcherStrategy
	}
	return kube.HookOnlyStrategy
}

// applyCRDs applies the changed definitions of the crds/ directory before an upgrade, and waits until they are served.
func (o *operation) applyCRDs(ctx context.Context, in *intent) error {
	var text bytes.Buffer
	for _, e := range in.effects {
		if !e.shared {
			continue
		}
		data, err := e.next.Body().MarshalJSON()
		if err != nil {
			return err
		}
		text.Write(data)
	}
	if text.Len() == 0 {
		return nil
	}
	client := o.helm.objects
	crds, err := client.Build(&text, false)
	if err == nil {
		_, err = client.Create(crds, kube.ClientCreateOptionServerSideApply(true, true))
	}
	if err == nil {
		err = client.SetWaiterWithOptions(kube.StatusWatcherStrategy, kube.WithWaitContext(ctx))
	}
	if err == nil {
		err = client.Wait(crds, o.spec.timeout())
	}
	if err != nil {
		return fmt.Errorf("apply the crds/ directory: %w", err)
	}
	return o.cluster.Discover()
}

// deleteLeftovers completes the planned deletions. Helm compares with one revision, and so forgets the objects of failed ones.
func (o *operation) deleteLeftovers(ctx context.Context, in *intent) error {
	if live := o.history.live(); len(live) == 0 || len(live) == 1 && live.current() != nil {
		return nil
	}
	for _, e := range in.effects {
		if e.Action == diff.Destroy {
			if err := o.cluster.Delete(ctx, e.live, metav1.DeletePropagationBackground); err != nil {
				return err
			}
		}
	}
	return nil
}
