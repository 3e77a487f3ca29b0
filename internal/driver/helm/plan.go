package helm

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	status "helm.sh/helm/v4/pkg/release/common"
	release "helm.sh/helm/v4/pkg/release/v1"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/deployers"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/judge"
)

// plan previews reconcile. Without access to the cluster, as is common in pull requests, it compares two renderings of the chart
// instead (previewOffline).
//
// A plan may run before the Units that this one depends on are applied. So it tolerates a cluster that does not exist yet, and a
// chart that may render later (judgeRendering). Plan.Inexact then gives the reason if the apply may make changes that the plan lacks.
func (o *operation) plan(ctx context.Context) (driver.Plan, error) {
	o.planning = true
	if o.loader.chartUnknown() {
		return driver.Plan{Inexact: "its chart is known only after an apply"}, nil
	}
	inexact := ""
	newCluster := cluster.MayChange(o.unit, clusterPointer)
	switch err := o.connect(ctx, o.driver.clusters, o.unit); {
	case ctx.Err() != nil:
		return driver.Plan{}, context.Cause(ctx)
	case err != nil && newCluster && o.isNew():
		o.out.Log("the cluster does not exist yet, so the chart is rendered without lookups")
	case err != nil:
		o.out.Warn("the cluster was not asked, so this plan only compares renderings of the chart: %v", err)
		inexact = "it was planned without access to the cluster"
	}
	outdated := o.checkArchives(ctx)
	if err := errors.Join(o.owners.check(ctx), o.checkRecords(), outdated); err != nil {
		return driver.Plan{FailsAnyway: outdated != nil}, err
	}
	if err := o.checkUnfinished(ctx, o.unit); err != nil {
		o.out.Warn("%v", err)
	}
	in, err := o.decide(ctx)
	if err != nil {
		return driver.Plan{FailsAnyway: isInSource(err)}, err
	}
	o.warnAboutMissingValues(in)
	if o.cluster == nil && o.unit.Previous.Result != nil {
		err = o.previewOffline(ctx, in)
	} else {
		err = o.preview(ctx, in)
	}
	o.warnAboutOtherNamespaces(ctx, in)
	switch {
	case err != nil && in.rendering == nil && ctx.Err() == nil:
		if v := o.judgeRendering(ctx, in, err); v != excused {
			return driver.Plan{FailsAnyway: v == broken}, o.withGuesses(err)
		}
		o.out.Warn("the chart could not be rendered, so this plan lacks its objects and the deployment may fail:\n%v", err)
		if in.step != install {
			inexact = "the chart cannot be rendered yet"
		}
	case o.expectsApplication() && cluster.IsDenied(err):
		o.out.Warn("this plan cannot show whether the Unit matches what runs: %v", err)
		return o.planUncompared(ctx, in.changes(o.liveRelease, o.secrets), "its credentials cannot read every object")
	case err != nil:
		return driver.Plan{FailsAnyway: asPatchError(err) != nil}, err
	case o.cluster != nil:
		o.warnAboutUnadopted(in)
		if err := o.checkAgainstCluster(ctx, in); err != nil {
			return driver.Plan{FailsAnyway: in.conflicts != nil || judge.IsFinal(err)}, err
		}
	}
	if err := o.checkImages(ctx, in); err != nil {
		return driver.Plan{FailsAnyway: true}, err
	}
	o.warnAboutStep(ctx, in)
	o.passOnWarnings()
	var alternatives []diff.Change // changes that the reviewed plan permits besides those that it shows
	if newCluster && in.step != install {
		o.out.Warn("its cluster is known only after an apply; if that is replaced, the release is installed in the new one")
		alternatives = append(alternatives, in.installation(o.spec))
	}
	changes := in.changes(o.liveRelease, o.secrets)
	if o.expectsApplication() && (o.cluster == nil || in.rendering == nil) {
		return o.planUncompared(ctx, changes, inexact)
	}
	plan := o.out.Plan(changes)
	plan.Inexact = inexact
	return plan, o.review(ctx, in, changes, alternatives...)
}

// isNew reports whether the Unit has never been deployed, and adopts no release.
func (o *operation) isNew() bool { return o.unit.Previous.Result == nil && !o.unit.Existing.IsMarked() }

