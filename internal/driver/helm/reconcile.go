package helm

import (
	"context"
	"errors"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
)

// reconcile previews the step, has it reviewed and runs it.
func (o *operation) reconcile(ctx context.Context) (driver.Result, error) {
	o.renderer.unattended = o.unit.Reviewer == nil
	in, err := o.prepare(ctx)
	o.passOnWarnings()
	if err != nil {
		return driver.Result{Warnings: o.out.Warnings()}, err
	}
	o.warnAboutStep(ctx, in)
	err = o.execute(ctx, in, in.changes(o.liveRelease, o.secrets))
	o.passOnWarnings()
	if err != nil {
		err = undoFailure(ctx, o, in, err)
		return driver.Result{Warnings: o.out.Warnings()}, err
	}
	var recorded result
	r := &recorded.Release
	r.Name = o.spec.ReleaseName
	r.Namespace = o.spec.Namespace
	r.Chart = o.recordedChart(ctx, in)
	r.Revision = o.recordedRevision(ctx, in)
	r.AppVersion = in.rendering.revision.Chart.AppVersion()
	done := diff.Plan(in.changes(o.liveRelease, o.secrets)) // the step may have deferred a deletion
	return driver.Result{Result: document.From(recorded), State: string(o.identity), Changes: done.Changes, Text: done.Text, Warnings: o.out.Warnings()}, nil
}

// recordedChart returns the chart for the Receipt. The result of a document may have been carried from a chart with other foreign
// settings. Running that document again must give the same result, so it repeats that chart, unless prepare may have made another one.
func (o *operation) recordedChart(ctx context.Context, in *intent) chartID {
	u := o.unit
	if o.spec.Chart == nil && o.spec.Prepare == nil && u.Previous.Spec != nil && document.Equal(u.Previous.Spec(ctx), u.Spec) {
		return document.As[result](u.Previous.Result).Release.Chart
	}
	return in.chartID
}

// recordedRevision returns the revision number for the Receipt. If neither the spec nor a secret has changed, it repeats the
// number of the previous Receipt, because running the same document again must give the same result.
func (o *operation) recordedRevision(ctx context.Context, in *intent) int {
	u := o.unit
	switch {
	case u.Previous.Spec != nil && !u.SecretsChanged && document.Equal(u.Previous.Spec(ctx), u.Spec):
		return document.As[result](u.Previous.Result).Release.Revision
	case in.idle():
		return in.target.Version
	}
	return o.history.nextRevision()
}

// prepare connects, checks that the Unit may change the release, and returns the previewed and validated step. It changes nothing.
func (o *operation) prepare(ctx context.Context) (*intent, error) {
	if err := o.connect(ctx, o.driver.clusters, o.unit); err != nil {
		return nil, err
	}
	if err := errors.Join(o.owners.check(ctx), o.checkRecords(), o.checkArchives(ctx), o.checkUnfinished(ctx, o.unit)); err != nil {
		return nil, err
	}
	in, err := o.decide(ctx)
	if err != nil {
		return nil, err
	}
	o.warnAboutMissingValues(in)
	err = o.preview(ctx, in)
	o.warnAboutOtherNamespaces(ctx, in) // it may explain the error
	if err != nil {
		return nil, err
	}
	if in.idle() && o.unit.Mode.Redeploy { // a redeployment is requested although nothing has drifted: upgrade, to run lookups and hooks again
		in.step = upgrade
		in.target = nil
		if err := o.loadChart(ctx, in); err != nil {
			return nil, err
		}
		if err := o.preview(ctx, in); err != nil {
			return nil, err
		}
	}
	o.warnAboutUnadopted(in)
	if in.conflicts != nil {
		return nil, in.conflicts
	}
	if err := o.checkImages(ctx, in); err != nil {
		return nil, err
	}
	return in, o.comparer(in).validateDeployment(ctx)
}