// checkAgainstCluster fails a plan whose step would meet conflicts or have an object rejected, and warns about outdated CRDs.
func (o *operation) checkAgainstCluster(ctx context.Context, in *intent) error {
	if in.conflicts != nil {
		return in.conflicts
	}
	if err := o.comparer(in).validatePlan(ctx); err != nil {
		return err
	}
	o.comparer(in).warnAboutCRDs(ctx)
	return nil
}

// previewOffline previews an upgrade without the cluster, and so without Helm's history. It renders the chart and values of the
// Unit's last deployment again, puts the result into a history of one made-up revision, and compares the new rendering with that.
//
// Both are rendered as installations. lookup finds nothing without a cluster, and many charts refuse an upgrade if it does not find
// their password.
func (o *operation) previewOffline(ctx context.Context, in *intent) error {
	deployed := &release.Release{Info: &release.Info{Status: status.StatusDeployed,
		Description: describedAs + string(document.As[result](o.unit.Previous.Result).Release.Chart)}}
	o.history = history{deployed}
	in.step = upgrade
	next, err := o.renderer.render(ctx, install, in.chart, in.values)
	if err != nil {
		return err
	}
	if o.unit.Previous.WithUnit == nil {
		return errLastDeployment
	}
	var previous *intent
	err = o.unit.Previous.WithUnit(ctx, func(u driver.Unit) (err error) {
		earlier := newOperation(o.driver, u)
		if previous, err = earlier.decide(ctx); err != nil {
			return err
		}
		previous.rendering, err = earlier.renderer.render(ctx, install, previous.chart, previous.values)
		return err
	})
	if err != nil {
		return fmt.Errorf("%w: %w", errLastDeployment, err)
	}
	if o.loader.hasChart(in, previous.chartID, previous.chart.files) && in.hasSettings(previous.values.tree, previous.patches.tree) {
		in.step = restore
		return nil
	}
	deployed.Manifest = previous.rendering.revision.Manifest
	deployed.Hooks = previous.rendering.revision.Hooks
	deployed.Chart = previous.rendering.revision.Chart
	in.rendering = next
	if err := previous.rendering.annotate(deployed.Chart, previous.values); err != nil {
		return err
	}
	return o.compare(ctx, in)
}

// warnAboutStep adds the warnings that a plan and a deployment share.
func (o *operation) warnAboutStep(ctx context.Context, in *intent) {
	o.warnAboutLeftovers(ctx, in)
	o.warnAboutManualRevision(in)
	o.warnAboutAdoption(in)
	o.warnAboutForeignReleases(in)
	o.warnAboutUnready(in)
	o.warnAboutFailedJobs(in)
	o.warnAboutStaleVariables(in)
}

// warnAboutLeftovers warns about side effects that the list of changes does not show: a release that stays installed under the
// Unit's previous name or in its previous cluster, and Secret data that the chart generates again.
func (o *operation) warnAboutLeftovers(ctx context.Context, in *intent) {
	last := document.As[result](o.unit.Previous.Result).Release
	switch former := (deployers.Release{Namespace: last.Namespace, Name: last.Name}); {
	case o.inOtherCluster(o.unit):
		o.out.Warn("this is not the cluster of the last deployment; if that still exists, %s stays installed there", former)
	case former.Name != "" && former != o.spec.release():
		o.warnAboutFormerRelease(ctx, in, former)
	}
	if o.cluster == nil || in.hasUnknown() { // generated data cannot be told from unknown data
		return
	}
	for _, e := range in.effects {
		if e.regeneratesSecret() {
			o.out.Warn("the chart generates new data for %s at every upgrade; to keep it, set it in secretValues", e)
		}
	}
}

// regeneratesSecret reports whether the effect replaces the data of a deployed Secret with values that differ in each rendering.
func (e *effect) regeneratesSecret() bool {
	if !e.IsSecret() || e.stored == nil || e.next == nil {
		return false
	}
	return slices.ContainsFunc(e.next.unknown, func(pointer string) bool { return strings.HasPrefix(pointer, "/data") })
}
